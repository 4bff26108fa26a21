using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>Measures the data directory at most once per <c>observability.metrics.collection_interval</c>. Any thread.</summary>
internal sealed class DiskSampler(NodeConfiguration configuration, LiveOptions live, IDisk disk, IClock clock)
{
    private volatile Sample? _last;

    public DataSizes Sizes => Current.Sizes;

    /// <summary>Null if the device doesn't tell.</summary>
    public long? FreeBytes => Current.FreeBytes;

    private Sample Current =>
        _last is { } last && clock.MonotonicMs - last.AtMs < live.Current.Observability.Metrics.CollectionInterval.TotalMilliseconds
            ? last
            : _last = new Sample(clock.MonotonicMs, DataSizes.Measure(configuration.Options.Storage.Path), ReadFreeBytes());

    private long? ReadFreeBytes()
    {
        try
        {
            return disk.FreeBytes(configuration.Options.Storage.Path);
        }
        catch (StorageFailedException)
        {
            // The other metrics matter most when the disk fails.
            return null;
        }
    }

    private sealed record Sample(long AtMs, DataSizes Sizes, long? FreeBytes);
}
