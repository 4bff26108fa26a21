using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Cli.Diagnosis;

/// <summary>The log of one group in the data directory of a stopped node, which is locked meanwhile.</summary>
internal sealed class StoppedLog : IDisposable
{
    private readonly DataDirectory _directory;
    private readonly ILogStore? _store;
    private readonly LogListing _listing;
    private readonly LogPage _bounds;

    public StoppedLog(string path, string storeType, string? group, bool withArguments, EncryptionKey[] keys)
    {
        IDisk disk = LocalDisk.ForThisSystem();
        if (!disk.FileExists(Path.Combine(path, "node.json")))
            throw new ToolException(ExitCode.Failed, $"There is no node in the directory {path}.");
        _directory = DataDirectory.Open(disk, path);
        try
        {
            var protection = DataProtection.Open(disk, _directory.Path, keys);
            _store = protection.Over(LogStores.OpenExisting(_directory, storeType));
            var snapshots = new SnapshotStore(protection.SnapshotDisk, _directory.SnapshotPath);
            (GroupId id, string name) = Find(_store, snapshots, group);
            StoredGroup stored = _store.Load(id);
            _bounds = new LogPage(
                name, stored.Base.Index + 1, stored.LastIndex, Math.Max(stored.HardState.Commit, stored.Snapshot.Index), []);
            _listing = new LogListing(_store, id, CommandsOf(id, snapshots, protection.SnapshotDisk), withArguments);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public LogPage Read(ulong? from, int count) => _listing.Fill(_bounds, from, count);

    public void Dispose()
    {
        _store?.Dispose();
        _directory.Dispose();
    }

    private static (GroupId Id, string Name) Find(ILogStore store, SnapshotStore snapshots, string? name)
    {
        if (name == SystemMachine.MachineName)
            return (GroupId.System, name);
        SystemState cluster = ClusterRecords.At(store, snapshots, store.Load(GroupId.System).LastIndex);
        return cluster.Groups.Values.Where(group => name is null || group.Name == name).ToArray() is [var only]
            ? (only.Id, only.Name)
            : throw new ToolException(
                ExitCode.Failed, $"--group must be one of: {string.Join(", ", cluster.Groups.Keys.Prepend(SystemMachine.MachineName))}.");
    }

    /// <summary>Without the application's binary, only a snapshot has the names of its commands.</summary>
    private static IReadOnlyDictionary<uint, string> CommandsOf(GroupId group, SnapshotStore snapshots, IDisk disk) =>
        group == GroupId.System ? SystemMachine.Manifest.Commands.ToDictionary(static command => command.Id, static command => command.Name)
        : snapshots.FindNewest(group) is { } snapshot ? SnapshotSummary.Read(disk, snapshot.Path).Commands
        : new Dictionary<uint, string>();
}
