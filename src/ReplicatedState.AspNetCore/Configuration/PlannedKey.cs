namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>A key of the complete feature list that this version recognizes but doesn't support.</summary>
/// <param name="Path">The key's sections and name in snake case, joined by dots.</param>
/// <param name="AsBuilt">
/// The value that describes what this version does anyway. It is accepted without a warning. Null if there is none.
/// </param>
/// <param name="Refusal">Why the node doesn't start with any other value; null if a warning is enough.</param>
/// <param name="TunesOtherStore">
/// Whether the key tunes a store that this version replaces. Then it has no effect here, and won't have one in later versions either. All
/// such keys share one warning.
/// </param>
internal sealed record PlannedKey(string Path, string? AsBuilt = null, string? Refusal = null, bool TunesOtherStore = false);
