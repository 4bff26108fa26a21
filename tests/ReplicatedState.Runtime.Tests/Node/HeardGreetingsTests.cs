using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class HeardGreetingsTests
{
    private readonly TestCluster _cluster = TestCluster.Formed(3);
    private readonly HeardGreetings _heard;

    public HeardGreetingsTests()
    {
        NodeParts parts = _cluster.Leader.Running!.RunningParts;
        _heard = new HeardGreetings(parts.Node, parts.View);
    }

    [Fact]
    public void Newcomers_that_have_gone_are_forgotten()
    {
        ArriveAndGo(1000);

        Assert.Equal(64, _heard.Latest.Count);
        Assert.Null(_heard.NewcomerNamed("pod-1"));
        Assert.NotNull(_heard.NewcomerNamed("pod-1000"));
    }

    [Fact]
    public void A_newcomer_that_is_connected_or_has_joined_is_kept()
    {
        RaftId[] kept = [new(5001), new(5002), _cluster.Nodes.First(static node => !node.Leads()).Running!.Status.Identity!.RaftId];
        PeerClaim[] claims = [.. kept.Select(id => _heard.Remember(Newcomer(id)))];
        claims[0].OnStreamOpened();
        _heard.HasJoined(kept[1], Guid.AllBitsSet);

        ArriveAndGo(1000);

        Assert.All(kept, id => Assert.Contains(_heard.Latest, heard => heard.Node == id));
    }

    [Fact]
    public void A_removed_member_is_forgotten()
    {
        TestNode follower = _cluster.Nodes.First(static node => !node.Leads());
        RaftId id = follower.Running!.Status.Identity!.RaftId;
        _heard.Remember(Newcomer(id) with { Cluster = Guid.AllBitsSet });
        TestNode leader = _cluster.Leader;
        MembershipSteps.Done(_cluster, leader.Administer(AdministrationAction.RemoveMember, follower.Name));
        _cluster.RunUntil(() => leader.Running!.RunningParts.View.State.Removed.Contains(id));

        ArriveAndGo(64);

        Assert.DoesNotContain(_heard.Latest, heard => heard.Node == id);
    }

    private static Greeting Newcomer(RaftId id) => new(null, 0, id, "", $"pod-{id.Value}", "pod:1", "", 1, 1, [], []);

    private void ArriveAndGo(ulong newcomers)
    {
        for (ulong id = 1; id <= newcomers; id++)
            _heard.Remember(Newcomer(new RaftId(id)));
    }
}
