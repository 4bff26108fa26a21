namespace ReplicatedState.AspNetCore.Tests.Observability;

[CollectionDefinition(nameof(HeapMetricsTests), DisableParallelization = true)] // a full collection would pause the nodes of other tests
[Collection(nameof(HeapMetricsTests))]
public sealed class HeapMetricsTests
{
    [Fact]
    public async Task The_metrics_of_the_heap_count_a_live_array_and_the_pause_of_its_collection()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        byte[] kept = new byte[64 << 20];
        double paused = (await node.MetricAsync("gc_pause_seconds_total"))!.Value;

        GC.Collect();

        double limit = (await node.MetricAsync("heap_limit_bytes"))!.Value;
        Assert.InRange((await node.MetricAsync("heap_live_bytes"))!.Value, kept.Length, limit);
        Assert.InRange((await node.MetricAsync("heap_used_bytes"))!.Value, kept.Length, limit);
        Assert.True(await node.MetricAsync("gc_pause_seconds_total") > paused);
        Assert.True(await node.MetricAsync("memory_resident_bytes") > 0);
        GC.KeepAlive(kept);
    }
}
