using ReplicatedState.Consensus;
using ReplicatedState.Events;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Watches at the nodes of a cluster.</summary>
public sealed class WatchTests
{
    [Fact]
    public void A_watch_on_any_node_returns_as_soon_as_an_event_is_applied()
    {
        TestCluster cluster = TestCluster.Formed(3);
        EventPosition now = Position(cluster, cluster.Leader.Group()!.Applied + 1);
        TestCall[] watches = [.. cluster.Nodes.Select(node => node.Watch(Tally.TextEvent, now))];
        TestCall[] others = [.. cluster.Nodes.Select(node => node.Watch(Tally.NumberEvent, now))];
        cluster.RunFor(200);
        Assert.DoesNotContain(watches, watch => watch.IsComplete);

        ulong index = Emit(cluster, "a", 2);
        cluster.RunUntil(() => watches.All(watch => watch.IsComplete), withinMs: 500);

        Assert.All(watches, watch => Assert.Equal(["a0", "a1"], watch.Events.Texts));
        Assert.All(watches, watch => Assert.Equal(new EventOffset(index + 1, 0), watch.Events.Next));
        Assert.DoesNotContain(others, watch => watch.IsComplete);
    }

    [Fact]
    public void A_cancelled_watch_gives_up_its_place_without_waiting_for_an_event()
    {
        TestCluster cluster = TestCluster.Formed(1);
        EventPosition now = Position(cluster, cluster.Leader.Group()!.Applied + 1);
        TestCall[] watches = [cluster.Leader.Watch(Tally.TextEvent, now), cluster.Leader.Watch(Tally.TextEvent, now)];
        cluster.RunFor(200);

        watches[0].IsCancelled = true;
        cluster.RunFor(200);

        Assert.Equal([true, false], watches.Select(watch => watch.IsComplete));
    }

    [Fact]
    public void A_large_event_reaches_many_watches_over_several_turns()
    {
        TestCluster cluster = TestCluster.Formed(1);
        string text = new('a', 100_000);
        EventPosition now = Position(cluster, cluster.Leader.Group()!.Applied + 1);
        TestCall[] watches = [.. Enumerable.Range(0, 400).Select(_ => cluster.Leader.Watch(Tally.TextEvent, now))];
        cluster.RunFor(200);

        cluster.Leader.Command(Tally.Emit(text));
        cluster.RunUntil(() => watches.Any(watch => watch.IsComplete));

        Assert.InRange(watches.Count(watch => watch.IsComplete), 1, 200);
        cluster.RunUntil(() => watches.All(watch => watch.IsComplete), withinMs: 500);
        Assert.All(watches, watch => Assert.Equal([text + "0"], watch.Events.Texts));
    }

    [Fact]
    public void Many_watches_of_a_large_event_do_not_delay_a_watch_of_another_type()
    {
        TestCluster cluster = TestCluster.Formed(1);
        EventPosition now = Position(cluster, cluster.Leader.Group()!.Applied + 1);
        TestCall[] many = [.. Enumerable.Range(0, 400).Select(_ => cluster.Leader.Watch(Tally.TextEvent, now))];
        TestCall other = cluster.Leader.Watch(Tally.NumberEvent, now);
        cluster.RunFor(200);

        cluster.Leader.Command(Tally.Emit(new string('a', 100_000), texts: 1, numbers: 1));
        cluster.RunUntil(() => other.IsComplete);

        Assert.Contains(many, watch => !watch.IsComplete);
    }

    [Fact]
    public void Waiting_watches_have_a_limit_of_their_own_and_leave_room_for_commands_and_backups()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { PendingRequestsMax = 4 };
        node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        EventPosition now = Position(cluster, node.Group()!.Applied + 1);
        TestCall[] watches = [.. Enumerable.Range(0, 5).Select(_ => node.Watch(Tally.TextEvent, now))];

        Assert.Equal((ReplyStatus.Overloaded, "4 watches are under way on this node."), (watches[4].Status, watches[4].Message));
        Task<ulong> barrier = ReadBarrier.PassAsync(node.Running!, TestCluster.Machine, long.MaxValue);
        cluster.RunUntil(() => barrier.IsCompleted);
        Assert.True(barrier.IsCompletedSuccessfully, "A backup couldn't begin.");
        Emit(cluster, "a");
        cluster.RunUntil(() => watches.All(watch => watch.IsComplete), withinMs: 500);
        Assert.All(watches[..4], watch => Assert.Equal(["a0"], watch.Events.Texts));
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 200)]
    public void A_watch_that_finds_the_machine_busy_gets_an_event_that_the_waiting_ones_have_passed(bool oneLeaves, int busyMs)
    {
        TestCluster cluster = TestCluster.Formed(1);
        ulong index = Emit(cluster, "old");
        TestCall[] waiting = [.. Enumerable.Range(0, 2).Select(_ => cluster.Leader.Watch(Tally.TextEvent, Position(cluster, index + 1)))];
        cluster.RunFor(50);
        waiting[0].IsCancelled = oneLeaves;

        TestCall late = WatchWhileBusy(cluster, Position(cluster, index), busyMs);
        cluster.RunUntil(() => late.IsComplete, withinMs: 100);

        Assert.Equal(["old0"], late.Events.Texts);
        Assert.Equal([oneLeaves, false], waiting.Select(watch => watch.IsComplete));
    }

    [Fact]
    public void A_watch_that_is_due_before_its_first_check_keeps_its_position()
    {
        var replica = new Replica();
        replica.Apply(EntryKind.NoOp);
        var old = new EventOffset(replica.CallOnce(Tally.Emit("old"))!.Index, 0);
        var pending = new PendingWatches(completions: null!);
        TestCall[] watches = [new() { WatchedTo = old.Next }, new() { WatchedTo = old }];
        pending.Add(watches[0], Tally.TextEvent, untilMs: 0);
        pending.AnswerReady(replica.Machine, static _ => 0);
        pending.Add(watches[1], Tally.TextEvent, untilMs: 0);
        var due = new List<NodeRequest>();

        pending.TakeDue(nowMs: 0, due);

        Assert.Equal([old.Next, old], due.Select(static watch => watch.WatchedTo));
    }

    /// <summary>The node stops then, and refuses those that are left. An answered call may already belong to another caller.</summary>
    [Fact]
    public void Watches_that_were_answered_before_a_lack_of_memory_are_not_kept()
    {
        var replica = new Replica();
        replica.Apply(EntryKind.NoOp);
        var old = new EventOffset(replica.CallOnce(Tally.Emit("old"))!.Index, 0);
        var pending = new PendingWatches(completions: null!);
        TestCall[] watches = [new() { WatchedTo = old }, new() { WatchedTo = old.Next }, new() { WatchedTo = old }];
        Array.ForEach(watches, watch => pending.Add(watch, Tally.TextEvent, untilMs: 0));
        var left = new List<NodeRequest>();

        Assert.Throws<InsufficientMemoryException>(
            () => pending.AnswerReady(replica.Machine, watch => watch == watches[0] ? 0 : throw new InsufficientMemoryException()));

        pending.TakeDue(nowMs: 0, left);
        Assert.Equal(watches[1..], left);
    }

    [Fact]
    public void Neither_a_new_watch_nor_an_event_of_another_type_touches_the_waiting_watches()
    {
        TestCluster cluster = TestCluster.Formed(1);
        EventPosition from = Position(cluster, Emit(cluster, "old") + 1);
        TestCall waiting = cluster.Leader.Watch(Tally.TextEvent, from);
        TestCall other = cluster.Leader.Command(Tally.Emit("x", texts: 0, numbers: 3));
        cluster.RunUntil(() => other.IsComplete);

        WatchWhileBusy(cluster, from);
        cluster.RunFor(50);

        Assert.Equal(from.Offset, waiting.WatchedTo);
    }

    [Fact]
    public void A_watch_that_a_query_has_held_up_does_not_wait_for_the_next_tick()
    {
        TestCluster cluster = TestCluster.Formed(1);
        ulong index = Emit(cluster, "a");
        Shard shard = cluster.Leader.Running!.RunningParts.Shards.All[0];
        long TickedAtMs() => shard.Clock.TickedAtMs(cluster.Clock.NowUs / 1000, hasMail: true);
        long lastTickMs = TickedAtMs();
        cluster.StepUntil(() => TickedAtMs() > lastTickMs);

        TestCall watch = WatchWhileBusy(cluster, Position(cluster, index));
        cluster.RunFor(2);

        Assert.True(watch.IsComplete);
    }

    [Fact]
    public void An_offset_can_be_printed() => Assert.Equal("7.2", new EventOffset(7, 2).ToString());

    [Fact]
    public void Earlier_events_are_returned_at_once()
    {
        TestCluster cluster = TestCluster.Formed(3);
        ulong index = Emit(cluster, "a", 3);
        TestCall watch = cluster.Leader.Watch(Tally.TextEvent, Position(cluster, index, 1));
        Assert.Equal(["a1", "a2"], watch.Events.Texts);
    }

    [Fact]
    public void The_position_Now_is_after_every_acknowledged_command_on_any_node()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        Emit(cluster, "before");
        TestCall now = follower.Watch(Tally.TextEvent, EventPosition.Now);
        cluster.RunUntil(() => now.IsComplete, withinMs: 500);
        Assert.Empty(now.Events.Found);
        ulong index = Emit(cluster, "after");
        Assert.True(now.Events.Next.Index <= index);

        TestCall watch = follower.Watch(Tally.TextEvent, Position(cluster, now.Events.Next.Index));
        cluster.RunUntil(() => watch.IsComplete, withinMs: 500);
        Assert.Equal(["after0"], watch.Events.Texts);
    }

    [Fact]
    public void A_watch_without_events_ends_with_an_empty_page_and_the_next_position()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        ulong applied = follower.Group()!.Applied;
        TestCall watch = follower.Watch(Tally.TextEvent, Position(cluster, applied + 1), deadlineMs: cluster.Clock.MonotonicMs + 2_000);
        TestCall add = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => watch.IsComplete, withinMs: 1_900);

        Assert.Equal(ReplyStatus.Ok, watch.Status);
        Assert.Empty(watch.Events.Found);
        Assert.True(watch.Events.Next.Index > add.Index);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_watch_on_an_isolated_node_ends_so_that_the_client_tries_another()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        TestCall watch = follower.Watch(
            Tally.TextEvent, Position(cluster, follower.Group()!.Applied + 1), deadlineMs: cluster.Clock.MonotonicMs + 2_000);
        foreach (TestNode other in cluster.Nodes.Where(other => other != follower))
        {
            cluster.Network.Cut(follower.Address, other.Address);
            cluster.Network.Cut(other.Address, follower.Address);
        }

        Emit(cluster, "unheard");
        cluster.RunUntil(() => watch.IsComplete, withinMs: 2_100);
        Assert.Contains(watch.Status, new[] { ReplyStatus.NotLeader, ReplyStatus.NoLeader, ReplyStatus.DeadlineExceeded });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_waiting_watch_does_not_fall_behind_through_events_of_another_type(int texts)
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestCall watch = cluster.Leader.Watch(Tally.TextEvent, Position(cluster, cluster.Leader.Group()!.Applied + 1));
        for (int i = 0; i < 18; i++)
        {
            TestCall others = cluster.Leader.Command(Tally.Emit("x", texts: 0, numbers: EventLog.EmittedCountMax));
            cluster.RunUntil(() => others.IsComplete);
        }

        cluster.Leader.Command(Tally.Emit("x", texts));
        cluster.RunUntil(() => watch.IsComplete);

        Assert.Equal(ReplyStatus.Ok, watch.Status);
        Assert.Equal((texts, new EventOffset(cluster.Leader.Inspect().Applied + 1, 0)), (watch.Events.Found.Count, watch.Events.Next));
    }

    [Theory]
    [InlineData(0, ReplyStatus.TooFarBehind)]
    [InlineData(1, ReplyStatus.Ok)]
    public void A_watch_that_resumes_on_another_node_is_too_far_behind_only_if_its_own_type_was_dropped(ulong after, ReplyStatus status)
    {
        TestCluster cluster = TestCluster.Formed(3);
        EventPosition from = Position(cluster, Emit(cluster, "dropped") + after);
        for (int i = 0; i < 17; i++)
        {
            TestCall others = cluster.Leader.Command(Tally.Emit("x", texts: 0, numbers: EventLog.EmittedCountMax));
            cluster.RunUntil(() => others.IsComplete);
        }

        Emit(cluster, "kept");
        cluster.RunFor(200);

        TestCall watch = cluster.Nodes.First(static node => !node.Leads()).Watch(Tally.TextEvent, from);

        Assert.Equal(status, watch.Status);
        if (status == ReplyStatus.Ok)
            Assert.Equal(["kept0"], watch.Events.Texts);
    }

    [Fact]
    public void A_watch_from_before_the_oldest_event_gets_the_first_kept_position()
    {
        TestCluster cluster = TestCluster.Formed(3);
        ulong first = Emit(cluster, "first");
        for (int i = 0; i < 17; i++)
            Emit(cluster, "x", EventLog.EmittedCountMax);
        TestCall watch = cluster.Leader.Watch(Tally.TextEvent, Position(cluster, first));
        Assert.Equal(ReplyStatus.TooFarBehind, watch.Status);
        EventPosition oldest = EventPosition.Parse(watch.Code!);
        Assert.True(oldest.Index > first);
        Assert.Contains("Read the state anew", watch.Message, StringComparison.Ordinal);
        Assert.Equal(ReplyStatus.Ok, cluster.Leader.Watch(Tally.TextEvent, oldest).Status);
    }

    [Fact]
    public void A_position_of_another_group_or_epoch_is_refused()
    {
        TestCluster cluster = TestCluster.Formed(3);
        EventPosition here = Position(cluster, 5);
        TestCall group = cluster.Leader.Watch(Tally.TextEvent, here with { Group = here.Group + 1 });
        TestCall epoch = cluster.Leader.Watch(Tally.TextEvent, here with { Epoch = 1 });
        Assert.Equal((ReplyStatus.InvalidConsistency, ReplyStatus.InvalidConsistency), (group.Status, epoch.Status));
        Assert.Contains("is one among the events of group", group.Message, StringComparison.Ordinal);
        Assert.Contains("recovered by force", epoch.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, ReplyStatus.Ok)]
    [InlineData(2, ReplyStatus.InvalidConsistency)]
    public void A_position_beyond_the_log_is_refused_and_one_that_is_only_beyond_a_follower_is_not(uint ahead, ReplyStatus status)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        cluster.Network.Judge = (_, to, lane, _) => to == follower.Address && lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        Emit(cluster, "first");
        EventPosition position = Position(cluster, Emit(cluster, "second") + ahead);

        TestCall watch = follower.Watch(Tally.TextEvent, position);
        cluster.RunFor(10_100);
        Assert.False(watch.IsComplete);
        cluster.Network.Judge = (_, _, _, _) => FrameFate.Arrives;
        cluster.RunUntil(() => watch.IsComplete);

        Assert.Equal(status, watch.Status);
    }

    [Fact]
    public void Watches_end_when_the_machine_halts_or_the_node_stops()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        EventPosition next = Position(cluster, follower.Group()!.Applied + 1);
        TestCall onLeader = cluster.Leader.Watch(Tally.TextEvent, next);
        TestCall onFollower = follower.Watch(Tally.TextEvent, next);
        cluster.Scheduler.RunUntilIdle();
        follower.Kill();
        Assert.Equal(ReplyStatus.NodeStopped, onFollower.Status);

        TestCall poison = cluster.Leader.Command(Tally.Throw("io"));
        cluster.RunUntil(() => poison.IsComplete && onLeader.IsComplete, withinMs: 2_000);
        Assert.Equal(ReplyStatus.MachineHalted, onLeader.Status);
        cluster.AssertAllCallsEnded();
    }

    /// <summary>Lets the shard take a watch while another thread holds the machine.</summary>
    private static TestCall WatchWhileBusy(TestCluster cluster, EventPosition from, int busyMs = 0)
    {
        GroupReplica group = cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!;
        using var held = new SemaphoreSlim(0);
        using var done = new SemaphoreSlim(0);
        var holder = new Thread(() =>
        {
            using MachineHold hold = group.Parts.Machine.TryHold();
            held.Release();
            done.Wait();
        });
        holder.Start();
        held.Wait();
        TestCall watch = cluster.Leader.Watch(Tally.TextEvent, from);
        cluster.Scheduler.RunUntilIdle();
        cluster.RunFor(busyMs);
        done.Release();
        holder.Join();
        Assert.False(watch.IsComplete);
        return watch;
    }

    private static ulong Emit(TestCluster cluster, string text, int times = 1)
    {
        TestCall call = cluster.Leader.Command(Tally.Emit(text, times));
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
        return call.Index;
    }

    private static EventPosition Position(TestCluster cluster, ulong index, int ordinal = 0) =>
        new(cluster.Leader.Group()!.Group.Value, 0, index, ordinal);
}
