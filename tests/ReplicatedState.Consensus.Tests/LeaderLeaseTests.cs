using ReplicatedState.Consensus.Tests.Harness;
using ReplicatedState.Consensus.Tests.Traps;

namespace ReplicatedState.Consensus.Tests;

/// <summary>
/// Lease reads. A promise lasts 100 ms, clocks may drift by 20 per mille and a tick is 10 ms, so a lease ends 88 ms after its heartbeats
/// were sent.
/// </summary>
public sealed class LeaderLeaseTests(ITestOutputHelper output) : TrapTests(output)
{
    private const int TickMs = 10;
    private const int LeaseMs = 88;
    private ulong _sequence;

    [Fact]
    public void A_lease_answers_a_read_without_a_message()
    {
        TestCluster cluster = Led();
        TestNode leader = cluster[1];
        leader.Propose("x");
        cluster.Settle();
        leader.RequestRead(NewContext(1), ReadMode.Lease);
        Assert.Empty(leader.Outbox);
        Assert.Equal(leader.Status.HardState.Commit, Assert.Single(leader.Reads).Index);
        Assert.True(leader.Core.MayAnswer(leader.Reads[0]));
    }

    [Fact]
    public void Without_a_valid_lease_a_read_takes_a_round_of_heartbeats()
    {
        TestCluster cluster = Led();
        TestNode leader = cluster[1];
        leader.AdvanceClock(LeaseMs);
        leader.RequestRead(NewContext(1), ReadMode.Lease);
        Assert.Empty(leader.Reads);
        cluster.Settle();
        Assert.Equal(0UL, Assert.Single(leader.Reads).LeaseTerm);
    }

    [Fact]
    public void A_lease_read_at_a_follower_takes_no_round_of_heartbeats()
    {
        TestCluster cluster = Led();
        cluster[2].RequestRead(NewContext(2), ReadMode.Lease);
        cluster.Deliver(cluster.TakeMessages().Single());
        Message answer = Assert.Single(cluster.TakeMessages());
        Assert.Equal(MessageKind.ReadIndexResponse, answer.Kind);
        cluster.Deliver(answer);
        Assert.Equal(cluster[1].Status.HardState.Commit, Assert.Single(cluster[2].Reads).Index);
    }

    [Fact]
    public void A_lease_lasts_as_long_as_the_promise_minus_clock_drift_and_one_tick()
    {
        TestCluster cluster = Led();
        cluster[1].AdvanceClock(LeaseMs - 1);
        Assert.True(cluster[1].Core.HoldsLease);
        cluster[1].AdvanceClock(1);
        Assert.False(cluster[1].Core.HoldsLease);
    }

    [Fact, Trap("40", "LeaseFromReceipt")]
    public void A_lease_starts_when_the_heartbeat_is_sent_and_not_when_the_response_arrives() => Play(() =>
    {
        TestCluster cluster = Led();
        TestNode leader = cluster[1];
        leader.AdvanceClock(200);
        leader.Tick();
        List<Message> heartbeats = cluster.TakeMessages();
        leader.AdvanceClock(LeaseMs - 1);
        foreach (Message heartbeat in heartbeats)
            cluster.Deliver(heartbeat);
        cluster.Settle();
        Assert.True(leader.Core.HoldsLease);
        leader.AdvanceClock(1);
        Assert.False(leader.Core.HoldsLease);
    });

    [Fact, Trap("40")]
    public void A_leader_that_was_paused_for_longer_than_its_lease_answers_no_lease_read_even_before_its_next_tick()
    {
        TestCluster cluster = Led();
        TestNode paused = cluster[1];
        cluster.Drop = m => m.To.Value == 1;
        foreach (TestNode node in cluster.Nodes)
            node.AdvanceClock(200);
        cluster[3].Tick(10); // the other nodes tick, the paused one doesn't
        cluster.Elect(2).Propose("newer");
        cluster.Settle();
        Assert.True(paused.IsLeader, "it has not heard of the new leader");
        paused.RequestRead(NewContext(1), ReadMode.Lease);
        Assert.Empty(paused.Reads);
        cluster.Heal();
        cluster.Tick();
        Assert.Empty(paused.Reads);
        Assert.Single(paused.ReadsFailed);
    }

    [Fact]
    public void A_lease_read_is_checked_again_before_its_reply_is_sent()
    {
        TestCluster cluster = Led();
        TestNode leader = cluster[1];
        leader.RequestRead(NewContext(1), ReadMode.Lease);
        ConfirmedRead read = Assert.Single(leader.Reads);
        leader.AdvanceClock(LeaseMs); // the query took long
        Assert.False(leader.Core.MayAnswer(read));
        cluster.Run(1, TickMs);
        Assert.True(leader.Core.MayAnswer(read), "it has led without interruption");
        Assert.False(leader.Core.MayAnswer(read with { LeaseTerm = read.LeaseTerm - 1 }));
    }

    [Fact, Trap("16", "NoAbstentionAfterRestart")]
    public void Restarted_followers_elect_no_leader_while_the_old_one_may_hold_a_lease() => Play(() =>
    {
        for (int restartAtMs = 0; restartAtMs <= 100; restartAtMs += 5)
            Assert.False(AreTwoLeadersServing(restartAtMs), $"two leaders, restart after {restartAtMs} ms");
    });

    /// <summary>
    /// Isolates the leader, restarts its followers and lets one campaign every millisecond until all promises have expired.
    /// </summary>
    private static bool AreTwoLeadersServing(int restartAtMs)
    {
        TestCluster cluster = Led();
        cluster.Drop = m => m.From.Value == 1 || m.To.Value == 1;
        bool wasServing = false;
        bool both = false;
        for (int ms = 0; ms <= 400; ms++)
        {
            foreach (TestNode node in cluster.Nodes)
                node.AdvanceClock(1);
            if (ms == restartAtMs)
            {
                cluster[2].Crash();
                cluster[3].Crash();
            }

            if (ms % TickMs == 0)
                cluster.Tick();
            cluster[2].Core.Campaign();
            cluster[2].Pump();
            cluster.Settle();
            wasServing |= cluster[1].Core.HoldsLease;
            both |= cluster[2].IsLeader && cluster[1].Core.HoldsLease;
        }

        Assert.True(wasServing);
        Assert.True(cluster[2].IsLeader, "a restarted follower votes again in the end");
        return both;
    }

    [Fact]
    public void A_restarted_node_does_not_campaign_while_the_old_leader_may_hold_a_lease()
    {
        TestCluster cluster = Led(config => config with { MayCampaign = true });
        cluster.Drop = m => m.To.Value == 3 || m.From.Value == 3;
        foreach (TestNode node in cluster.Nodes)
            node.AdvanceClock(LeaseMs);
        cluster.Tick(); // node 2 renews its promise, node 3 doesn't
        cluster[3].AdvanceClock(200);
        cluster[2].Crash();
        cluster.Drop = m => m.To.Value == 1 || m.From.Value == 1;
        cluster[2].Core.Campaign();
        cluster[2].Pump();
        cluster.Settle();
        Assert.False(cluster[2].IsLeader && cluster[1].Core.HoldsLease, "two leaders");
        Assert.Equal(RaftRole.Follower, cluster[2].Status.Role);
    }

    [Fact]
    public void A_voter_keeps_its_lease_promise_by_its_clock_and_not_by_its_ticks()
    {
        TestCluster cluster = Led();
        TestNode voter = cluster[3];
        voter.Tick(30); // ticks may come in a burst; its clock hasn't moved
        voter.Outbox.Clear();
        voter.Step(VoteRequest(from: 2, to: 3, term: 5));
        Assert.Empty(voter.Outbox);
        voter.AdvanceClock(100);
        voter.Step(VoteRequest(from: 2, to: 3, term: 5));
        Assert.Empty(voter.Outbox);
        voter.AdvanceClock(1);
        voter.Step(VoteRequest(from: 2, to: 3, term: 5));
        Assert.Contains(voter.Outbox, m => m is { Kind: MessageKind.VoteResponse, Reject: false });
    }

    [Theory]
    [InlineData(MessageKind.PreVoteResponse)]
    [InlineData(MessageKind.VoteResponse)]
    [InlineData(MessageKind.AppendResponse)]
    public void A_voter_keeps_its_lease_promise_after_another_message_has_raised_its_term(MessageKind kind)
    {
        TestCluster cluster = Led();
        TestNode voter = cluster[3];
        voter.Step(new Message { Kind = kind, From = new RaftId(2), To = new RaftId(3), Term = 5, Reject = true });
        Assert.Equal(5UL, voter.Status.HardState.Term);

        voter.Step(VoteRequest(from: 2, to: 3, term: 5));
        Assert.True(voter.Status.HardState.Vote.IsNone);

        voter.AdvanceClock(101);
        voter.Step(VoteRequest(from: 2, to: 3, term: 5));
        Assert.Equal(new RaftId(2), voter.Status.HardState.Vote);
    }

    [Fact]
    public void A_node_does_not_campaign_before_its_own_lease_promise_has_expired()
    {
        TestCluster cluster = Led(config => config with { MayCampaign = true, PreVote = false });
        TestNode voter = cluster[3];
        voter.Tick(30);
        voter.Core.Campaign();
        voter.Pump();
        Assert.Equal(RaftRole.Follower, voter.Status.Role);
        voter.AdvanceClock(101);
        voter.Tick();
        Assert.Equal(RaftRole.Candidate, voter.Status.Role);
    }

    [Fact]
    public void A_voter_grants_its_vote_at_once_to_the_leader_it_made_a_lease_promise_to()
    {
        TestCluster cluster = Led();
        Message request = VoteRequest(from: 1, to: 3, term: 9) with { Log = cluster[3].Status.Last };
        cluster[3].Step(request);
        Assert.Contains(cluster[3].Outbox, m => m is { Kind: MessageKind.VoteResponse, Reject: false });
    }

    private static TestCluster LeaderWhoseTimeoutNowIsInFlight(out Message order)
    {
        TestCluster cluster = Led();
        cluster[1].Core.TransferLeadership(new RaftId(2));
        cluster[1].Pump();
        order = cluster.TakeMessages().Single(m => m.Kind == MessageKind.TimeoutNow);
        cluster.Run(12, TickMs);
        Assert.True(cluster[1].IsLeader);
        Assert.True(cluster[1].Status.TransferTarget.IsNone, "the transfer was aborted");
        return cluster;
    }

    [Fact, Trap("39", "LeaseOutlivesTransfer")]
    public void After_TimeoutNow_a_leader_has_no_lease_in_its_term_even_if_the_transfer_was_aborted() => Play(() =>
    {
        TestCluster cluster = LeaderWhoseTimeoutNowIsInFlight(out Message order);
        TestNode leader = cluster[1];
        Assert.False(leader.Core.HoldsLease);
        leader.RequestRead(NewContext(1), ReadMode.Lease);
        Assert.Empty(leader.Reads);
        cluster.Settle();
        Assert.Equal(0UL, Assert.Single(leader.Reads).LeaseTerm);

        // The reason: TimeoutNow can arrive late, and its target can win.
        cluster.Drop = m => m.To.Value == 1;
        cluster.Deliver(order);
        cluster.Settle();
        Assert.True(cluster[2].IsLeader);
        Assert.True(leader.IsLeader, "it has not heard of the new leader");
        Assert.False(leader.Core.HoldsLease);
        cluster.Heal();
        cluster.Run(3, TickMs);
        Assert.True(cluster[2].Core.HoldsLease, "the next term has a lease again");
    });

    [Fact, Trap("39")]
    public void During_a_leadership_transfer_no_read_is_answered_not_even_by_lease()
    {
        TestCluster cluster = Led();
        TestNode leader = cluster[1];
        cluster.Drop = m => m.To.Value == 2; // the target can't catch up, so TimeoutNow isn't sent
        leader.Propose("x");
        cluster.Settle();
        Assert.True(leader.Core.HoldsLease);
        leader.Core.TransferLeadership(new RaftId(2));
        leader.Pump();
        Assert.False(leader.Core.HoldsLease);
        leader.RequestRead(NewContext(1), ReadMode.Lease);
        Assert.Empty(leader.Reads);
        Assert.Single(leader.ReadsFailed);
        cluster.Run(12, TickMs);
        Assert.True(leader.Core.HoldsLease, "TimeoutNow was not sent, so nobody else can have been elected");
    }

    /// <summary>The only voter that is left keeps no promise across a restart.</summary>
    [Fact]
    public void A_removed_leader_gets_no_lease_when_its_transfer_is_cancelled()
    {
        TestCluster cluster = Led(Configuration.Of(Ids(1, 2)));
        TestNode leader = cluster[1];
        leader.ProposeConfig(ConfigChange.Remove(new RaftId(1)));
        List<Message> removal = cluster.TakeMessages();
        leader.Propose("x");
        cluster.TakeMessages();
        removal.ForEach(message => cluster.Deliver(message));
        cluster.TakeMessages().ForEach(message => cluster.Deliver(message));
        Assert.Equal(leader.ConfigIndex, leader.Status.HardState.Commit);

        leader.Core.CancelTransfer();

        Assert.Equal((true, false), (leader.IsLeader, leader.Core.HoldsLease));
    }

    [Fact, Trap("40", "LeaseOutlivesStall")]
    public void A_clock_stall_ends_the_lease_and_responses_to_earlier_heartbeats_do_not_renew_it() => Play(() =>
    {
        TestCluster cluster = Led();
        TestNode leader = cluster[1];
        leader.AdvanceClock(TickMs);
        leader.Tick();
        List<Message> heartbeats = cluster.TakeMessages();
        leader.Core.OnClockStall(0); // however short: the monotonic clock may have stood still meanwhile
        leader.Pump();
        Assert.False(leader.Core.HoldsLease);
        cluster.TakeMessages();
        foreach (Message heartbeat in heartbeats)
            cluster.Deliver(heartbeat);
        cluster.Settle();
        Assert.False(leader.Core.HoldsLease);
        cluster.Run(1, TickMs);
        Assert.True(leader.Core.HoldsLease);
    });

    [Fact, Trap("37", "LeaseBeforeCommit")]
    public void A_new_leader_has_no_lease_before_it_has_committed_in_its_term() => Play(() =>
    {
        TestCluster cluster = Formed(Configuration.Of(Ids(1, 2, 3)));
        cluster.Drop = m => m.Kind == MessageKind.Append;
        TestNode leader = cluster.Elect(1);
        cluster.Run(2, TickMs);
        Assert.False(leader.Core.HoldsLease);
        leader.RequestRead(NewContext(1), ReadMode.Lease);
        Assert.Empty(leader.Reads);
        cluster.Heal();
        cluster.Run(3, TickMs);
        Assert.True(leader.Core.HoldsLease);
        Assert.Equal(leader.Status.HardState.Commit, Assert.Single(leader.Reads).Index);
    });

    [Fact]
    public void A_voter_without_a_lease_promise_does_not_count_for_the_lease()
    {
        TestCluster cluster = Led(config => config.Self.Value == 1 ? config : config with { LeasePromiseMs = 0 });
        cluster.Run(5, TickMs);
        Assert.True(cluster[1].IsLeader);
        Assert.False(cluster[1].Core.HoldsLease);
    }

    [Fact]
    public void A_lease_needs_a_quorum_and_not_every_voter()
    {
        TestCluster cluster = Led();
        cluster.Drop = m => m.From.Value == 3;
        cluster.Run(20, TickMs);
        Assert.True(cluster[1].Core.HoldsLease);
    }

    [Fact]
    public void While_the_configuration_is_joint_a_lease_needs_both_majorities()
    {
        TestCluster cluster = Led(new Configuration([.. Ids(1, 2, 3)], [.. Ids(1, 4, 5)], []));
        Assert.True(cluster[1].Core.HoldsLease);
        cluster.Drop = m => m.From.Value is 3 or 5;
        cluster.Run(9, TickMs);
        Assert.True(cluster[1].Core.HoldsLease, "a majority of each set responds");
        cluster.Drop = m => m.From.Value is 4 or 5;
        cluster.Run(9, TickMs);
        Assert.True(cluster[1].IsLeader);
        Assert.False(cluster[1].Core.HoldsLease, "the outgoing voters have no majority");
    }

    [Fact]
    public void Learners_do_not_count_for_the_lease()
    {
        TestCluster cluster = Led(new Configuration([.. Ids(1, 2)], [], [.. Ids(3, 4)]));
        Assert.True(cluster[1].Core.HoldsLease);
        cluster.Drop = m => m.From.Value == 2;
        cluster.Run(9, TickMs);
        Assert.True(cluster[1].IsLeader);
        Assert.False(cluster[1].Core.HoldsLease);
    }

    [Fact]
    public void A_single_voter_always_holds_a_lease()
    {
        var cluster = new TestCluster(1, config => Leased(config) with { MayCampaign = true });
        cluster[1].Tick(); // no other node can hold a promise
        Assert.True(cluster[1].IsLeader);
        Assert.True(cluster[1].Core.HoldsLease);
    }

    [Fact, Trap("41")]
    public void ForgetLeader_does_nothing_while_leases_are_on()
    {
        TestCluster cluster = Led();
        cluster[2].Core.ForgetLeader();
        Assert.Equal(new RaftId(1), cluster[2].Status.Leader);
    }

    [Fact, Trap("41")]
    public void A_configuration_under_which_leases_would_be_unsafe_is_refused()
    {
        CoreConfig good = Leased(new CoreConfig { Self = new RaftId(1), ElectionTicksMin = 10 });
        good.Validate();
        AssertRefused(good with { CheckQuorum = false }, "CheckQuorum");
        AssertRefused(good with { TickMs = 0 }, "TickMs");
        AssertRefused(good with { AbstainTicks = 11 }, "AbstainTicks");
        AssertRefused(good with { LeasePromiseMs = 101 }, "ElectionTicksMin");
        AssertRefused(good with { MaxClockDriftPerMille = 1000 }, "MaxClockDriftPerMille");
    }

    private static void AssertRefused(CoreConfig config, string because) =>
        Assert.Contains(because, Assert.Throws<ArgumentException>(config.Validate).Message, StringComparison.Ordinal);

    private static CoreConfig Leased(CoreConfig config) => config with
    {
        TickMs = TickMs,
        LeasePromiseMs = 10 * TickMs,
        MaxClockDriftPerMille = 20,
        AbstainTicks = 12,
        MayCampaign = false, // the tests choose who campaigns
    };

    private static IEnumerable<RaftId> Ids(params ulong[] numbers) => numbers.Select(number => new RaftId(number));

    private static TestCluster Formed(Configuration configuration, Func<CoreConfig, CoreConfig>? configure = null)
    {
        var cluster = new TestCluster(configuration, config => configure is null ? Leased(config) : configure(Leased(config)));
        foreach (TestNode node in cluster.Nodes)
        {
            node.AdvanceClock(1);
            for (int i = 0; i < 12; i++)
                node.Core.Tick();
        }

        cluster.TakeMessages();
        return cluster;
    }

    /// <summary>Node 1 leads three voters, all of which have just responded.</summary>
    private static TestCluster Led(Func<CoreConfig, CoreConfig>? configure = null) => Led(Configuration.Of(Ids(1, 2, 3)), configure);

    private static TestCluster Led(Configuration configuration, Func<CoreConfig, CoreConfig>? configure = null)
    {
        TestCluster cluster = Formed(configuration, configure);
        cluster.Elect(1);
        cluster.Run(1, TickMs);
        return cluster;
    }

    private ReadContext NewContext(ulong origin) => new(new RaftId(origin), 7, ++_sequence);

    private static Message VoteRequest(ulong from, ulong to, ulong term) => new()
    {
        Kind = MessageKind.Vote,
        From = new RaftId(from),
        To = new RaftId(to),
        Term = term,
        Log = new LogPosition(9, 4),
    };
}
