using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using static ReplicatedState.Runtime.Tests.Quiescence.IdleCluster;

namespace ReplicatedState.Runtime.Tests.Quiescence;

/// <summary>Quiescent groups replace a leader that has failed, and keep one that hasn't.</summary>
public sealed class QuiescentFailoverTests
{
    private static readonly int TimeoutMinMs = TestCluster.Raft.ElectionTimeoutMinMs;
    private static readonly int TimeoutMaxMs = TestCluster.Raft.ElectionTimeoutMaxMs;

    public static TheoryData<ulong> Seeds => [1, 2, 3, 4, 5, 6];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Followers_campaign_an_election_timeout_after_the_last_node_heartbeat(ulong seed)
    {
        TestCluster cluster = Quiescent(seed: seed, configure: node => node.Change(raft => raft with { ElectionTimeoutMaxMs = 110 }));
        cluster.RunFor(PeriodMs + (long)(seed * 67));
        TestNode leader = cluster.Leader;
        long sent = leader.Transport.Frames;
        cluster.RunUntil(() => leader.Transport.Frames > sent);
        cluster.RunFor(1);
        long silentSinceMs = cluster.Clock.MonotonicMs;
        leader.Kill();

        cluster.RunUntil(() => cluster.Nodes.Any(node => node.Group() is { } group && group.LeaderName != leader.Name));

        Assert.InRange(cluster.Clock.MonotonicMs - silentSinceMs, TimeoutMinMs - IntervalMs, 110 + (IntervalMs / 2));
        cluster.RunUntil(() => cluster.IsSettled);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_leader_that_restarts_between_two_node_heartbeats_is_replaced_in_all_its_groups(ulong seed)
    {
        TestCluster cluster = Quiescent(machines: 12, seed: seed);
        TestNode leader = cluster.Leader;

        leader.Kill();
        leader.Start();

        cluster.RunUntil(() => cluster.Machines.All(machine => cluster.Nodes.Any(node => node.Leads(machine.Name))), 3 * TimeoutMaxMs);
        cluster.RunUntilQuiescent();
    }

    [Fact]
    public void A_leader_that_is_cut_off_steps_down()
    {
        TestCluster cluster = Quiescent();
        TestNode leader = cluster.Leader;

        cluster.Network.Isolate(leader.Address, cluster.Nodes.Select(node => node.Address));

        cluster.RunUntil(() => !leader.Leads(), withinMs: (3 * IntervalMs) + (2 * TimeoutMinMs));
    }

    [Fact]
    public void A_leader_whose_shard_takes_no_mail_is_replaced()
    {
        TestCluster cluster = Quiescent();
        TestNode leader = cluster.Leader;

        leader.Actors.Hold(static name => name.StartsWith("shard", StringComparison.Ordinal));
        leader.Command(Tally.Add("a", 1));

        cluster.RunUntil(() => cluster.Nodes.Any(node => node != leader && node.Leads()), withinMs: (3 * IntervalMs) + TimeoutMaxMs);
        Assert.InRange(leader.Running!.Status.StalledMs, TimeoutMinMs, long.MaxValue);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_whose_supervisor_hangs_causes_no_election(bool leads)
    {
        TestCluster cluster = Quiescent(configure: CampaignsAtOnce);
        (TestNode leader, ulong term) = (cluster.Leader, cluster.Leader.Group()!.Term);

        (leads ? leader : cluster.Follower()).Actors.Hold(static name => name == "supervisor");
        cluster.RunFor(5 * PeriodMs);

        Assert.Equal((leader, term), (cluster.Leader, cluster.Leader.Group()!.Term));
        Assert.All(cluster.Nodes, node => Assert.InRange(node.Running!.Status.StalledMs, 0, IntervalMs));
    }

    [Fact]
    public void A_follower_whose_supervisor_hangs_lets_its_leader_know()
    {
        TestCluster cluster = Quiescent();

        cluster.Follower().Actors.Hold(static name => name == "supervisor");

        cluster.RunUntil(() => !cluster.Leader.Group()!.IsQuiescent, withinMs: 4 * IntervalMs);
    }

    [Fact]
    public void Node_heartbeats_do_not_wait_for_a_check_of_the_free_space()
    {
        TestCluster cluster = Quiescent();
        long Checks() => cluster.Nodes.Sum(node => node.Space.Checks);
        long before = Checks();

        foreach (TestNode node in cluster.Nodes)
            node.Actors.Hold(static name => name != "supervisor" && !name.StartsWith("shard", StringComparison.Ordinal));
        cluster.RunFor(5 * PeriodMs);

        Assert.Equal((before, 6), (Checks(), cluster.CountQuiescent()));
    }

    [Fact]
    public void A_leader_knows_that_it_stood_still_as_soon_as_it_runs_again()
    {
        TestCluster cluster = Quiescent();
        TestNode leader = cluster.Leader;
        cluster.RunPastTickOf(leader);
        cluster.RunFor(IntervalMs);
        cluster.Network.Isolate(leader.Address, cluster.Nodes.Select(node => node.Address));

        leader.Actors.Hold(static _ => true);
        cluster.RunFor(2 * TimeoutMaxMs);

        Assert.Equal(2, leader.Running!.Status.StalledGroups.Count);
        leader.Actors.Release();
        cluster.RunUntil(() => !leader.Leads(), withinMs: TimeoutMinMs + IntervalMs);
    }

    [Fact]
    public void A_follower_that_was_paused_causes_no_election()
    {
        TestCluster cluster = Quiescent(configure: CampaignsAtOnce);
        (TestNode leader, ulong term, TestNode follower) = (cluster.Leader, cluster.Leader.Group()!.Term, cluster.Follower());
        follower.Actors.Hold(static _ => true);
        cluster.Network.Cut(leader.Address, follower.Address);
        cluster.RunFor(PeriodMs / 2);

        cluster.Network.Heal();
        follower.Actors.Release();

        cluster.RunUntilQuiescent();
        Assert.Equal((leader, term), (cluster.Leader, cluster.Leader.Group()!.Term));
    }

    [Fact]
    public void A_follower_with_work_of_its_own_gets_heartbeats_again_before_it_campaigns()
    {
        TestCluster cluster = Quiescent(configure: CampaignsAtOnce);
        (TestNode leader, ulong term) = (cluster.Leader, cluster.Leader.Group()!.Term);

        cluster.Follower().Inspect();

        cluster.RunUntil(() => !leader.Group()!.IsQuiescent, withinMs: 2 * IntervalMs);
        cluster.RunUntilQuiescent();
        Assert.Equal((leader, term), (cluster.Leader, cluster.Leader.Group()!.Term));
    }

    [Fact]
    public void A_leader_notices_a_follower_that_has_gone()
    {
        TestCluster cluster = Quiescent();

        cluster.Follower().Kill();

        cluster.RunUntil(() => cluster.Leader.Group()!.Peers.Any(peer => !peer.RecentlyActive), withinMs: 4 * TimeoutMaxMs);
    }

    [Fact]
    public void A_drained_leader_transfers_its_leadership_at_once()
    {
        TestCluster cluster = Quiescent();
        TestNode leader = cluster.Leader;

        new ClusterAdmin(leader.Running!).SetDrained(true);

        cluster.RunUntil(() => cluster.HasOneLeader && cluster.Leader != leader, withinMs: 3 * IntervalMs);
    }

    [Fact]
    public void Leadership_returns_to_a_preferred_voter_before_the_group_is_quiescent()
    {
        TestCluster cluster = Quiescent(configure: node => node.Change(raft => raft with { Priority = node.Name == "n3" ? 5 : 0 }));
        TestNode preferred = cluster.Nodes[2];
        preferred.Kill();
        cluster.RunUntil(() => cluster.IsSettled);

        preferred.Start();

        cluster.RunUntilQuiescent();
        Assert.All(preferred.Running!.Status.Groups, group => Assert.Equal(preferred.Name, group.LeaderName));
    }

    /// <summary>Without pre-votes, every timeout raises the term.</summary>
    private static void CampaignsAtOnce(TestNode node) =>
        node.Change(raft => raft with { PreVote = false, ElectionTimeoutMaxMs = raft.ElectionTimeoutMinMs + IntervalMs });
}
