using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Passes admitted calls to the part that answers them, or refuses them because another replica has to.</summary>
internal sealed class IncomingCalls(
    RaftCore core,
    GroupMachineSlot machine,
    ReplicaTrust trust,
    Queries queries,
    Watches watches,
    Proposals proposals,
    Completions completions)
{
    private volatile Awaited _awaited;
    private volatile bool _hasSeveralVoters;

    /// <summary>What a call has to wait for, if the leader does.</summary>
    public static Awaited AwaitedBy(NodeRequest request) => request switch
    {
        { Kind: RequestKind.Command } => Awaited.Disk,
        { Kind: RequestKind.Query, Consistency.Level: ConsistencyLevel.Linearizable } => Awaited.ReadRound,
        _ => Awaited.Nothing,
    };

    /// <summary>
    /// Whether the turn that takes a call only sends it on. A sole voter would run a query in that turn, and a caller that runs the turn
    /// couldn't cancel it. Any thread.
    /// </summary>
    public bool IsOnlySent(NodeRequest request) => AwaitedBy(request) switch
    {
        Awaited.Disk => true,
        Awaited.ReadRound => _hasSeveralVoters || request is QueryBarrier,
        _ => false,
    };

    /// <summary>Whether the group waited for this at the end of its last turn. Any thread.</summary>
    public bool Awaits(Awaited what) => (_awaited & what) != 0;

    /// <summary>Publishes what the group waits for at the end of a turn. Returns true if a wait has ended.</summary>
    public bool PublishAwaited()
    {
        Awaited awaited = core.IsConfirmingReads ? Awaited.ReadRound : Awaited.Nothing;
        CoreStatus status = core.Status;
        if (status.Role == RaftRole.Leader && status.Durable.Index < status.Last.Index)
            awaited |= Awaited.Disk;
        _hasSeveralVoters = status.Configuration.Voters.Length > 1;
        bool hasEnded = Awaits(~awaited);
        _awaited = awaited;
        return hasEnded;
    }

    /// <summary>The group has ended. No further mail comes for it, so a late call has to wake the shard itself.</summary>
    public void EndWaits() => _awaited = Awaited.Nothing;

    /// <summary>
    /// Answers or refuses a read for which nothing has to be waited for; false if the shard has to take the call. Any thread.
    /// </summary>
    public bool TryAnswerAtOnce(NodeRequest request) => request.Kind switch
    {
        RequestKind.Query => queries.TryAnswerAtOnce(request),
        RequestKind.Watch => watches.TryAnswerAtOnce(request),
        _ => false,
    };

    /// <summary>Takes an admitted call.</summary>
    public void Take(NodeRequest request, long nowMs)
    {
        bool isRead = request.Kind is RequestKind.Query or RequestKind.Watch;
        if (request.DeadlineMs <= nowMs)
            completions.Refuse(request, ReplyStatus.DeadlineExceeded, "The deadline passed before the call was taken up.");
        else if (isRead && (trust.Standing != ReplicaStanding.Trusted || machine.WhyStateless is not null) && core.Role != RaftRole.Leader)
            LeaveToLeader(request);
        else if (request.Kind == RequestKind.Query)
            queries.Take(request);
        else if (request.Kind == RequestKind.Watch)
            watches.Take(request, nowMs);
        else
            proposals.Take(request);
    }

    /// <summary>The leader has a state to answer from. A watch has no deadline, so it gets the halt if no leader is expected.</summary>
    private void LeaveToLeader(NodeRequest read)
    {
        if (read is { Kind: RequestKind.Watch, IsBoundToReplica: false } && (machine.HaltReason ?? machine.WhyStateless) is { } why)
            completions.Refuse(read, ReplyStatus.MachineHalted, why);
        else
            completions.NotLeader(read);
    }
}
