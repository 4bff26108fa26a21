using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// More commands arrive than the machine can apply. They wait in the leader's queue, outside the log.
public sealed partial class SlowMachineTests
{
    private const int CommandMs = 1;

    /// <summary>The commands of half an election timeout.</summary>
    private const int BacklogMax = 50;

    [Fact]
    public void Under_a_lasting_overload_each_command_succeeds_or_is_not_executed_and_the_machine_stays_busy()
    {
        TestCluster cluster = SlowCluster(1);
        TestNode leader = cluster.Leader;
        long beganMs = NowMs(cluster);
        List<TestCall> calls = [];
        while (NowMs(cluster) - beganMs < 5000)
        {
            while (calls.Count < 4 * (NowMs(cluster) - beganMs))
                calls.Add(leader.Command(Tally.Add("b", 1), deadlineMs: leader.Running!.RunningParts.Node.Clock.MonotonicMs + 1000));
            long untilMs = NowMs(cluster) + 5;
            cluster.StepUntil(() => NowMs(cluster) >= untilMs);
            Assert.InRange(leader.Group()!.LastIndex - leader.Group()!.Applied, 0UL, BacklogMax + 2UL);
        }

        int succeeded = calls.Count(static call => call is { IsComplete: true, Status: ReplyStatus.Ok });
        cluster.StepUntil(() => calls.TrueForAll(static call => call.IsComplete));

        Assert.InRange(succeeded, 4500, 5005);
        Assert.All(calls.Where(static call => call.Status != ReplyStatus.Ok), AssertRefusedAsBusy);
        Assert.Equal(calls.Count(static call => call.Status == ReplyStatus.Ok), TotalOfB(cluster));
        Assert.Equal(1, leader.Log.Count("is overloaded. Commands arrive faster than the machine applies them."));
    }

    [Fact]
    public void A_burst_that_fits_its_deadlines_is_executed_whole_in_order_and_with_few_syncs()
    {
        TestCluster cluster = SlowCluster(1);
        long syncs = cluster.Leader.Store.Syncs;

        TestCall[] calls = Burst(cluster, 1000);
        cluster.StepUntil(() => calls[^1].IsComplete);

        Assert.Equal(Enumerable.Range(1, 1000), calls.Select(static call => (int)call.Number));
        Assert.InRange(cluster.Leader.Store.Syncs - syncs, 1000 / BacklogMax, 1000 / 5);
    }

    [Fact]
    public void Queries_and_the_opening_and_closing_of_sessions_do_not_wait_for_the_queue()
    {
        TestCluster cluster = SlowCluster(1);
        TestCall opened = cluster.Leader.OpenSession();
        cluster.StepUntil(() => opened.IsComplete);
        TestCall[] calls = Burst(cluster, 1000);

        var closing = new TestCall { Kind = RequestKind.CloseSession, Session = opened.Index };
        cluster.Leader.Running!.Submit(closing);
        TestCall[] others = [cluster.Leader.Query(Tally.TotalOf("b")), cluster.Leader.OpenSession(), closing];
        cluster.StepUntil(() => others.All(static call => call.IsComplete));

        Assert.All(others, static call => Assert.Equal(ReplyStatus.Ok, call.Status));
        Assert.InRange(calls.Count(static call => call.IsComplete), 1, 2 * BacklogMax);
    }

    [Fact]
    public void A_leader_whose_machine_has_work_does_not_blame_the_disks_for_the_entries_that_it_has_just_appended()
    {
        TestCluster cluster = SlowCluster(1);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        Send(cluster, Tally.Add("b", 1), 1);
        StepFor(cluster, 10);
        cluster.Held.Hold(static name => name != "shard 0");
        Send(cluster, Tally.Add("b", 1), 100);
        StepFor(cluster, 10);

        TestCall late = cluster.Leader.Command(Tally.Add("b", 1), cluster.Leader.Running!.RunningParts.Node.Clock.MonotonicMs + 30);
        cluster.StepUntil(() => late.IsComplete);

        Assert.Contains("faster than the machine applies them", late.Message);
    }

    [Fact]
    public void A_leader_that_replays_its_log_does_not_blame_the_load()
    {
        TestCluster cluster = SlowCluster(1, commandMs: 10);
        TestNode node = cluster.Leader;
        node.Kill();
        node.Start();
        cluster.StepUntil(() => node.Leads() && node.Group()!.Applied > 50);

        TestCall late = node.Command(Tally.Add("b", 1), node.Running!.RunningParts.Node.Clock.MonotonicMs + 100);
        cluster.StepUntil(() => late.IsComplete);

        Assert.Contains("still applies its log after its start", late.Message);
    }

    [Fact]
    public void The_status_shows_the_queue()
    {
        TestCluster cluster = SlowCluster(1);
        TestCall[] calls = Burst(cluster, 1000);

        cluster.StepUntil(() => calls[500].IsComplete);
        Assert.InRange(cluster.Leader.Group()!.QueuedCommands, 400, 600);

        cluster.RunFor(1000);
        Assert.Equal(0, cluster.Leader.Group()!.QueuedCommands);
    }

    [Fact]
    public void A_command_that_is_cancelled_in_the_queue_is_not_executed()
    {
        TestCluster cluster = SlowCluster(1);
        TestCall[] calls = Burst(cluster, 1000);

        calls[500].IsCancelled = true;
        cluster.StepUntil(() => calls.All(static call => call.IsComplete));

        Assert.Equal((ReplyStatus.DeadlineExceeded, 999), (calls[500].Status, TotalOfB(cluster)));
    }

    [Fact]
    public void The_queue_leaves_room_for_the_large_commands_of_other_groups()
    {
        TestCluster cluster = SlowCluster(1, TestCluster.Raft with { BacklogBytes = 8 << 20 });
        Burst(cluster, 1000);
        byte[] large = Tally.Add(new string('b', 1_000_000), 1);

        TestCall[] calls = [.. Enumerable.Range(0, 8).Select(_ => cluster.Leader.Command(large))];
        cluster.StepUntil(() => calls.All(static call => call.IsComplete));

        Assert.All(calls[..4], static call => Assert.Equal(ReplyStatus.Ok, call.Status));
        Assert.All(calls[4..], AssertRefusedAsBusy);
    }

    [Fact]
    public void Queued_commands_are_sent_to_the_successor_after_a_transfer()
    {
        TestCluster cluster = SlowCluster(3);
        TestNode successor = cluster.Nodes.First(static node => !node.Leads());
        TestCall[] calls = Burst(cluster, 1000);

        cluster.Leader.Carry(GroupOperationKind.TransferLeadership, successor.Name);
        cluster.StepUntil(() => calls.All(static call => call.IsComplete) && successor.Leads());

        Assert.All(
            calls[(4 * BacklogMax)..], call => Assert.Equal((ReplyStatus.NotLeader, successor.Name), (call.Status, call.LeaderName)));
        Assert.Equal(calls.Count(static call => call.Status == ReplyStatus.Ok), TotalOfB(cluster));
    }

    [Fact]
    public void A_node_that_stops_refuses_its_queued_commands_as_not_executed()
    {
        TestCluster cluster = SlowCluster(1);
        TestCall[] calls = Burst(cluster, 1000);
        bool hasStopped = false;

        cluster.Leader.Running!.Stop(() => hasStopped = true);
        cluster.StepUntil(() => hasStopped);

        Assert.All(calls[(4 * BacklogMax)..], static call => Assert.Equal(ReplyStatus.NodeStopped, call.Status));
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_few_very_slow_commands_do_not_get_a_later_burst_of_quick_ones_refused_by_distant_nodes()
    {
        TestCluster cluster = SlowCluster(3, TestCluster.Raft with { ElectionTimeoutMinMs = 1000, ElectionTimeoutMaxMs = 2000 });
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 300_000);
        Run(cluster.Leader, cluster, commands: 6);
        cluster.RunFor(1000);
        HookedTally.Hook = null;
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 25_000;

        long deadlineMs = cluster.Leader.Running!.RunningParts.Node.Clock.MonotonicMs + 10_000;
        TestCall[] calls = [.. Enumerable.Range(0, 5000).Select(_ => cluster.Leader.Command(Tally.Add("b", 1), deadlineMs))];
        cluster.StepUntil(() => calls.All(static call => call.IsComplete));

        Assert.Equal(5000, TotalOfB(cluster));
    }

    [Fact]
    public void One_command_that_took_longer_than_the_deadlines_does_not_get_all_later_ones_refused()
    {
        TestCluster cluster = OneNode();
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 10_000_000);
        Run(cluster.Leader, cluster, commands: 1);
        HookedTally.Hook = null;

        long deadlineMs = cluster.Leader.Running!.RunningParts.Node.Clock.MonotonicMs + 1000;
        TestCall[] calls = [.. Enumerable.Range(0, 100).Select(_ => cluster.Leader.Command(Tally.Add("b", 1), deadlineMs))];
        cluster.StepUntil(() => calls.All(static call => call.IsComplete));

        Assert.Equal(ReplyStatus.Ok, calls[0].Status);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(200_000)]
    public void A_pause_of_the_disk_does_not_get_a_large_command_refused_that_waits_for_the_machine(int bytesInPause)
    {
        TestCluster cluster = SlowCluster(3);
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 10_000;
        cluster.Held.Hold(static name => name == "storage");
        TestCall paused = cluster.Leader.Command(Tally.Add(new string('c', bytesInPause), 1));
        cluster.RunFor(5000);
        cluster.Held.Release();
        cluster.StepUntil(() => paused.IsComplete);
        TestCall[] calls = Burst(cluster, 600);
        cluster.StepUntil(() => calls[200].IsComplete);

        TestCall large = cluster.Leader.Command(
            Tally.Add(new string('d', 3_000_000), 1), cluster.Leader.Running!.RunningParts.Node.Clock.MonotonicMs + 10_000);
        cluster.StepUntil(() => large.IsComplete);

        Assert.Equal(ReplyStatus.Ok, large.Status);
    }

    private static long NowMs(TestCluster cluster) => cluster.Clock.NowUs / 1000;

    private static void AssertRefusedAsBusy(TestCall call) =>
        Assert.Equal((ReplyStatus.Overloaded, ReplyCodes.LeaderBusy), (call.Status, call.Code));

    /// <summary>A cluster whose leader has learnt how slow the commands are.</summary>
    private static TestCluster SlowCluster(int size, RaftOptions? raft = null, int commandMs = CommandMs)
    {
        TestCluster cluster = TestCluster.Formed(
            size, raft: raft, machines: [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>())]);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? commandMs * 1000 : 0));
        Run(cluster.Leader, cluster, commands: 300);
        return cluster;
    }

    private static TestCall[] Burst(TestCluster cluster, int commands)
    {
        TestCall[] calls = [.. Enumerable.Range(0, commands).Select(_ => cluster.Leader.Command(Tally.Add("b", 1)))];
        cluster.StepUntil(() => calls[0].IsComplete);
        return calls;
    }

    private static long TotalOfB(TestCluster cluster)
    {
        TestCall query = cluster.Leader.Query(Tally.TotalOf("b"));
        cluster.StepUntil(() => query.IsComplete);
        return query.Number;
    }
}
