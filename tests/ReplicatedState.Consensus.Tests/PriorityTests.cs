using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests;

/// <summary>Election timeouts are 10 to 20 ticks, so a leader checks its followers every 10. Node 3 has the highest priority.</summary>
public sealed class PriorityTests
{
    [Fact]
    public void A_leader_transfers_leadership_to_a_preferred_voter_once_that_has_been_healthy_for_a_while()
    {
        TestCluster cluster = Preferring3();
        TestNode first = cluster.Elect(1);
        cluster.Tick(29);
        Assert.True(first.IsLeader, "healthy for two checks is not long enough");
        cluster.Tick(3);
        Assert.True(cluster[3].IsLeader);
        ulong term = cluster[3].Status.HardState.Term;
        cluster.Tick(300);
        Assert.True(cluster[3].IsLeader);
        Assert.Equal(term, cluster[3].Status.HardState.Term);
    }

    [Fact]
    public void The_time_in_which_a_voter_waived_its_priority_does_not_count_as_healthy()
    {
        TestCluster cluster = Preferring3();
        cluster[3].Core.WaivesPriority = true;
        TestNode first = cluster.Elect(1);
        cluster.Tick(100);

        cluster[3].Core.WaivesPriority = false;
        cluster.Tick(25);
        Assert.True(first.IsLeader);

        cluster.Tick(10);
        Assert.True(cluster[3].IsLeader);
    }

    [Fact]
    public void With_equal_priorities_leadership_is_not_transferred()
    {
        var cluster = new TestCluster(3, config => config with { Priority = 7 });
        TestNode leader = cluster.Elect(1);
        cluster.Tick(300);
        Assert.True(leader.IsLeader);
    }

    [Fact]
    public void Leadership_is_not_transferred_to_a_preferred_voter_that_lags()
    {
        TestCluster cluster = Preferring3(config => config with { AppendEntriesMax = 1 });
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m is { Kind: MessageKind.AppendResponse, From.Value: 3 };
        for (int i = 0; i < 100; i++)
        {
            leader.Propose("x");
            cluster.Tick();
        }

        Assert.True(leader.IsLeader);
        Assert.True(leader.Status.TransferTarget.IsNone);
    }

    [Fact]
    public void Failed_transfers_to_a_preferred_voter_are_retried_less_and_less_often()
    {
        TestCluster cluster = Preferring3();
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.Kind == MessageKind.TimeoutNow;
        int[] refused = [RefusedTicks(cluster, 500), RefusedTicks(cluster, 500), RefusedTicks(cluster, 2000)];
        Assert.True(leader.IsLeader);
        Assert.InRange(refused[0], 1, 50);
        Assert.True(refused[1] < refused[0], $"{refused[1]} after {refused[0]}");
        Assert.InRange(refused[2], 1, 40);
    }

    [Fact]
    public void A_preferred_voter_gets_no_vote_when_its_log_is_behind()
    {
        TestCluster cluster = Preferring3(config => config with { PreVote = false });
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.To.Value == 3;
        leader.Propose("x");
        cluster.Settle();
        cluster.Drop = m => m.From.Value == 1 || m.To.Value == 1;
        cluster[2].Tick(40);
        cluster.TakeMessages();
        cluster[3].Core.Campaign();
        cluster[3].Pump();
        cluster.Settle();
        Assert.False(cluster[3].IsLeader);
    }

    [Fact]
    public void Voters_of_lower_priority_campaign_later_but_do_campaign()
    {
        for (int seconds = 0; seconds < 2; seconds++)
        {
            bool isBestAlive = seconds == 0;
            TestCluster cluster = Preferring3();
            cluster.Elect(1);
            cluster.Tick(12); // one check, and a heartbeat with its result
            cluster.Drop = m => m.From.Value == 1 || m.To.Value == 1 || (!isBestAlive && (m.From.Value == 3 || m.To.Value == 3));
            // The longest election timeout is 20 ticks; one preferred voter adds 11.
            cluster[2].Tick(20);
            Assert.Equal(RaftRole.Follower, cluster[2].Status.Role);
            cluster[2].Tick(11);
            Assert.Equal(RaftRole.PreCandidate, cluster[2].Status.Role);
        }
    }

    [Fact]
    public void A_voter_that_rejects_a_preferred_candidate_for_its_log_stops_waiting_for_it()
    {
        TestCluster cluster = Preferring3(config => config with { PreVote = false });
        TestNode leader = cluster.Elect(1);
        cluster.Tick(12); // one check, and a heartbeat that tells node 2 of the preferred voter
        cluster.Drop = m => m.To.Value == 3;
        leader.Propose("x");
        cluster.Settle();
        cluster.Drop = m => m.From.Value == 1 || m.To.Value == 1;
        cluster[2].Tick(10); // until then it grants no vote
        cluster[3].Core.Campaign();
        cluster[3].Pump();
        cluster.Settle();
        Assert.False(cluster[3].IsLeader);
        // The longest election timeout is 20 ticks. If it waited longer, node 3 would campaign before it again and again.
        cluster[2].Tick(20);
        Assert.Equal(RaftRole.Candidate, cluster[2].Status.Role);
    }

    [Fact]
    public void The_preferred_voter_campaigns_without_a_delay()
    {
        TestCluster cluster = Preferring3();
        cluster.Elect(1);
        cluster.Tick(12);
        cluster.Isolate(1);
        cluster[3].Tick(20);
        Assert.Equal(RaftRole.PreCandidate, cluster[3].Status.Role);
    }

    [Fact]
    public void StepDown_transfers_leadership_to_an_up_to_date_voter_first_and_then_by_priority()
    {
        TestCluster cluster = Preferring3();
        TestNode leader = cluster.Elect(1);
        Assert.False(cluster[2].Core.StepDown(), "a follower has no leadership to transfer");
        cluster.Tick(2);
        Assert.True(leader.Core.StepDown());
        Assert.Equal(new RaftId(3), leader.Status.TransferTarget);

        cluster = Preferring3();
        leader = cluster.Elect(1);
        cluster.Drop = m => m.To.Value == 3 && m.Kind == MessageKind.Append;
        leader.Propose("x");
        cluster.Settle();
        Assert.True(leader.Core.StepDown());
        Assert.Equal(new RaftId(2), leader.Status.TransferTarget);
        leader.Pump();
        cluster.Settle();
        Assert.True(cluster[2].IsLeader);

        var alone = new TestCluster(1);
        alone[1].Tick();
        Assert.False(alone[1].Core.StepDown());
    }

    [Fact]
    public void Without_check_quorum_a_leader_still_steps_down_for_a_live_voter()
    {
        var cluster = new TestCluster(3, config => config with { CheckQuorum = false });
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(2);
        cluster.Tick(30);

        Assert.True(leader.Core.StepDown());

        Assert.Equal(new RaftId(3), leader.Status.TransferTarget);
    }

    [Fact]
    public void Without_check_quorum_leadership_still_moves_to_the_voter_of_the_highest_priority()
    {
        TestCluster cluster = Preferring3(config => config with { CheckQuorum = false });
        cluster.Elect(1);

        cluster.Tick(60);

        Assert.True(cluster[3].IsLeader);
    }

    [Fact]
    public void A_leader_that_resigns_lets_the_others_elect_one_although_its_log_is_longer()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.From.Value == 1 && m.Kind == MessageKind.Append;
        leader.Propose("x");
        cluster.Settle();

        cluster[2].Core.Resign();
        Assert.Equal(new RaftId(1), cluster[2].Status.Leader);
        leader.Core.Resign();
        leader.Pump();
        for (int i = 0; i < 100 && !cluster[2].IsLeader && !cluster[3].IsLeader; i++)
        {
            Assert.Equal(RaftRole.Follower, leader.Status.Role);
            cluster.Tick();
        }

        Assert.True(cluster[2].IsLeader || cluster[3].IsLeader);
    }

    [Fact]
    public void A_leader_that_resigned_waits_through_failed_elections_and_campaigns_in_the_end()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        ulong term = leader.Status.HardState.Term;
        cluster.Drop = m => m.Kind == MessageKind.VoteResponse && m.To.Value != 1;

        leader.Core.Resign();
        leader.Pump();
        for (int i = 1; i < 3 * leader.Config.ElectionTicksMax; i++)
        {
            cluster.Tick();
            Assert.Equal(RaftRole.Follower, leader.Status.Role);
        }

        Assert.True(leader.Status.HardState.Term > term);
        for (int i = 0; i < 1000 && !leader.IsLeader; i++)
            cluster.Tick();
        Assert.True(leader.IsLeader);
    }

    private static int RefusedTicks(TestCluster cluster, int ticks)
    {
        int refused = 0;
        for (int i = 0; i < ticks; i++)
        {
            cluster.Tick();
            if (!cluster[1].Status.TransferTarget.IsNone)
                refused++;
        }

        return refused;
    }

    private static TestCluster Preferring3(Func<CoreConfig, CoreConfig>? configure = null) => new(3, config =>
    {
        config = config with { Priority = config.Self.Value == 3 ? 5 : 0 };
        return configure is null ? config : configure(config);
    });
}
