using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Quiescence;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>One node leads many instances, which together get more commands than its links carry.</summary>
public sealed class SharedCommitLimitTests
{
    private const int LinkBytesPerSecond = 1_000_000;
    private const int Seconds = 20;

    [Theory]
    [InlineData(32, 10_000, 1)]
    [InlineData(32, 10_000, 8)]
    [InlineData(32, 10_000, 32)]
    [InlineData(12, 200_000, 1)]
    [InlineData(12, 200_000, 12)]
    public void The_link_carries_the_commands_of_callers_that_still_wait(int instances, int bytes, int shards)
    {
        TestCluster cluster = BehindSlowLinks(instances, shards);
        Flood(cluster, bytes, patienceMs: 2000, seconds: 10);

        AssertLinkWasUsed(Flood(cluster, bytes, patienceMs: 2000), 0.8, 1);
    }

    [Theory]
    [InlineData(32, 10_000, 1)]
    [InlineData(32, 10_000, 8)]
    [InlineData(8, 200_000, 1)]
    [InlineData(8, 200_000, 4)]
    public void Each_command_succeeds_or_is_not_executed_and_the_instances_get_equal_shares(int instances, int bytes, int shards)
    {
        TestCluster cluster = BehindSlowLinks(instances, shards);
        Flood(cluster, bytes, timeoutMs: 3000, seconds: 10);

        List<Sent> sent = Flood(cluster, bytes, timeoutMs: 3000);
        cluster.RunUntil(() => sent.TrueForAll(static each => each.Call.IsComplete));

        AssertLinkWasUsed(sent, 0.85, 1.05);
        Assert.All(sent, static each => Assert.Contains(each.Call.Status, new[] { ReplyStatus.Ok, ReplyStatus.Overloaded }));
        int[] successes = [.. sent.GroupBy(static each => each.Instance).Select(static own => own.Count(static each => each.IsOk))];
        Assert.InRange(successes.Min(), 0.7 * successes.Max(), successes.Max());
        Assert.NotEqual(0, cluster.Leader.Log.Count("The commands of all instances arrive faster than the disks or the network"));
    }

    [Theory]
    [InlineData(10, 600, 1)]
    [InlineData(10, 600, 8)]
    [InlineData(50_000, 1400, 1)]
    [InlineData(50_000, 1400, 8)]
    public void Another_instance_does_not_wait_for_the_queues_of_the_flooded_ones(int bytes, int withinMs, int shards)
    {
        TestCluster cluster = BehindSlowLinks(32, shards);
        Flood(cluster, 10_000, seconds: 10);

        TestCall call = cluster.Leader.Command(Command('b', bytes), machine: TestCluster.Machine);
        cluster.RunUntil(() => call.IsComplete, withinMs);

        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    [Theory]
    [InlineData(8, 1, 40)]
    [InlineData(40, 1, 40)]
    [InlineData(40, 16, 50)]
    public void A_voter_that_was_down_catches_up_over_a_full_link(int instances, int shards, int withinSeconds)
    {
        TestCluster cluster = BehindSlowLinks(instances, shards);
        (TestNode leader, TestNode follower) = (cluster.Nodes[0], cluster.Nodes[2]);
        follower.Kill();
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: 6);
        follower.Start();

        AssertLinkWasUsed(Flood(cluster, 10_000, timeoutMs: 2000), 0.7, 0.9);
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: withinSeconds - Seconds);

        Assert.InRange(AppliedBy(leader) - AppliedBy(follower), -100, 200);
        AssertLinkWasUsed(Flood(cluster, 10_000, timeoutMs: 2000), 0.85, 1);

        static long AppliedBy(TestNode node) => node.Running!.Status.Groups.Sum(static group => (long)group.Applied);
    }

    [Fact]
    public void A_shard_that_hangs_does_not_hold_up_the_line()
    {
        TestCluster cluster = BehindSlowLinks(8, shards: 4);
        List<Sent> sent = Flood(cluster, 10_000, seconds: 10);

        cluster.Nodes[0].Actors.Hold(static name => name == "shard 2");
        cluster.RunFor(2000);
        int before = sent.Count(static each => each.IsOk);
        cluster.RunFor(2000);

        Assert.InRange(sent.Count(static each => each.IsOk) - before, 160, 260); // the link carries 200
    }

    [Fact]
    public void A_shard_that_hangs_does_not_keep_the_room_of_the_others()
    {
        TestCluster cluster = WithStalledInstance(shards: 4);
        Shard hung = cluster.Leader.Running!.RunningParts.Groups.Find(InstanceFor(cluster, 0))!.Shard;
        cluster.Leader.Actors.Hold(name => name == hung.Name);
        TestCall large = WaitingCommand(cluster);

        cluster.RunUntil(() => large.IsComplete, withinMs: 2000);

        Assert.Equal(ReplyStatus.Ok, large.Status);
    }

    [Fact]
    public void A_group_whose_turn_has_come_gets_room_although_its_shard_has_read_the_clock_before_another()
    {
        const int bytes = 2 << 20;
        NodeParts parts = Start(1).Leader.Running!.RunningParts;
        var turns = new CommitTurns(parts.Node);
        var place = new CommitTurns.Place(default, parts.Shards.All[0]);
        turns.OnCommitted(place, turns.OnAppended(place, bytes, nowMs: 0), bytes, leftBytes: 0, nowMs: 1000);
        turns.AddLag(new Consensus.RaftId(1), lagMs: 60_000, speed: 1);
        turns.OnTick(nowMs: 4500);
        turns.OnTick(nowMs: 5000);
        turns.OnAppended(place, bytes, nowMs: 5000);
        turns.Release(place);
        Assert.Equal(0, turns.RoomFor(place, 0, bytes, nowMs: 5000));
        turns.Join(place);

        turns.Next(place.Shard, nowMs: 7000)!.HasTurn = true;

        Assert.NotEqual(0, turns.RoomFor(place, 0, bytes, nowMs: 5000));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(3 << 19, false)]
    public void A_group_passes_one_of_another_shard_only_if_there_is_room_for_both(int uncommittedBytes, bool passes)
    {
        NodeParts parts = Start(1, shards: 2).Leader.Running!.RunningParts;
        var turns = new CommitTurns(parts.Node);
        CommitTurns.Place first = new(default, parts.Shards.All[0]), second = new(default, parts.Shards.All[1]);
        turns.OnAppended(first, uncommittedBytes, nowMs: 0);
        turns.Join(first);
        turns.Join(second);

        Assert.Equal(passes ? second : null, turns.Next(second.Shard, nowMs: 0));
        Assert.Same(first, turns.Next(first.Shard, nowMs: 0));
    }

    [Fact]
    public void A_single_flooded_instance_does_not_blame_the_others()
    {
        TestCluster cluster = BehindSlowLinks(1);
        Flood(cluster, 10_000, timeoutMs: 2000, seconds: 100);

        Assert.Equal(2, cluster.Leader.Log.Count("is overloaded. Commands arrive faster than the disks or the network can commit them."));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    public void A_burst_to_all_instances_of_distant_nodes_widens_the_limit_in_a_few_round_trips(int shards)
    {
        TestCluster cluster = Start(32, shards);
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 25_000;
        byte[] command = Command('a', 10_000);

        TestCall[] calls = [.. Enumerable.Range(0, 1500).Select(i => cluster.Leader.Command(command, machine: InstanceFor(cluster, i)))];
        cluster.RunFor(4 * 50);

        Assert.Equal(calls.Length, calls.Count(static call => call is { IsComplete: true, Status: ReplyStatus.Ok }));
    }

    [Fact]
    public void An_instance_that_cannot_commit_holds_up_only_large_commands_of_others_and_not_for_long()
    {
        TestCluster cluster = WithStalledInstance();

        TestCall small = cluster.Leader.Command(Command('b', 10_000), machine: TestCluster.Machine);
        TestCall large = WaitingCommand(cluster);
        Assert.Equal((true, false), (small.IsComplete, large.IsComplete));

        cluster.RunUntil(() => large.IsComplete, withinMs: 2000);
        Assert.Equal(ReplyStatus.Ok, large.Status);
    }

    [Fact]
    public void A_retired_instance_leaves_its_room_and_its_place_in_the_line_to_the_others()
    {
        TestCluster cluster = WithStalledInstance();
        cluster.Leader.Command(Command('b', 500_000), machine: InstanceFor(cluster, 1));
        TestCall large = WaitingCommand(cluster);

        foreach (int instance in (int[])[1, 0])
        {
            GroupReplica retired = cluster.Leader.Running!.RunningParts.Groups.Find(InstanceFor(cluster, instance))!;
            retired.Shard.Post(ShardMail.EndGroup(retired));
        }

        cluster.RunUntil(() => large.IsComplete, withinMs: 10);
        Assert.Equal(ReplyStatus.Ok, large.Status);
    }

    [Fact]
    public void An_instance_that_loses_its_leadership_leaves_its_room_to_the_others()
    {
        TestCluster cluster = WithStalledInstance();
        TestCall large = WaitingCommand(cluster);
        GroupReplica deposed = cluster.Leader.Running!.RunningParts.Groups.Find(InstanceFor(cluster, 0))!;

        deposed.Step(new Consensus.Message
        {
            Kind = Consensus.MessageKind.Heartbeat,
            Group = deposed.Id,
            From = cluster.Nodes[1].Running!.Status.Identity!.RaftId,
            To = cluster.Nodes[0].Running!.Status.Identity!.RaftId,
            Term = deposed.Status.Term + 1,
        });

        cluster.RunUntil(() => large.IsComplete, withinMs: 60);
        Assert.Equal(ReplyStatus.Ok, large.Status);
    }

    private static byte[] Command(char letter, int bytes) => Tally.Add(new string(letter, bytes), 1);

    /// <summary>The first machine gets no flood.</summary>
    private static string InstanceFor(TestCluster cluster, int call) => cluster.Machines[1 + (call % (cluster.Machines.Count - 1))].Name;

    private static void AssertLinkWasUsed(List<Sent> sent, double least, double most) =>
        Assert.InRange(sent.Sum(static each => each.IsOk ? each.Bytes : 0.0) / Seconds / LinkBytesPerSecond, least, most);

    private static TestCluster Start(int instances, int shards = 1)
    {
        TestCluster cluster = IdleCluster.Start(machines: 1 + instances, configure: node => node.Options = node.Options with
        {
            Shards = shards,
            Raft = SlowCommitTests.Raft with { MayCampaign = node.Name == "n1" },
            Advanced = new() { AutoSnapshot = false },
        });
        cluster.RunUntil(() => cluster.Machines.All(machine => cluster.Nodes[0].Leads(machine.Name)));
        cluster.RunFor(500);
        return cluster;
    }

    private static TestCluster BehindSlowLinks(int instances, int shards = 1)
    {
        TestCluster cluster = Start(instances, shards);
        (cluster.Network.LaneBytesMax, cluster.Network.LaneFramesMax) = (16 << 20, int.MaxValue); // as real lanes
        cluster.Network.TransmissionUs = static (_, bytes) => bytes * 1_000_000L / LinkBytesPerSecond;
        return cluster;
    }

    /// <summary>The entries of one instance fill the limit, and reach no follower.</summary>
    private static TestCluster WithStalledInstance(int shards = 1)
    {
        TestCluster cluster = Start(2, shards);
        cluster.Network.Judge = static (_, _, _, frame) => frame.IndexOf("ssssssss"u8) >= 0 ? FrameFate.Lost : FrameFate.Arrives;
        cluster.Leader.Command(Command('s', 2_500_000), machine: InstanceFor(cluster, 0));
        cluster.RunFor(10);
        return cluster;
    }

    private static TestCall WaitingCommand(TestCluster cluster)
    {
        cluster.RunFor(10);
        TestCall call = cluster.Leader.Command(Command('b', 500_000), machine: TestCluster.Machine);
        cluster.RunFor(100);
        Assert.Equal(1, cluster.Leader.Group()!.QueuedCommands);
        return call;
    }

    /// <summary>Sends four times what the slow links carry.</summary>
    private static List<Sent> Flood(TestCluster cluster, int bytes, int timeoutMs = 30_000, int? patienceMs = null, int seconds = Seconds)
    {
        (TestNode leader, byte[] command, int stepMs) = (cluster.Leader, Command('a', bytes), bytes / (LinkBytesPerSecond / 1000));
        List<Sent> sent = [];
        for (int ms = 0; ms < seconds * 1000; ms += stepMs)
        {
            long deadlineMs = leader.Running!.RunningParts.Node.Clock.MonotonicMs + timeoutMs;
            for (int i = 0; i < 4; i++)
            {
                string instance = InstanceFor(cluster, sent.Count);
                sent.Add(new Sent(instance, bytes, leader.Command(command, deadlineMs, machine: instance)));
            }

            if (ms >= patienceMs)
                sent.GetRange(4 * (ms - patienceMs.Value) / stepMs, 4).ForEach(static each => each.Cancel());
            cluster.RunFor(stepMs);
        }

        if (patienceMs is not null)
            sent.ForEach(static each => each.Cancel());
        return sent;
    }

    private sealed record Sent(string Instance, int Bytes, TestCall Call)
    {
        public bool IsOk => Call is { IsComplete: true, Status: ReplyStatus.Ok, IsCancelled: false };

        public void Cancel() => Call.IsCancelled |= !Call.IsComplete;
    }
}
