using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Service;
using ReplicatedState.AspNetCore.Tests.Configuration;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using static ReplicatedState.AspNetCore.ConsensusEventKind;

namespace ReplicatedState.AspNetCore.Tests.Service;

/// <summary>Events and addresses while a node starts, or a member's name passes to a new id.</summary>
public sealed class MemberEventTests : IAsyncLifetime
{
    private static readonly MemberStatus Former = new("n3", new RaftId(3), "old:7000", "old:8080", IsSelf: false, IsConnected: true);
    private static readonly MemberStatus Lost =
        Former with { Standing = MemberStanding.Leaving, IsConnected = false, IsUnreachable = true };
    private static readonly MemberStatus Successor = Former with { Id = new RaftId(4), HttpAddress = "new:8080" };
    private readonly List<ConsensusEventKind> _seen = [];
    private NodeStatus _status = null!;
    private ClusterEvents _events = null!;

    public async ValueTask InitializeAsync()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        NodeStatus status = node.Get<ReplicatedNode>().Status;
        _status = status with { Groups = [status.Groups.Single(static group => group.Group == GroupId.System) with { Leader = default }] };
        using var parts = new ConfiguredParts();
        _events = new ClusterEvents(parts.Live, change => _seen.Add(change.Kind));
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public void A_readmission_is_one_removal_and_then_one_addition()
    {
        foreach (MemberStatus[] members in (MemberStatus[][])[[Former], [Lost, Successor], [Successor, Lost], [Successor]])
        {
            _events.OnChanged(() => With(hasCaughtUp: true, members));
            _events.CheckConnections(() => With(hasCaughtUp: true, members));
        }

        Assert.Equal([MemberAdded, MemberRemoved, MemberAdded], _seen);
    }

    [Fact]
    public void A_starting_node_reports_neither_past_changes_nor_a_peer_that_it_still_dials()
    {
        _events.OnChanged(() => With(hasCaughtUp: false, Former));
        _events.OnChanged(() => With(hasCaughtUp: false, Successor));
        _events.CheckConnections(() => With(hasCaughtUp: false, Successor with { IsConnected = false }));
        _events.OnChanged(() => With(hasCaughtUp: true, Successor));

        Assert.Equal([MemberAdded], _seen);
    }

    [Fact]
    public void The_address_of_a_leader_is_not_that_of_its_former_id() => Assert.Equal(
        "new:8080",
        ClusterReader.LeadershipOf(With(true, Lost, Successor), _status.Groups[0] with { Leader = Successor.Id, LeaderName = "n3" })
            .LeaderHttpAddress);

    [Fact]
    public void Busy_groups_hide_no_event_of_the_cluster_or_of_another_group()
    {
        var history = new EventHistory();
        history.Add(new ConsensusEvent { Kind = MemberUnreachable, NodeId = "n3" });
        history.Add(new ConsensusEvent { Kind = LeaderElected, NodeId = "n1", Group = "shown" });
        for (int i = 0; i < 300; i++)
        {
            history.Add(new ConsensusEvent { Kind = LeaderElected, NodeId = "n1", Group = $"other{i}" });
            history.Add(new ConsensusEvent { Kind = SnapshotCreated, NodeId = "n1", Group = "shown" });
        }

        Assert.Equal([MemberUnreachable, LeaderElected, SnapshotCreated], history.LatestOf("shown").Select(static seen => seen.Kind));
    }

    private NodeStatus With(bool hasCaughtUp, params MemberStatus[] members) =>
        _status with { Members = members, Groups = [_status.Groups[0] with { HasCaughtUp = hasCaughtUp }] };
}
