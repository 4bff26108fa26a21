namespace ReplicatedState.AspNetCore.Tests.Configuration;

/// <summary>What a changed value of a key does: it gives another option to a part of the node, or is refused.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">A value that isn't the default.</param>
/// <param name="Of">Reads the option that the key sets, from the part that obeys it.</param>
/// <param name="Expected">The option's value; for a value that is refused, a part of the message.</param>
internal sealed record KeyEffect(string Key, string Value, Func<ConfiguredParts, object?>? Of, object Expected)
{
    /// <summary>Other keys that the value needs.</summary>
    public (string Key, string Value)[] With { get; init; } = [];

    /// <summary>Whether the host reads the key at each use, and the runtime never.</summary>
    public bool IsLiveInHost { get; private init; }

    public static KeyEffect InHost(string key, string value, Func<ConfiguredParts, object?> of, object expected) =>
        new(key, value, of, expected) { IsLiveInHost = true };

    /// <summary>A value that is refused, because there is no other than the default.</summary>
    public static KeyEffect Refused(string key, string value, string sentence) => new(key, value, null, sentence);
}
