using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Reads the snapshots and the log of a running node for an operator. Any thread.</summary>
internal sealed class NodeData(
    NodeContext node, ClusterView view, GroupDirectory replicas, MachineCatalog machines, DataDirectory directory, ILogStore store)
{
    /// <summary>Opens the snapshots at these indexes, or later ones, as a backup.</summary>
    public Backup OpenBackup(SortedDictionary<GroupId, ulong> indexes)
    {
        if (view.State.Groups.Values.FirstOrDefault(group => !indexes.ContainsKey(group.Id)) is { } added)
            throw new AdministrationRefusedException(
                AdministrationRefusal.ChangeInProgress, $"The group '{added.Name}' was created during the backup. Try again.");
        var snapshots = new SnapshotStore(directory.Disk, directory.SnapshotPath);
        var files = new List<IStorageFile>();
        try
        {
            foreach ((GroupId group, ulong index) in indexes)
            {
                if (replicas.Find(group)?.Status is { HaltReason: { } reason } status)
                    throw new AdministrationRefusedException(
                        AdministrationRefusal.Rejected,
                        $"The group '{status.Name}' can't be saved on '{node.Options.Name}'; ask another node. {reason}");
                files.Add(snapshots.OpenFrom(group, index));
            }

            return new Backup(
                new BackupHeader(node.Options.Name, node.Clock.WallMs, ReadEncodings(), [.. files.Select(static file => file.Length)]),
                files);
        }
        catch
        {
            files.ForEach(static file => file.Dispose());
            throw;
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

    private string ReadEncodings()
    {
        if (!directory.Disk.FileExists(directory.EncodingsPath))
            return "";
        using IStorageFile file = directory.Disk.Open(directory.EncodingsPath, FileOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes));
    }
}
