using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Nodes in different regions, with the host's default options. In virtual time, only the network takes time.</summary>
public sealed class DistanceTests
{
    private const int RoundTripMs = 50;
    private static readonly byte[] Command = Tally.Add("a", 1);

    private static readonly RaftOptions Raft =
        new() { HeartbeatIntervalMs = 100, ElectionTimeoutMinMs = 1000, ElectionTimeoutMaxMs = 2000, SnapshotThreshold = 0 };

    [Theory]
    [InlineData(1, 1)]
    [InlineData(0, 2)]
    public void A_burst_of_ten_thousand_writes_takes_one_round_trip_once_the_command_has_run(int earlierWrites, int roundTrips)
    {
        TestCluster cluster = Distant();
        Write(cluster.Leader, earlierWrites);
        cluster.RunFor(2 * RoundTripMs);

        TestCall[] calls = Write(cluster.Leader, 10_000);
        cluster.RunFor((roundTrips * RoundTripMs) + 5);

        Assert.Equal(calls.Length, calls.Count(IsDone));
    }

    [Fact]
    public void Each_write_of_a_steady_stream_takes_one_round_trip()
    {
        TestCluster cluster = Distant();
        TestNode leader = cluster.Leader;
        var calls = new List<TestCall>();

        for (int ms = 0; ms < 10 * RoundTripMs; ms++)
        {
            calls.AddRange(Write(leader, 1));
            cluster.RunFor(1);
            Assert.True(ms <= RoundTripMs || IsDone(calls[ms - RoundTripMs - 1]), $"A write is late after {ms} ms.");
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_steady_stream_of_reads_of_bounded_staleness_never_waits_for_the_leader(bool atLeader)
    {
        TestCluster cluster = Distant();
        TestNode node = cluster.Nodes.First(candidate => candidate.Leads() == atLeader);
        TestCall first = node.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => first.IsComplete);

        for (int ms = 0; ms < 2000; ms += 5)
        {
            TestCall read = node.Query(Tally.TotalOf("a"), ReadConsistency.BoundedStaleness(TimeSpan.FromMilliseconds(500)));
            cluster.RunFor(5);
            Assert.True(IsDone(read), $"A read waits after {ms} ms.");
        }
    }

    [Theory]
    [InlineData(3, true, 1)]
    [InlineData(3, false, 1)]
    [InlineData(5, true, 1)]
    [InlineData(5, false, 2)]
    public void A_linearizable_read_takes_one_round_trip_unless_follower_and_leader_are_no_majority(int nodes, bool atLeader, int trips)
    {
        TestCluster cluster = Distant(nodes);
        long beganUs = cluster.Clock.NowUs;

        TestCall read = cluster.Nodes.First(node => node.Leads() == atLeader).Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => IsDone(read));

        Assert.Equal(trips * RoundTripMs, (cluster.Clock.NowUs - beganUs) / 1000);
    }

    [Fact]
    public void A_new_member_becomes_a_voter_while_writes_go_on()
    {
        TestCluster cluster = Distant();
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        cluster.RunFor(2000);
        RunUnderLoad(cluster, static () => true);

        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 60_000);
        RunUnderLoad(cluster, () => order.Outcome is not null);

        Assert.Equal((AdministrationStatus.Done, 4), (order.Outcome!.Status, cluster.Leader.Group()!.Configuration.Voters.Length));
    }

    [Fact]
    public void Leadership_returns_to_the_preferred_voter_while_writes_go_on()
    {
        TestCluster cluster = Distant();
        TestNode preferred = cluster.Nodes.First(static node => !node.Leads());
        preferred.Kill();
        preferred.Options = preferred.Options with { Raft = preferred.Options.Raft with { Priority = 1 } };
        preferred.Start();

        RunUnderLoad(cluster, () => preferred.Leads());
    }

    [Fact]
    public void Snapshots_wait_for_their_confirmation_however_quickly_the_log_grows()
    {
        TestCluster cluster = Distant(raft: Raft with { SnapshotThreshold = 200 });

        for (int second = 0; second < 3; second++)
            RunUnderLoad(cluster, static () => true);

        Assert.All(cluster.Nodes, node => Assert.True(node.Group()!.SnapshotIndex > 0));
        Assert.Equal(0, cluster.Nodes.Sum(static node => node.Log.Count("no majority has confirmed")));
    }

    [Fact]
    public void A_leader_that_stops_answers_the_writes_that_its_successor_commits()
    {
        TestCluster cluster = Distant(5);
        TestNode leader = cluster.Leader;
        TestNode[] late = [.. cluster.Nodes.Where(node => node != leader).Skip(1)];
        Array.ForEach(late, static node => node.Actors.Hold(static name => name == "storage"));
        TestCall call = leader.Command(Command);
        cluster.RunFor(2 * RoundTripMs);

        leader.Running!.Stop();
        cluster.RunFor(4 * RoundTripMs);
        Array.ForEach(late, static node => node.Actors.Release());
        cluster.RunUntil(() => leader.Running.Status.State == NodeState.Stopped, withinMs: 6 * RoundTripMs);

        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void During_a_transfer_each_write_is_executed_or_told_the_next_leader(bool isForStop)
    {
        TestCluster cluster = Distant();
        TestNode leader = cluster.Leader;
        var calls = new List<TestCall>();

        for (int ms = 0; ms < 10 * RoundTripMs && leader.Running!.Status.State != NodeState.Stopped; ms++)
        {
            if (ms == 100 && isForStop)
                leader.Running.Stop();
            else if (ms == 100)
                leader.Carry(GroupOperationKind.TransferLeadership);
            calls.AddRange(Write(leader, 5));
            cluster.RunFor(1);
        }

        cluster.RunFor(RoundTripMs);
        Assert.Equal([ReplyStatus.Ok, ReplyStatus.NotLeader], calls.Select(static call => call.Status).Distinct());
        string successor = cluster.Nodes.Single(node => node != leader && node.Leads()).Name;
        Assert.All(calls, call => Assert.True(IsDone(call) || call.LeaderName == successor));
    }

    [Fact]
    public void During_a_transfer_each_linearizable_read_is_answered()
    {
        TestCluster cluster = Distant();
        TestNode leader = cluster.Leader;
        var reads = new List<TestCall>();

        for (int ms = 0; ms < 10 * RoundTripMs; ms++)
        {
            if (ms == 100)
                leader.Carry(GroupOperationKind.TransferLeadership);
            reads.Add(leader.Query(Tally.TotalOf("a")));
            cluster.RunFor(1);
        }

        cluster.RunFor(2 * RoundTripMs);
        Assert.False(leader.Leads());
        Assert.All(reads, static read => Assert.True(IsDone(read), read.Message));
    }

    [Fact]
    public void Calls_that_wait_for_a_transfer_are_executed_when_it_fails_unless_their_deadline_has_passed()
    {
        TestCluster cluster = Distant();
        TestNode leader = cluster.Leader;
        TestNode target = cluster.Nodes.First(node => node != leader);
        target.Actors.Hold(static _ => true);
        Assert.Null(leader.Carry(GroupOperationKind.TransferLeadership, target.Name).Refusal);
        cluster.RunFor(1);

        TestCall patient = leader.Command(Command);
        TestCall hasty = leader.Command(Command, deadlineMs: cluster.Clock.MonotonicMs + 100);
        TestCall patientRead = leader.Query(Tally.TotalOf("b"));
        TestCall hastyRead = leader.Query(Tally.TotalOf("b"), deadlineMs: cluster.Clock.MonotonicMs + 100);
        cluster.RunUntil(() => patient.IsComplete && patientRead.IsComplete);

        Assert.Equal((ReplyStatus.Ok, 1L, ReplyStatus.DeadlineExceeded), (patient.Status, patient.Number, hasty.Status));
        Assert.Equal((ReplyStatus.Ok, ReplyStatus.DeadlineExceeded), (patientRead.Status, hastyRead.Status));
    }

    [Fact]
    public void Writes_that_wait_for_a_transfer_leave_half_of_the_nodes_places_to_other_calls()
    {
        TestCluster cluster = Distant();
        TestNode leader = cluster.Leader;
        leader.Carry(GroupOperationKind.TransferLeadership);
        cluster.RunFor(1);

        TestCall[] calls = Write(leader, (leader.Options.PendingRequestsMax / 2) + 1);
        cluster.RunFor(1);

        Assert.All(calls, static call => Assert.Equal(ReplyStatus.Overloaded, call.Status));
    }

    private static bool IsDone(TestCall call) => call is { IsComplete: true, Status: ReplyStatus.Ok };

    private static TestCall[] Write(TestNode node, int commands) => [.. Enumerable.Range(0, commands).Select(_ => node.Command(Command))];

    /// <summary>Writes 5 000 commands a second, for a second at least. So each follower lacks 250 entries at any moment.</summary>
    private static void RunUnderLoad(TestCluster cluster, Func<bool> isOver)
    {
        for (int ms = 0; ms < 1000 || !isOver(); ms += 10)
        {
            Assert.True(ms < 15_000, cluster.Describe());
            if (cluster.HasOneLeader)
                Write(cluster.Leader, 50);
            cluster.RunFor(10);
        }
    }

    private static TestCluster Distant(int nodes = 3, RaftOptions? raft = null)
    {
        TestCluster cluster = TestCluster.Formed(nodes, raft: raft ?? Raft);
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = RoundTripMs * 1000 / 2;
        cluster.RunFor(1000);
        return cluster;
    }
}
