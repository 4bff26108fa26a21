using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// This node's replica of one group. Keeps the order in which the group's parts act in a turn,
/// and carries out the effects of the Raft core.
/// </summary>
/// <remarks>
/// Owned by its shard. A turn has two halves. <see cref="Advance"/> passes events to the core, and the core's messages and writes
/// to the network and the disk. While those work, <see cref="ApplyAndAnswer"/> applies committed entries and answers calls.
/// </remarks>
internal sealed partial class GroupReplica
{
    private readonly GroupServices _services;
    private readonly RaftCore _core;
    private readonly LowSpaceFilter _lowSpace;
    private readonly Effects _effects = new();

    /// <summary>Creates the replica. <see cref="GroupOpening"/> gives it its state.</summary>
    public GroupReplica(GroupServices services, Shard shard, ClusterGroup group, GroupLog log, PersistedState boot)
    {
        _services = services;
        Shard = shard;
        Description = group;
        Mail = new GroupMail(this);
        Parts = new GroupParts(services, shard, group, log, boot, Mail, Publish);
        _core = Parts.Core;
        _lowSpace = new LowSpaceFilter(_core);
    }

    /// <summary>The group's id.</summary>
    public GroupId Id => Description.Id;

    /// <summary>The group's description in the cluster's records.</summary>
    public ClusterGroup Description { get; }

    /// <summary>The shard that runs it.</summary>
    public Shard Shard { get; }

    /// <summary>The way in which the storage, snapshot and apply workers reach the group.</summary>
    public GroupMail Mail { get; }

    /// <summary>The parts. The shard passes on mail that concerns only one of them.</summary>
    public GroupParts Parts { get; }

    /// <summary>True once the group is retired; its mail is refused from then on. Set by the shard.</summary>
    public bool IsEnded { get; set; }

    /// <summary>True while the group has something to do in this turn. Set by the shard.</summary>
    public bool IsTouched { get; set; }

    /// <inheritdoc cref="PublishedStatus.Read"/>
    public GroupStatus Status => Parts.Status.Read();

    /// <inheritdoc cref="PublishedStatus.Last"/>
    public GroupStatus LastStatus => Parts.Status.Last;

    /// <summary>Publishes the group's status, with the hash of the state if it was taken, and returns it.</summary>
    public GroupStatus Publish(UInt128? stateHash = null) => Parts.Status.Write(stateHash);

    /// <summary>Handles a message from another member.</summary>
    public void Step(in Message message)
    {
        Parts.Quiescence.OnMessage(message, _core.Clock.MonotonicMs);

        if (LacksRoomForEntries && _lowSpace.Drops(message))
        {
            // Under a leader of an earlier release, only the dropped messages show how far this log lags.
            if (message.From == _core.Status.Leader)
                Parts.CatchingUp.Hear(message, _core.Clock.MonotonicMs);
            return;
        }

        // If another group on this disk has lost entries, this one may have too, so it neither votes nor acknowledges. Heartbeats continue,
        // so that each leader detects the loss in its own group.
        if (_services.LostEntries.HasLostEntries && message.Kind != MessageKind.Heartbeat)
            return;

        // The new term couldn't be stored. The leader may not know: a report can be late, and low space hides a stall in it.
        if (message.Kind == MessageKind.TimeoutNow && _services.Storage.IsStalled)
            return;
        if (message.Kind == MessageKind.HeartbeatResponse)
        {
            Parts.Comparison.OnClaim(message);
            Parts.Succession.OnClaim(message.From, message.Applied.Index);
            Parts.Lag.OnClaim(message.From, message.Applied.Index);
        }

        _core.Step(message);
        Parts.Telemetry.OnStepped(message);
        Parts.Handover.OnStepped(message);
        if (message.From == _core.Status.Leader)
            Parts.CatchingUp.Hear(message, _core.Clock.MonotonicMs);
    }

    /// <summary>A tick has passed.</summary>
    public void Tick(long nowMs)
    {
        _core.AppendEntriesMax = _services.Node.Options.Raft.MaxAppendEntries;
        foreach (Peer peer in _services.Peers.All)
            _core.LimitInflight(peer.Id, peer.Window.Claim(Id, _core.ProgressOf(peer.Id), Parts.Log.LastIndex));
        _core.Tick();
        Parts.Proposals.Expire(nowMs);
        Parts.Reads.ExpireAt(nowMs, Parts.Machine.Applied);
        Parts.Reads.RedirectStalled(_core, Parts.Watches, Parts.Machine.Applied, Parts.CatchingUp, nowMs);
        Parts.Watches.Expire(nowMs);
        Parts.Reports.Update(_core, nowMs);
        Parts.Succession.Look(_core.Status.Applied, nowMs);
        Parts.Lag.Look(nowMs);
        Parts.Encoding.Compare();
        Parts.Comparison.Look(nowMs);
        Parts.Confirmation.Look(nowMs);
        Parts.Time.Look(nowMs);
        Parts.Capture.RecordIfConfirmed(nowMs);
        Parts.Capture.RequestIfDue(nowMs);
        Parts.Report.SendIfDue(nowMs);
        Parts.Yielding.Look(nowMs);
        Parts.Handover.Look(nowMs);
        Parts.CommitWatch.Look(nowMs);
        Parts.Telemetry.ForgetFormerMembers();
        TrimBuffers(nowMs);
        if (Leads)
            Parts.CatchingUp.Lead(_core.Status.HardState, Parts.Log, nowMs);
        else if (Parts.CatchingUp.IsQuestionDue(nowMs) || Parts.FollowerReads.IsProbeDue(nowMs))
            Parts.Reads.AskForIndex(_core);
        Parts.CatchingUp.Look(Parts.Machine.Position.Applied, nowMs);
        Parts.Completions.OnSilence(Parts.CatchingUp.SilenceMs, nowMs);
        Parts.FollowerReads.Look();
        Parts.Status.OnTick(nowMs);
        Parts.Quiescence.OnTick(nowMs);
    }

    /// <summary>First half of a turn: passes proposals and reads to the core, and carries out its effects.</summary>
    public void Advance()
    {
        Parts.Proposals.Propose();
        if (!Parts.Proposals.IsPaused)
            Parts.Reads.AskHeld(_core);
        Parts.Reads.Ask(_core, lacksSpace: _services.Space.IsLow || Parts.Reports.LackOfSpace is not null);
        Parts.Lease.Publish();
        while (_core.HasEffects)
        {
            _core.TakeEffects(_effects);
            CarryOut(_effects);
        }
    }

    /// <summary>
    /// Second half of a turn: applies a slice of the committed entries and answers the queries that waited for them. Work that needs the
    /// whole machine comes first, because a machine that is always busy would otherwise never get to it.
    /// </summary>
    public void ApplyAndAnswer()
    {
        if (Parts.Machine.IsLent)
            return;
        Parts.Watches.AnswerReady(); // for events that the worker's entries emitted
        Parts.Time.ContinueBacklog(); // waiting queries may take the machine back to the worker
        if (Parts.Hasher.TryBegin() || Parts.Operators.TryBeginTrial() || Parts.Capture.TryBegin() || Parts.Operators.TryBeginInspection())
            return;
        AbandonIfHalted();
        Parts.Apply.Run();
        if (Parts.Machine.IsLent)
            return;
        AbandonIfHalted();
        Parts.Watches.AnswerReady();
        Parts.Time.ContinueBacklog();
        Parts.Hasher.TryBegin();
    }

    /// <summary>
    /// Last step of a turn. No encoded message refers to the log's entries any more, so the log may release those that it needn't keep.
    /// </summary>
    public void EndTurn()
    {
        if (_services.Memory.AreCachesFull)
            Parts.Log.Expire(Parts.Machine.Applied);
        Parts.Log.Trim(Parts.Machine.Applied, _services.Memory.IsTight);
        Parts.Telemetry.OnApplied(Parts.Machine.Applied);
    }

    /// <summary>An operation is durable.</summary>
    public void OnPersisted(ulong token, ulong attestedLast)
    {
        Parts.Log.OnWritten(token, attestedLast);
        _core.OnPersisted(token);
        Parts.Telemetry.OnPersisted();
        if (Parts.Installation.OnPersisted(token))
            Publish();
    }

    /// <summary>The metadata of a snapshot is durable.</summary>
    public void OnSnapshotRecorded(SnapshotMeta snapshot)
    {
        if (!Parts.Installation.TryRecord(snapshot))
            Parts.Capture.OnRecorded(snapshot);
        else
            Parts.Installation.TryFinish();
        Publish();
        _services.Supervisor.CheckNow(); // a backup waits for the snapshots of all groups, one after another
    }

    /// <summary>The apply worker has finished a task.</summary>
    public void OnTaskDone(MachineTask task)
    {
        Parts.Loans.TakeBack(task);
        switch (task)
        {
            case SnapshotRestore restored:
                Parts.Installation.OnRestored(restored);
                if (restored is { IsDamaged: true, Machine: not null })
                    Parts.Capture.OnReplayed();
                break;
            case ApplyBatch:
                Parts.Apply.OnBatchDone();
                Parts.Trust.OnMachineBack();
                Parts.Comparison.OnMachineBack(_core.Clock.MonotonicMs);
                break;
            case StateCapture capture:
                Parts.Capture.OnCaptured(capture);
                break;
            case MigrationTrial trial:
                Parts.Operators.OnTried(trial);
                break;
            case StateHashing hashing:
                Parts.Hasher.OnHashed(hashing);
                Parts.Operators.AnswerInspections(hashing.Hash);
                break;
        }

        if (Parts.Installation.TryFinish() || task is StateCapture { Flaw: not null })
            Publish();
    }

    /// <summary>Takes a member's report about itself.</summary>
    public void OnReport(RaftId from, in ReplicaReport report)
    {
        if (!Leads)
            return;
        Parts.Reports.Take(from, report, _core.Clock.MonotonicMs);
        if (report.Standing != ReplicaStanding.Quarantined)
            return;
        Parts.Comparison.Forget(from, _core.Clock.MonotonicMs);
        if (report.Since > 0 && Parts.Trust.Standing == ReplicaStanding.Trusted && Parts.Machine.WhyStateless is null)
            Parts.Capture.Provide(from, report.Since);
    }

    /// <summary>Fails everything that waits, because the node stops or the group was retired.</summary>
    public void Abandon(string why)
    {
        Parts.Quiescence.Wake(_core.Clock.MonotonicMs); // so that node heartbeats don't name the group any more
        foreach (Peer peer in _services.Peers.All)
            peer.Window.Release(Id);
        Parts.Incoming.EndWaits();
        Parts.Calls.Abandon(ReplyStatus.NodeStopped, why);
        Parts.Proposals.Abandon(why);
        Parts.Operators.Abandon(why);
        _effects.Clear();
        Parts.Log.Close();
        Parts.Payloads.Close();
    }

    /// <summary>
    /// Stops the apply worker and abandons its unfinished tasks. Called when the node has stopped and no other thread is left, and for a
    /// retired group when the worker is idle.
    /// </summary>
    public void CloseWorker(string why)
    {
        Parts.Capture.End();
        Parts.Loans.Close(why);
        Parts.Apply.Abandon(why);
    }

    private bool Leads => _core.Role == RaftRole.Leader;

    /// <summary>A disk that hangs frees no memory, and each group's leader sends a window of its own.</summary>
    private bool LacksRoomForEntries => _services.Space.IsLow || (_services.Memory.IsTight && _services.Storage.IsStalled);

    private void AbandonIfHalted()
    {
        if (Parts.Machine.HaltReason is { } reason)
            Parts.Calls.Abandon(ReplyStatus.MachineHalted, reason);
    }
}
