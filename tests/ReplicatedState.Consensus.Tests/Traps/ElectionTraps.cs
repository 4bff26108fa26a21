using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests.Traps;

public sealed class ElectionTraps(ITestOutputHelper output) : TrapTests(output)
{
    [Fact, Trap("E7")]
    public void A_majority_of_votes_is_enough_to_win()
    {
        TestCluster cluster = Default(nodes: 5);
        cluster.Drop = m => m.From.Value is 4 or 5;
        Assert.True(cluster.Elect(1).IsLeader);
    }

    [Fact, Trap("E8")]
    public void A_candidate_without_responses_sends_nothing_until_its_next_election_timeout()
    {
        TestNode candidate = Default()[1];
        candidate.Core.Campaign();
        candidate.Pump();
        candidate.Outbox.Clear();
        const int Ticks = 200;
        for (int i = 0; i < Ticks; i++)
        {
            candidate.Tick();
            Assert.False(candidate.Core.HasEffects);
        }

        // A round of two requests each time that an election timeout of 10 to 20 ticks has passed.
        Assert.InRange(candidate.Outbox.Count, 2 * Ticks / 20, 2 * Ticks / 10);
        Assert.All(candidate.Outbox, message => Assert.Equal(MessageKind.PreVote, message.Kind));
    }

    [Fact, Trap("1", "VoteBeforeDurable")]
    public void A_vote_is_not_sent_before_it_is_durable() => Play(() =>
    {
        TestNode voter = Plain()[3];
        voter.DiskIsSlow = true;
        voter.Step(VoteRequest(from: 1, to: 3, term: 2));
        List<Message> said = [.. voter.Outbox];
        voter.Crash();
        voter.DiskIsSlow = false;
        voter.Step(VoteRequest(from: 2, to: 3, term: 2));
        said.AddRange(voter.Outbox);
        Assert.Single(said, IsGrant);
    });

    [Fact, Trap("1", "VoteNotPersisted")]
    public void A_vote_that_was_sent_is_on_the_disk() => Play(OneVoteATermAcrossACrash);

    [Fact, Trap("E4", "VoteForgottenAtRestart")]
    public void A_restarted_node_remembers_its_vote() => Play(OneVoteATermAcrossACrash);

    [Fact, Trap("E1", "SecondVoteInTerm")]
    public void The_second_candidate_of_a_term_gets_no_vote() => Play(() =>
    {
        TestNode voter = Plain()[3];
        voter.Step(VoteRequest(from: 2, to: 3, term: 2));
        voter.Step(VoteRequest(from: 1, to: 3, term: 2, new LogPosition(9, 1)));
        Assert.Equal(Id(2), Assert.Single(voter.Outbox, IsGrant).To);
    });

    [Fact, Trap("7", "NoLogCheckOnVote")]
    public void A_longer_log_of_an_older_term_wins_no_vote() => Play(() =>
    {
        TestCluster cluster = Plain();
        LogPosition last = cluster.Elect(1).Status.Last;
        cluster[3].Step(VoteRequest(from: 2, to: 3, term: 9, new LogPosition(last.Index + 10, last.Term - 1)));
        Assert.DoesNotContain(cluster[3].Outbox, IsGrant);
    });

    [Fact, Trap("3", "PreVoteAdoptsTerm")]
    public void A_pre_vote_request_leaves_its_receiver_unchanged() => Play(() =>
    {
        TestNode asked = Default()[3];
        asked.Pump();
        CoreStatus before = asked.Status;
        asked.Step(VoteRequest(from: 1, to: 3, term: 7) with { Kind = MessageKind.PreVote });
        Assert.Equal(before, asked.Status);
    });

    [Fact, Trap("4", "OldPreVoteUnanswered")]
    public void A_node_with_the_longer_log_and_an_older_term_learns_the_newer_term_and_is_elected() => Play(() =>
    {
        TestCluster cluster = Default();
        cluster.Isolate(2);
        cluster.Elect(1); // 1 and 3 have an entry that 2 lacks
        cluster[2].Step(VoteRequest(from: 3, to: 2, term: 50));
        cluster[1].Crash();
        cluster.TakeMessages();
        cluster.Isolate(3);
        cluster.Tick(200);
        Assert.True(cluster[1].IsLeader, "1 leads with 2, which can't lead itself");
    });

    [Fact, Trap("4", "OldVoteUnanswered")]
    public void A_candidate_of_an_older_term_learns_the_newer_one_from_a_voter_that_must_not_lead() => Play(() =>
    {
        var cluster = new TestCluster(3, config => config with { PreVote = false });
        cluster[2].Step(VoteRequest(from: 3, to: 2, term: 50));
        cluster[2].Core.AllowLeading(false);
        cluster.TakeMessages();
        cluster[2].Outbox.Clear();
        cluster[2].Step(VoteRequest(from: 1, to: 2, term: 20));
        Assert.Contains(cluster[2].Outbox, m => m is { Kind: MessageKind.VoteResponse, Reject: true, Term: 50 } && m.To == Id(1));
    });

    [Theory, Trap("4")]
    [InlineData(MessageKind.Append)]
    [InlineData(MessageKind.Heartbeat)]
    public void A_leader_of_an_older_term_that_is_no_voter_here_is_told_the_newer_term(MessageKind kind)
    {
        TestNode node = Plain()[2];
        node.Step(VoteRequest(from: 3, to: 2, term: 50));
        node.Outbox.Clear();
        node.Step(new Message { Kind = kind, From = Id(1), To = Id(2), Term = 20 });
        Assert.DoesNotContain(node.Outbox, m => m.To == Id(1)); // it learns the term when this node campaigns
        node.Step(new Message { Kind = kind, From = Id(9), To = Id(2), Term = 20 });
        Assert.Contains(node.Outbox, m => m is { Kind: MessageKind.AppendResponse, Term: 50 } && m.To == Id(9));
    }

    [Fact, Trap("5", "LeaderRefusedByItsFollowers")]
    public void A_restarted_leader_is_not_refused_because_its_voters_still_follow_it() => Play(() =>
    {
        TestCluster cluster = Default();
        cluster.Elect(1).Crash();
        cluster.Elect(1);
    });

    [Fact, Trap("6", "StalePreVoteCounted")]
    public void A_grant_of_an_earlier_round_of_pre_votes_does_not_count() => Play(() =>
    {
        TestNode candidate = Default()[1];
        candidate.Core.Campaign();
        candidate.Step(new Message { Kind = MessageKind.PreVoteResponse, From = Id(2), To = Id(1), Term = 1 });
        Assert.Equal(RaftRole.PreCandidate, candidate.Status.Role);
    });

    [Fact, Trap("E2", "StaleVoteCounted")]
    public void A_late_grant_of_an_earlier_term_does_not_count() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode candidate = cluster[1];
        candidate.Core.Campaign();
        candidate.Pump();
        cluster[2].Step(cluster.TakeMessages().Single(m => m.To == Id(2)));
        Message late = cluster[2].Outbox.Single(IsGrant);
        candidate.Core.Campaign();
        candidate.Pump();
        candidate.Step(late);
        Assert.Equal((RaftRole.Candidate, 3UL), (candidate.Status.Role, candidate.Status.HardState.Term));
    });

    [Fact, Trap("8", "RefusalCountedAsGrant")]
    public void A_rejected_vote_does_not_count_as_a_grant() => Play(() =>
    {
        TestNode candidate = Plain()[1];
        candidate.Core.Campaign();
        candidate.Pump();
        candidate.Step(new Message { Kind = MessageKind.VoteResponse, From = Id(2), To = Id(1), Term = 2, Reject = true });
        Assert.Equal(RaftRole.Candidate, candidate.Status.Role);
    });

    [Fact, Trap("9", "LearnerRefusesVote")]
    public void A_promoted_learner_that_has_not_heard_of_its_promotion_votes() => Play(() =>
    {
        TestNode learner = Learner();
        learner.Step(VoteRequest(from: 1, to: 3, term: 2));
        Assert.Single(learner.Outbox, IsGrant);
    });

    [Fact, Trap("10", "LearnerCampaigns")]
    public void A_learner_never_campaigns_not_even_after_a_restart() => Play(() =>
    {
        TestNode learner = Learner();
        learner.Tick(200);
        learner.Crash();
        learner.Tick(200);
        Assert.Equal(RaftRole.Follower, learner.Status.Role);
        Assert.Empty(learner.Outbox);
    });

    [Fact, Trap("11", "CandidateIgnoresLeader")]
    [Trap("E9")]
    public void A_candidate_that_hears_the_leader_of_its_term_follows_it() => Play(() =>
    {
        TestNode candidate = Plain()[1];
        candidate.Core.Campaign();
        candidate.Pump();
        candidate.Step(Append(from: 2, to: 1, term: 2, after: new LogPosition(1, 1), commit: 1, new LogPosition(2, 2)));
        Assert.Equal((RaftRole.Follower, Id(2)), (candidate.Status.Role, candidate.Status.Leader));
    });

    [Fact, Trap("13", "NoStickiness")]
    public void A_node_that_receives_nothing_does_not_depose_the_leader() => Play(() =>
    {
        var cluster = new TestCluster(3, config => config with { PreVote = false });
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.To == Id(3);
        cluster.Tick(100);
        Assert.True(cluster[3].Status.HardState.Term > 2, "3 campaigns");
        Assert.Equal((RaftRole.Leader, 2UL), (leader.Status.Role, leader.Status.HardState.Term));
    });

    [Fact, Trap("14", "QuorumOffByOne")]
    public void Half_of_the_votes_elect_no_leader() => Play(() =>
    {
        TestCluster cluster = Plain(nodes: 4);
        cluster.Drop = m => m.To.Value > 2 || m.From.Value > 2;
        cluster[1].Core.Campaign();
        cluster[1].Pump();
        cluster.Settle();
        Assert.Equal(RaftRole.Candidate, cluster[1].Status.Role);
    });

    [Fact, Trap("16", "NoAbstentionAfterRestart")]
    public void A_restarted_follower_votes_only_after_its_lease_promises_have_expired() => Play(() =>
    {
        var cluster = new TestCluster(3, config => config with { PreVote = false, AbstainTicks = 10 });
        cluster[3].Step(VoteRequest(from: 1, to: 3, term: 2));
        Assert.DoesNotContain(cluster[3].Outbox, IsGrant);
        cluster[3].Tick(10);
        cluster[3].Step(VoteRequest(from: 1, to: 3, term: 9));
        Assert.Single(cluster[3].Outbox, IsGrant);
    });

    [Fact, Trap("E5", "NoQuorumCheck")]
    public void An_isolated_leader_steps_down() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(1);
        leader.Tick(25);
        Assert.False(leader.IsLeader);
    });

    [Fact, Trap("E6", "NoEntryOfOwnTerm")]
    [Trap("S8")]
    public void A_new_leader_commits_the_entries_of_its_predecessor_without_waiting_for_a_proposal() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode first = cluster.Elect(1);
        cluster.Drop = m => m.To == Id(1);
        first.Propose("left");
        cluster.Settle();
        cluster.Isolate(1);
        cluster.Elect(2);
        Assert.Contains("left", cluster[3].Applied);
    });

    private static void OneVoteATermAcrossACrash()
    {
        TestNode voter = Plain()[3];
        voter.Step(VoteRequest(from: 1, to: 3, term: 2));
        List<Message> said = [.. voter.Outbox];
        voter.Crash();
        voter.Step(VoteRequest(from: 2, to: 3, term: 2));
        said.AddRange(voter.Outbox);
        Assert.Equal(Id(1), Assert.Single(said, IsGrant).To);
    }

    private static TestNode Learner()
    {
        var configuration = new Configuration([Id(1), Id(2)], [], [Id(3)]);
        return new TestNode(new CoreConfig { Self = Id(3) }, DurableLog.FormedWith(configuration), seed: 42);
    }
}
