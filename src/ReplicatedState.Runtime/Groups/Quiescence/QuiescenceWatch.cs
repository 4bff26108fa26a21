using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Decides for the whole node whether groups may be quiescent, and gives <see cref="NodeHeartbeats"/> its timer. Owned by the supervisor.
/// </summary>
internal sealed class QuiescenceWatch(GroupServices services, ShardSet shards, GroupDirectory groups)
{
    /// <summary>About this many quiescent groups save as much CPU time as an additional frame for each peer and interval takes.</summary>
    private const int PayingGroupsMin = 32;

    private News _seen;
    private long _sentAtMs;
    private long _namesLedUntilMs;
    private long _nextAttemptMs;

    /// <summary>Called at every look of the supervisor.</summary>
    public void Look(long nowMs, int lookIntervalMs)
    {
        NodeOptions options = services.Node.Options;
        bool isDue = nowMs - _sentAtMs + (lookIntervalMs / 2) >= options.Raft.HeartbeatIntervalMs;
        if (isDue)
            _sentAtMs = nowMs;
        QuiescentRoles allowed = IsAShardStuck(nowMs) | HasNews(options, nowMs) || NeedsTicks(options) ? QuiescentRoles.None
            : DoNodeHeartbeatsPay(options, nowMs) ? QuiescentRoles.All
            : QuiescentRoles.Followers;
        services.Heartbeats.Look(allowed, isDue, nowMs);
    }

    /// <summary>Node heartbeats must not keep a leader in place whose shard answers nothing.</summary>
    private bool IsAShardStuck(long nowMs)
    {
        bool isStuck = false;
        foreach (Shard shard in shards.All)
        {
            if (nowMs - shard.TickedAtMs(nowMs) <= QuiescenceTiming.ValidMs(services.Node.Options.Raft))
                continue;
            isStuck = true;
            shard.Wake(); // it may have slept through a pause of the whole process
        }

        return isStuck;
    }

    /// <summary>Whether the options, the cluster's records or the wall clock have changed. Groups read them when they tick.</summary>
    private bool HasNews(NodeOptions options, long nowMs)
    {
        News before = _seen;
        _seen = new News(options, services.View.State, services.Node.Clock.WallMs - nowMs);
        return !ReferenceEquals(before.Options, options)
            || !ReferenceEquals(before.Records, _seen.Records)
            || Math.Abs(before.WallAheadMs - _seen.WallAheadMs) > options.Raft.HeartbeatIntervalMs;
    }

    private bool NeedsTicks(NodeOptions options) =>
        !QuiescenceTiming.IsOn(options)
        || services.Node.IsDrained
        || services.Node.IsStarved
        || services.Space.IsLow
        || services.Storage.IsStalled
        || services.Memory.IsTight
        || services.LostEntries.HasLostEntries;

    /// <summary>
    /// While a group that this node leads sends heartbeats of its own, node heartbeats are additional frames, which only many quiescent
    /// groups make up for. Whether the followers are idle too shows only in their answers, so the node tries from time to time.
    /// </summary>
    private bool DoNodeHeartbeatsPay(NodeOptions options, long nowMs)
    {
        (int idle, int quiescent) = services.Heartbeats.CountLed();
        if (idle == 0)
            return false;
        int needed = options.QuiescesEagerly ? 1 : quiescent >= PayingGroupsMin ? quiescent : CountLedUpTo(PayingGroupsMin);
        if (idle < needed)
            return false;
        bool isAttempt = quiescent < needed && nowMs >= _nextAttemptMs;
        if (isAttempt)
            _nextAttemptMs = nowMs + (2 * QuiescenceTiming.PeriodMs(options));
        if (isAttempt || quiescent >= needed)
            _namesLedUntilMs = nowMs + options.Raft.ElectionTimeoutMinMs;
        return nowMs < _namesLedUntilMs;
    }

    private int CountLedUpTo(int max)
    {
        int led = 0;
        foreach (GroupReplica replica in groups.All)
        {
            if (replica.LastStatus.Role == RaftRole.Leader && ++led == max)
                break;
        }

        return led;
    }

    private readonly record struct News(NodeOptions Options, SystemState Records, long WallAheadMs);
}
