using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Node;

// What the node tells of itself.
public sealed partial class ReplicatedNode
{
    private MemberList _memberList = new(SystemState.Empty, "");

    /// <summary>The node's current status. Any thread.</summary>
    public NodeStatus Status => Describe(AllGroups, refreshes: true);

    /// <summary>
    /// The status as the groups last published it, with their present roles, terms and leaders. It waits for no shard, so the node's
    /// callbacks may read it.
    /// </summary>
    internal NodeStatus LastStatus => Describe(AllGroups, refreshes: false);

    /// <summary>Whether this node has learned that it has left the cluster. Its records may never say so. Any thread.</summary>
    internal bool IsRemoved => _parts is { Supervisor.IsRemoved: true };

    /// <summary>Null before the node has started.</summary>
    internal Peers.ClientAddresses? ClientAddresses => _parts?.ClientAddresses;

    /// <inheritdoc/>
    public string MemberAddresses
    {
        get
        {
            SystemState cluster = _parts?.View.State ?? SystemState.Empty;
            MemberList known = Volatile.Read(ref _memberList);
            if (!ReferenceEquals(known.Cluster, cluster))
                Volatile.Write(
                    ref _memberList,
                    known = new MemberList(cluster, string.Join(',', cluster.Members.Values.Select(static member => member.PeerAddress))));
            return known.Addresses;
        }
    }

    private ReadOnlySpan<GroupReplica> AllGroups => _parts is { } parts ? parts.Groups.All : [];

    /// <summary><see cref="Status"/> with one group only, which costs the same however many there are; null if it doesn't run.</summary>
    /// <param name="group">The group's name; null for the only machine.</param>
    internal NodeStatus? StatusOf(string? group) => _parts?.Groups.Find(group) is { } one ? Describe([one], refreshes: true) : null;

    /// <summary><see cref="LastStatus"/> with one group only, or with none if it doesn't run here.</summary>
    internal NodeStatus LastStatusOf(GroupId group) => Describe(_parts?.Groups.Find(group) is { } one ? [one] : [], refreshes: false);

    /// <summary>Whether this node leads a machine, as far as it knows. Any thread.</summary>
    internal bool Leads(string? machine) => _parts?.Groups.Find(machine)?.LastStatus.Role == RaftRole.Leader;

    /// <summary>Whether this node knows of a leader of a machine that isn't at an address for peers. Any thread.</summary>
    internal bool IsLedElsewhere(string? machine, string address) =>
        Leads(machine) || (_parts?.Groups.Find(machine)?.Parts.Completions.LeaderAddress is { } leader && leader != address);

    /// <inheritdoc cref="Peers.PeerRegistry.DetourTo"/>
    internal string? DetourTo(string announced) => _parts?.Peers.DetourTo(announced, _parts.Node.Clock.MonotonicMs)?.Address;

    /// <summary>Whether this node has a leader of a machine, and a state to answer from. Any thread.</summary>
    internal bool Serves(string? machine) => Serving(machine) is not null;

    /// <summary>The replica that answers this process's queries of a machine without calls; null if there is none. Any thread.</summary>
    internal GroupReplica? TakingQueries(string? machine) =>
        Serving(machine) is { } replica && _state != NodeState.Stopping && !_parts!.Node.IsStopped ? replica : null;

    private NodeStatus Describe(ReadOnlySpan<GroupReplica> groups, bool refreshes) => _parts is { } parts
        ? NodeStatuses.Of(parts, StateOf(parts.Node), _services.Clock.MonotonicMs - _startedAtMs, groups, refreshes)
        : new NodeStatus(_state, null, _options.ClusterLabel, null, [], [], 0, false, 0, 0);

    private NodeState StateOf(NodeContext node)
    {
        NodeState state = _state;
        if (node.Failure is not null)
            return NodeState.Failed;
        return state == NodeState.Waiting && node.Identity.ClusterGuid is not null ? NodeState.Running : state;
    }

    private GroupReplica? Serving(string? machine)
    {
        GroupReplica? replica = _parts is { Supervisor: { IsRemoved: false, Superseded: null } } parts ? parts.Groups.Find(machine) : null;
        return replica?.LastStatus is { Leader.IsNone: false, HasCaughtUp: true, HaltReason: null, Quarantine: null } ? replica : null;
    }

    private sealed record MemberList(SystemState Cluster, string Addresses);
}
