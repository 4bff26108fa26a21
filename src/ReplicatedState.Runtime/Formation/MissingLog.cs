using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Formation;

/// <summary>Refuses a member that has lost its log. It would vote and acknowledge as if it had promised nothing.</summary>
internal static class MissingLog
{
    /// <summary>Comes before a store is opened. That would create an empty log, in the way of the real one.</summary>
    /// <exception cref="StorageFailedException">The directory belongs to a member, and has no file of a log.</exception>
    public static void RefuseWithoutFiles(DataDirectory directory, string missing)
    {
        if (directory.Disk.ListFiles(directory.LogPath).All(LogOwner.IsFile)
            && directory.ReadIdentity() is { ClusterGuid: { } cluster, AwaitsLog: false })
            throw Refusal(directory, cluster, $"Put {missing} back.");
    }

    public static StorageFailedException Refusal(DataDirectory directory, Guid cluster, string remedy) => new(
        $"The data directory {directory.Path} belongs to a member of the cluster {cluster}, and its log is missing: "
        + $"{directory.LogPath} holds nothing of it. Is a volume not mounted, or was only a part restored? {remedy} {Advice.ReplaceNode}");
}
