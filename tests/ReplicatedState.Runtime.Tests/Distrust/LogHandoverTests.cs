using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>The leader is lost while a replica in quarantine has entries that others lack.</summary>
[Collection("diverging")]
public sealed class LogHandoverTests : IDisposable
{
    public void Dispose() => DivergingTally.Divergence = 0;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_quarantined_replica_with_the_longest_log_passes_it_on_with_the_leadership(bool preVote)
    {
        TestCluster cluster = LoseLeader(size: 3, preVote, out TestNode quarantined, out TestNode behind);

        cluster.RunUntil(() => behind.Leads(), withinMs: 3_000);

        Assert.Equal(3, Add(cluster, behind));
        Assert.Equal(0, behind.Group()!.SnapshotsInstalled);
        Assert.Equal(1, quarantined.Log.Count("was elected only to pass its log on"));
        Assert.Equal(ReplyStatus.MachineHalted, quarantined.Query(Tally.TotalOf("a"), ReadConsistency.Local).Status);
        AssertCampaignsNoMore(cluster, quarantined, behind);
    }

    [Fact]
    public void A_quarantined_leader_has_calls_retried_and_steps_down_if_the_candidate_is_gone()
    {
        TestCluster cluster = LoseLeader(size: 3, preVote: true, out TestNode quarantined, out TestNode behind);
        cluster.RunUntil(() => quarantined.Leads(), withinMs: 3_000);
        behind.Kill();

        TestCall[] calls = [quarantined.Command(Tally.Add("a", 1)), quarantined.Query(Tally.TotalOf("a"))];
        cluster.RunUntil(() => !quarantined.Leads() && calls.All(static call => call.IsComplete), withinMs: 500);

        Assert.All(calls, static call => Assert.Equal(ReplyStatus.NoLeader, call.Status));
        Assert.True(quarantined.Group()!.IsInQuarantine);
        behind.Start();
        cluster.RunUntil(() => behind.Leads());
        Assert.Equal(3, Add(cluster, behind));
    }

    [Fact]
    public void A_quarantined_replica_does_not_campaign_if_another_voter_has_its_entries()
    {
        TestCluster cluster = LoseLeader(size: 5, preVote: true, out TestNode quarantined, out _);
        int campaigns = Campaigns(quarantined);

        cluster.RunFor(5_000);

        Assert.Equal(3, Add(cluster, cluster.Leader));
        Assert.Equal(campaigns, Campaigns(quarantined));
    }

    [Fact]
    public void A_quarantined_replica_that_has_compacted_the_missing_entries_warns_and_does_not_campaign()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode quarantined);
        TestNode leader = cluster.Leader;
        TestNode behind = cluster.Nodes.Single(node => node != leader && node != quarantined);
        behind.Kill();
        while (quarantined.Group()!.FirstIndex < 100)
            Add(cluster, leader);
        var record = new QuarantineRecord(quarantined.Group()!.Group, quarantined.Group()!.Applied, "It is in quarantine.");
        leader.Kill();
        quarantined.Kill();
        new DistrustFiles(quarantined.Disk, "/data/distrust").Keep(record);
        int campaigns = Campaigns(quarantined);

        quarantined.Start();
        behind.Start();
        cluster.RunFor(5_000);

        Assert.Equal(1, quarantined.Log.Count("lacks entries which are compacted here"));
        Assert.Equal(campaigns, Campaigns(quarantined));
        leader.Start();
        cluster.RunUntil(() => quarantined.Group()!.Quarantine is null);
        cluster.AssertReplicasBecomeEqual();
    }

    /// <summary>Commits a command while one trusted follower is down. Then that follower starts, and the leader is lost.</summary>
    private static TestCluster LoseLeader(int size, bool preVote, out TestNode quarantined, out TestNode behind)
    {
        TestCluster cluster = DivergingCluster.Start(
            size, out TestNode diverging, DivergingCluster.Raft with { ReinstallQuarantined = false, PreVote = preVote });
        TestNode leader = cluster.Leader;
        DivergingTally.Divergence = 1;
        Add(cluster, leader);
        cluster.RunUntil(() => leader.Group()!.Peers.Any(static peer => peer.Distrust is not null));
        (quarantined, behind) = (diverging, cluster.Nodes.First(node => node != leader && node != diverging));
        behind.Kill();
        Add(cluster, leader);
        cluster.RunFor(100);
        leader.Kill();
        behind.Start();
        return cluster;
    }

    private static void AssertCampaignsNoMore(TestCluster cluster, TestNode quarantined, TestNode leader)
    {
        int campaigns = Campaigns(quarantined);
        leader.Kill();
        cluster.RunFor(5_000);
        Assert.Equal(campaigns, Campaigns(quarantined));
        Assert.Equal(RaftRole.Follower, quarantined.Group()!.Role);
    }

    private static int Campaigns(TestNode node) => node.Log.Count("(tally): PreCandidate") + node.Log.Count("(tally): Candidate");

    private static long Add(TestCluster cluster, TestNode leader)
    {
        TestCall call = leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
        return call.Number;
    }
}
