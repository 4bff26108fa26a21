using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>A client behind a load balancer knows no other node. Its node forwards only the calls for which it names the leader.</summary>
[Collection("diverging")]
public sealed class DistrustedWatchTests : IDisposable
{
    public void Dispose() => DivergingTally.Divergence = 0;

    [Fact]
    public void A_follower_that_is_not_trusted_sends_waiting_and_new_watches_to_the_leader()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        TestCall waiting = diverging.Watch(Tally.TextEvent, EventPosition.First);
        cluster.RunFor(10);
        Assert.False(waiting.IsComplete);

        DivergingTally.Divergence = 1;
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        TestCall later = diverging.Watch(Tally.TextEvent, EventPosition.First);

        Assert.All([waiting, later], watch => Assert.Equal((ReplyStatus.NotLeader, cluster.Leader.Name), (watch.Status, watch.LeaderName)));
    }

    [Fact]
    public void It_sends_local_queries_to_the_leader_only_for_a_gateway()
    {
        TestCluster cluster =
            DivergingCluster.Start(3, out TestNode diverging, DivergingCluster.Raft with { ReinstallQuarantined = false });
        DivergingTally.Divergence = 1;
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);

        TestCall direct = diverging.Query(Tally.TotalOf("a"), ReadConsistency.Local);
        TestCall balanced = diverging.QueryThroughGateway(Tally.TotalOf("a"), ReadConsistency.Local);
        cluster.RunUntil(() => direct.IsComplete && balanced.IsComplete);

        Assert.Equal((ReplyStatus.MachineHalted, ReplyStatus.NotLeader), (direct.Status, balanced.Status));
    }

    [Fact]
    public void It_lets_watches_wait_for_an_election_and_ends_them_if_no_leader_comes()
    {
        TestCluster cluster =
            DivergingCluster.Start(3, out TestNode diverging, DivergingCluster.Raft with { ReinstallQuarantined = false });
        DivergingTally.Divergence = 1;
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        cluster.Leader.Kill();
        cluster.RunUntil(() => diverging.Group()!.LeaderName is null);
        cluster.Nodes.Single(node => node != diverging && node.Running is not null).Kill(); // the candidate

        TestCall watch = diverging.Watch(Tally.TextEvent, EventPosition.First);

        Assert.Equal(ReplyStatus.NoLeader, watch.Status);
        Assert.Contains("in quarantine", watch.Message, StringComparison.Ordinal);

        cluster.RunFor(5 * DivergingCluster.Raft.ElectionTimeoutMaxMs);
        Assert.Equal(ReplyStatus.MachineHalted, diverging.Watch(Tally.TextEvent, EventPosition.First).Status);
    }

    [Fact]
    public void It_stops_sending_reads_to_a_leader_that_was_lost_without_an_election()
    {
        TestCluster cluster =
            DivergingCluster.Start(3, out TestNode diverging, DivergingCluster.Raft with { ReinstallQuarantined = false });
        DivergingTally.Divergence = 1;
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        foreach (TestNode other in cluster.Nodes.Where(node => node != diverging))
            other.Kill();
        cluster.RunFor(DivergingCluster.Raft.ElectionTimeoutMaxMs);
        Assert.Equal(ReplyStatus.NotLeader, diverging.Watch(Tally.TextEvent, EventPosition.First).Status);

        cluster.RunFor(6 * DivergingCluster.Raft.ElectionTimeoutMaxMs);

        Assert.Equal(ReplyStatus.MachineHalted, diverging.Watch(Tally.TextEvent, EventPosition.First).Status);
        TestCall query = diverging.QueryThroughGateway(Tally.TotalOf("a"), ReadConsistency.Local);
        cluster.RunUntil(() => query.IsComplete);
        Assert.Equal(ReplyStatus.MachineHalted, query.Status);
    }

    [Fact]
    public void A_leader_that_is_not_trusted_lets_its_watches_wait_for_its_successor()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingCluster.MakeLeader(cluster, diverging);
        TestCall waiting = diverging.Watch(Tally.TextEvent, EventPosition.First);
        cluster.RunFor(10);

        StandoffSteps.Diverge(cluster);
        cluster.RunUntil(() => waiting.IsComplete);

        Assert.Equal(ReplyStatus.NoLeader, waiting.Status);
    }

    [Fact]
    public void A_node_that_starts_in_quarantine_lets_watches_wait_until_it_can_have_heard_a_leader()
    {
        TestCluster cluster =
            DivergingCluster.Start(3, out TestNode diverging, DivergingCluster.Raft with { ReinstallQuarantined = false });
        StandoffSteps.Diverge(cluster);
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        cluster.RunFor(100);
        cluster.Nodes.ForEach(static node => node.Kill());
        diverging.Start();
        cluster.RunFor(DivergingCluster.Raft.ElectionTimeoutMaxMs);

        Assert.Equal([ReplyStatus.NoLeader, ReplyStatus.NoLeader], Watch());
        cluster.RunFor(5 * DivergingCluster.Raft.ElectionTimeoutMaxMs);
        Assert.Equal([ReplyStatus.MachineHalted, ReplyStatus.MachineHalted], Watch());

        ReplyStatus[] Watch()
        {
            TestCall[] watches =
                [diverging.Watch(Tally.TextEvent, EventPosition.First), diverging.Watch(Tally.TextEvent, EventPosition.Now)];
            cluster.RunUntil(() => watches.All(static watch => watch.IsComplete));
            return [.. watches.Select(static watch => watch.Status)];
        }
    }
}
