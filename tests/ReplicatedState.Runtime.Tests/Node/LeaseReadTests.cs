using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Lease reads on whole nodes: the messages that they save, and that they never return a stale state.</summary>
public sealed class LeaseReadTests
{
    private static readonly RaftOptions Leases = TestCluster.Raft with { LeasePromiseMs = TestCluster.Raft.ElectionTimeoutMinMs };

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // a machine that isn't known to be fast runs on a worker
    public void With_leases_on_a_leader_answers_a_read_without_a_message(bool isQuick)
    {
        foreach (RaftOptions raft in new[] { Leases, TestCluster.Raft })
        {
            TestCluster cluster = TestCluster.Formed(3, raft: raft);
            Write(cluster, cluster.Leader, 7);
            if (isQuick)
                MoveToShard(cluster, cluster.Leader);
            cluster.RunFor(50);

            TestCall byLease = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
            TestCall byQuorum = cluster.Leader.Query(Tally.TotalOf("a"));
            Assert.Equal(raft == Leases && isQuick, byLease.IsComplete); // on the caller's thread
            cluster.Scheduler.RunUntilIdle(); // no time passes, so no message arrives

            Assert.Equal(raft == Leases, byLease.IsComplete);
            Assert.False(byQuorum.IsComplete);
            cluster.RunUntil(() => byLease.IsComplete && byQuorum.IsComplete, withinMs: 1000);
            Assert.Equal((7, 7), (byLease.Number, byQuorum.Number));
        }
    }

    [Fact]
    public void A_lease_read_at_a_follower_takes_one_round_trip_to_the_leader()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Leases);
        Write(cluster, cluster.Leader, 7);
        MoveToShard(cluster, cluster.Leader);
        TestNode[] followers = [.. cluster.Nodes.Where(node => !node.Leads())];

        // Each message takes a millisecond, so request and response take two. A round of heartbeats would take two more.
        (cluster.Network.DelayUsMin, cluster.Network.DelayUsMax) = (1000, 1000);
        TestCall call = followers[0].Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        cluster.RunUntil(() => call.IsComplete, withinMs: 3);

        Assert.Equal((ReplyStatus.Ok, 7L), (call.Status, call.Number));
    }

    [Fact]
    public void A_leader_that_was_paused_for_longer_than_its_lease_returns_no_stale_state()
    {
        // Trap 40: the leader is paused, deposed and resumed, and gets a query before it learns of the new leader.
        TestCluster cluster = TestCluster.Formed(3, raft: Leases);
        TestNode old = cluster.Leader;
        Write(cluster, old, 1);
        MoveToShard(cluster, old);
        old.Actors.Hold(static _ => true);
        cluster.Network.Isolate(old.Address, cluster.Nodes.Where(node => node != old).Select(node => node.Address));
        Write(cluster, Successor(cluster, old), 10);

        TestCall call = old.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        old.Actors.Release();
        cluster.Scheduler.RunUntilIdle();
        Assert.False(call.IsComplete);
        cluster.Network.Heal();
        cluster.RunUntil(() => call.IsComplete, withinMs: 2000);

        Assert.True(call.Status != ReplyStatus.Ok || call.Number == 11, $"{call.Status} {call.Message}");
    }

    [Fact]
    public void A_host_that_was_suspended_together_with_its_monotonic_clock_has_no_lease_afterwards()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Leases);
        Write(cluster, cluster.Leader, 1);
        MoveToShard(cluster, cluster.Leader);
        cluster.Network.Isolate(cluster.Leader.Address, cluster.Nodes.Where(node => !node.Leads()).Select(node => node.Address));

        // Only the wall clock moved on. The monotonic clock stood still.
        cluster.Leader.WallSkewMs += 5000;
        TestCall call = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        cluster.Scheduler.RunUntilIdle();

        Assert.False(call.IsComplete);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, false)]
    public void A_lease_that_expires_during_a_query_does_not_cover_its_reply(bool isQuick, bool isOnCallersThread)
    {
        TestCluster cluster = TestCluster.Formed(
            3, raft: Leases, machines: [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<PausingTally>())]);
        TestNode old = cluster.Leader;
        Write(cluster, old, 1);
        if (isQuick)
            MoveToShard(cluster, old);
        cluster.RunFor(50);
        TestNode? successor = null;
        TestCall? write = null;
        PausingTally.PauseOnce(() =>
        {
            old.Actors.Hold(static _ => true);
            cluster.Network.Isolate(old.Address, cluster.Nodes.Where(node => node != old).Select(node => node.Address));
            successor = Successor(cluster, old);
            write = Write(cluster, successor, 10);
            old.Actors.Release();
        });

        old.WallSkewMs = isOnCallersThread ? 0 : 5000; // a caller that suspects a stall leaves the query to the shard
        TestCall call = old.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        old.WallSkewMs = 0;
        Assert.Equal(isOnCallersThread, write is not null);
        cluster.RunUntil(() => write is { IsComplete: true });
        cluster.Network.Heal();
        cluster.RunUntil(() => call.IsComplete, withinMs: 2000);

        Assert.True(call.Status != ReplyStatus.Ok || call.Number == 11, $"{call.Status} {call.Message}");
    }

    [Fact]
    public void Lease_reads_run_on_the_callers_thread_only_while_the_machine_is_known_to_be_quick()
    {
        TestCluster cluster = TestCluster.Formed(
            1, raft: Leases, machines: [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<PausingTally>())]);
        cluster.RunFor(50);
        Assert.False(IsAnsweredAtOnce());
        MoveToShard(cluster, cluster.Leader);
        PausingTally.PauseOnce(() => cluster.RunFor(20));
        Assert.True(IsAnsweredAtOnce());

        Assert.False(IsAnsweredAtOnce());
        cluster.RunFor(2000);
        Assert.True(IsAnsweredAtOnce());
        cluster.AssertAllCallsEnded();

        bool IsAnsweredAtOnce() => cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease).IsComplete;
    }

    [Fact]
    public void Slow_commands_do_not_take_quick_lease_reads_from_the_callers_thread()
    {
        TestCluster cluster = TestCluster.Formed(
            1, raft: Leases, machines: [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<PausingTally>())]);
        MoveToShard(cluster, cluster.Leader);
        for (int i = 0; i < 3; i++)
        {
            PausingTally.PauseCommandOnce(() => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 5_000));
            Write(cluster, cluster.Leader, 1);
        }

        TestCall read = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease);

        Assert.True(read.IsComplete);
        Assert.Equal(3, read.Number);
    }

    [Fact]
    public void A_worker_holds_one_mebibyte_of_lease_results_and_leaves_further_queries_to_a_quorum()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Leases);
        Write(cluster, cluster.Leader, 1);

        TestCall[] calls = [.. Enumerable.Range(0, 40).Select(_ => cluster.Leader.Query(Tally.Fill(64 * 1024), ReadConsistency.Lease))];
        cluster.Scheduler.RunUntilIdle();

        Assert.Equal(16, calls.Count(static call => call.IsComplete));
        cluster.RunUntil(() => calls.All(static call => call is { IsComplete: true, Status: ReplyStatus.Ok }), withinMs: 50);
    }

    [Fact]
    public void No_lease_read_is_answered_during_a_leadership_transfer()
    {
        // Trap 39: once TimeoutNow is sent, its target may be elected at any time.
        TestCluster cluster = TestCluster.Formed(3, raft: Leases);
        TestNode old = cluster.Leader;
        Write(cluster, old, 1);
        MoveToShard(cluster, old);
        old.Carry(GroupOperationKind.TransferLeadership, cluster.Nodes.First(node => node != old).Name);
        cluster.Scheduler.RunUntilIdle();

        TestCall during = old.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        cluster.Scheduler.RunUntilIdle();
        Assert.False(during is { IsComplete: true, Status: ReplyStatus.Ok });
        cluster.RunUntil(() => during.IsComplete, withinMs: 1000);

        Write(cluster, Successor(cluster, old), 10);
        TestCall after = old.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        cluster.RunUntil(() => after.IsComplete, withinMs: 1000);
        Assert.Equal((ReplyStatus.Ok, 11L), (after.Status, after.Number));
    }

    [Fact]
    public void An_isolated_leader_stops_answering_lease_reads_before_its_successor_acknowledges_a_write()
    {
        for (ulong seed = 1; seed <= 20; seed++)
        {
            TestCluster cluster = TestCluster.Formed(3, seed, Leases);
            TestNode old = cluster.Leader;
            Write(cluster, old, 1);
            MoveToShard(cluster, old);
            cluster.RunFor((long)seed * 7); // at a different time between two quorum checks for every seed
            cluster.Network.Isolate(old.Address, cluster.Nodes.Where(node => node != old).Select(node => node.Address));

            AssertOldLeaderStopsAnswering(cluster, old, seed);
        }
    }

    [Fact]
    public void A_restarted_voter_grants_no_vote_while_the_old_leader_may_hold_a_lease()
    {
        // Trap 16: one follower is isolated and will campaign. The other one has just made a lease promise and restarts. The timeouts are
        // long, so that it reconnects before they expire.
        RaftOptions slow =
            Leases with { HeartbeatIntervalMs = 200, ElectionTimeoutMinMs = 1000, ElectionTimeoutMaxMs = 2000, LeasePromiseMs = 1000 };
        for (ulong seed = 1; seed <= 20; seed++)
        {
            TestCluster cluster = TestCluster.Formed(3, seed, slow);
            TestNode old = cluster.Leader;
            Write(cluster, old, 1);
            MoveToShard(cluster, old);
            cluster.RunFor((long)seed * 70);
            TestNode[] followers = [.. cluster.Nodes.Where(node => node != old)];
            cluster.Network.Isolate(old.Address, [followers[0].Address]);
            cluster.RunFor(300 + ((long)seed * 50));
            cluster.Network.Isolate(old.Address, [followers[1].Address]);
            followers[1].Kill();
            followers[1].Start();

            AssertOldLeaderStopsAnswering(cluster, old, seed);
        }
    }

    [Fact]
    public void A_single_node_leads_and_answers_lease_reads_right_after_a_restart()
    {
        TestCluster cluster = TestCluster.Formed(1, raft: Leases);
        Write(cluster, cluster.Leader, 1);
        cluster.Nodes[0].Kill();
        cluster.Nodes[0].Start();
        cluster.RunUntil(() => cluster.HasOneLeader, withinMs: 50);

        TestCall call = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        cluster.RunUntil(() => call.IsComplete, withinMs: 50);

        Assert.Equal(1, call.Number);
    }

    /// <summary>Sends a lease read to the old leader every millisecond until its successor has acknowledged a command.</summary>
    private static void AssertOldLeaderStopsAnswering(TestCluster cluster, TestNode old, ulong seed)
    {
        int answers = 0;
        TestCall? written = null;
        for (int ms = 0; ms < 10_000 && written is not { IsComplete: true }; ms++)
        {
            cluster.RunFor(1);
            TestCall call = old.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
            cluster.Scheduler.RunUntilIdle();
            bool isAnswered = call is { IsComplete: true, Status: ReplyStatus.Ok };
            answers += isAnswered ? 1 : 0;
            Assert.False(
                isAnswered && written is { IsComplete: true },
                $"Seed {seed}: the old leader answers by its lease when its successor has acknowledged a command.");
            written ??= cluster.Nodes.FirstOrDefault(node => node != old && node.Leads())?.Command(Tally.Add("a", 10));
        }

        Assert.Equal(ReplyStatus.Ok, written!.Status);
        TestCall late = old.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        cluster.Scheduler.RunUntilIdle();
        Assert.False(
            late is { IsComplete: true, Status: ReplyStatus.Ok },
            $"Seed {seed}: the old leader answers by its lease when its successor has acknowledged a command.");
        Assert.True(answers > 0, $"Seed {seed}: the old leader held a lease when it was cut off.");
    }

    private static TestCall Write(TestCluster cluster, TestNode node, long amount)
    {
        TestCall add = node.Command(Tally.Add("a", amount));
        cluster.RunUntil(() => add.IsComplete);
        Assert.Equal(ReplyStatus.Ok, add.Status);
        return add;
    }

    private static TestNode Successor(TestCluster cluster, TestNode old)
    {
        TestNode? successor = null;
        cluster.RunUntil(() => (successor = cluster.Nodes.FirstOrDefault(node => node != old && node.Leads())) is not null);
        return successor!;
    }

    /// <summary>Executes commands until the machine runs on the shard and no longer on a worker.</summary>
    private static void MoveToShard(TestCluster cluster, TestNode leader)
    {
        for (int i = 0; i < 100; i++)
        {
            TestCall call = leader.Query(Tally.TotalOf("a"));
            cluster.RunUntil(() => call.IsComplete);
        }

        cluster.RunFor(50);
    }
}
