using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>
/// How recent the state is that each consistency returns, on leaders and followers, and how queries end. Leases are in <see
/// cref="LeaseReadTests"/>.
/// </summary>
public sealed class ReadModeTests
{
    private static readonly TimeSpan Bound = TimeSpan.FromMilliseconds(500);

    [Theory]
    [InlineData(ConsistencyLevel.Linearizable)]
    [InlineData(ConsistencyLevel.Lease)]
    [InlineData(ConsistencyLevel.BoundedStaleness)]
    [InlineData(ConsistencyLevel.Session)]
    public void Every_node_returns_an_acknowledged_write_where_the_level_requires_it(ConsistencyLevel level)
    {
        TestCluster cluster = TestCluster.Formed(3);
        ulong index = Add(cluster, 7);
        cluster.RunFor(1);
        ReadConsistency consistency = Of(level, TimeSpan.FromMilliseconds(1), index);

        TestCall[] calls = [.. cluster.Nodes.Select(node => node.Query(Tally.TotalOf("a"), consistency))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete), withinMs: 1000);

        Assert.All(calls, call => Assert.Equal((ReplyStatus.Ok, 7L), (call.Status, call.Number)));
        Assert.All(calls, call => Assert.True(call.Index >= index));
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void An_isolated_follower_answers_bounded_staleness_reads_while_it_is_fresh_enough()
    {
        TestCluster cluster = TestCluster.Formed(3);
        Add(cluster, 1);
        TestNode follower = Follower(cluster);
        Answered(cluster, follower, ReadConsistency.Linearizable);
        Isolate(cluster, follower);

        cluster.RunFor(400);
        TestCall within = follower.Query(Tally.TotalOf("a"), ReadConsistency.BoundedStaleness(Bound));
        cluster.Scheduler.RunUntilIdle();
        cluster.RunFor(200);
        TestCall beyond = follower.Query(Tally.TotalOf("a"), ReadConsistency.BoundedStaleness(Bound));
        cluster.RunUntil(() => beyond.IsComplete, withinMs: 1000);

        Assert.Equal((ReplyStatus.Ok, 1L), (within.Status, within.Number));
        Assert.Equal(ReplyStatus.StaleRead, beyond.Status);
        Assert.Contains("at most 500 ms old", beyond.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_staleness_of_an_isolated_follower_counts_from_its_last_confirmed_read_and_not_from_the_last_heartbeat()
    {
        // Cut in one direction: the follower hears its leader but can't ask it, so it can't tell how fresh its state is.
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        Answered(cluster, follower, ReadConsistency.Linearizable);
        foreach (TestNode other in cluster.Nodes.Where(other => other != follower))
            cluster.Network.Cut(follower.Address, other.Address);
        cluster.RunFor(600);

        TestCall call = follower.Query(Tally.TotalOf("a"), ReadConsistency.BoundedStaleness(Bound));
        cluster.RunUntil(() => call.IsComplete, withinMs: 1000);

        Assert.Equal(ReplyStatus.StaleRead, call.Status);
    }

    [Fact]
    public void A_stale_follower_confirms_a_read_with_the_leader_and_is_fresh_for_later_reads()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        cluster.RunFor(2000);
        Add(cluster, 3);

        TestCall asking = follower.Query(Tally.TotalOf("a"), ReadConsistency.BoundedStaleness(Bound));
        cluster.Scheduler.RunUntilIdle();
        Assert.False(asking.IsComplete);
        cluster.RunUntil(() => asking.IsComplete, withinMs: 1000);
        TestCall next = follower.Query(Tally.TotalOf("a"), ReadConsistency.BoundedStaleness(Bound));
        cluster.Scheduler.RunUntilIdle();

        Assert.Equal((ReplyStatus.Ok, 3L), (asking.Status, asking.Number));
        Assert.Equal((ReplyStatus.Ok, 3L), (next.Status, next.Number));
    }

    [Fact]
    public void A_session_read_at_a_lagging_follower_waits_for_the_sessions_own_write()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        cluster.Network.Cut(cluster.Leader.Address, follower.Address);
        ulong index = Add(cluster, 5);

        TestCall session = follower.Query(Tally.TotalOf("a"), AtLeast(cluster, index));
        TestCall local = follower.Query(Tally.TotalOf("a"), ReadConsistency.Local);
        cluster.Scheduler.RunUntilIdle();
        Assert.Equal(0, local.Number);
        Assert.False(session.IsComplete);
        cluster.Network.Heal();
        cluster.RunUntil(() => session.IsComplete, withinMs: 1000);

        Assert.Equal((ReplyStatus.Ok, 5L), (session.Status, session.Number));
    }

    [Fact]
    public void An_isolated_follower_answers_session_reads_that_it_has_already_applied()
    {
        TestCluster cluster = TestCluster.Formed(3);
        ulong index = Add(cluster, 5);
        TestNode follower = Follower(cluster);
        cluster.RunUntil(() => follower.Group()!.Applied >= index);
        Isolate(cluster, follower);

        TestCall session = follower.Query(Tally.TotalOf("a"), AtLeast(cluster, index));

        Assert.Equal((true, ReplyStatus.Ok, 5L), (session.IsComplete, session.Status, session.Number));
    }

    [Fact]
    public void A_session_token_beyond_the_end_of_the_log_is_refused_by_every_node()
    {
        TestCluster cluster = TestCluster.Formed(3);
        ulong index = Add(cluster, 1);

        TestCall[] calls = [.. cluster.Nodes.Select(node => node.Query(Tally.TotalOf("a"), AtLeast(cluster, index + 1000)))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete), withinMs: 1000);

        Assert.All(calls, call => Assert.Equal(ReplyStatus.InvalidConsistency, call.Status));
        Assert.All(calls, call => Assert.Contains("Begin a new session.", call.Message, StringComparison.Ordinal));
    }

    [Fact]
    public void A_token_of_another_group_or_epoch_is_refused_at_once()
    {
        TestCluster cluster = TestCluster.Formed(3);
        SessionToken token = AtLeast(cluster, 1).Token;

        TestCall group = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.AtLeast(token with { Group = token.Group + 1 }));
        TestCall epoch = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.AtLeast(token with { Epoch = 1 }));

        Assert.Equal((ReplyStatus.InvalidConsistency, ReplyStatus.InvalidConsistency), (group.Status, epoch.Status));
        Assert.Contains("is of group", group.Message, StringComparison.Ordinal);
        Assert.Contains("recovered by force", epoch.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_waiting_session_read_ends_at_its_deadline_with_a_message()
    {
        // The follower can ask the leader for the read index, but gets no entries.
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        cluster.Network.Judge = (_, to, lane, _) =>
            to == follower.Address && lane == Transport.Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        ulong index = Add(cluster, 5);

        TestCall session = follower.Query(Tally.TotalOf("a"), AtLeast(cluster, index), deadlineMs: cluster.Clock.MonotonicMs + 150);
        cluster.RunUntil(() => session.IsComplete, withinMs: 1000);

        Assert.Equal(ReplyStatus.DeadlineExceeded, session.Status);
        Assert.Contains($"before this node had applied what the session has seen: {index}", session.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_follower_that_has_lost_its_leader_keeps_a_confirmed_read_until_it_has_applied_the_entries()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        follower.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        Add(cluster, 5);
        TestCall call = follower.Query(Tally.TotalOf("a"));
        cluster.RunFor(10);
        cluster.Network.Judge = (_, _, _, _) => FrameFate.Lost;

        cluster.RunFor(1000);
        follower.Actors.Release();
        cluster.RunUntil(() => call.IsComplete);

        Assert.Equal(5, call.Number);
    }

    [Fact]
    public void A_follower_that_has_the_entries_and_is_slow_to_apply_them_sends_reads_to_the_leader_too()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        follower.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        Add(cluster, 5);

        TestCall call = follower.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => call.IsComplete, withinMs: 300);

        Assert.Equal(ReplyStatus.NotLeader, call.Status);
    }

    [Theory]
    [InlineData(ConsistencyLevel.Linearizable)]
    [InlineData(ConsistencyLevel.Lease)]
    [InlineData(ConsistencyLevel.BoundedStaleness)]
    [InlineData(ConsistencyLevel.Session)]
    public void A_follower_that_gets_no_entries_sends_confirmed_reads_to_the_leader_after_an_election_timeout(ConsistencyLevel level)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        cluster.Network.Judge = (_, to, lane, _) =>
            to == follower.Address && lane == Transport.Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        ulong index = Add(cluster, 5);

        TestCall call = follower.Query(Tally.TotalOf("a"), Of(level, TimeSpan.FromMilliseconds(1), index));
        cluster.RunFor(150);
        Assert.False(call.IsComplete);
        cluster.RunUntil(() => call.IsComplete, withinMs: 150);

        Assert.Equal(ReplyStatus.NotLeader, call.Status);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_follower_that_gets_no_entries_begins_a_watch_from_now_after_what_the_leader_had_committed()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        cluster.Network.Judge = (_, to, lane, _) =>
            to == follower.Address && lane == Transport.Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        ulong before = Add(cluster, 5);
        Task<ulong> ownState = ReadBarrier.PassAsync(follower.Running!, TestCluster.Machine, long.MaxValue);

        TestCall watch = follower.Watch(Tally.TextEvent, EventPosition.Now);
        cluster.RunFor(50);
        Add(cluster, 5);
        cluster.RunUntil(() => watch.IsComplete, withinMs: 300);

        Assert.Equal(ReplyStatus.Ok, watch.Status);
        Assert.Equal((before + 1, 0), (watch.Events.Next.Index, watch.Events.Next.Ordinal));
        Assert.False(ownState.IsCompleted);
    }

    [Fact]
    public void A_follower_that_has_been_behind_for_long_sends_the_reads_of_a_gateway_to_the_leader_without_that_wait()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        cluster.RunFor(1000);
        follower.Actors.Hold(static name => name == "storage");
        Add(cluster, 5);
        cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);

        TestCall call = follower.QueryThroughGateway(Tally.TotalOf("a"));
        TestCall watch = follower.Watch(Tally.TextEvent, EventPosition.First, hasGateway: true);
        TestCall direct = follower.Watch(Tally.TextEvent, EventPosition.First);
        cluster.RunUntil(() => call.IsComplete && watch.IsComplete, withinMs: TestCluster.Raft.ElectionTimeoutMaxMs / 4);

        Assert.Equal((ReplyStatus.NotLeader, ReplyStatus.NotLeader), (call.Status, watch.Status));
        cluster.RunFor(11_000);
        Assert.False(direct.IsComplete);
    }

    [Fact]
    public void A_follower_whose_disk_hangs_sends_confirmed_reads_to_the_leader_after_an_election_timeout()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        follower.Actors.Hold(static name => name == "storage");
        Add(cluster, 5);

        TestCall call = follower.Query(Tally.TotalOf("a"));
        cluster.RunFor(150);
        Assert.False(call.IsComplete);
        cluster.RunUntil(() => call.IsComplete, withinMs: 150);

        Assert.Equal(ReplyStatus.NotLeader, call.Status);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_follower_that_lacks_answers_or_entries_of_its_leader_says_so_until_it_has_them_without_a_query(bool lacksAnswers)
    {
        TestCluster cluster = TestCluster.Formed(3);
        (TestNode leader, TestNode follower) = (cluster.Leader, Follower(cluster));
        cluster.RunUntil(IsPrompt);
        cluster.Network.Judge = (from, to, lane, _) =>
            (lacksAnswers ? from == follower.Address && to == leader.Address : to == follower.Address && lane == Transport.Lane.Bulk)
                ? FrameFate.Lost
                : FrameFate.Arrives;
        Add(cluster, 1);

        follower.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => !IsPrompt());
        for (int second = 0; second < 30; second++)
        {
            cluster.RunFor(1000);
            Assert.False(IsPrompt());
        }

        cluster.Network.Judge = static (_, _, _, _) => FrameFate.Arrives;
        cluster.RunUntil(IsPrompt);

        bool IsPrompt() => follower.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.FollowerReads.ArePrompt;
    }

    [Fact]
    public void A_follower_that_catches_up_slowly_sends_reads_to_the_leader_after_an_election_timeout()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { MaxAppendEntries = 1, DisablePipeline = true });
        TestNode follower = Follower(cluster);
        follower.Kill();
        for (int i = 0; i < 200; i++)
            Add(cluster, 1);
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 10_000;
        follower.Start();
        cluster.RunUntil(() => follower.Group()?.Applied > 10);

        TestCall call = follower.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => call.IsComplete);

        Assert.Equal(ReplyStatus.NotLeader, call.Status);
        Assert.InRange(follower.Group()!.Applied, 15ul, 100ul);
    }

    [Theory]
    [InlineData(ConsistencyLevel.Linearizable, ReplyStatus.NoLeader)]
    [InlineData(ConsistencyLevel.Lease, ReplyStatus.NoLeader)]
    [InlineData(ConsistencyLevel.BoundedStaleness, ReplyStatus.StaleRead)]
    [InlineData(ConsistencyLevel.Session, ReplyStatus.NoLeader)]
    public void A_read_without_a_deadline_ends_at_an_isolated_node(ConsistencyLevel level, ReplyStatus ending)
    {
        TestCluster cluster = TestCluster.Formed(3);
        ReadConsistency consistency = Of(level, TimeSpan.FromMilliseconds(1), cluster.Leader.Group()!.Applied + 5);
        TestNode leader = cluster.Leader;
        TestNode follower = Follower(cluster);
        Isolate(cluster, leader);
        Isolate(cluster, follower);

        TestCall[] calls = [leader.Query(Tally.TotalOf("a"), consistency), follower.Query(Tally.TotalOf("a"), consistency)];
        cluster.RunUntil(() => calls.All(call => call.IsComplete), withinMs: 2000);

        Assert.All(calls, call => Assert.Contains(call.Status, new[] { ending, ReplyStatus.NotLeader }));
        cluster.AssertAllCallsEnded();
    }

    [Theory]
    [InlineData(ConsistencyLevel.Linearizable)]
    [InlineData(ConsistencyLevel.Lease)]
    [InlineData(ConsistencyLevel.BoundedStaleness)]
    [InlineData(ConsistencyLevel.Session)]
    public void Waiting_reads_end_when_their_node_stops(ConsistencyLevel level)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = Follower(cluster);
        ReadConsistency consistency = Of(level, TimeSpan.FromMilliseconds(1), cluster.Leader.Group()!.Applied + 5);
        TestCall arrived = follower.Query(Tally.TotalOf("a"), consistency);
        cluster.Scheduler.RunUntilIdle();
        TestCall arriving = follower.Query(Tally.TotalOf("a"), consistency);

        follower.Kill();

        Assert.Equal((ReplyStatus.NodeStopped, ReplyStatus.NodeStopped), (arrived.Status, arriving.Status));
    }

    [Fact]
    public void A_halted_machine_answers_no_read_even_if_it_was_already_confirmed()
    {
        // Trap 44: the leader confirms the read in time, but the machine has halted.
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode follower = Follower(cluster);
        ulong index = Add(cluster, 1);
        cluster.RunFor(20);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        TestCall poison = leader.Command(Tally.Throw("io"));
        cluster.RunFor(20); // it is committed, and not applied
        ReadConsistency[] all = [.. Enum.GetValues<ConsistencyLevel>().Select(level => Of(level, TimeSpan.FromSeconds(100), index + 1))];
        var waiting = new List<TestCall>();
        foreach (TestNode node in new[] { leader, follower })
            waiting.AddRange(all.Where(consistency => consistency.Level != ConsistencyLevel.Local)
                .Select(consistency => node.Query(Tally.TotalOf("a"), consistency)));
        cluster.RunFor(20); // they are confirmed
        Assert.DoesNotContain(waiting, call => call.IsComplete);
        cluster.Held.Release();
        cluster.RunUntil(
            () =>
                poison.IsComplete
                && waiting.All(call => call.IsComplete)
                && cluster.Nodes.All(node => node.Group()!.HaltReason is not null),
            withinMs: 2000);

        var late = new List<TestCall>();
        foreach (TestNode node in new[] { leader, follower })
            late.AddRange(all.Select(consistency => node.Query(Tally.TotalOf("a"), consistency)));
        cluster.RunUntil(() => late.All(call => call.IsComplete), withinMs: 1000);

        Assert.All(waiting.Concat(late), call => Assert.Equal(ReplyStatus.MachineHalted, call.Status));
        cluster.AssertAllCallsEnded();
    }

    private static ulong Add(TestCluster cluster, long amount)
    {
        TestCall add = cluster.Leader.Command(Tally.Add("a", amount));
        cluster.RunUntil(() => add.IsComplete);
        Assert.Equal(ReplyStatus.Ok, add.Status);
        return add.Index;
    }

    private static void Answered(TestCluster cluster, TestNode node, ReadConsistency consistency)
    {
        TestCall call = node.Query(Tally.TotalOf("a"), consistency);
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    private static ReadConsistency Of(ConsistencyLevel level, TimeSpan bound, ulong index) => level switch
    {
        ConsistencyLevel.Lease => ReadConsistency.Lease,
        ConsistencyLevel.BoundedStaleness => ReadConsistency.BoundedStaleness(bound),
        ConsistencyLevel.Session => ReadConsistency.AtLeast(new SessionToken(1, 0, index)),
        ConsistencyLevel.Local => ReadConsistency.Local,
        _ => ReadConsistency.Linearizable,
    };

    private static ReadConsistency AtLeast(TestCluster cluster, ulong index) =>
        ReadConsistency.AtLeast(new SessionToken(cluster.Leader.Group()!.Group.Value, 0, index));

    private static TestNode Follower(TestCluster cluster) => cluster.Nodes.First(node => !node.Leads());

    private static void Isolate(TestCluster cluster, TestNode node) =>
        cluster.Network.Isolate(node.Address, cluster.Nodes.Where(other => other != node).Select(other => other.Address));
}
