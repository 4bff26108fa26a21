using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>A backup of which every byte was checked, and which has a snapshot of every group of its cluster.</summary>
/// <param name="Header">Its header.</param>
/// <param name="Cluster">The cluster's records.</param>
/// <param name="Groups">The groups, the system group first.</param>
internal sealed record BackupFile(BackupHeader Header, SystemState Cluster, IReadOnlyList<SavedGroup> Groups)
{
    /// <summary>
    /// Checks a backup. It comes as a stream, because <see cref="IDisk"/> opens files for writing, and backups are often read-only. The
    /// stream stays open while the result is used.
    /// </summary>
    /// <exception cref="InvalidSnapshotException">It is no backup, is damaged, or is of a later release.</exception>
    public static BackupFile Read(Stream stream, string path)
    {
        BackupHeader header = BackupHeader.Read(stream, path);
        long start = stream.Position;
        if (start + header.Lengths.Sum() is var expected && expected != stream.Length)
            throw Damaged(path, $"it has {stream.Length} bytes instead of {expected}");
        var found = new Dictionary<GroupId, (StoredSnapshot Snapshot, BackupPart Part)>();
        foreach (long length in header.Lengths)
        {
            var part = new BackupPart(stream, path, start, length);
            try
            {
                StoredSnapshot snapshot = SnapshotFile.Verify(part);
                found[snapshot.Header.Group] = (snapshot, part);
            }
            catch (InvalidSnapshotException damage)
            {
                // Its own message advises what to do with a node's data directory.
                throw Damaged(path, $"the snapshot in bytes {start} to {start + length} doesn't match its checksums", damage);
            }

            start += length;
        }

        SavedGroup system = Find(GroupId.System, SystemMachine.MachineName);
        SystemState cluster = ((SystemMachine)ReadRecords(system).Machine).State;
        return new BackupFile(header, cluster, [system, .. cluster.Groups.Values.Select(group => Find(group.Id, group.Name))]);

        SavedGroup Find(GroupId group, string name) => found.TryGetValue(group, out (StoredSnapshot Snapshot, BackupPart Part) saved)
            ? new SavedGroup(name, saved.Snapshot, saved.Part)
            : throw Damaged(path, $"it has no snapshot of the group '{name}'");
    }

    /// <summary>A replica of the system group at its snapshot.</summary>
    public static GroupMachine ReadRecords(SavedGroup system)
    {
        GroupMachine replica = ClusterRecords.NewReplica();
        using var content = new SnapshotContent(system.Part);
        replica.ReadSnapshot(content.Bytes);
        return replica.HaltReason is null
            ? replica
            : throw new InvalidSnapshotException(
                $"The backup {system.Part.Path} has behaviour level {system.Snapshot.Header.BehaviorLevel}: use rsctl of a later release.");
    }

    public static InvalidSnapshotException Damaged(string path, string why, Exception? cause = null) =>
        new($"The backup {path} is damaged: {why}.", cause);
}

/// <summary>One group of a <see cref="BackupFile"/>.</summary>
internal sealed record SavedGroup(string Name, StoredSnapshot Snapshot, BackupPart Part);
