namespace ReplicatedState.Runtime.Groups;

/// <summary>The sentences that stand for a <see cref="RefusalKind"/> in a report. Other releases compare them: they can't change.</summary>
internal static class Refusals
{
    public const string Drained = "it is drained (rsctl node undrain ends that).";
    public const string Stopping = "it is stopping.";
    public const string Stalled = "its disk stalls.";

    /// <summary>The kind of a reported sentence. That for low space names the node and its figures, so it is any other.</summary>
    public static RefusalKind KindOf(string? sentence) => sentence switch
    {
        null or "" => RefusalKind.None,
        Drained => RefusalKind.Drained,
        Stopping => RefusalKind.Stopping,
        Stalled => RefusalKind.Stalled,
        _ => RefusalKind.LowSpace,
    };
}
