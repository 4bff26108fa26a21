using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Collects the snapshots and logs of a running node for a backup. Used by one thread at a time.</summary>
/// <remarks>
/// A node keeps no answers. So each log is applied once more, to a copy of its snapshot. That records the answers for a later replay, and
/// proves that the backup leads to the state of the running machine.
/// </remarks>
internal sealed class BackupBuilder(
    NodeContext node,
    ClusterView view,
    GroupDirectory replicas,
    MachineCatalog machines,
    DataDirectory directory,
    DataProtection protection,
    ILogStore store,
    IEntropy entropy) : IBackupSource
{
    private const string NoMemory = "The heap has no room to replay its log on a copy of its state. Raise the process's memory limit.";

    private readonly SnapshotStore _snapshots =
        new(protection.SnapshotDisk, directory.SnapshotPath) { Cluster = () => node.Identity.ClusterGuid };

    private readonly SortedDictionary<GroupId, IStorageFile> _files = [];
    private readonly SortedDictionary<GroupId, GroupStatus> _logEnds = [];
    private readonly long _beganMs = node.Clock.WallMs;
    private volatile bool _needsLog;

    /// <summary>Postpones compaction. Call it before the inspections: then the entries that they report stay.</summary>
    public void HoldLog()
    {
        node.LogHolds.Add(this);
        _needsLog = true;
    }

    /// <summary>Refuses a group whose machine answers nothing here, unless its state is only in doubt, which mostly ends soon.</summary>
    public void RefuseLastingHalt(GroupId group)
    {
        if (replicas.Find(group)?.Status is { } status and ({ Quarantine: null } or { IsInQuarantine: true }))
            RefuseHalted(status);
    }

    /// <summary>Adds the snapshot at an index, or a later one, and checks it. If the file is lost, the group writes it again.</summary>
    public void AddSnapshot(GroupId group, ulong index)
    {
        try
        {
            _files.Add(group, _snapshots.OpenFrom(group, index));
            _snapshots.RequireOwn(SnapshotFile.Verify(_files[group]));
        }
        catch (InvalidSnapshotException lost) when (replicas.Find(group) is { } replica)
        {
            RefuseHalted(replica.Status);
            replica.Mail.OnSnapshotLost(index);
            throw Refusal(replica.Description.Name, $"{lost.Message} The node writes the snapshot again, so repeat the backup.");
        }
    }

    /// <summary>Adds a group's snapshot and its log up to an inspection. False if that is too early or too late: inspect again.</summary>
    public bool TryAddLog(GroupStatus inspected)
    {
        RefuseHalted(inspected);
        if (inspected.Applied == 0 || inspected.Applied < inspected.SnapshotIndex)
            return false;
        if (inspected.StateHash is null)
            throw Refusal(inspected.Name, "Its state can't be hashed: see the node's log.");
        if (inspected.SnapshotIndex > 0)
        {
            AddSnapshot(inspected.Group, inspected.SnapshotIndex);
            if (HeaderOf(inspected.Group).Meta.Index > inspected.Applied)
            {
                _files[inspected.Group].Dispose();
                _files.Remove(inspected.Group);
                return false;
            }
        }

        _logEnds.Add(inspected.Group, inspected);
        return true;
    }

    /// <summary>Whether the store has the end of a log that was added. An entry can be applied before this node has written it.</summary>
    public bool IsWritten(GroupStatus end)
    {
        try
        {
            return end.Applied < end.FirstIndex
                || store.Range(end.Group, end.Applied - 1, end.Applied).Single().LogTimeMs == end.LogTimeMs;
        }
        catch (LogReadException)
        {
            return false;
        }
    }

    /// <summary>Checks all parts. The result owns this builder.</summary>
    /// <exception cref="AdministrationRefusedException">A group can't be saved on this node.</exception>
    public Backup Finish(bool isStale, CancellationToken cancellationToken)
    {
        SystemState cluster = view.State;
        ClusterGroup[] groups = [.. cluster.Groups.Values.OrderBy(static group => group.Id)];
        if (!groups.Select(static group => group.Id).Append(GroupId.System).ToHashSet().SetEquals(_files.Keys.Union(_logEnds.Keys)))
            throw new AdministrationRefusedException(
                AdministrationRefusal.ChangeInProgress, "A group was created or retired during the backup. Try again.");
        RecordedLog[] logs = _logEnds.Count == 0 ? [] : [.. groups.Select(group => Record(group, _logEnds[group.Id], cancellationToken))];
        foreach (GroupId group in _files.Keys)
            RefuseHalted(replicas.Find(group)?.Status);
        (string name, EncryptionKey? key) = (node.Options.Name, protection.Master);
        return new Backup(
            new BackupSummary(
                cluster.ClusterId!.Value, cluster.Label, name, _beganMs, isStale, key?.ToString(), [.. groups.Select(RangeOf)])
            {
                Epoch = cluster.Epoch,
            },
            new BackupHeader(
                name, _beganMs, ReadEncodings(),
                [.. _files.Values.Select(static file => file.Length)], [.. logs.Select(static log => (log.Length, log.StateHash))]),
            _files.Values.SelectMany(FilePieces.Pieces).Concat(logs.SelectMany(static log => log.Pieces)),
            key,
            entropy,
            this);
    }

    public void Dispose()
    {
        ReleaseLog();
        foreach (IStorageFile file in _files.Values)
            file.Dispose();
    }

    public void ReleaseLog()
    {
        _needsLog = false;
        node.LogHolds.Remove(this);
    }

    /// <remarks>Only low space ends a hold from outside. The store's own message would look like damage.</remarks>
    public string Explain(Exception failure) => failure is LogReadException && !node.LogHolds.Has(this) && _needsLog
        ? $"Node {node.Options.Name} compacted its log during the backup, because the space on the device of {directory.Path} was low. "
            + $"Make room there, or save to a faster target. {failure.Message}"
        : failure.Message;

    private RecordedLog Record(ClusterGroup group, GroupStatus end, CancellationToken cancellationToken)
    {
        using IDisposable? copy = node.Heap?.BeginCopy();
        try
        {
            return Replay(group, end, cancellationToken);
        }
        catch (Exception error) when (HeapGuard.Explains(error))
        {
            throw Refusal(group.Name, NoMemory);
        }
    }

    private RecordedLog Replay(ClusterGroup group, GroupStatus end, CancellationToken cancellationToken)
    {
        StateMachineDefinition definition = machines.DefinitionOf(group.Machine)!;
        if (!_files.TryGetValue(group.Id, out IStorageFile? snapshot))
            _files.Add(group.Id, snapshot = SaveInitialState(group, definition));
        var copy = new OfflineReplica(group, definition, snapshot, node.Heap);
        IEnumerable<Entry> entries = store.Range(group.Id, end.FirstIndex - 1, end.Applied);
        var answers = new List<SavedAnswer>();
        long length = SavedLog.Encode(entries.Select(Apply)).Sum(static piece => (long)piece.Length);
        if (copy.Machine.ApplyHash != end.ApplyHash || copy.ComputeStateHash() != end.StateHash)
            throw Refusal(
                group.Name,
                $"Its snapshot and log don't lead to its state at {end.Applied}, so the machine isn't deterministic. "
                + "'rsctl snapshot save' saves the state as it is.");
        return new RecordedLog(SavedLog.Encode(entries.Zip(answers)), length, end.StateHash.Value);

        (Entry, SavedAnswer) Apply(Entry entry)
        {
            cancellationToken.ThrowIfCancellationRequested();
            node.Heap?.Check();
            bool isCovered = entry.Index <= copy.Machine.AppliedIndex;
            answers.Add(isCovered ? default : copy.Apply(entry) ?? throw Refusal(group.Name, WhyHalted()));
            return (entry, answers[^1]);
        }

        string WhyHalted() => copy.Thrown is { } cause && HeapGuard.Explains(cause) ? NoMemory : copy.Machine.HaltReason!;
    }

    /// <summary>A group without a snapshot gets one at its first entry, the configuration. So its whole history can be restored.</summary>
    private IStorageFile SaveInitialState(ClusterGroup group, StateMachineDefinition definition)
    {
        var initial = new OfflineReplica(group, definition, null);
        Entry first = store.Range(group.Id, 0, 1).Single();
        initial.Apply(first);
        var meta = new SnapshotMeta(first.Index, first.Term, group.FirstConfiguration, first.Index, first.LogTimeMs);
        var header = new SnapshotHeader(node.Identity.ClusterGuid!.Value, group.Id, meta, group.Machine, group.Genesis.MachineVersion)
        { BehaviorLevel = group.Genesis.BehaviorLevel };
        return _snapshots.CreateTemporary(header, entropy.DrawUInt64(), initial.Machine.WriteSnapshot);
    }

    private SnapshotHeader HeaderOf(GroupId group) => SnapshotFile.ReadHeader(_files[group]);

    private SavedRange RangeOf(ClusterGroup group) =>
        SavedRange.At(group.Name, HeaderOf(group.Id)) is var range && _logEnds.TryGetValue(group.Id, out GroupStatus? end)
            ? range with { LastIndex = end.Applied, LastMs = end.LogTimeMs, Trailing = range.FirstIndex + 1 - end.FirstIndex }
            : range;

    private void RefuseHalted(GroupStatus? status)
    {
        if (status?.HaltReason is { } reason)
            throw Refusal(status.Name, reason);
    }

    private AdministrationRefusedException Refusal(string group, string reason) =>
        new(AdministrationRefusal.Rejected, $"The group '{group}' can't be saved on '{node.Options.Name}'. {reason}");

    private string ReadEncodings()
    {
        if (!directory.Disk.FileExists(directory.EncodingsPath))
            return "";
        using IStorageFile file = directory.Disk.Open(directory.EncodingsPath, FileOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes));
    }

    private sealed record RecordedLog(IEnumerable<ReadOnlyMemory<byte>> Pieces, long Length, UInt128 StateHash);
}
