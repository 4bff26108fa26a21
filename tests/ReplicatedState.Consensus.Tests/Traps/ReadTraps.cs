using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests.Traps;

public sealed class ReadTraps(ITestOutputHelper output) : TrapTests(output)
{
    [Fact, Trap("14", "ReadQuorumTooSmall")]
    public void A_leader_without_a_majority_answers_no_read() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(1);
        Read(leader, 1);
        cluster.Settle();
        Assert.Empty(leader.Reads);
    });

    [Fact, Trap("14", "ReadConfirmedByAnyFollower")]
    public void A_deposed_leader_confirms_no_read_of_the_one_follower_that_it_has_left() => Play(() =>
    {
        TestCluster cluster = Plain(5);
        cluster.Elect(1);
        cluster.ConnectOnly(3, 4, 5);
        cluster.Elect(3).Propose("x");
        cluster.Settle();
        cluster.ConnectOnly(1, 2);
        Read(cluster[2], 1);
        cluster.Settle();
        Assert.Empty(cluster[2].Reads);
    });

    [Fact, Trap("29", "ReadCommitsUnverified")]
    public void The_answer_to_a_read_commits_no_entry_of_an_earlier_leader() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode deposed = cluster.Elect(1);
        ulong committed = deposed.Status.HardState.Commit;
        cluster.Isolate(1);
        ulong lost = deposed.Propose("lost").FirstIndex;
        cluster.Settle();
        ulong term = cluster.Elect(2).Status.HardState.Term;
        cluster.Drop = m => m.To == deposed.Id && m.Kind == MessageKind.Append;
        cluster.Deliver(new Message { Kind = MessageKind.Heartbeat, From = Id(2), To = Id(1), Term = term });

        Read(deposed, 1);
        cluster.Settle();

        Assert.Equal(lost, Assert.Single(deposed.Reads).Index);
        Assert.Equal(committed, deposed.Status.HardState.Commit);
    });

    [Fact, Trap("37", "ReadBeforeCommitInTerm")]
    public void A_new_leader_answers_no_read_before_it_has_committed_in_its_term() => Play(() =>
    {
        TestCluster cluster = Plain();
        TestNode first = cluster.Elect(1);
        cluster.Drop = m => m.To == Id(2) && m.Kind == MessageKind.Heartbeat;
        ulong acknowledged = first.Propose("x").FirstIndex;
        foreach (Message m in cluster.TakeMessages())
            cluster.Deliver(m);
        foreach (Message m in cluster.TakeMessages())
            cluster.Deliver(m); // 1 knows that x is committed, the others don't yet
        Assert.Equal(acknowledged, first.Status.HardState.Commit);
        cluster.TakeMessages();
        cluster.Drop = m => m.Kind == MessageKind.Append;
        TestNode second = cluster.Elect(2);
        Read(second, 1);
        cluster.Settle();
        cluster.Heal();
        cluster.Tick(3);
        Assert.True(Assert.Single(second.Reads).Index >= acknowledged, "the read sees what was acknowledged before it");
    });

    [Fact, Trap("38", "ReadRoundReused")]
    public void A_late_response_to_an_earlier_round_confirms_no_later_read() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        Read(leader, 1);
        cluster.Settle();
        Assert.Single(leader.Reads);
        cluster.Isolate(1); // others may be electing and committing by now
        Read(leader, 2);
        cluster.Settle();
        leader.Step(new Message
        {
            Kind = MessageKind.HeartbeatResponse,
            From = Id(2),
            To = Id(1),
            Term = leader.Status.HardState.Term,
            ReadRound = 1
        });
        Assert.Single(leader.Reads);
    });

    [Fact, Trap("39", "ReadDuringTransfer")]
    public void No_read_is_answered_during_a_leadership_transfer() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Drop = m => m.Kind == MessageKind.TimeoutNow;
        leader.Core.TransferLeadership(Id(2));
        Read(leader, 1);
        cluster.Settle();
        Assert.Empty(leader.Reads);
        Assert.Single(leader.ReadsFailed);
    });

    [Fact, Trap("43", "PendingReadsForgotten")]
    public void A_leader_that_steps_down_fails_its_pending_reads() => Play(() =>
    {
        TestCluster cluster = Default();
        TestNode leader = cluster.Elect(1);
        cluster.Isolate(1);
        Read(leader, 1);
        leader.Tick(30);
        Assert.False(leader.IsLeader);
        Assert.Single(leader.ReadsFailed);
    });

    private static void Read(TestNode node, ulong sequence)
    {
        node.Core.RequestRead(new ReadContext(node.Id, 77, sequence));
        node.Pump();
    }
}
