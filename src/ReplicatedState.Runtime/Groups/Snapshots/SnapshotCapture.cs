using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Telemetry;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Takes snapshots of this replica's own state, to keep the log short: when one is due, or when it is ordered.</summary>
/// <remarks>
/// <para>
/// The state is read back from its snapshot before the log is compacted, because an unreadable snapshot without the log would lose the
/// state. If that fails, the log and the older snapshot stay and the machine continues. The next attempt comes later: a command may have
/// repaired the state by then.
/// </para>
/// <para>
/// A saved snapshot replaces the older one only when a majority has confirmed its apply hash. A follower that installs a snapshot takes
/// over the hash too, so a wrong state would gain a majority that no comparison detects.
/// </para>
/// </remarks>
internal sealed partial class SnapshotCapture(
    NodeContext node,
    ClusterGroup group,
    RaftCore core,
    GroupLog log,
    GroupMachineSlot machine,
    MachineSource? machines,
    MachineLoans loans,
    ApplyLoop apply,
    SnapshotBacklog backlog,
    SnapshotSchedule schedule,
    HashConfirmation confirmation,
    CatchingUp catchingUp,
    MemoryBudget memory,
    CaptureTurn turn,
    LogCompaction compaction,
    SnapshotWorker files,
    GroupStorage storage,
    GroupMail mail,
    NodeMetrics metrics)
{
    /// <summary>
    /// Snapshots up to this size are always read back. Of larger ones, only the first since the start and then one in
    /// <see cref="ReadBackEvery"/>: it costs a walk over the state while the machine is paused, and a second machine for a moment.
    /// </summary>
    private const long ReadBackAlwaysBytes = 16 * 1024 * 1024;

    private const int ReadBackEvery = 8;
    private readonly SnapshotFailures _failures = new(node, group, schedule);
    private readonly CaptureTurn.Ticket _ticket = new(mail.Wake);
    private bool _isWanted;
    private bool _isOrdered;
    private bool _isUnderWay;
    private bool _isCapturing;
    private (SnapshotMeta Meta, long SinceUs)? _saved;
    private long _providedByMs = long.MaxValue;
    private long _capturedBytes;
    private long _beganUs;
    private ulong? _lostIndex;
    private int _sinceReadBack = ReadBackEvery;
    private string? _inexactValue;

    /// <summary>Why no snapshot can be taken; null while snapshots work.</summary>
    public SnapshotTrouble? Trouble => _failures.Hang ?? _failures.Trouble;

    /// <summary>For how many microseconds the machine was paused by the last capture.</summary>
    public long PauseUs { get; private set; }

    /// <summary>True from the request for a snapshot until it is recorded or given up.</summary>
    public bool IsPending => _isWanted || _isUnderWay;

    private bool IsPossible => !apply.IsSuspended && machine.IsFilled && machine.HaltReason is null
        && (machine.Applied > log.Snapshot.Index || machine.Applied == _lostIndex);

    /// <summary>
    /// Until a snapshot has been read, the log behind it may be the only copy of the state. A replica that is only distrusted keeps its log
    /// for voters that lag, until that fills the disk: then it could receive no state any more. Without a leader it keeps the log even
    /// then, because one of those voters may need it to become the leader.
    /// </summary>
    private bool MayCompact =>
        !apply.IsSuspended && (machine.HaltReason is null || (schedule.IsSpaceLow && machine.WhyHalted is null && HearsLeader));

    /// <summary>A distrusted replica doesn't forget a leader that has gone. If it leads itself, it does so to pass its log on.</summary>
    private bool HearsLeader =>
        core.Role != RaftRole.Leader && !core.Status.Leader.IsNone && catchingUp.SilenceMs < node.Options.Raft.ElectionTimeoutMaxMs;

    private bool IsReadBackDue => Trouble is not null || backlog.SnapshotBytes <= ReadBackAlwaysBytes || _sinceReadBack >= ReadBackEvery;

    /// <summary>Requests a snapshot if one is due. See <see cref="SnapshotTiming"/>.</summary>
    public void RequestIfDue(long nowMs)
    {
        if ((!_isUnderWay || _saved is not null) && MayCompact)
            compaction.RepeatIfDue(nowMs);
        _failures.ClearIfFitting(nowMs);
        if (_isUnderWay && _saved is null && node.Clock.MonotonicUs - _beganUs >= SnapshotFailures.HangingUs)
            OnHanging(nowMs);
        if (_lostIndex != log.Snapshot.Index && !_failures.WantsRetry && !schedule.IsDue(nowMs))
            return;
        if (schedule.HasRoomFor(backlog.SnapshotBytes))
            TryRequest();
        else if (!_isUnderWay && !_isWanted)
            _failures.OnSkipped(log.Snapshot.Index, backlog.SnapshotBytes, nowMs);
    }

    /// <summary>
    /// Requests a snapshot. It is taken as soon as the machine is free and no other group of the node takes one. False if one is under way,
    /// or there is nothing to capture.
    /// </summary>
    /// <param name="isOrdered">
    /// Whether an operator requested it: then it is taken even if the last one has just failed, and waits for no confirmation.
    /// </param>
    public bool TryRequest(bool isOrdered = false)
    {
        if (isOrdered && _saved is not null)
            Record(); // the ordered one follows, if anything was applied since
        else if (_isUnderWay || _isWanted || !IsPossible || (!isOrdered && core.Clock.MonotonicMs < _failures.RetryAtMs))
            return false;
        _isWanted = true;
        _isOrdered = isOrdered;
        return true;
    }

    /// <summary>
    /// Lends the machine to write its state. False if no snapshot is wanted any more, or another group of the node is taking one.
    /// </summary>
    public bool TryBegin()
    {
        if (!_isWanted || _isUnderWay)
            return false;
        _isWanted = IsPossible;
        if (!_isWanted)
            Release();
        if (!_isWanted || machine.Machine is not { } current || !turn.TryTake(_ticket, core.Clock.MonotonicMs))
            return false;
        _isWanted = false;
        _isUnderWay = _isCapturing = true;
        _beganUs = node.Clock.MonotonicUs;
        (ulong configIndex, Configuration configuration) = core.ConfigurationAt(current.AppliedIndex);
        var meta = new SnapshotMeta(current.AppliedIndex, current.AppliedTerm, configuration, configIndex, current.LogTimeMs);
        var header = new SnapshotHeader(node.Identity.ClusterGuid!.Value, group.Id, meta, group.Machine, current.MachineVersion)
        {
            BehaviorLevel = current.InEffect.Level
        };
        loans.GiveWithMachine(new StateCapture(machine.Lend(), header, node.Clock, node.Heap, machines!.Manifest, IsReadBackDue));
        return true;
    }

    /// <summary>The state is in memory. Its file is written next.</summary>
    public void OnCaptured(StateCapture capture)
    {
        _isCapturing = false;
        if (machine.HaltReason is not null)
        {
            // The captured state isn't trusted any more.
            capture.Buffer.Dispose();
            End();
            return;
        }

        _inexactValue = capture.InexactValue;
        if (capture.Flaw is { } flaw)
        {
            capture.Buffer.Dispose();
            OnFlawed(capture.Header.Meta.Index, flaw);
            return;
        }

        _sinceReadBack = capture.Hash is null ? _sinceReadBack + 1 : 0;
        node.Log.SnapshotCaptured(group.Id, group.Name, capture.Header.Meta.Index, capture.Buffer.Length, capture.PauseUs);
        PauseUs = capture.PauseUs;
        metrics.SnapshotPause.Record(PauseUs, NodeMetrics.Group(group.Name));
        _capturedBytes = capture.Buffer.Length;
        memory.AddCaptured(_capturedBytes);
        backlog.Reset(capture.Buffer.Length, node.Clock.MonotonicMs);
        files.Save(mail, capture.Header, capture.Buffer, capture.Hash);
    }

    /// <summary>Handles a state that couldn't be written, or couldn't be read back.</summary>
    public void OnFlawed(ulong index, SnapshotFlaw flaw)
    {
        End();
        if (machine.HaltReason is null)
            _failures.OnFlawed(index, flaw.Blaming(_inexactValue), core.Clock.MonotonicMs);
    }

    /// <summary>Handles a state for whose file the disk has no room.</summary>
    public void OnUnfitting(ulong index)
    {
        _failures.OnUnfitting(index, _capturedBytes, core.Clock.MonotonicMs);
        backlog.Restore();
        End();
    }

    /// <summary>The file of the captured state is durable. Other groups can take theirs while it waits for its confirmation.</summary>
    public void OnSaved(StoredSnapshot saved)
    {
        Release();
        if (saved.Header.Meta.Index == _lostIndex)
            _lostIndex = null;
        _saved = (saved.Header.Meta, node.Clock.MonotonicUs);
        confirmation.Awaited = saved.Header.Meta.Index;
        RecordIfConfirmed(core.Clock.MonotonicMs);
    }

    /// <summary>Writes the metadata of the saved snapshot once it is confirmed, or can't wait any longer.</summary>
    public void RecordIfConfirmed(long nowMs)
    {
        if (_saved is not { Meta.Index: var index, SinceUs: var sinceUs })
            return;
        if (_isOrdered || IsVoid(index) || confirmation.IsConfirmed(index))
        {
            Record();
        }
        else if (nowMs >= _providedByMs || schedule.IsOverdue(index, (node.Clock.MonotonicUs - sinceUs) / 1000))
        {
            node.Log.SnapshotUnconfirmed(group.Id, group.Name, index);
            Record();
        }
    }

    /// <summary>The snapshot's metadata is durable. Compacts the log that it covers.</summary>
    public void OnRecorded(SnapshotMeta snapshot)
    {
        End();
        if (snapshot.Index <= log.Snapshot.Index)
            return;
        log.SetSnapshot(snapshot);
        Taken++;
        node.OnReplicaChanged(new ReplicaChange(ReplicaChangeKind.SnapshotCreated, group.Name, snapshot.Index));
        metrics.Snapshot.Record(node.Clock.MonotonicUs - _beganUs, NodeMetrics.Group(group.Name));
        _failures.OnRecorded(snapshot.Index);
        files.DeleteOlder(group.Id, snapshot.Position);
        compaction.CompactBehind(snapshot.Index, _isOrdered);
    }

    /// <summary>The snapshots that were taken here since the node started.</summary>
    public long Taken { get; private set; }

    /// <summary>Ends a capture, so that the next one can begin.</summary>
    public void End()
    {
        Release();
        _isUnderWay = false;
        _failures.OnEnded();
    }

    /// <summary>Other groups go on if this machine hangs. If the disk does, their states would only wait in memory.</summary>
    private void OnHanging(long nowMs)
    {
        _failures.OnHanging(log.Snapshot.Index, _isCapturing);
        if (_isCapturing)
            turn.Release(_ticket, nowMs);
    }

    /// <summary>Whether a newer snapshot has come from the leader meanwhile, or the state isn't trusted any more.</summary>
    private bool IsVoid(ulong savedIndex) => savedIndex <= log.Snapshot.Index || machine.HaltReason is not null;

    /// <summary>Ends the wait of the saved snapshot. Its metadata is written, unless it is void.</summary>
    private void Record()
    {
        (SnapshotMeta meta, long sinceUs) = _saved!.Value;
        (_saved, _providedByMs) = (null, long.MaxValue);
        _beganUs += node.Clock.MonotonicUs - sinceUs; // the metric shows the work, without the wait
        if (IsVoid(meta.Index))
            End();
        else
            storage.RecordSnapshot(meta);
    }

    /// <summary>Gives back the memory and the turn of the capture, because the state is on the disk or was given up.</summary>
    private void Release()
    {
        memory.AddCaptured(-_capturedBytes);
        _capturedBytes = 0;
        turn.Release(_ticket, node.Clock.MonotonicMs);
    }
}
