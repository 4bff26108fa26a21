namespace ReplicatedState.AspNetCore.Security;

/// <summary>The caller of a request, or why there is none.</summary>
/// <param name="Caller">Null if the caller isn't recognised.</param>
/// <param name="Problem">Why not.</param>
internal readonly record struct Recognition(Caller? Caller, string Problem = "")
{
    /// <summary>Whether the fault is this node's, so that the caller should try again, or try another node.</summary>
    public bool IsUndecided { get; init; }
}
