using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Telemetry;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Completes a group's calls: each one exactly once. This releases its payload and its place in the node's admission limit.
/// </summary>
internal sealed class Completions(
    GroupId group,
    NodeContext node,
    ClusterView view,
    PeerRegistry peers,
    AdmissionLimit admission,
    CallStatistics statistics,
    CallTelemetry telemetry)
{
    /// <summary>After so many, the whole group may be halted or in quarantine, and a watch has to report that.</summary>
    private const int ElectionsAwaited = 5;

    private ulong _leader;
    private long _electionEndsMs = ElectionEndsMs(node, node.Clock.MonotonicMs);
    private long _lostAtMs = long.MaxValue;
    private bool _leads;
    private volatile bool _isLeaderLost;
    private int _calls;

    /// <summary>Counts the calls.</summary>
    public CallStatistics Statistics => statistics;

    /// <summary>The other node that leads the group, as far as the shard knows; none if this node leads. Any thread.</summary>
    public RaftId Leader => new(Volatile.Read(ref _leader));

    /// <summary>The address for peers of <see cref="Leader"/>; null if there is none. Any thread.</summary>
    public string? LeaderAddress => AddressOf(Leader);

    private bool HasOtherLeader => !Leader.IsNone && !_isLeaderLost;

    /// <summary>Whether another node leads, or an election may still choose one. Any thread.</summary>
    private bool ExpectsOtherLeader => HasOtherLeader || node.Clock.MonotonicMs < Volatile.Read(ref _electionEndsMs);

    /// <summary>Takes the other node that leads the group; none if this node leads, or none does.</summary>
    public void OnLeaderChanged(RaftId other, bool leads, bool isTrusted, long nowMs)
    {
        if (leads && isTrusted)
            Volatile.Write(ref _electionEndsMs, long.MinValue);
        else if (leads || _leads || !Leader.IsNone)
            ExpectOtherLeader(nowMs);
        _leads = leads;
        Volatile.Write(ref _leader, other.Value);
    }

    /// <summary>Takes the time since the leader was heard. A replica that may not campaign never forgets its last leader.</summary>
    /// <remarks>The wait begins when the silence is first seen, so that a pause of this process doesn't count.</remarks>
    public void OnSilence(long silenceMs, long nowMs)
    {
        _lostAtMs = silenceMs < node.Options.Raft.ElectionTimeoutMaxMs ? long.MaxValue : Math.Min(_lostAtMs, ElectionEndsMs(node, nowMs));
        _isLeaderLost = nowMs >= _lostAtMs;
    }

    /// <summary>Lets the watches that this replica can't serve wait for an election.</summary>
    public void ExpectOtherLeader(long nowMs) => Volatile.Write(ref _electionEndsMs, ElectionEndsMs(node, nowMs));

    /// <summary>Admits a call, which must be completed here. False if the node has too many under way; the refusal is counted.</summary>
    public bool TryAdmit(NodeRequest request)
    {
        request.ArrivedUs = node.Clock.MonotonicUs;
        telemetry.Begin(request);
        if (admission.TryEnter(request.Kind, ref _calls, isExempt: request.IsBoundToReplica))
            return true;
        Count(request, new NodeReply { Status = ReplyStatus.Overloaded });
        return false;
    }

    public void Complete(NodeRequest request, in NodeReply reply)
    {
        if (reply.Status == ReplyStatus.MachineHalted && IsForLeaderAfterHalt(request))
        {
            NotLeader(request, reply.Message);
            return;
        }

        request.ReleasePayload();
        if (request is not QueryBarrier)
        {
            admission.Leave(request.Kind, ref _calls);
            Count(request, reply);
        }

        try
        {
            request.Complete(reply with { Group = group.Value, Epoch = node.Identity.Epoch });
        }
        catch (Exception failure)
        {
            // The call's reply callback threw. That is no reason to stop the node for all other callers.
            node.Log.AnswerFailed(failure, group);
        }
    }

    public void Refuse(NodeRequest request, ReplyStatus status, string message, string? code = null) =>
        Complete(request, new NodeReply { Status = status, Message = message, Code = code });

    /// <summary>Refuses a call because there are too many, and tells the operator.</summary>
    public void Shed(NodeRequest request, string why, string? code)
    {
        WarnOfOverload(why);
        Refuse(request, ReplyStatus.Overloaded, why, code);
    }

    /// <inheritdoc cref="CallTelemetry.WarnOfOverload"/>
    public void WarnOfOverload(string why) => telemetry.WarnOfOverload(why);

    /// <summary>Refuses a call that was definitely not executed, because another node leads, or none.</summary>
    public void NotLeader(NodeRequest request, string? ownTrouble = null)
    {
        RaftId leader = Leader;
        if (leader.IsNone)
        {
            Refuse(request, ReplyStatus.NoLeader, $"Group {group} has no leader that this node knows of. {ownTrouble}".TrimEnd());
            return;
        }

        Member? member = view.MemberOf(leader);
        Complete(request, new NodeReply
        {
            Status = ReplyStatus.NotLeader,
            Message = $"Node {member?.Name ?? leader.ToString()} leads group {group}.",
            LeaderName = member?.Name,
            LeaderAddress = AddressOf(leader),
        });
    }

    public void OutcomeUnknown(NodeRequest request, string message) => Refuse(request, ReplyStatus.OutcomeUnknown, message);

    /// <summary>Admits a query without a request. A refusal isn't counted, because the query is submitted then.</summary>
    public bool TryAdmitOwn() => admission.TryEnter(RequestKind.Query, ref _calls);

    public void ReleaseOwn() => admission.Leave(RequestKind.Query, ref _calls);

    /// <summary>Counts a query that has ended without a request.</summary>
    public void CountQuery(ReplyStatus status, long tookUs)
    {
        if (status != ReplyStatus.NotLeader)
            Statistics.Count(status, tookUs);
        telemetry.Measure(RequestKind.Query, status, tookUs);
    }

    /// <summary>The leader has the same events and state. A client behind a load balancer couldn't choose another node itself.</summary>
    private bool IsForLeaderAfterHalt(NodeRequest request) => request switch
    {
        { Kind: RequestKind.Watch, IsBoundToReplica: false } => ExpectsOtherLeader,
        { Kind: RequestKind.Query, IsThroughGateway: true } => HasOtherLeader,
        _ => false,
    };

    private static long ElectionEndsMs(NodeContext node, long nowMs) =>
        nowMs + ((long)ElectionsAwaited * node.Options.Raft.ElectionTimeoutMaxMs);

    /// <summary>A move is recorded later than it is announced. An address that two members announce may lead to the wrong one.</summary>
    private string? AddressOf(RaftId member) => peers.Find(member) is { Greeting: { } greeting } peer
        ? (peer.IsConnected && peer.Address != greeting.PeerAddress && IsAlsoAnothers(greeting) ? peer.Address : greeting.PeerAddress)
        : view.MemberOf(member)?.PeerAddress;

    private bool IsAlsoAnothers(Greeting announced) =>
        view.State.Members.Values.Any(other => other.Name != announced.Name && other.PeerAddress == announced.PeerAddress);

    private void Count(NodeRequest request, in NodeReply reply)
    {
        long nowUs = node.Clock.MonotonicUs;
        Statistics.Count(request, reply.Status, nowUs);
        telemetry.End(request, reply, nowUs);
    }
}
