using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;
using static ReplicatedState.Runtime.Tests.Node.Harness.SlowLinks;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>One node leads many instances, which together get more commands than its links carry.</summary>
public sealed class SharedCommitLimitTests
{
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
    [InlineData(32, 10_000)]
    [InlineData(2, 600_000)]
    public void The_flooded_instances_of_one_shard_do_not_starve_an_instance_of_another(int instances, int bytes)
    {
        TestCluster cluster = BehindSlowLinks(instances, shards: 2);
        Shard calm = ShardOf(TestCluster.Machine);
        string[] flooded = [.. cluster.Machines.Select(static machine => machine.Name).Where(name => ShardOf(name) != calm)];
        Flood(cluster, bytes, seconds: 10, instances: flooded);

        TestCall call = cluster.Leader.Command(Command('b', 100_000), machine: TestCluster.Machine);
        cluster.RunUntil(() => call.IsComplete, withinMs: 2500);

        Assert.Equal(ReplyStatus.Ok, call.Status);

        Shard ShardOf(string name) => cluster.Leader.Running!.RunningParts.Groups.Find(name)!.Shard;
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
        turns.OnTick(nowMs: 2500);
        turns.OnTick(nowMs: 3000);
        turns.AddLag(new Consensus.RaftId(1), 60 * bytes, bytesPerMs: bytes / 1000);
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
}
