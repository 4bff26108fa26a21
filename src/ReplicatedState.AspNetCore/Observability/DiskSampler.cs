using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>Measures the data directory at most once per <c>observability.metrics.collection_interval</c>. Any thread.</summary>
/// <remarks>The other metrics matter most when the disk fails or hangs. So its figures are null then, and nothing waits for long.</remarks>
internal sealed class DiskSampler(NodeConfiguration configuration, LiveOptions live, IDisk disk, IClock clock)
{
    private const int WaitMsMax = 3000;
    private readonly Lock _gate = new();
    private Task<Sample>? _last;
    private Sample? _before;
    private long _beganAtMs;

    /// <summary>Starts the threads that measure.</summary>
    public TaskScheduler Threads { get; init; } = TaskScheduler.Default;

    public DataSizes? Sizes => Current?.Sizes;

    public long? FreeBytes => Current?.FreeBytes;

    private Sample? Current
    {
        get
        {
            lock (_gate)
            {
                double intervalMs = live.Current.Observability.Metrics.CollectionInterval.TotalMilliseconds;
                if (_last is null || (_last.IsCompleted && clock.MonotonicMs - _beganAtMs >= intervalMs))
                {
                    (_before, _beganAtMs) = (Finished, clock.MonotonicMs);
                    _last = StartSample();
                    Task.WaitAny([_last], WaitMsMax);
                }

                // A slow disk shows its previous sample, and one that hangs none.
                return Finished ?? (clock.MonotonicMs - _beganAtMs < intervalMs ? _before : null);
            }
        }
    }

    private Sample? Finished => _last is { IsCompletedSuccessfully: true } ? _last.Result : null;

    /// <summary>The size of a group's newest snapshot; 0 if it has none.</summary>
    public long? SnapshotBytes(GroupId group) => Current?.SnapshotBytes?.GetValueOrDefault(group.Value);

    private Task<Sample> StartSample()
    {
        try
        {
            return Task.Factory.StartNew(Measure, CancellationToken.None, TaskCreationOptions.LongRunning, Threads);
        }
        catch (TaskSchedulerException)
        {
            // The system refused the thread, and the next interval tries again.
            return Task.FromCanceled<Sample>(new CancellationToken(canceled: true));
        }
    }

    private Sample Measure()
    {
        DataSizes? sizes = DataSizes.Measure(configuration.Options.Storage.Path);
        return new Sample(sizes, sizes?.Newest.ToDictionary(static n => n.Key, static n => DataSizes.LengthOf(n.Value)), ReadFreeBytes());
    }

    private long? ReadFreeBytes()
    {
        try
        {
            return disk.FreeBytes(configuration.Options.Storage.Path);
        }
        catch (StorageFailedException)
        {
            return null;
        }
    }

    private sealed record Sample(DataSizes? Sizes, Dictionary<uint, long>? SnapshotBytes, long? FreeBytes);
}
