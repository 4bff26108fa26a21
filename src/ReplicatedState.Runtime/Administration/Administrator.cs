using System.Buffers.Binary;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Space;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Administration;

/// <summary>
/// Carries out operators' requests, or passes them on to the leader. Owned by the supervisor, except for <see cref="Submit"/> and
/// <see cref="OnMessage"/>.
/// </summary>
/// <remarks>
/// Each step only looks at the records and the groups, and proposes what is missing. So an order survives the loss of any leader, and a
/// repeated request changes nothing twice.
/// </remarks>
internal sealed class Administrator(
    NodeContext node,
    ClusterView view,
    GroupDirectory replicas,
    PeerRegistry peers,
    PeerSender sender,
    Handshake handshake,
    SupervisorQueue supervisor,
    GroupReconciler groups,
    VersionOrders versions,
    DiskSpace space,
    ulong firstId)
{
    private const int OpenMax = 256;
    private const int RepeatAfterMs = 1000;
    private readonly Lock _gate = new();
    private readonly List<OpenOrder> _arrived = [];
    private readonly List<(RaftId From, AdministrationMessage Answer)> _answers = [];
    private readonly List<OpenOrder> _open = [];
    private readonly RecentRefusals _refusals = new(OpenMax);
    private readonly MembershipOrders _membership =
        new(node, view, peers, handshake.Heard, groups, new QuorumCheck(node, peers, groups, space));
    private readonly LeadershipOrders _leadership = new(node, view, supervisor);
    private readonly SnapshotOrders _snapshots = new(node);
    private readonly StateOrders _states = new(node, supervisor);
    private readonly LevelOrders _levels = new(view, replicas, peers, versions);
    private readonly RetirementOrders _retirements = new(view, versions);

    /// <summary>
    /// Starts at a random number in each run of the node, so that an answer to an order of an earlier run is not taken for the answer to a
    /// new one.
    /// </summary>
    private ulong _lastId = firstId;
    private bool _closed;

    private ulong SystemTerm => replicas.Find(GroupId.System)?.LastStatus.Term ?? 0;

    /// <summary>Takes a request from an operator of this node. Any thread.</summary>
    public void Submit(AdministrationRequest request)
    {
        long deadlineMs = node.Clock.MonotonicMs + Math.Max(1, request.Order.TimeoutMs);
        Arrive(new OpenOrder(request.Order, deadlineMs, request.Complete) { Id = Interlocked.Increment(ref _lastId) });
    }

    /// <summary>Takes a request that another node has passed on, or its answer. Any thread.</summary>
    public void OnMessage(RaftId from, AdministrationMessage message)
    {
        if (message.Order is { } order)
        {
            long deadlineMs = node.Clock.MonotonicMs + Math.Max(1, order.TimeoutMs);
            Arrive(new OpenOrder(order, deadlineMs, outcome => TrySend(from, AdministrationMessage.Answer(message.Id, outcome)))
            {
                AskedBy = from,
                Id = message.Id,
                IsBegun = message.IsRepeated,
            });
            return;
        }

        lock (_gate)
            _answers.Add((from, message));
        supervisor.CheckNow();
    }

    /// <summary>Advances every open order.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="isRemoved">Whether this node has learned that it has left the cluster.</param>
    /// <param name="superseded">Why this node takes no orders; null if it does. An order may have waited since before that.</param>
    public void Look(long nowMs, bool isRemoved, string? superseded)
    {
        lock (_gate)
        {
            foreach (OpenOrder arrived in _arrived)
                Open(arrived);
            _arrived.Clear();
            foreach ((RaftId from, AdministrationMessage answer) in _answers)
                TakeAnswer(from, answer);
            _answers.Clear();
        }

        for (int i = _open.Count - 1; i >= 0; i--)
        {
            OpenOrder open = _open[i];
            AdministrationOutcome? outcome = superseded is not null && !MayGoOn(open)
                ? AdministrationOutcome.Refuse(AdministrationRefusal.Rejected, superseded)
                : (isRemoved ? OfOwnRemoval(open) : null) ?? Advance(open, nowMs);
            if (outcome is null)
                continue;
            _open.RemoveAt(i);
            _refusals.Note(open, outcome, SystemTerm);
            open.Answer(outcome);
        }
    }

    /// <summary>Ends all open orders, and those that still arrive, because the node has stopped.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _closed = true;
            _open.AddRange(_arrived);
            _arrived.Clear();
        }

        foreach (OpenOrder open in _open)
        {
            // The node that passed an order on asks the next leader.
            open.Answer(open.AskedBy.IsNone && MayGoOn(open)
                ? new AdministrationOutcome(
                    AdministrationStatus.OutcomeUnknown, $"{open.Order.Action} was begun, and may go on. {node.StopSentence}")
                : Stopped());
        }

        _open.Clear();
    }

    private void Arrive(OpenOrder order)
    {
        lock (_gate)
        {
            if (!_closed && _arrived.Count < OpenMax)
            {
                _arrived.Add(order);
                order = null!;
            }
        }

        if (order is null)
            supervisor.CheckNow();
        else
            order.Answer(_closed ? Stopped() : TooMany());
    }

    private void Open(OpenOrder arrived)
    {
        // This order is open already, and gets its answer from there.
        if (!arrived.AskedBy.IsNone && _open.Exists(open => open.AskedBy == arrived.AskedBy && open.Id == arrived.Id))
            return;
        if (_refusals.Of(arrived, SystemTerm) is { } refusal)
            arrived.Answer(refusal);
        else if (_open.Count < OpenMax)
            _open.Add(arrived);
        else
            arrived.Answer(TooMany());
    }

    private void TakeAnswer(RaftId from, AdministrationMessage answer)
    {
        int position = _open.FindIndex(open => open.AskedBy.IsNone && open.Id == answer.Id && open.PassedTo == from);
        if (position < 0)
            return;
        OpenOrder open = _open[position];
        if (answer.Outcome!.Status is AdministrationStatus.NoLeader or AdministrationStatus.NodeStopped)
        {
            // That node doesn't lead any more. The next leader is asked, and told that the order may have been begun.
            open.PassedTo = RaftId.None;
            open.IsBegun = true;
            return;
        }

        _open.RemoveAt(position);
        open.Answer(answer.Outcome);
    }

    /// <summary>The leader's answer may be lost when it closes its streams to this node, and then no leader can be asked again.</summary>
    private AdministrationOutcome? OfOwnRemoval(OpenOrder open)
    {
        if (open.Order.Action != AdministrationAction.RemoveMember || open.Order.MemberId != node.Identity.RaftId)
            return null;
        bool hasMissedEntry = view.MemberOf(node.Identity.RaftId) is { Standing: not MemberStanding.Leaving };
        return AdministrationOutcome.Done($"'{node.Options.Name}' has left.", hasMissedEntry ? 0 : view.State.MembershipIndex);
    }

    private AdministrationOutcome? Advance(OpenOrder open, long nowMs)
    {
        if (nowMs >= open.DeadlineMs)
            return Expired(open);
        // An order may wait for long on a node that is cut off, while its member leaves and a new node gets the name.
        if (open.Order is { IsForOneId: true, MemberId.IsNone: true, Member: { } name } && view.State.MemberNamed(name) is { } meant)
            open.Order = open.Order with { MemberId = meant.Id };
        string? group = open.Order.Action is AdministrationAction.TransferLeadership or AdministrationAction.TakeSnapshot
            or AdministrationAction.CompareStates
            ? open.Order.Group
            : SystemMachine.MachineName;
        if (replicas.Find(group) is not { } replica)
            return Missing(group);
        GroupStatus status = replica.Status;
        if (open.Order.Action == AdministrationAction.TakeSnapshot)
            return _snapshots.Advance(open, replica, status, nowMs);
        if (open.Order.Action == AdministrationAction.TransferLeadership && LeadershipOrders.IsDone(open, status))
            return AdministrationOutcome.Done($"'{status.LeaderName}' leads the group '{status.Name}'.", status.Term);
        if (status.Role == RaftRole.Leader)
        {
            open.IsBegun |= !open.PassedTo.IsNone; // the leader before this node may have begun it
            return open.Order.Action switch
            {
                AdministrationAction.TransferLeadership => _leadership.Advance(open, replica, nowMs),
                AdministrationAction.CompareStates => _states.Advance(open, replica, status, nowMs),
                _ when status.IsInQuarantine => null, // its records are out of date, so the order waits for the next leader
                AdministrationAction.ActivateVersion => versions.Advance(open, replica, nowMs),
                AdministrationAction.ActivateBehaviorLevel => _levels.Advance(open, replica, status, nowMs),
                AdministrationAction.RetireMachine => _retirements.Advance(open, replica, status, nowMs),
                _ => _membership.Advance(open, replica, nowMs),
            };
        }

        if (status.Leader.IsNone || status.IsLeaderSilent)
            return null;
        if (!open.AskedBy.IsNone)
            return new AdministrationOutcome(
                AdministrationStatus.NoLeader, $"Node {node.Options.Name} doesn't lead the group '{status.Name}'.");
        if (_levels.WhyNotPassedOn(open, status.Leader) is { } refusal)
            return refusal;
        PassOn(open, status.Leader, nowMs);
        return null;
    }

    private void PassOn(OpenOrder open, RaftId leader, long nowMs)
    {
        if (leader.IsNone || (leader == open.PassedTo && nowMs < open.PassAgainAtMs))
            return;
        // A node that received the order before, possibly this same leader, may have carried it out while its answer was lost.
        bool isBegun = MayGoOn(open);
        RaftId first = isBegun ? open.FirstPassedTo : leader;

        // A leader takes a repeated stepdown for done by the leader before it.
        bool isRepeated = isBegun && !(open.Order.Action == AdministrationAction.TransferLeadership && leader == first);
        AdministrationOrder order = open.Order with { TimeoutMs = (int)Math.Max(1, (open.DeadlineMs - nowMs) * 9 / 10) };
        if (TrySend(leader, AdministrationMessage.Request(open.Id, isRepeated, order)))
            (open.IsBegun, open.PassedTo, open.FirstPassedTo, open.PassAgainAtMs) = (isBegun, leader, first, nowMs + RepeatAfterMs);
    }

    private bool TrySend(RaftId to, AdministrationMessage message) => sender.TrySend(to, Lane.Control, FrameKind.Administration, message);

    private AdministrationOutcome? Missing(string? group)
    {
        SystemState cluster = view.State;
        if (cluster.ClusterId is null || group == SystemMachine.MachineName || (group is not null && cluster.Groups.ContainsKey(group)))
            return null; // the group will run here soon; if not, the deadline ends the order
        return AdministrationOutcome.Refuse(
            AdministrationRefusal.UnknownGroup,
            group is null
                ? "The cluster has several machines, or none, so the group must be named (?group=, or --group)."
                : $"The cluster has no group '{group}'.");
    }

    private AdministrationOutcome Expired(OpenOrder open)
    {
        if (MayGoOn(open))
            return new AdministrationOutcome(
                AdministrationStatus.OutcomeUnknown,
                $"{open.Order.Action} was begun and not seen to end in time. It may go on; asking again joins or repeats it."
                + WhyStuck(open.Order));
        return open.Obstacle ?? new AdministrationOutcome(
            AdministrationStatus.NoLeader, $"Node {node.Options.Name} found no leader in time, so nothing was changed.");
    }

    private string WhyStuck(AdministrationOrder order) =>
        order is { Action: AdministrationAction.AddMember, Member: { } name } && handshake.Heard.IsWipedThere(name)
            ? $" But '{name}' has come back with an empty data directory, so replace it (rsctl member replace)."
            : "";

    private static bool MayGoOn(OpenOrder open) => open.IsBegun || !open.PassedTo.IsNone;

    private AdministrationOutcome Stopped() => new(AdministrationStatus.NodeStopped, node.StopSentence);

    private static AdministrationOutcome TooMany() =>
        AdministrationOutcome.Refuse(AdministrationRefusal.ChangeInProgress, $"More than {OpenMax} administrative requests are under way.");
}
