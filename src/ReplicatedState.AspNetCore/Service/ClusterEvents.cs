using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Service;

/// <summary>Derives events from what the node reports, and emits those that <c>events.*</c> selects. Any thread.</summary>
internal sealed class ClusterEvents(LiveOptions live, Action<ConsensusEvent> emit)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, ulong> _terms = [];
    private string[] _members = [];

    /// <summary>Leadership or members have changed. A leader's name may become known only with the members.</summary>
    public void OnChanged(Func<NodeStatus> read)
    {
        lock (_gate)
        {
            NodeStatus status = read();
            string[] members = [.. status.Members.Select(static member => member.Name)];
            foreach (string added in members.Except(_members))
                Emit(new ConsensusEvent { Kind = ConsensusEventKind.MemberAdded, NodeId = added });
            foreach (string removed in _members.Except(members))
                Emit(new ConsensusEvent { Kind = ConsensusEventKind.MemberRemoved, NodeId = removed });
            _members = members;
            foreach (GroupStatus group in status.Groups.Where(group => group.Term > _terms.GetValueOrDefault(group.Name)))
            {
                if (status.Members.FirstOrDefault(member => member.Id == group.Leader) is not { } leader)
                    continue;
                _terms[group.Name] = group.Term;
                Emit(new ConsensusEvent { Kind = ConsensusEventKind.LeaderElected, NodeId = leader.Name, Group = group.Name });
            }
        }
    }

    public void OnHealthChanged(string node, string? failure) => Emit(new ConsensusEvent
    {
        Kind = failure is null ? ConsensusEventKind.NodeHealthy : ConsensusEventKind.NodeUnhealthy,
        NodeId = node,
        Reason = failure,
    });

    public bool Emits(ConsensusEventKind kind) => live.Current.Events is { Enabled: true } events && kind switch
    {
        ConsensusEventKind.LeaderElected => events.EmitLeaderChange,
        ConsensusEventKind.NodeHealthy or ConsensusEventKind.NodeUnhealthy => events.EmitNodeEvents,
        _ => events.EmitClusterEvents,
    };

    private void Emit(ConsensusEvent change)
    {
        if (Emits(change.Kind))
            emit(change);
    }
}
