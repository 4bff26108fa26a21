using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Costs that don't depend on the hardware: woken threads, syncs and frames.</summary>
public sealed class HotPathTests(ITestOutputHelper output)
{
    [Fact]
    public void A_write_wakes_only_the_shard_and_the_storage_thread()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        const int Writes = 100;
        TestCall[] probation = [.. Enumerable.Range(0, ApplyPace.ProbationCalls).Select(_ => cluster.Leader.Command(Tally.Add("a", 1)))];
        cluster.RunUntil(() => probation.All(call => call.IsComplete));
        cluster.RunFor(500);
        string[] names = ["shard", "storage", "snapshots", "supervisor", "apply"];
        long[] before =
            [.. names.Select(name => cluster.Scheduler.WakeUps(actor => actor.Name.StartsWith(name, StringComparison.Ordinal)))];
        for (int i = 0; i < Writes; i++)
        {
            TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => call.IsComplete);
        }

        long[] woken = [.. names.Select((name, i) =>
            cluster.Scheduler.WakeUps(actor => actor.Name.StartsWith(name, StringComparison.Ordinal)) - before[i])];
        output.WriteLine(
            "wake-ups per write on three nodes together: "
            + $"{string.Join(", ", names.Zip(woken, (name, count) => $"{name} {(double)count / Writes:0.00}"))}");
        Assert.Equal(0, woken[2]);
        Assert.Equal(0, woken[3]);
        Assert.Equal(0, woken[4]);
        // Leader and followers write each entry once; the leader's next write may carry a commit index along.
        Assert.InRange(woken[1], Writes, 3 * Writes + 10);
    }

    [Fact]
    public void Concurrent_writes_share_one_sync_and_one_frame()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode leader = cluster.Leader;
        long syncs = leader.Store.Syncs;
        TestCall[] calls = [.. Enumerable.Range(0, 100).Select(_ => leader.Command(Tally.Add("a", 1)))];
        long frames = cluster.Network.Delivered;
        cluster.RunUntil(() => calls.All(call => call.IsComplete));
        output.WriteLine(
            $"100 writes: {leader.Store.Syncs - syncs} syncs of the leader, {cluster.Network.Delivered - frames} frames "
            + "between three nodes");
        Assert.InRange(leader.Store.Syncs - syncs, 1, 2);
        Assert.InRange(cluster.Network.Delivered - frames, 2, 16);
    }

    [Fact]
    public void Writes_in_a_row_cost_one_frame_and_one_copy_for_each_follower_and_its_answer()
    {
        const int Writes = 100;
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode leader = cluster.Leader;
        byte[] command = Tally.Add(new string('a', 4000), 1);
        (long frames, long bytes) = (cluster.Network.Delivered, leader.Transport.Bytes);
        TestCall call = null!;
        for (int i = 0; i < Writes; i++)
        {
            call = leader.Command(command);
            cluster.RunUntil(() => call.IsComplete);
        }

        Assert.InRange(cluster.Network.Delivered - frames, 3.9 * Writes, 4.3 * Writes); // heartbeats come on top
        Assert.InRange((double)(leader.Transport.Bytes - bytes) / Writes / command.Length, 2, 2.1);
        cluster.RunFor(3);
        Assert.All(cluster.Nodes, node => Assert.Equal(call.Index, node.Query(Tally.TotalOf("a"), ReadConsistency.Local).Index));
    }

    [Theory]
    [InlineData(RequestKind.Command)]
    [InlineData(RequestKind.Query)]
    public void Calls_that_arrive_during_a_sync_or_a_round_of_heartbeats_wake_nothing_and_share_the_next(RequestKind kind)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(501);
        TestNode leader = cluster.Leader;
        (long frames, long syncs) = (leader.Transport.Frames, leader.Store.Syncs);
        List<TestCall> calls = [Call()];
        Assert.True(cluster.Scheduler.RunOne());
        if (kind == RequestKind.Query)
            cluster.Scheduler.RunUntilIdle();
        long wakeUps = cluster.Scheduler.WakeUps(_ => true);

        calls.AddRange(Enumerable.Range(0, 50).Select(_ => Call()));

        Assert.Equal(wakeUps, cluster.Scheduler.WakeUps(_ => true));
        cluster.RunUntil(() => calls.All(call => call is { IsComplete: true, Status: ReplyStatus.Ok }), withinMs: 2);
        // The second round asks only the follower that answered first.
        Assert.Equal(kind == RequestKind.Query ? 3 : 4, leader.Transport.Frames - frames);
        Assert.InRange(leader.Store.Syncs - syncs, 0, kind == RequestKind.Query ? 0 : 2);

        TestCall Call() => kind == RequestKind.Query ? leader.Query(Tally.TotalOf("a")) : leader.Command(Tally.Add("a", 1));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void A_single_readers_thread_may_begin_the_round_if_other_voters_have_to_answer(int nodes, bool mayBegin)
    {
        TestCluster cluster = TestCluster.Formed(nodes);
        IncomingCalls calls = cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Incoming;
        using var read = new WaitedCall { Kind = RequestKind.Query, Consistency = ReadConsistency.Linearizable };

        Assert.Equal(mayBegin, calls.IsOnlySent(read));
    }

    [Fact]
    public void Reads_in_a_row_ask_one_follower_and_the_other_once_a_tick()
    {
        const int Reads = 1000;
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(501);
        TestNode leader = cluster.Leader;
        (long frames, ulong term) = (leader.Transport.Frames, leader.Group()!.Term);
        for (int i = 0; i < Reads; i++)
        {
            TestCall read = leader.Query(Tally.TotalOf("a"));
            cluster.RunUntil(() => read is { IsComplete: true, Status: ReplyStatus.Ok }, withinMs: 3);
        }

        output.WriteLine($"{leader.Transport.Frames - frames} frames for {Reads} reads");
        Assert.InRange(leader.Transport.Frames - frames, Reads, 1.2 * Reads);
        Assert.All(cluster.Nodes, node => Assert.Equal((term, leader.Name), (node.Group()!.Term, node.Group()!.LeaderName)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Reads_go_on_within_milliseconds_whichever_follower_fails(int follower)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(501);
        TestNode leader = cluster.Leader;
        for (int i = 0; i < 6; i++)
        {
            if (i == 2)
                cluster.Network.Cut(cluster.Nodes.Where(node => node != leader).ElementAt(follower).Address, leader.Address);
            TestCall read = leader.Query(Tally.TotalOf("a"));
            cluster.RunUntil(() => read is { IsComplete: true, Status: ReplyStatus.Ok }, withinMs: 3);
        }
    }

    [Fact]
    public void A_batch_of_commands_costs_one_entry_and_one_sync()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode leader = cluster.Leader;
        long syncs = leader.Store.Syncs;
        ulong last = leader.Group()!.LastIndex;
        TestCall call = leader.Command(EncodedBatch.Of([.. Enumerable.Range(0, 1000).Select(_ => Tally.Add("a", 1))]));
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
        Assert.Equal(last + 1, call.Index);
        Assert.Equal(1, leader.Store.Syncs - syncs);
        TestCall total = leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => total.IsComplete);
        Assert.Equal(1000, total.Number);
    }
}
