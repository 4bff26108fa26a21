using Microsoft.Extensions.Time.Testing;
using ReplicatedState.AspNetCore.Hosting;

namespace ReplicatedState.AspNetCore.Tests.Idle;

public sealed class LiveHeapRefreshTests : IDisposable
{
    private readonly ConsensusOptions _options = new();
    private readonly ScriptedProcess _process = new() { HeapBytes = 61L << 30, MayCompact = false };
    private readonly LiveHeapRefresh _refresh;

    public LiveHeapRefreshTests() => _refresh = new(_options, _process, heapLimitBytes: 100L << 30, new FakeTimeProvider());

    public void Dispose() => _refresh.Dispose();

    [Theory]
    [InlineData(59, 0)]
    [InlineData(61, 1)]
    public void A_heap_above_the_threshold_of_the_alert_is_collected_in_the_background(long percent, int collections)
    {
        _process.HeapBytes = percent << 30;

        _refresh.OnIntervalEnded();

        Assert.Equal((collections, 0), (_process.Collections, _process.Releases));
    }

    [Fact]
    public void No_collection_begins_that_could_block()
    {
        _process.MayCompact = true;

        _refresh.OnIntervalEnded();

        Assert.Equal(0, _process.Collections);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void No_collection_begins_if_the_application_wants_none(bool allowsPause, int releaseAfterMinutes)
    {
        (_process.AllowsPause, _options.Advanced.ReleaseMemoryAfter) = (allowsPause, TimeSpan.FromMinutes(releaseAfterMinutes));

        _refresh.OnIntervalEnded();

        Assert.Equal(0, _process.Collections);
    }
}
