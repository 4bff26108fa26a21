using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Reads the log, the snapshots and the command counts of a running node for an operator. Any thread.</summary>
internal sealed class NodeData(GroupDirectory replicas, MachineCatalog machines, ILogStore store, SnapshotStore snapshots)
{
    /// <summary>The commands of a group's machine with their counts; empty if the node doesn't run the machine.</summary>
    public IReadOnlyList<CommandCount> CountCommands(string group) => replicas.Find(group)?.Parts.Machines?.Counts.Read() ?? [];

    /// <summary>The snapshot at an index, or its successor, with the hash in its footer; null if it can't be read.</summary>
    public (string Path, byte[] Sha256)? FindSnapshot(GroupId group, ulong index)
    {
        try
        {
            using IStorageFile file = snapshots.OpenFrom(group, index);
            byte[] hash = new byte[SnapshotFileFormat.Sha256Bytes];
            return file.Length >= hash.Length && file.Read(file.Length - hash.Length, hash) == hash.Length ? (file.Path, hash) : null;
        }
        catch (Exception e) when (e is InvalidSnapshotException or StorageFailedException)
        {
            return null;
        }
    }

    /// <summary>See <see cref="ClusterAdmin.ReadLog"/>.</summary>
    public LogPage ReadLog(string? group, ulong? from, int count, bool withArguments)
    {
        GroupStatus status = replicas.Find(group)?.Status ?? throw new AdministrationRefusedException(
            AdministrationRefusal.UnknownGroup,
            group is null
                ? "This node runs several machines, or none, so the group must be named (?group=, or --group)."
                : $"This node has no group '{group}'.");
        StateMachineManifest? manifest =
            status.Group == GroupId.System ? SystemMachine.Manifest : machines.DefinitionOf(status.Machine)?.Manifest;
        var listing = new LogListing(
            store, status.Group, (manifest?.Commands ?? []).ToDictionary(static c => c.Id, static c => c.Name), withArguments);
        try
        {
            return listing.Fill(new LogPage(status.Name, status.FirstIndex, status.LastIndex, status.Commit, []), from, count);
        }
        catch (LogReadException failure)
        {
            throw new AdministrationRefusedException(
                AdministrationRefusal.Rejected, $"{failure.Message} If the log has changed meanwhile, try again.");
        }
    }
}
