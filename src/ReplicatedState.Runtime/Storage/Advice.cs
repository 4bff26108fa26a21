namespace ReplicatedState.Runtime.Storage;

/// <summary>What messages tell the operator of a node whose data can't be used.</summary>
internal static class Advice
{
    /// <summary>All nodes may say this at once, for a common cause. If all were emptied, they would found an empty cluster.</summary>
    public const string ReplaceNode = "Replace the node only if the other voters have a leader without it: move its data directory aside, "
        + "start it, and readmit it (rsctl member replace). Otherwise keep the directory, and see docs/recovery.md.";

    public static string ForDamagedLog(string directory, string what) =>
        $"The log in {directory} is damaged in a part that was already durable: {what}. The node may have lost votes or entries that it "
        + $"acknowledged, so it doesn't start. Put an older copy of the whole data directory back only if the cluster has no other node. "
        + ReplaceNode;
}
