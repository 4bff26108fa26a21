using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Telemetry;

namespace ReplicatedState.Runtime.Persistence;

/// <summary>
/// The only actor that writes to the log store. It takes all waiting requests of all groups, writes them, syncs once, and sends the
/// messages that waited for the sync.
/// </summary>
/// <remarks>
/// Requests that arrive during a sync form the next batch. This is the group commit, and it needs no delay. A failed write or sync stops
/// the node: what the disk holds is unknown then, so nothing else is sent and nothing is tried again (persistence rule P10).
/// </remarks>
internal sealed class StorageWorker : ISpinningActor, IHandoffActor
{
    private const long Idle = long.MaxValue;

    /// <summary>
    /// Maintenance follows a write after this long, whether more writes come or not. In every short pause, it would delay the next batch.
    /// </summary>
    private const int MaintenanceDelayMs = 20;

    private const long QuickSyncUsMax = 3000;

    private readonly NodeContext _node;
    private readonly NodeMetrics _metrics;
    private readonly ILogStore _store;
    private readonly AdmissionLimit _admission;
    private readonly Dictionary<GroupId, (ulong Term, RaftId Vote)> _votes = [];
    private readonly Mailbox<StorageMail> _mailbox = new(int.MaxValue);
    private readonly OnceAMinute _slowWarning = new();
    private readonly FrameAssembler _frames;
    private readonly bool _syncEntries;
    private readonly int _batchMax;
    private readonly long _batchDelayMaxUs;
    private IWakeHandle? _wake;
    private long _writingSinceUs = Idle;
    private long _lastSyncUs;
    private long? _maintainAtMs;
    private bool _maintaining;
    private bool _isMaintenanceDue;
    private bool _isTrimDue;
    private bool _isSpaceLow;

    public StorageWorker(NodeContext node, ILogStore store, PeerSender sender, AdmissionLimit admission, NodeMetrics metrics)
    {
        _node = node;
        _metrics = metrics;
        _store = store;
        _admission = admission;
        _frames = sender.NewAssembler();
        _syncEntries = node.Options.Storage.SyncWrites;
        _batchMax = node.Options.Storage.MaxBatchSize;
        _batchDelayMaxUs = node.Options.Storage.MaxBatchDelayUs;
    }

    /// <inheritdoc/>
    public string Name => "storage";

    /// <inheritdoc/>
    public bool ExpectsWorkSoon => _admission.Calls > 0;

    /// <summary>With more cores, or slow syncs, it pays that another thread can read a socket during a sync.</summary>
    public bool AllowsHandoff => _node.Options.HasFewCores && Volatile.Read(ref _lastSyncUs) <= QuickSyncUsMax;

    /// <inheritdoc/>
    public bool Blocks => true;

    /// <summary>Syncs so far.</summary>
    public long Syncs { get; private set; }

    /// <summary>Operations written so far.</summary>
    public long Operations { get; private set; }

    /// <summary>Requests that wait for the next batch. Any thread.</summary>
    public int Waiting => _mailbox.Count;

    /// <summary>For how many milliseconds the present batch has waited for the disk; 0 if there is none. Any thread.</summary>
    public long WritingMs => Math.Max(0, _node.Clock.MonotonicUs - Volatile.Read(ref _writingSinceUs)) / 1000;

    /// <summary>Whether that is longer than any election timeout, so that this node could win no election. Any thread.</summary>
    public bool IsStalled => WritingMs > _node.Options.Raft.ElectionTimeoutMaxMs;

    /// <summary>Starts the actor.</summary>
    public void Start(IScheduler scheduler)
    {
        _wake = scheduler.Add(this);
        _wake.Wake();
    }

    /// <summary>Posts a request. Call <see cref="Wake"/> after the last one of a turn.</summary>
    public void Post(in StorageMail mail) => _mailbox.Post(mail);

    /// <summary>Lets the store look for maintenance when nothing else is to be done. Any thread.</summary>
    public void MaintainSoon()
    {
        Volatile.Write(ref _isMaintenanceDue, true);
        Wake();
    }

    /// <summary>Lets the store free disk space. Any thread.</summary>
    public void FreeSpaceSoon()
    {
        Volatile.Write(ref _isSpaceLow, true);
        MaintainSoon();
    }

    /// <summary>Lets the store free memory. Any thread.</summary>
    public void TrimSoon()
    {
        Volatile.Write(ref _isTrimDue, true);
        Wake();
    }

    /// <summary>Wakes the actor for the posted requests.</summary>
    public void Wake() => _wake?.Wake();

    /// <inheritdoc/>
    public bool RunOnce()
    {
        if (_node.IsStopped)
            return false;
        try
        {
            ReadOnlySpan<StorageMail> waiting = _mailbox.Drain();
            _maintaining |= TakeFlag(ref _isMaintenanceDue);
            if (TakeFlag(ref _isSpaceLow))
                _store.OnSpaceLow();
            _maintaining |= TakeFlag(ref _isTrimDue) && _store.TrimMemory();
            if (waiting.IsEmpty)
                return MaintainWhileIdle();
            if (_node.Clock.MonotonicMs >= _maintainAtMs)
                Maintain();
            _maintainAtMs ??= _node.Clock.MonotonicMs + MaintenanceDelayMs;
            while (!waiting.IsEmpty)
                waiting = waiting[Execute(waiting[..Math.Min(_batchMax, waiting.Length)])..];
            _maintaining = true;
            return true;
        }
        catch (Exception failure)
        {
            _metrics.CountStorageError();
            _node.Fail(
                "A write or sync of the log failed, so it isn't known what the log holds. The node acknowledges nothing more. "
                + $"Remove the cause and restart; the checks at start tell whether the data is whole. Cause: {failure.Message}",
                failure);
            return false;
        }
    }

    private static bool TakeFlag(ref bool flag) => Volatile.Read(ref flag) && Interlocked.Exchange(ref flag, false);

    private bool MaintainWhileIdle()
    {
        if (_maintainAtMs is not { } dueMs || _node.Clock.MonotonicMs >= dueMs)
            return _maintaining && (_maintaining = Maintain());
        _wake!.WakeAt(dueMs);
        return false;
    }

    /// <summary>Writes wait behind maintenance, so a stall in it shows in <see cref="WritingMs"/> too.</summary>
    private bool Maintain()
    {
        Volatile.Write(ref _writingSinceUs, _node.Clock.MonotonicUs);
        bool hasMore = _store.Maintain();
        _maintainAtMs = null;
        EndWriting();
        return hasMore;
    }

    /// <summary>A disk can slow every command down without ever counting as stalled, so that only this warning names it.</summary>
    private void EndWriting()
    {
        long tookMs = WritingMs;
        if (tookMs >= _node.Options.Raft.ElectionTimeoutMinMs / 2 && _slowWarning.IsDue(_node.Clock.MonotonicUs))
            _node.Log.SlowWrite(tookMs);
        Volatile.Write(ref _writingSinceUs, Idle); // last, because writes wait behind a blocked logger too
    }

    /// <summary>
    /// Writes the waiting requests, or as many as there is time for, and makes them durable. Returns how many were written.
    /// </summary>
    private int Execute(ReadOnlySpan<StorageMail> waiting)
    {
        Handoff.Current?.Release(); // the shard mustn't learn of the last sync only after this one
        Volatile.Write(ref _writingSinceUs, _node.Clock.MonotonicUs);
        bool mustSync = false;
        int written = 0;
        do
            mustSync |= Write(waiting[written++]);
        while (written < waiting.Length && _node.Clock.MonotonicUs - _writingSinceUs < _batchDelayMaxUs);
        ReadOnlySpan<StorageMail> batch = waiting[..written];
        if (mustSync)
        {
            long beganUs = _node.Clock.MonotonicUs;
            _store.Sync();
            Syncs++;
            Volatile.Write(ref _lastSyncUs, _node.Clock.MonotonicUs - beganUs);
            _metrics.Sync.Record(_lastSyncUs);
            _metrics.SyncBatch.Record(written);
        }
        else if (!_syncEntries)
        {
            _store.Flush();
        }

        EndWriting();
        foreach (ref readonly StorageMail mail in batch)
        {
            if (mail.Kind != StorageMailKind.Persist)
                continue;
            foreach (ref readonly Message message in CollectionsMarshal.AsSpan(mail.Operation!.AfterDurable))
                _frames.Add(message);
        }

        _frames.Flush();
        _frames.ForgetUnreachable();
        foreach (ref readonly StorageMail mail in batch)
            Report(mail);
        return written;
    }

    private bool Write(in StorageMail mail)
    {
        switch (mail.Kind)
        {
            case StorageMailKind.Persist:
            case StorageMailKind.Bootstrap:
                Persist operation = mail.Operation!;
                _store.Write(mail.Group, operation);
                foreach (Entry entry in operation.Entries)
                    entry.Release();
                Operations++;
                return operation.MustSync && (_syncEntries || IsAlwaysSynced(mail, operation));
            case StorageMailKind.SetSnapshot:
                _store.SetSnapshot(mail.Group, mail.Snapshot!);
                return true;
            default:
                _store.Compact(mail.Group, mail.Base);
                return false;
        }
    }

    /// <summary>A node acts on the cluster's records for good: it writes its identity, and ends retired groups.</summary>
    private bool IsAlwaysSynced(in StorageMail mail, Persist operation) =>
        mail.Group == GroupId.System || operation.Snapshot is not null || mail.Client is null || ChangesVote(mail.Group, operation);

    /// <summary>
    /// Terms and votes are synced even if entries aren't (<c>storage.sync_writes</c>): a lost vote can elect two leaders.
    /// </summary>
    private bool ChangesVote(GroupId group, Persist operation)
    {
        if (operation.HardState is not { } hardState || _votes.GetValueOrDefault(group) == (hardState.Term, hardState.Vote))
            return false;
        _votes[group] = (hardState.Term, hardState.Vote);
        return true;
    }

    private static void Report(in StorageMail mail)
    {
        switch (mail.Kind)
        {
            case StorageMailKind.Persist:
                // The core may reuse the operation as soon as the shard has this mail, so it isn't touched afterwards.
                mail.Client!.OnPersisted(mail.Operation!);
                break;
            case StorageMailKind.SetSnapshot:
                mail.Client!.OnSnapshotRecorded(mail.Snapshot!);
                break;
            case StorageMailKind.Bootstrap:
                mail.Durable?.Invoke(); // null for the first entry of a group: see GroupReplica.BeginWithFirstEntry
                break;
        }
    }
}
