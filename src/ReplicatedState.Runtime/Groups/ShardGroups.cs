using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// The groups of a shard. A turn drives their cores, sends their messages, gives the storage thread one batch, and applies and answers
/// while machines are quick. One thread at a time.
/// </summary>
internal sealed partial class ShardGroups(
    GroupServices services, Shard shard, GroupDirectory directory, bool isOnlyShard, Action<bool> handedOver)
{
    private readonly ShardTimer _timer = new(services.Node.Options, services.Node.Clock.MonotonicMs);
    private readonly List<GroupReplica> _groups = [];
    private readonly List<GroupReplica> _touched = [];

    /// <summary>Retired groups that still have a task for a worker.</summary>
    private readonly List<GroupReplica> _ending = [];

    private ClockReading _now;
    private bool _areAllQuiescent = true;
    private long _handOverUntilMs = long.MaxValue;
    private bool _isHandedOver;

    /// <summary>When a turn is due without mail. One timer serves all groups, and an empty shard has none.</summary>
    public long NextTurnMs => Math.Min(
        _touched.Count > 0 ? Math.Min(shard.Outbox.DueMs, _now.MonotonicMs + 1) : shard.Outbox.DueMs,
        NeedsTicks ? _timer.NextTickMs : _groups.Count == 0 ? long.MaxValue : Math.Max(_timer.NextTickMs, _timer.NextTickOfAllMs));

    private bool NeedsTicks => !_areAllQuiescent || shard.Workers.Count > 0 || _handOverUntilMs != long.MaxValue;

    /// <summary>Handles mail, and returns whether work is left.</summary>
    public bool Turn(ReadOnlySpan<ShardMail> mails, bool isActorThread)
    {
        // The clock is read after the mail was drained: a lease has to count from a time at which the handled messages had arrived.
        ClockReading now = _now = shard.Clock.Read();
        foreach (GroupReplica group in _touched)
            group.Parts.Core.Clock = now;
        HandleAll(mails, now);
        bool hasTicked = isActorThread && TryTick(now.MonotonicMs);
        foreach (GroupReplica group in _touched)
            group.Advance();
        if (hasTicked)
            services.Commits.OnTick(now.MonotonicMs);
        AdvanceWhileRoomLasts(now.MonotonicMs);
        Flush(now.MonotonicMs);
        bool more = false;
        bool hasEndedWait = false;
        foreach (GroupReplica group in _touched)
        {
            if (isActorThread || !HasWorkForActor(group, isActorThread))
                group.ApplyAndAnswer();
            group.Advance();
            group.EndTurn();
            hasEndedWait |= group.Parts.Incoming.PublishAwaited();
            more |= HasWorkForActor(group, isActorThread);
            _areAllQuiescent &= group.Parts.Quiescence.IsQuiescent;
            group.IsTouched = false;
        }

        Flush(now.MonotonicMs);
        KeepApplying(isActorThread);
        shard.Outbox.ReportUnreachable(_groups);
        if (!NeedsTicks)
            shard.Clock.SleepUntil(NextTurnMs);

        // A call that came during this turn may have relied on a wait that has ended.
        return more || (hasEndedWait && shard.HasMail);
    }

    /// <summary>Fails everything that waits, because the node has stopped.</summary>
    public void Abandon(string why)
    {
        foreach (GroupReplica group in _groups)
            group.Abandon(why);
    }

    /// <summary>Stops the workers and fails their unfinished tasks. Called when the node has stopped and the shard has ended.</summary>
    public void CloseWorkers(string why)
    {
        shard.Workers.Close();
        foreach (GroupReplica group in _groups.Concat(_ending))
            group.CloseWorker(why);
    }

    /// <summary>A turn is due at every tick. If the node stood still, the cores are told before they handle anything else.</summary>
    private void ReportStall(in ClockReading now)
    {
        if (!shard.Clock.IsStall(now, out int missedTicks))
            return;
        foreach (GroupReplica group in _groups)
        {
            Touch(group);
            group.Parts.Core.OnClockStall(missedTicks);
        }
    }

    private bool TryTick(long nowMs)
    {
        if (!_timer.TryTick(nowMs, out bool sendsHeartbeats, out bool includesQuiescent))
            return false;
        shard.Clock.OnTick(nowMs);
        _areAllQuiescent = true; // until the end of the turn has seen those that tick
        foreach (GroupReplica group in _groups)
        {
            bool isQuiescent = group.Parts.Quiescence.IsQuiescent;
            if (isQuiescent && !includesQuiescent)
                continue;
            Touch(group);
            if (sendsHeartbeats || isQuiescent)
                group.Parts.Core.AlignHeartbeats();
            group.Tick(nowMs);
        }

        shard.Workers.OnTick(nowMs, areCommandsQueued: services.Admission.QueuedBytes > 0);
        if (_handOverUntilMs != long.MaxValue)
            HandOver(nowMs);
        return true;
    }

    /// <summary>
    /// Transfers leadership of every group that this node leads, again at each tick until another node leads it. Gives up after an election
    /// timeout; then the other members elect a leader on their own.
    /// </summary>
    private void HandOver(long nowMs)
    {
        if (_handOverUntilMs == long.MaxValue)
            _handOverUntilMs = nowMs + services.Node.Options.Raft.ElectionTimeoutMinMs;
        bool waits = false;
        foreach (GroupReplica group in _groups)
        {
            Touch(group);
            group.Parts.Quiescence.Wake(nowMs);
            waits |= group.Parts.Succession.Leave();
        }

        bool isHandedOver = !waits || nowMs >= _handOverUntilMs;
        if (isHandedOver != _isHandedOver)
            handedOver(_isHandedOver = isHandedOver);
    }

    /// <summary>Comes before anything else that a group does in a turn. The other groups cost the turn nothing.</summary>
    private void Touch(GroupReplica group)
    {
        if (group.IsTouched)
            return;
        group.Parts.Core.Clock = _now;
        group.IsTouched = true;
        _touched.Add(group);
        if (group.Parts.Quiescence.IsQuiescent)
            group.Parts.Quiescence.MakeUpForSkippedTicks(_now.MonotonicMs);
    }

    /// <summary>Gives the room that commits have freed to the groups whose commands wait for it.</summary>
    private void AdvanceWhileRoomLasts(long nowMs)
    {
        while (services.Commits.Next(shard, nowMs) is { } place)
        {
            if (Find(place.Group) is not { } group)
                continue;
            Touch(group);
            place.HasTurn = true;
            group.Advance();
            place.HasTurn = false;
        }
    }

    /// <summary>A thread that brings a peer's frames serves all shards, so a suddenly slow query would hold up all of them.</summary>
    private bool HasWorkForActor(GroupReplica group, bool isActorThread) =>
        group.Parts.Apply.HasMore || (!isActorThread && !isOnlyShard && group.Parts.Apply.HasReadyQueries);

    /// <summary>Keeps the groups with more to do for the next turn, which comes within a millisecond.</summary>
    private void KeepApplying(bool isActorThread)
    {
        int kept = 0;
        for (int i = 0; i < _touched.Count; i++)
        {
            GroupReplica group = _touched[i];
            if (!HasWorkForActor(group, isActorThread) && !group.Parts.Watches.AreHeldUp)
                continue;
            group.IsTouched = true;
            _touched[kept++] = group;
        }

        _touched.RemoveRange(kept, _touched.Count - kept);
    }

    private void Flush(long nowMs)
    {
        shard.Outbox.Flush(nowMs);
        if (!shard.HasPosted)
            return;
        shard.HasPosted = false;
        services.Storage.Wake();
    }

    private GroupReplica? Find(GroupId id)
    {
        int low = 0;
        int high = _groups.Count - 1;
        while (low <= high)
        {
            int middle = (low + high) >>> 1;
            int order = _groups[middle].Id.CompareTo(id);
            if (order == 0)
                return _groups[middle];
            if (order < 0)
                low = middle + 1;
            else
                high = middle - 1;
        }

        return null;
    }
}
