using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.SystemGroup.Commands;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>
/// Turns the data directory of one member into a cluster of one node, for when a majority of the members is lost for good. Writes that were
/// acknowledged but never reached this node are lost.
/// </summary>
/// <remarks>
/// <para>
/// Works offline, and locks the directory. Every group gets a new configuration that consists of this node alone. It is appended to the
/// log, in a term above every term that the node knew. The records of the system group also get the new epoch.
/// </para>
/// <para>
/// The whole log is kept. The node can't know which of its uncommitted entries were acknowledged through other members, so all of them
/// become committed, as if the node had been elected. Configurations among them, including joint ones and those without this node, have no
/// effect, because a later one follows.
/// </para>
/// <para>
/// After a crash, the directory is either unchanged or marked as unfinished. No node starts from an unfinished directory; another recovery
/// finishes it. Every step is recorded before it is done, so that repeating it has no further effect.
/// </para>
/// <para>
/// Raft doesn't define such a recovery: it gives up safety for availability, and only an operator can know that the other members are gone.
/// The new epoch separates this cluster from members that still run.
/// </para>
/// </remarks>
public sealed class ForcedRecovery : IDisposable
{
    /// <summary>
    /// Terms are fencing numbers, and outside systems remember those that the old cluster reached without this node. The terms of the next
    /// epoch begin this much higher.
    /// </summary>
    internal const ulong TermGap = 1_000_000;

    private readonly DataDirectory _directory;
    private readonly ILogStore _store;
    private readonly SnapshotStore _snapshots;
    private readonly NodeIdentity _identity;
    private readonly SystemState _cluster;
    private readonly RecoveryMarkerFile _markerFile;
    private readonly RecoveryMarker? _begun;

    private ForcedRecovery(DataDirectory directory, ILogStore store, IDisk snapshotDisk)
    {
        _directory = directory;
        _store = store;
        _identity = directory.ReadIdentity()
            ?? throw new StorageFailedException($"There is no node in the directory {directory.Path}.");
        _snapshots = new SnapshotStore(snapshotDisk, directory.SnapshotPath) { Cluster = () => _identity.ClusterGuid };
        if (_identity.ClusterGuid is null)
            throw new StorageFailedException(
                $"The node '{_identity.Name}' in {directory.Path} belongs to no cluster: there is nothing to recover.");
        var distrust = new DistrustFiles(directory.Disk, directory.DistrustPath);
        if (distrust.LostEntries is not null)
            throw Distrusted("it holds less than its node acknowledged", distrust.LostEntriesPath);
        _markerFile = new RecoveryMarkerFile(directory);
        _begun = _markerFile.Read();
        if (_begun?.Starts.Any(start => start.Value.Index > Math.Max(store.Load(start.Key).LastIndex, 1) + 1) == true)
            throw Distrusted("its log has become shorter since an unfinished recovery began", _markerFile.Path);
        ulong last = _begun is null ? store.Load(GroupId.System).LastIndex : _begun.Starts[GroupId.System].Index - 1;
        _cluster = ClusterRecords.At(store, _snapshots, last);
        if (distrust.ReadAll().FirstOrDefault(record => !_cluster.IsRetired(record.Group)) is { } quarantine)
            throw Distrusted($"group {quarantine.Group} is in quarantine, so its state may be wrong", distrust.PathOf(quarantine.Group));
        if (!_cluster.Members.TryGetValue(_identity.RaftId, out Member? survivor))
        {
            throw new StorageFailedException(
                $"The node '{_identity.Name}' with the id {_identity.RaftId} is no member of its cluster, as far as its log goes, "
                + "so it can't become the only one. Recover another node's directory.");
        }

        Plan = new RecoveryPlan(
            survivor.Name,
            survivor.Id,
            _identity.ClusterGuid.Value,
            _cluster.Epoch,
            _begun?.Epoch ?? Math.Max(_cluster.Epoch, _identity.Epoch) + 1,
            [.. _cluster.Members.Values
                .Where(member => member.Id != survivor.Id)
                .Select(static member => member.Name)
                .Order(StringComparer.Ordinal)],
            [Describe(ClusterFormation.SystemGroup), .. _cluster.Groups.Values.OrderBy(static group => group.Id).Select(Describe)],
            IsUnfinished: _begun is not null);
    }

    /// <summary>The state of the directory, and what <see cref="Carry"/> will change.</summary>
    public RecoveryPlan Plan { get; }

    /// <summary>Whether a node is of a recovered cluster, and its only voter.</summary>
    internal static bool HasLeftAlone(ILogStore store, NodeIdentity identity)
    {
        try
        {
            return identity.Epoch > 0
                && store.ConfigurationAt(GroupId.System, store.Load(GroupId.System).LastIndex, Configuration.Empty)
                    is { Voters: [var only] }
                && only == identity.RaftId;
        }
        catch (LogReadException)
        {
            return false; // the system group reads the same entries at its start, and reports the failure
        }
    }

    /// <summary>
    /// Locks a node's data directory and reads it. The log store is opened as at a start of the node; nothing else is changed.
    /// </summary>
    /// <param name="disk">The file system.</param>
    /// <param name="path">The data directory.</param>
    /// <param name="openLogStore">Opens the log store that the node is configured with.</param>
    /// <exception cref="StorageFailedException">
    /// Another process uses the directory, no member of a cluster is stored in it, or it is damaged. The message says what to do.
    /// </exception>
    public static ForcedRecovery Open(IDisk disk, string path, Func<DataDirectory, ILogStore> openLogStore) =>
        Open(disk, path, openLogStore, []);

    /// <summary>The same for a directory that may be encrypted with one of <paramref name="keys"/>.</summary>
    /// <exception cref="StorageFailedException">Also if the key is missing or wrong.</exception>
    public static ForcedRecovery Open(
        IDisk disk, string path, Func<DataDirectory, ILogStore> openLogStore, IReadOnlyList<EncryptionKey> keys)
    {
        if (!disk.DirectoryExists(Path.GetFullPath(path)))
            throw new StorageFailedException($"There is no data directory {Path.GetFullPath(path)}.");
        DataDirectory directory = DataDirectory.Open(disk, path);
        ILogStore? store = null;
        try
        {
            NodeIdentity identity = directory.ReadIdentity()
                ?? throw new StorageFailedException($"There is no node in the directory {directory.Path}.");
            LogOwner.Require(directory, identity);
            var protection = DataProtection.Open(disk, directory.Path, keys);
            store = protection.Over(openLogStore(directory));
            return new ForcedRecovery(directory, store, protection.SnapshotDisk);
        }
        catch
        {
            store?.Dispose();
            directory.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Carries out the plan, or finishes a recovery that a crash interrupted. The result is durable when the method returns.
    /// </summary>
    /// <param name="acceptEmptyGroups">Whether groups of which this node stores nothing may start empty.</param>
    /// <exception cref="StorageFailedException">
    /// The disk failed, and the recovery is marked as unfinished; or a group would start empty, which was not accepted.
    /// </exception>
    public void Carry(bool acceptEmptyGroups = false)
    {
        if (_begun is null && !acceptEmptyGroups && Plan.Groups.FirstOrDefault(static group => group.IsEmpty) is { } empty)
            throw new StorageFailedException(
                $"Nothing of the group '{empty.Name}' is stored here, so it would begin empty. "
                + "Recover another node's directory, or accept that (--accept-empty-groups).");
        RecoveryMarker marker = _begun ?? Begin();
        // If the identity has the new epoch, all logs were extended before the crash, and a node may have appended to them since.
        // But a database can have lost that commit.
        if (_identity.Epoch < marker.Epoch || marker.Starts.Any(start => _store.Load(start.Key).LastIndex < start.Value.Index))
        {
            foreach (GroupRecovery group in Plan.Groups)
                Extend(group.Group, marker);
            _store.Sync();
            _directory.WriteIdentity(_identity with { Epoch = marker.Epoch });
        }

        _markerFile.Delete();
    }

    /// <summary>Closes the store and unlocks the directory.</summary>
    public void Dispose()
    {
        _store.Dispose();
        _directory.Dispose();
    }

    /// <summary>
    /// Such a node couldn't serve calls, and no other member would be left to repair it. The record's own sentence isn't repeated, because
    /// it is written for a cluster that has a leader.
    /// </summary>
    private StorageFailedException Distrusted(string why, string record) => new(
        $"The data directory {_directory.Path} isn't trusted: {why}. Recover another node's, or restore a backup. If there is neither, "
        + $"copy this directory, delete {record}, and run the command again.");

    private RecoveryMarker Begin()
    {
        ulong termGap = (Plan.NewEpoch - Plan.Epoch) * TermGap; // the log may have lost earlier recoveries, each of which had one
        var starts = Plan.Groups.ToDictionary(
            static group => group.Group,
            group => new LogPosition(
                Math.Max(group.Last.Index, FirstIndexOf(group) - 1) + 1,
                Math.Max(group.Term, Math.Max(group.Last.Term, Founding.Term)) + termGap));
        var marker = new RecoveryMarker(Plan.NewEpoch, starts);
        _markerFile.Write(marker);
        return marker;
    }

    /// <summary>
    /// The index of the first entry of a recovery. An empty group of a machine starts with its first configuration, as on any node.
    /// </summary>
    private static ulong FirstIndexOf(GroupRecovery group) => group.IsEmpty && group.Group != GroupId.System ? 2UL : 1UL;

    /// <summary>Appends the new configuration to a group's log, and replaces what an interrupted recovery left there.</summary>
    private void Extend(GroupId group, RecoveryMarker marker)
    {
        LogPosition start = marker.Starts[group];
        StoredGroup stored = _store.Load(group);
        List<Entry> entries = [];
        if (start.Index == 2 && stored.LastIndex < 2 && stored.Base.Index == 0 && group != GroupId.System)
        {
            ClusterGroup description = _cluster.Groups.Values.First(described => described.Id == group);
            entries.Add(ConfigEntry(
                new LogPosition(1, Founding.Term), description.FirstConfiguration with { Revision = description.CreatedAt }, 0));
        }

        ulong from = entries.Count > 0 ? 1 : start.Index;
        long logTimeMs = entries.Count > 0 ? 0 : LogTimeAt(group, stored, start.Index - 1);
        ulong membershipIndex = marker.Starts[GroupId.System].Index;
        Configuration alone = Configuration.Of([_identity.RaftId]) with { Revision = membershipIndex };
        ulong next = start.Index;
        if (group == GroupId.System)
        {
            byte[] command = Founding.Encode(new RecoverCluster(marker.Epoch, _identity.RaftId));
            entries.Add(new Entry(next++, start.Term, EntryKind.Command, logTimeMs, Payload.Of(command)));
        }

        entries.Add(ConfigEntry(new LogPosition(next, start.Term), alone, logTimeMs));
        // The commit index stays as it is: the node commits these entries after it has elected itself.
        ulong commit = Math.Min(stored.HardState.Commit, start.Index - 1);
        _store.Write(
            group,
            Persist.OfForcedEntries(new HardState(start.Term, RaftId.None, commit), [.. entries], stored.LastIndex >= from ? from : null));
    }

    private static Entry ConfigEntry(LogPosition at, Configuration configuration, long logTimeMs) =>
        new(at.Index, at.Term, EntryKind.Config, logTimeMs, Payload.Of(ConfigurationCodec.Encode(configuration)));

    private long LogTimeAt(GroupId group, StoredGroup stored, ulong index)
    {
        // A node doesn't read the entries that its snapshot covers, so it may have run with a damaged one.
        if (index == stored.Base.Index || index == stored.Snapshot.Index)
            return stored.Snapshot.LogTimeMs;
        var entry = new Entry[1];
        return _store.Read(group, index, entry, long.MaxValue) == 1
            ? entry[0].LogTimeMs
            : throw new StorageFailedException($"Entry {index} of group {group} can't be read.");
    }

    private GroupRecovery Describe(ClusterGroup group)
    {
        StoredGroup stored = _store.Load(group.Id);
        ulong last = _begun is null ? stored.LastIndex : Math.Min(stored.LastIndex, _begun.Starts[group.Id].Index - 1);
        ulong lastTerm = last == 0 ? 0 : _store.TermAt(group.Id, last);
        return new GroupRecovery(
            group.Id,
            group.Name,
            stored.HardState.Term,
            stored.Snapshot.Index,
            Math.Min(Math.Max(stored.HardState.Commit, stored.Snapshot.Index), last),
            new LogPosition(last, lastTerm),
            _store.ConfigurationAt(group.Id, last, group.FirstConfiguration))
        {
            // A complete log is replayed instead.
            Damage = stored.Snapshot.Index > 0 && stored.Base.Index > 0 ? DamageOf(group.Id, stored) : null,
        };
    }

    private string? DamageOf(GroupId group, StoredGroup stored)
    {
        try
        {
            LogPosition position = stored.Snapshot.Position;
            return _snapshots.Find(group, position) is null ? $"The snapshot at {position} is missing." : null;
        }
        catch (InvalidSnapshotException damaged)
        {
            return damaged.Message;
        }
    }
}
