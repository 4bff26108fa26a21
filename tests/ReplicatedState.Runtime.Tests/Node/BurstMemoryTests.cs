using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>What a node keeps of the memory that a burst has needed.</summary>
public sealed class BurstMemoryTests
{
    private const int Mebibyte = 1024 * 1024;

    [Fact]
    public void Large_entries_leave_the_cache_after_a_while_and_still_reach_a_member_that_was_away()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode away = cluster.Nodes.First(node => node != leader);
        away.Kill();
        for (int i = 0; i < 12; i++)
        {
            TestCall call = leader.Command(Tally.Add(new string('a', 500_000), 1));
            cluster.RunUntil(() => call.IsComplete);
        }

        Assert.True(leader.Running!.Status.MemoryBytes > 5 * Mebibyte);
        long trims = leader.Store.Trims;

        cluster.RunFor((2 * MemoryBudget.TrimIntervalMs) + 500);

        Assert.Equal(0, leader.Running.Status.MemoryBytes);
        Assert.Equal(trims + 2, leader.Store.Trims);
        away.Start();
        cluster.RunUntil(() => away.Group()?.Applied == leader.Group()!.Applied);
    }

    [Theory]
    [InlineData(false, 64)]
    [InlineData(true, 96)] // the cache holds 20 s of the load
    public void A_group_frees_the_buffers_of_a_burst_and_serves_the_next(bool hasLightLoad, int kibibytesMax)
    {
        TestCluster cluster = TestCluster.Formed(3);
        for (int burst = 0; burst < 2; burst++)
        {
            Submit(() => cluster.Leader.Command(Tally.Add("a", 1)));
            cluster.Nodes.ForEach(node => Submit(() => node.Query(Tally.TotalOf("a"))));
            Assert.InRange(GroupArrays.Of(cluster.Leader).Sum(array => array.Bytes), Mebibyte, long.MaxValue);

            // A light load's commands overlap, so that one waits whenever the buffers shrink.
            cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 60_000;
            List<TestCall> light = [];
            for (long ms = 0; ms <= 4 * MemoryBudget.TrimIntervalMs; ms += 100)
            {
                if (hasLightLoad)
                    light.Add(cluster.Leader.Command(Tally.Add("a", 1)));
                cluster.RunFor(100);
            }

            cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 100;
            cluster.RunUntil(() => light.All(call => call is { IsComplete: true, Status: ReplyStatus.Ok }));
            Assert.All(
                cluster.Nodes.Select(GroupArrays.Of),
                arrays => Assert.True(arrays.Sum(array => array.Bytes) < kibibytesMax * 1024, string.Join('\n', arrays.Take(10))));
        }

        cluster.AssertReplicasBecomeEqual();

        void Submit(Func<TestCall> call)
        {
            TestCall[] calls = [.. Enumerable.Range(0, 8000).Select(_ => call())];
            cluster.RunUntil(() => calls.All(call => call.IsComplete));
            Assert.All(calls, call => Assert.Equal(ReplyStatus.Ok, call.Status));
        }
    }

    [Theory]
    [InlineData(500_000, false)]
    [InlineData(3_000_000, false)]
    [InlineData(500_000, true)]
    public void Idle_replicas_free_the_buffers_of_a_large_result(int bytes, bool isInBatch)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestCall call = cluster.Leader.Command(isInBatch ? EncodedBatch.Of(Tally.Fill(bytes)) : Tally.Fill(bytes));
        cluster.RunUntil(() => call.IsComplete);
        Assert.InRange(GroupArrays.Of(cluster.Leader)[0].Bytes, bytes, long.MaxValue);

        cluster.RunFor(2 * MemoryBudget.TrimIntervalMs);

        Assert.All(cluster.Nodes, node => Assert.InRange(GroupArrays.Of(node)[0].Bytes, 0, 64 * 1024));
    }

    [Fact]
    public void The_slab_of_a_groups_last_command_does_not_keep_a_node_at_its_memory_limit()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        node.Running!.Adjust(node.Options with { Advanced = new() { MemoryBytesMax = 400_000 } });
        TestCall large = node.Command(Tally.Add(new string('a', 300_000), 1));
        cluster.RunUntil(() => large.IsComplete);
        cluster.RunFor(TestCluster.Raft.HeartbeatIntervalMs);

        TestCall next = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => next.IsComplete);

        Assert.Equal((ReplyStatus.Ok, ReplyStatus.Ok), (large.Status, next.Status));
    }

    [Fact]
    public void A_pool_that_is_full_of_large_slabs_makes_room_for_small_ones()
    {
        var pool = new SlabPool(Mebibyte);
        pool.Return(pool.Rent(Mebibyte));
        pool.Trim();

        Use(pool, slabs: 5);
        pool.Trim();

        Assert.Equal(5 * 1024, pool.KeptBytes);
    }

    [Fact]
    public void A_pool_keeps_only_the_slabs_that_were_needed_between_two_trims()
    {
        var pool = new SlabPool(Mebibyte);
        Use(pool, slabs: 5);
        pool.Trim();
        Assert.Equal(5 * 1024, pool.KeptBytes);

        Use(pool, slabs: 2);
        pool.Trim();
        Assert.Equal(2 * 1024, pool.KeptBytes);

        pool.FreeUnused();
        pool.Trim();
        Assert.Equal(0, pool.KeptBytes);
    }

    [Fact]
    public void A_writers_slabs_begin_small_and_grow_to_their_limit()
    {
        var pool = new SlabPool(keptBytesMax: 0);
        var writer = new PayloadWriter(pool, slabBytesMax: 4096);
        var held = new List<long>();

        for (int i = 0; i < 8; i++)
        {
            writer.Reserve(1024, out _).Release();
            held.Add(pool.RentedBytes);
        }

        Assert.Equal([1024, 2048, 2048, 4096, 4096, 4096, 4096, 4096], held);
    }

    private static void Use(SlabPool pool, int slabs)
    {
        PayloadSlab[] rented = [.. Enumerable.Range(0, slabs).Select(_ => pool.Rent(1024))];
        Array.ForEach(rented, static slab => slab.Release());
    }
}
