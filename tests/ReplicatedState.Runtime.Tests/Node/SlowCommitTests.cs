using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>More commands arrive than the links or the disks can commit. They wait in the leader's queue, outside the log.</summary>
public sealed class SlowCommitTests
{
    private const int LinkCommandsPerSecond = 100;
    private const int OverloadSeconds = 30;
    private static readonly byte[] Command = Tally.Add(new string('a', 10_000), 1);

    internal static readonly RaftOptions Raft =
        new() { HeartbeatIntervalMs = 100, ElectionTimeoutMinMs = 1000, ElectionTimeoutMaxMs = 2000 };

    [Theory]
    [InlineData(5000)]
    [InlineData(1000)]
    [InlineData(400)]
    public void Under_a_lasting_overload_each_command_succeeds_or_is_not_executed_and_the_link_stays_busy(int timeoutMs)
    {
        TestCluster cluster = BehindSlowLinks();

        List<TestCall> calls = Flood(cluster, timeoutMs);
        AssertLinkWasUsedWell(calls);
        Assert.InRange(UncommittedAt(cluster.Leader), 1, LinkCommandsPerSecond);
        cluster.RunUntil(() => calls.TrueForAll(static call => call.IsComplete));

        // The first commands enter the log before its speed is known.
        Assert.All(
            calls.Skip(4 * LinkCommandsPerSecond * 3).Where(static call => call.Status != ReplyStatus.Ok),
            static call => Assert.Equal((ReplyStatus.Overloaded, ReplyCodes.LeaderBusy), (call.Status, call.Code)));
        Assert.Equal(
            calls.Count(static call => call.Status != ReplyStatus.Overloaded), calls.Max(static call => IsOk(call) ? call.Number : 0));
        Assert.Equal(1, cluster.Leader.Log.Count("is overloaded. Commands arrive faster than the disks or the network can commit them."));
    }

    [Fact]
    public void The_link_carries_the_commands_of_callers_that_still_wait() =>
        AssertLinkWasUsedWell(Flood(BehindSlowLinks(), timeoutMs: 10_000, patienceMs: 1500));

    [Fact]
    public void The_limit_follows_a_link_that_becomes_slow_and_quick_again()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft);
        Assert.All(RunBurst(cluster, 2000), static call => Assert.True(IsOk(call)));

        SlowDown(cluster);
        Flood(cluster, timeoutMs: 5000);
        Assert.InRange(UncommittedAt(cluster.Leader), 1, LinkCommandsPerSecond);

        cluster.Network.TransmissionUs = null;
        cluster.RunFor(2000);
        long syncs = cluster.Leader.Store.Syncs;
        RunBurst(cluster, 2000);
        Assert.InRange(cluster.Leader.Store.Syncs - syncs, 1, 4);
    }

    [Fact]
    public void A_voter_that_was_down_catches_up_over_a_full_link_and_the_leader_then_returns_to_its_full_speed()
    {
        TestCluster cluster = BehindSlowLinks();
        (TestNode leader, TestNode follower) = (cluster.Leader, cluster.Nodes.First(static node => !node.Leads()));
        follower.Kill();
        Flood(cluster, timeoutMs: 2000, seconds: 5);
        follower.Start();

        Assert.InRange(Flood(cluster, timeoutMs: 2000).Count(IsOk) / OverloadSeconds, 75, 90);

        Assert.InRange((long)leader.Group()!.Applied - (long)follower.Group()!.Applied, -100, 3 * LinkCommandsPerSecond / 2);
        AssertLinkWasUsedWell(Flood(cluster, timeoutMs: 2000));
    }

    [Fact]
    public void Commands_wait_outside_the_log_while_only_the_leader_has_not_synced()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft);
        RunBurst(cluster, 1);
        cluster.Leader.Actors.Hold(static name => name == "storage");

        TestCall[] calls = Burst(cluster, 1000);
        cluster.RunFor(500);
        Assert.InRange(cluster.Leader.Group()!.QueuedCommands, 700, 900);

        cluster.Leader.Actors.Release();
        cluster.RunUntil(() => calls.All(IsOk));
    }

    [Fact]
    public void The_bytes_of_small_commands_in_the_queue_are_limited_too()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft with { BacklogBytes = 8 << 20 });
        cluster.Held.Hold(static name => name == "storage");
        byte[] small = Tally.Add(new string('a', 8000), 1);

        for (int i = 0; i < 4000; i++)
            cluster.Leader.Command(small);
        cluster.RunFor(500);

        Assert.InRange(cluster.Leader.Group()!.QueuedCommands * small.Length, 4 << 20, 8 << 20);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    public void A_pause_of_the_disks_does_not_get_a_later_burst_refused_by_distant_nodes(int commandsInPause)
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft);
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 25_000;
        cluster.Held.Hold(static name => name == "storage");
        TestCall paused = Burst(cluster, commandsInPause)[^1];
        cluster.RunFor(3000);
        cluster.Held.Release();
        cluster.RunUntil(() => IsOk(paused));

        TestCall[] calls = Burst(cluster, 2000, DeadlineIn(cluster, 10_000));
        cluster.RunFor(5 * 50);

        Assert.Equal(2000, calls.Count(IsOk));
    }

    [Fact]
    public void Commands_that_are_larger_than_the_limit_pass_one_at_a_time()
    {
        TestCluster cluster = BehindSlowLinks();
        byte[] large = Tally.Add(new string('b', 2_500_000), 1);
        TestCall[] calls = [.. Enumerable.Range(0, 6).Select(_ => cluster.Leader.Command(large))];

        cluster.RunUntil(() => calls[2].IsComplete);
        cluster.RunFor(500);
        Assert.Equal(2, cluster.Leader.Group()!.QueuedCommands);

        cluster.RunUntil(() => calls.All(IsOk));
    }

    [Fact]
    public void A_leader_without_a_quorum_refuses_its_queue_as_not_executed_and_has_room_when_it_leads_again()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft);
        TestNode leader = cluster.Leader;
        RunBurst(cluster, 1);
        cluster.Network.Judge = static (_, _, _, _) => Testing.FrameFate.Lost;
        TestCall[] calls = Burst(cluster, 1000);
        cluster.RunUntil(() => calls.All(static call => call.IsComplete));
        Assert.All(calls[300..], static call => Assert.Equal(ReplyStatus.NoLeader, call.Status));

        cluster.Network.Judge = null;
        cluster.RunUntil(() => cluster.IsSettled);
        if (!leader.Leads())
            cluster.Leader.Carry(GroupOperationKind.TransferLeadership, leader.Name);
        cluster.RunUntil(() => leader.Leads() && cluster.IsSettled);
        cluster.Held.Hold(static name => name == "storage");
        Burst(cluster, 100);
        cluster.RunFor(500);

        Assert.Equal(0, leader.Group()!.QueuedCommands);
    }

    [Fact]
    public void Calls_whose_entries_were_truncated_end_although_their_node_leads_again_at_once()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft with { CheckQuorum = false });
        TestNode leader = cluster.Leader;
        RunBurst(cluster, 1);
        cluster.Network.Isolate(leader.Address, cluster.Nodes.Select(static node => node.Address));
        TestCall[] calls = Burst(cluster, 10);
        cluster.RunUntil(() => cluster.Nodes.Exists(node => node != leader && node.Leads()));
        TestNode successor = cluster.Nodes.Single(node => node != leader && node.Leads());
        cluster.Network.Heal();
        cluster.RunUntil(() => !leader.Leads() && leader.Group()!.LastIndex == successor.Group()!.LastIndex);

        successor.Carry(GroupOperationKind.TransferLeadership, leader.Name);
        cluster.RunUntil(() => leader.Leads(), withinMs: Raft.ElectionTimeoutMinMs);

        cluster.RunUntil(() => calls.All(static call => call.IsComplete));
        Assert.DoesNotContain(calls, IsOk);
    }

    private static bool IsOk(TestCall call) => call is { IsComplete: true, Status: ReplyStatus.Ok };

    private static long UncommittedAt(TestNode leader) => (long)(leader.Group()!.LastIndex - leader.Group()!.Commit);

    private static long DeadlineIn(TestCluster cluster, int ms) => cluster.Leader.Running!.RunningParts.Node.Clock.MonotonicMs + ms;

    private static void AssertLinkWasUsedWell(List<TestCall> calls) =>
        Assert.InRange(calls.Count(static call => IsOk(call) && !call.IsCancelled) / OverloadSeconds, 88, LinkCommandsPerSecond);

    private static TestCluster BehindSlowLinks()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft);
        SlowDown(cluster);
        return cluster;
    }

    private static void SlowDown(TestCluster cluster) =>
        cluster.Network.TransmissionUs = static (_, bytes) => bytes * 1_000_000L / (LinkCommandsPerSecond * Command.Length);

    private static TestCall[] Burst(TestCluster cluster, int commands, long deadlineMs = long.MaxValue) =>
        [.. Enumerable.Range(0, commands).Select(_ => cluster.Leader.Command(Command, deadlineMs))];

    private static TestCall[] RunBurst(TestCluster cluster, int commands)
    {
        TestCall[] calls = Burst(cluster, commands);
        cluster.RunUntil(() => calls.All(static call => call.IsComplete));
        return calls;
    }

    /// <summary>Sends four times what the slow links carry.</summary>
    private static List<TestCall> Flood(TestCluster cluster, int timeoutMs, int patienceMs = int.MaxValue, int seconds = OverloadSeconds)
    {
        const int StepMs = 1000 / LinkCommandsPerSecond;
        List<TestCall> calls = [];
        for (int ms = 0; ms < seconds * 1000; ms += StepMs)
        {
            calls.AddRange(Burst(cluster, 4, DeadlineIn(cluster, timeoutMs)));
            if (ms >= patienceMs)
                calls.GetRange(4 * (ms - patienceMs) / StepMs, 4).ForEach(static call => call.IsCancelled = !call.IsComplete);
            cluster.RunFor(StepMs);
        }

        return calls;
    }
}
