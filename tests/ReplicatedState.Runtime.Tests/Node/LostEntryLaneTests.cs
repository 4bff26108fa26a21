using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Heartbeats arrive and entries don't, as where large packets are lost.</summary>
public sealed class LostEntryLaneTests
{
    private const string Warning = "has stored no entry";
    private static readonly int TimeoutMs = TestCluster.Raft.ElectionTimeoutMaxMs;

    [Fact]
    public void A_leader_whose_entries_reach_no_majority_warns_once()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        cluster.Network.Judge = (_, _, lane, _) => lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        cluster.RunFor(10 * TimeoutMs);
        Assert.Equal(0, leader.Log.Count(Warning));

        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(2 * TimeoutMs);
        Assert.Equal(0, leader.Log.Count(Warning));

        cluster.RunFor(10 * TimeoutMs);
        Assert.Equal(1, leader.Log.Count(Warning));
    }

    [Fact]
    public void A_follower_without_entries_learns_from_a_linearizable_read_that_it_is_behind()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(2 * TimeoutMs);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        cluster.Network.Judge = (_, to, lane, _) => to == follower.Address && lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        TestCall command = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => command.IsComplete);

        TestCall query = follower.Query(Tally.TotalOf("a"), ReadConsistency.Linearizable);
        cluster.RunFor(11_000);

        Assert.InRange(follower.Group()!.BehindMs, 10_000, 11_000);
        Assert.Equal(0, cluster.Leader.Log.Count(Warning));
        cluster.Network.Judge = (_, _, _, _) => FrameFate.Arrives;
        cluster.RunUntil(() => query.IsComplete && follower.Group()!.BehindMs == 0);
    }
}
