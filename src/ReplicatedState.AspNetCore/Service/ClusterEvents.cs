using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>Derives events from what the node reports, and emits those that <c>events.*</c> selects. Any thread.</summary>
internal sealed class ClusterEvents(LiveOptions live, Action<ConsensusEvent> emit)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, (string? Name, ulong Term)> _leaders = [];
    private Dictionary<RaftId, MemberStatus> _members = [];
    private bool _hasCaughtUp;

    /// <summary>Connections have a lock of their own, so that no shard waits for a check.</summary>
    private readonly Lock _connectionsGate = new();
    private readonly HashSet<string> _unreachable = [];

    /// <summary>Leadership or members have changed. A leader's name may become known only with the members.</summary>
    public void OnChanged(Func<NodeStatus> read)
    {
        lock (_gate)
        {
            NodeStatus status = read();
            CompareMembers(status);
            foreach (GroupStatus group in status.Groups)
                CompareLeader(group, status.Members.FirstOrDefault(member => member.Id == group.Leader)?.Name);
        }
    }

    /// <summary>Compares the connections to the members with those of the last call.</summary>
    public void CheckConnections(Func<NodeStatus> read)
    {
        lock (_connectionsGate)
        {
            IReadOnlyList<MemberStatus> members = MemberSelection.OneForEachName(read());
            _unreachable.IntersectWith(members.Select(static member => member.Name));
            foreach (MemberStatus member in members)
            {
                if (member.IsConnected && _unreachable.Remove(member.Name))
                    Emit(ConsensusEventKind.MemberReachable, member.Name);
                else if (member is { IsUnreachable: true } or { IsConnected: false, Trouble: not null } && _unreachable.Add(member.Name))
                    Emit(ConsensusEventKind.MemberUnreachable, member.Name, member.Trouble ?? "it doesn't answer");
            }
        }
    }

    public void OnHealthChanged(string node, string? failure) =>
        Emit(failure is null ? ConsensusEventKind.NodeHealthy : ConsensusEventKind.NodeUnhealthy, node, failure);

    public void OnReplicaChanged(string node, ReplicaChange change) => Emit(new ConsensusEvent
    {
        Kind = change.Kind switch
        {
            ReplicaChangeKind.SnapshotCreated => ConsensusEventKind.SnapshotCreated,
            ReplicaChangeKind.SnapshotInstalled => ConsensusEventKind.SnapshotInstalled,
            ReplicaChangeKind.QuarantineStarted => ConsensusEventKind.QuarantineStarted,
            _ => ConsensusEventKind.QuarantineEnded,
        },
        NodeId = node,
        Group = change.Group,
        Index = change.Index,
        Reason = change.Reason,
    });

    public bool Emits(ConsensusEventKind kind) => live.Current.Events is { Enabled: true } events && kind switch
    {
        ConsensusEventKind.LeaderElected or ConsensusEventKind.LeaderLost => events.EmitLeaderChange,
        ConsensusEventKind.MemberAdded or ConsensusEventKind.MemberRemoved or ConsensusEventKind.MemberPromoted
            or ConsensusEventKind.MemberUnreachable or ConsensusEventKind.MemberReachable => events.EmitClusterEvents,
        _ => events.EmitNodeEvents,
    };

    public void Emit(ConsensusEventKind kind, string node, string? reason = null) =>
        Emit(new ConsensusEvent { Kind = kind, NodeId = node, Reason = reason });

    private void CompareMembers(NodeStatus status)
    {
        // A starting node replays past changes, which are no news.
        _hasCaughtUp = _hasCaughtUp || status.Groups.Any(static group => group.Group == GroupId.System && group.HasCaughtUp);
        if (!_hasCaughtUp)
            return;

        // Members are compared by id, so that a replacement under the same name is a removal and an addition.
        IReadOnlyList<MemberStatus> members = MemberSelection.OneForEachName(status);
        var present = members.ToDictionary(static member => member.Id);
        foreach (RaftId removed in _members.Keys.Except(present.Keys))
            Emit(ConsensusEventKind.MemberRemoved, _members[removed].Name);
        foreach (MemberStatus member in members)
        {
            if (!_members.TryGetValue(member.Id, out MemberStatus? before))
                Emit(ConsensusEventKind.MemberAdded, member.Name);
            else if (before.Standing == MemberStanding.Learner && member.Standing == MemberStanding.Voter)
                Emit(ConsensusEventKind.MemberPromoted, member.Name);
        }

        _members = present;
    }

    private void CompareLeader(GroupStatus group, string? leader)
    {
        (string? before, ulong term) = _leaders.GetValueOrDefault(group.Name);
        // A lost leader can return in the same term. A reader that was told of the loss must learn that too.
        if (leader is not null && (group.Term > term || before is null))
        {
            _leaders[group.Name] = (leader, group.Term);
            Emit(new ConsensusEvent { Kind = ConsensusEventKind.LeaderElected, NodeId = leader, Group = group.Name, Term = group.Term });
        }
        else if (group.Leader.IsNone && before is not null)
        {
            _leaders[group.Name] = (null, term);
            Emit(new ConsensusEvent { Kind = ConsensusEventKind.LeaderLost, NodeId = before, Group = group.Name, Term = term });
        }
    }

    private void Emit(ConsensusEvent change)
    {
        if (Emits(change.Kind))
            emit(change);
    }
}
