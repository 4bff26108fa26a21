using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class HeapWatchTests
{
    [Theory]
    [InlineData(75, 0, 1)]
    [InlineData(65, 30, 0)]
    public void A_node_warns_once_an_hour_of_a_heap_that_is_nearly_full_of_live_objects(int live, int garbage, int warningsAnHour)
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        (node.Heap.LivePercent, node.Heap.GarbagePercent) = (live, garbage);

        cluster.RunFor(59 * 60_000);
        Assert.Equal(warningsAnHour, node.Log.Count($"{live} of the heap's 100 MiB"));
        cluster.RunFor(2 * 60_000);

        Assert.Equal((2 * warningsAnHour, 0), (node.Log.Count("of the heap's"), node.Heap.Collections));
    }

    [Fact]
    public void The_real_heap_counts_an_array_that_survives_a_full_collection()
    {
        byte[] kept = new byte[64 << 20];

        GC.Collect();

        Assert.InRange(new ProcessHeap().SurvivingBytes, kept.Length, long.MaxValue);
        GC.KeepAlive(kept);
    }
}
