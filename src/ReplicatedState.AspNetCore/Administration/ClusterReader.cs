using System.Globalization;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>Describes the cluster as this node knows it.</summary>
internal sealed class ClusterReader(ReplicatedNode node, CallMachines machines, IClock clock)
{
    /// <summary>The group of questions that name none: that of the only machine, also before it runs, or else the system group.</summary>
    public string MainGroup => machines.Only ?? SystemMachine.MachineName;

    /// <summary>A group of this node; null for the main one. The result is null as long as the group doesn't run here.</summary>
    /// <exception cref="AdministrationRefusedException">The node has no group with the name.</exception>
    public GroupStatus? Find(NodeStatus status, string? group)
    {
        string name = group ?? MainGroup;
        if (status.Groups.FirstOrDefault(running => running.Name == name) is { } found)
            return found;
        return name == SystemMachine.MachineName || machines.Contains(name)
            ? null
            : throw new AdministrationRefusedException(
                AdministrationRefusal.UnknownGroup,
                $"This node has no group '{name}'; there are: "
                + $"{string.Join(", ", status.Groups.Select(static known => $"'{known.Name}'"))}.");
    }

    /// <summary>The cluster, for one of its groups; null for the main one.</summary>
    /// <exception cref="AdministrationRefusedException">The node has no group with the name.</exception>
    public ClusterInfo Describe(string? group)
    {
        NodeStatus status = StatusWith(group);
        GroupStatus? found = Find(status, group);
        NodeInfo[] nodes = NodesOf(status, found);
        return new ClusterInfo
        {
            Id = status.ClusterLabel,
            Leader = found?.LeaderName,
            Term = found?.Term ?? 0,
            Nodes = nodes,
            TotalNodes = nodes.Length,
            ActiveNodes = nodes.Count(static member => member.Status == "active"),
            HasQuorum = GroupSelection.HasQuorum(status, found),
            CommitIndex = found?.Commit ?? 0,
            LastApplied = found?.Applied ?? 0,
        };
    }

    /// <summary>A member; null if this node knows none with the name.</summary>
    public NodeInfo? Find(string name) => Describe(null).Nodes.FirstOrDefault(member => member.Id == name);

    /// <summary>Who leads a group; null for the main one.</summary>
    /// <exception cref="AdministrationRefusedException">The node has no group with the name.</exception>
    public LeadershipInfo Leadership(string? group)
    {
        NodeStatus status = StatusWith(group);
        return LeadershipOf(status, Find(status, group));
    }

    /// <summary>Who leads a group, from a status that may be older than the node's.</summary>
    public static LeadershipInfo LeadershipOf(NodeStatus status, GroupStatus? group)
    {
        MemberStatus? leader = status.Members.FirstOrDefault(member => member.Id == group?.Leader);
        return new LeadershipInfo
        {
            Group = group?.Name,
            LeaderId = group?.LeaderName ?? leader?.Name,
            LeaderAddress = group?.LeaderAddress ?? leader?.PeerAddress,
            LeaderHttpAddress = leader?.HttpAddress is { Length: > 0 } http ? http : null,
            IsLeader = group is { Role: RaftRole.Leader, IsInQuarantine: false } && GroupSelection.IsActive(status, group),
            CurrentRole = group is null ? "none" : GroupSelection.Lower(group.Role),
            Term = group?.Term ?? 0,
        };
    }

    /// <summary>The voters of a group, and how many of them may be lost.</summary>
    /// <exception cref="AdministrationRefusedException">The node has no group with the name.</exception>
    public QuorumReport Quorum(string? group)
    {
        NodeStatus status = StatusWith(group);
        return QuorumOf(status, Find(status, group));
    }

    /// <summary>The same for a status that the caller has.</summary>
    public static QuorumReport QuorumOf(NodeStatus status, GroupStatus? found)
    {
        RaftId[] voters = found is null ? [] : [.. found.Configuration.Members().Where(found.Configuration.IsVoter)];
        int healthy = voters.Count(voter => IsHealthy(status, found!, voter));
        int quorum = voters.Length == 0 ? 0 : (voters.Length / 2) + 1;
        bool hasQuorum = GroupSelection.HasQuorum(status, found);
        bool commits = hasQuorum && GroupSelection.WhyNothingCommits(status, found!) is null;
        return new QuorumReport(
            found?.Name,
            !commits ? "no_quorum" : healthy <= quorum ? "at_risk" : "healthy",
            hasQuorum,
            voters.Length,
            healthy,
            quorum,
            voters.Length - quorum,
            Math.Max(0, healthy - quorum));
    }

    /// <summary>The members in figures.</summary>
    /// <exception cref="AdministrationRefusedException">The node has no group with the name.</exception>
    public ClusterStatusReport Summary(string? group)
    {
        ClusterInfo cluster = Describe(group);
        QuorumReport quorum = Quorum(group);
        return new ClusterStatusReport(
            cluster.TotalNodes,
            cluster.ActiveNodes,
            cluster.TotalNodes - cluster.ActiveNodes,
            quorum.HasQuorum,
            quorum.QuorumSize,
            quorum.FaultTolerance,
            cluster.Leader,
            cluster.Term,
            cluster.CommitIndex);
    }

    /// <summary>A leader counts voters that answer and store entries; another node those to which it has a connection.</summary>
    private static bool IsHealthy(NodeStatus status, GroupStatus group, RaftId voter) => group.Role == RaftRole.Leader
        ? (voter != group.Leader || status.DiskTrouble is null)
            && group.Peers.All(peer => peer.Id != voter || peer is { RecentlyActive: true, IsStuck: false })
        : status.Members.Any(member => member.Id == voter && member.IsConnected);

    private NodeInfo[] NodesOf(NodeStatus status, GroupStatus? group)
    {
        long now = clock.WallMs;
        return [.. status.Members
            .Where(static member => member.Standing != MemberStanding.Leaving)
            .Select(member => Describe(member, group, now))];
    }

    private static NodeInfo Describe(MemberStatus member, GroupStatus? group, long nowMs)
    {
        int colon = member.PeerAddress.LastIndexOf(':');
        return new NodeInfo
        {
            Id = member.Name,
            Address = member.PeerAddress[..colon].Trim('[', ']'),
            Port = int.Parse(member.PeerAddress.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture),
            Role = RoleOf(member, group),
            Status = member.IsConnected ? "active" : "inactive",
            Term = group?.Term ?? 0,
            LastHeartbeat = SilenceOf(member, group) is { } silence ? DateTimeOffset.FromUnixTimeMilliseconds(nowMs - silence) : null,
            Metadata = MetadataOf(member),
            Trouble = member.Trouble,
        };
    }

    private static string RoleOf(MemberStatus member, GroupStatus? group) =>
        group is null ? "none"
        : member.Id == group.Leader ? "leader"
        : group.Configuration.IsVoter(member.Id) ? "follower"
        : "learner";

    private static long? SilenceOf(MemberStatus member, GroupStatus? group) =>
        member.IsSelf ? 0
        : group is null ? null
        : group.Role == RaftRole.Leader ? group.Peers.FirstOrDefault(peer => peer.Id == member.Id)?.SilenceMs
        : member.Id == group.Leader ? group.LeaderSilenceMs
        : null;

    private static SortedDictionary<string, string> MetadataOf(MemberStatus member)
    {
        var metadata = new SortedDictionary<string, string>(StringComparer.Ordinal) { ["raft_id"] = member.Id.ToString() };
        if (member.HttpAddress.Length > 0)
            metadata["http_address"] = member.HttpAddress;
        if (member.ClientAddress is { } client)
            metadata["client_address"] = client;
        if (member.Machines.Count > 0)
            metadata["machines"] = string.Join(
                ", ", member.Machines.Select(static machine => $"{machine.Name} {machine.Version}").Distinct());
        foreach ((string label, string value) in member.Labels)
            metadata.TryAdd(label, value);
        return metadata;
    }

    /// <summary>Only an unknown group needs the status of all, for the list in its refusal.</summary>
    private NodeStatus StatusWith(string? group) => node.StatusOf(group ?? MainGroup) ?? node.Status;
}
