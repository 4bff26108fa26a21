using ReplicatedState.Consensus.Tests.Harness;
using ReplicatedState.Consensus.Tests.Traps;

namespace ReplicatedState.Consensus.Tests;

public sealed class ReadIndexTests
{
    [Fact]
    public void A_leader_answers_a_read_after_a_round_of_heartbeats_with_its_commit_index()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        leader.Propose("x");
        cluster.Settle();
        leader.Core.RequestRead(Context(1, 1));
        leader.Pump();
        Assert.Empty(leader.Reads);
        cluster.Settle();
        Assert.Equal(new ConfirmedRead(Context(1, 1), leader.Status.HardState.Commit), Assert.Single(leader.Reads));
    }

    [Fact]
    public void A_read_that_waits_for_a_voter_is_answered_when_that_voter_is_removed()
    {
        var cluster = new TestCluster(2);
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(2);
        leader.RequestRead(Context(1, 1));
        cluster.Settle();
        Assert.Empty(leader.Reads);
        Assert.Equal(ConfigOutcome.Accepted, leader.ProposeConfig(ConfigChange.Remove(new RaftId(2))).Outcome);
        Assert.Equal(Context(1, 1), Assert.Single(leader.Reads).Context);
    }

    [Fact]
    public void A_thousand_reads_share_one_round()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        for (ulong i = 0; i < 1000; i++)
            leader.Core.RequestRead(Context(1, i));
        leader.Pump();
        Assert.Equal(2, leader.Outbox.Count(m => m.Kind == MessageKind.Heartbeat));
        cluster.Settle();
        Assert.Equal(1000, leader.Reads.Count);
    }

    [Fact]
    public void A_follower_gets_the_read_index_from_its_leader_and_answers_the_read_itself()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        leader.Propose("x");
        cluster.Settle();
        cluster[2].Core.RequestRead(Context(2, 7));
        cluster[2].Pump();
        cluster.Settle();
        Assert.Equal(leader.Status.HardState.Commit, Assert.Single(cluster[2].Reads).Index);
    }

    [Theory]
    [InlineData(3, false, 1)]
    [InlineData(3, true, 0)]
    [InlineData(4, false, 0)]
    public void A_request_confirms_its_read_if_the_asking_voter_and_the_leader_are_a_quorum(int voters, bool asLearner, int confirmed)
    {
        var cluster = new TestCluster(voters);
        cluster.Elect(1);
        TestNode asking = asLearner ? cluster.AddEmpty(9) : cluster[2];
        if (asLearner)
            cluster.Change(1, ConfigChange.AddLearner(asking.Id));
        cluster.Tick(2);
        cluster.Drop = static m => m.Kind == MessageKind.Heartbeat;

        asking.RequestRead(Context(asking.Id.Value, 7));
        cluster.Settle();

        Assert.Equal(confirmed, asking.Reads.Count);
        cluster.Heal();
        cluster.Tick(2);
        Assert.Single(asking.Reads);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_answer_to_a_followers_read_commits_the_index_if_the_follower_has_that_entry(bool hasEntry)
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1), follower = cluster[2];
        ulong before = follower.Status.HardState.Commit;
        cluster.Drop = m => m.To == follower.Id && m.Kind == MessageKind.Append && (!hasEntry || m.Commit > before);
        leader.Propose("x");
        cluster.Settle();
        Assert.Equal((before + 1, before), (leader.Status.HardState.Commit, follower.Status.HardState.Commit));

        follower.RequestRead(Context(2, 7));
        cluster.Settle();

        Assert.Equal(before + 1, Assert.Single(follower.Reads).Index);
        Assert.Equal(hasEntry ? before + 1 : before, follower.Status.HardState.Commit);
    }

    [Fact, Trap("37")]
    public void A_new_leader_confirms_no_read_before_it_has_committed_in_its_term()
    {
        var cluster = new TestCluster(3);
        cluster.Drop = m => m.Kind == MessageKind.Append;
        TestNode leader = cluster.Elect(1);
        leader.Core.RequestRead(Context(1, 1));
        leader.Pump();
        cluster.Settle();
        Assert.Empty(leader.Reads);
        cluster.Heal();
        cluster.Tick(3);
        Assert.Single(leader.Reads);
    }

    [Fact, Trap("38")]
    public void A_late_response_to_an_earlier_heartbeat_round_confirms_no_later_read()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        leader.Core.RequestRead(Context(1, 1));
        leader.Pump();
        foreach (Message m in cluster.TakeMessages())
            cluster.Deliver(m);
        Message oldAnswer = cluster[2].Outbox.Single(m => m.Kind == MessageKind.HeartbeatResponse);
        cluster.Settle();
        Assert.Single(leader.Reads);
        cluster.Isolate(1);
        leader.Core.RequestRead(Context(1, 2));
        leader.Pump();
        leader.Step(oldAnswer);
        leader.Step(oldAnswer);
        Assert.Single(leader.Reads);
    }

    [Fact, Trap("43")]
    public void A_deposed_leader_fails_its_pending_reads()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(1);
        leader.Core.RequestRead(Context(1, 1));
        leader.Pump();
        leader.Tick(30);
        Assert.Empty(leader.Reads);
        Assert.Equal(Context(1, 1), Assert.Single(leader.ReadsFailed));
    }

    [Theory]
    [InlineData(MessageKind.ReadIndex)]
    [InlineData(MessageKind.ReadIndexResponse)]
    public void A_follower_asks_again_after_half_an_election_timeout_if_a_message_of_a_read_was_lost(MessageKind lost)
    {
        var cluster = new TestCluster(3);
        cluster.Elect(1);
        int sent = 0;
        cluster.Drop = m => m.Kind == lost && ++sent == 1;
        cluster[2].Core.RequestRead(Context(2, 1));
        cluster[2].Pump();
        cluster.Tick(4);
        Assert.Empty(cluster[2].Reads);

        cluster.Tick(1);
        Assert.Equal(Context(2, 1), Assert.Single(cluster[2].Reads).Context);

        cluster.Tick(25);
        Assert.Equal(2, sent);
        Assert.Empty(cluster[2].ReadsFailed);
    }

    [Fact]
    public void A_read_that_was_asked_twice_is_confirmed_once()
    {
        var cluster = new TestCluster(3);
        cluster.Elect(1);
        var late = new List<Message>();
        cluster.Drop = m =>
        {
            if (m.Kind == MessageKind.ReadIndexResponse)
                late.Add(m);
            return m.Kind == MessageKind.ReadIndexResponse;
        };
        cluster[2].Core.RequestRead(Context(2, 1));
        cluster[2].Pump();
        cluster.Tick(5);

        late.ForEach(m => cluster[2].Step(m));

        Assert.Equal(2, late.Count);
        Assert.Single(cluster[2].Reads);
    }

    [Fact]
    public void A_read_whose_requests_to_the_leader_are_all_lost_fails_after_a_timeout()
    {
        var cluster = new TestCluster(3);
        cluster.Elect(1);
        cluster.Drop = m => m.Kind == MessageKind.ReadIndex;
        cluster[2].Core.RequestRead(Context(2, 1));
        cluster[2].Pump();
        cluster.Tick(25);
        Assert.Equal(Context(2, 1), Assert.Single(cluster[2].ReadsFailed));
    }

    [Fact]
    public void Without_a_leader_a_read_fails_at_once()
    {
        var cluster = new TestCluster(3);
        cluster[1].Core.RequestRead(Context(1, 1));
        cluster[1].Pump();
        Assert.Single(cluster[1].ReadsFailed);
    }

    [Fact, Trap("39")]
    public void No_read_is_confirmed_during_a_leadership_transfer()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.Kind == MessageKind.TimeoutNow;
        leader.Core.TransferLeadership(new RaftId(2));
        leader.Core.RequestRead(Context(1, 1));
        leader.Pump();
        Assert.Single(leader.ReadsFailed);
    }

    [Fact]
    public void A_single_voter_confirms_reads_without_a_message()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Elect(1);
        node.Core.RequestRead(Context(1, 1));
        node.Pump();
        Assert.Single(node.Reads);
    }

    [Fact, Trap("38")]
    public void Delayed_responses_confirm_no_later_read_not_even_one_with_the_same_context()
    {
        var cluster = new TestCluster(3);
        TestNode old = cluster.Elect(1);
        old.RequestRead(Context(1, 1));
        old.RequestRead(Context(1, 1)); // a duplicate
        List<Message> delayed = [];
        cluster.Drop = m =>
        {
            if (m.Kind == MessageKind.HeartbeatResponse)
                delayed.Add(m);
            return m.Kind == MessageKind.HeartbeatResponse && m.From.Value == 3; // one answer to each round arrives, the others are late
        };
        cluster.Settle();
        int answered = old.Reads.Count;
        Assert.Equal(2, answered);

        cluster.Isolate(1);
        cluster[3].Tick(20); // long enough to grant votes again
        cluster.TakeMessages();
        cluster.Elect(2).Propose("newer");
        cluster.Settle();
        Assert.True(old.IsLeader, "it has not heard of the new leader");

        old.RequestRead(Context(1, 1));
        old.RequestRead(Context(1, 2));
        foreach (Message answer in delayed.Concat(delayed))
            old.Step(answer);
        Assert.Equal(answered, old.Reads.Count);
        cluster.Heal();
        cluster.Tick(3);
        Assert.Equal(answered, old.Reads.Count);
        Assert.Equal(2, old.ReadsFailed.Count);
    }

    [Theory, Trap("42")]
    [InlineData(1)]
    [InlineData(3)]
    public void After_all_nodes_have_crashed_no_read_sees_an_older_state_than_before(int nodes)
    {
        var cluster = new TestCluster(nodes);
        cluster.Tick(30);
        TestNode leader = cluster.Nodes.Single(node => node.IsLeader);
        leader.Propose("x");
        cluster.Settle();
        ulong seen = leader.AppliedIndex;
        Assert.Equal("x", leader.Applied.Single());
        foreach (TestNode node in cluster.Nodes)
            node.Crash();
        ulong sequence = 0;
        for (int i = 0; i < 60; i++)
        {
            foreach (TestNode node in cluster.Nodes)
                node.RequestRead(new ReadContext(node.Id, 2, ++sequence), ReadMode.Lease);
            cluster.Tick();
        }

        foreach (TestNode node in cluster.Nodes)
        {
            Assert.NotEmpty(node.Reads);
            Assert.All(node.Reads, read => Assert.True(read.Index >= seen, $"{read.Index} < {seen}"));
        }
    }

    [Fact, Trap("43")]
    public void Every_pending_read_fails_exactly_once_when_leadership_is_lost()
    {
        var cluster = new TestCluster(5);
        cluster.Drop = m => m.Kind == MessageKind.Append;
        TestNode leader = cluster.Elect(1);
        cluster.Tick(); // every node knows the leader
        leader.RequestRead(Context(1, 1)); // waits for the first commit of the term
        cluster[3].RequestRead(Context(3, 2)); // the same, for a follower
        cluster.Settle();
        cluster.Heal();
        cluster.Tick(3);
        Assert.Single(leader.Reads);
        Assert.Single(cluster[3].Reads);

        cluster.Drop = m => m.Kind is MessageKind.HeartbeatResponse or MessageKind.Append;
        leader.RequestRead(Context(1, 3)); // waits for a round of heartbeats
        cluster[3].RequestRead(Context(3, 4)); // the same, for a follower
        cluster[2].RequestRead(Context(2, 5)); // its request to the leader is lost
        cluster[2].Outbox.Clear();
        cluster.Settle();
        leader.Step(new Message { Kind = MessageKind.AppendResponse, From = new RaftId(2), To = new RaftId(1), Term = 9 });
        cluster.Settle();
        cluster.Tick(60);
        Assert.Equal(Context(1, 3), Assert.Single(leader.ReadsFailed));
        Assert.Equal(Context(3, 4), Assert.Single(cluster[3].ReadsFailed));
        Assert.Equal(Context(2, 5), Assert.Single(cluster[2].ReadsFailed));
    }

    private static ReadContext Context(ulong origin, ulong sequence) => new(new RaftId(origin), 77, sequence);
}
