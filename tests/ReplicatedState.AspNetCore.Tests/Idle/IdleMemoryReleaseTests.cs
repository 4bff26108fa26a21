using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.AspNetCore.Tests.Configuration;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Idle;

public sealed class IdleMemoryReleaseTests : IDisposable
{
    private readonly ConsensusOptions _options = new();
    private readonly ScriptedProcess _process = new() { AllocatedBytes = 1L << 30, HeapBytes = 20L << 20 };
    private readonly FakeTimeProvider _time = new();
    private readonly IdleMemoryRelease _release;

    public IdleMemoryReleaseTests() => _release = new(_options, _process, _time, NullLogger<IdleMemoryRelease>.Instance);

    public void Dispose() => _release.Dispose();

    [Fact]
    public void Memory_is_released_only_after_a_whole_idle_interval()
    {
        _process.CpuTime += TimeSpan.FromSeconds(4);
        _release.OnIntervalEnded();
        Assert.Equal(0, _process.Releases);

        _process.CpuTime += TimeSpan.FromSeconds(2);
        _release.OnIntervalEnded();
        Assert.Equal(1, _process.Releases);
    }

    [Fact]
    public void Memory_is_released_again_only_after_another_load()
    {
        _release.OnIntervalEnded();
        _process.AllocatedBytes += 31L << 20;
        _release.OnIntervalEnded();
        Assert.Equal(1, _process.Releases);

        _process.AllocatedBytes += 1L << 20;
        _release.OnIntervalEnded();
        Assert.Equal(2, _process.Releases);
    }

    [Theory]
    [InlineData(4)]
    [InlineData(100)]
    public void The_steady_garbage_of_probes_and_scrapes_is_no_load(long mebibytes)
    {
        Pass(intervals: 100, mebibytes);
        Assert.Equal(1, _process.Releases);

        _process.CpuTime += TimeSpan.FromSeconds(4);
        Pass(intervals: 100, mebibytes);
        Assert.Equal(2, _process.Releases);

        Pass(intervals: 1, 4 * mebibytes);
        Pass(intervals: 100, mebibytes);
        Assert.Equal(3, _process.Releases);
    }

    [Fact]
    public void The_time_of_a_release_is_no_load()
    {
        (_options.Advanced.ReleaseMemoryAfter, _process.ReleaseTime) = (TimeSpan.FromSeconds(2), TimeSpan.FromMilliseconds(200));

        Pass(intervals: 100, mebibytes: 4);

        Assert.Equal(1, _process.Releases);
    }

    [Fact]
    public void A_busy_process_returns_the_compilers_memory_until_the_compiler_has_rested_for_an_interval()
    {
        int[] compilerMs = [900, 900, 0, 0, 60, 60, 0, 0];

        int[] trims = Array.ConvertAll(compilerMs, milliseconds =>
        {
            _process.CompilerTime += TimeSpan.FromMilliseconds(milliseconds);
            _process.CpuTime += TimeSpan.FromMinutes(1);
            _release.OnIntervalEnded();
            return _process.Trims;
        });

        Assert.Equal([1, 2, 3, 3, 3, 4, 5, 5], trims);
        Assert.Equal((0, 0), (_process.Collections, _process.Releases));
    }

    [Theory]
    [InlineData(1000, 64, 1)]
    [InlineData(1000, 65, 0)]
    [InlineData(250, 16, 1)]
    [InlineData(250, 17, 0)]
    [InlineData(10_000, 65, 0)]
    public void A_heap_whose_pause_could_cause_an_election_is_left_alone(int electionMs, long heapMebibytes, int releases)
    {
        _options.Raft.ElectionTimeoutMin = TimeSpan.FromMilliseconds(electionMs);
        _process.HeapBytes = heapMebibytes << 20;

        _release.OnIntervalEnded();

        Assert.Equal(releases, _process.Releases);
    }

    [Theory]
    [InlineData(128, true, 1)]
    [InlineData(129, true, 0)]
    [InlineData(1024, false, 1)]
    [InlineData(1025, false, 0)]
    public void A_heap_that_may_be_mostly_garbage_is_collected_in_the_background_once(long heapMebibytes, bool mayCompact, int collections)
    {
        (_process.HeapBytes, _process.MayCompact) = (heapMebibytes << 20, mayCompact);

        _release.OnIntervalEnded();
        _release.OnIntervalEnded();
        Assert.Equal((collections, 0), (_process.Collections, _process.Releases));

        _process.HeapBytes = 20L << 20;
        _release.OnIntervalEnded();
        Assert.Equal(1, _process.Releases);
    }

    [Theory]
    [InlineData(196, 0, 1)]
    [InlineData(200, 1, 0)]
    [InlineData(904, 1, 0)]
    [InlineData(912, 0, 0)]
    public void Large_arrays_count_less(long largeMebibytes, int collections, int releases)
    {
        (_process.HeapBytes, _process.LargeBytes) = ((largeMebibytes + 15) << 20, largeMebibytes << 20);

        _release.OnIntervalEnded();

        Assert.Equal((collections, releases, collections + releases), (_process.Collections, _process.Releases, _process.Emptyings));
    }

    [Fact]
    public void A_heap_that_stays_large_is_collected_less_and_less_often()
    {
        _process.HeapBytes = 100L << 20;

        for (int interval = 0; interval < 100; interval++, _process.AllocatedBytes += 32L << 20)
            _release.OnIntervalEnded();

        Assert.Equal(8, _process.Collections); // in the intervals 0, 1, 3, 7, 15, 31, 63 and 95
    }

    [Theory]
    [InlineData(24, 1)]
    [InlineData(25, 0)]
    public void Scattered_objects_count_more(long heapMebibytes, int releases)
    {
        (_process.HeapBytes, _process.GapBytes) = (heapMebibytes << 20, 960L << 20);

        _release.OnIntervalEnded();

        Assert.Equal(releases, _process.Releases);
    }

    [Fact]
    public void Large_arrays_count_less_in_a_small_and_scattered_heap_too()
    {
        (_process.HeapBytes, _process.LargeBytes, _process.GapBytes) = (60L << 20, 40L << 20, 240L << 20);

        _release.OnIntervalEnded();

        Assert.Equal(1, _process.Releases);
    }

    [Theory]
    [InlineData(4 << 10)]
    [InlineData(8 << 20)]
    public void An_emptied_pool_holds_none_of_its_arrays(int bytes)
    {
        var pool = ArrayPool<byte>.Create(maxArrayLength: 8 << 20, maxArraysPerBucket: 4);
        byte[][] pooled = [pool.Rent(bytes), pool.Rent(bytes), pool.Rent(bytes)];
        Array.ForEach(pooled, array => pool.Return(array));

        ProcessPools.Empty(pool);

        Assert.DoesNotContain(pool.Rent(bytes), pooled, ReferenceEqualityComparer.Instance);
    }

    [Fact]
    public void An_application_that_avoids_pauses_gets_none()
    {
        _process.AllowsPause = false;

        _release.OnIntervalEnded();

        Assert.Equal(0, _process.Releases);
    }

    [Fact]
    public async Task An_interval_of_zero_ends_the_service()
    {
        _options.Advanced.ReleaseMemoryAfter = TimeSpan.Zero;

        await _release.StartAsync(CancellationToken.None);

        await _release.ExecuteTask!.WaitAsync(Eventually.Patience);
        Assert.Equal(0, _process.Releases);
    }

    [Theory]
    [InlineData("999ms")]
    [InlineData("25h")]
    public void An_interval_outside_the_range_is_refused(string interval) =>
        Configured.Environment(("CONSENSUS_ADVANCED__RELEASE_MEMORY_AFTER", interval)).RefusedWith("must be between 1s and 1d");

    private void Pass(int intervals, long mebibytes)
    {
        for (int interval = 0; interval < intervals; interval++)
        {
            _process.AllocatedBytes += mebibytes << 20;
            _release.OnIntervalEnded();
        }
    }
}
