namespace ReplicatedState.AspNetCore.Status;

/// <summary>Measures the node's files for a status, which matters most when the disk hangs. Safe for concurrent use.</summary>
internal sealed class SizeGauge(Func<DataSizes?> measure, TimeProvider time)
{
    /// <summary>Well below the time for which rsctl waits for a status.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private volatile DataSizes _last = DataSizes.None;
    private volatile Task _overdue = Task.CompletedTask;

    /// <summary>
    /// The current sizes. They are the last known ones if a folder can't be listed, and while a measurement is overdue, so that no further
    /// threads get stuck.
    /// </summary>
    public DataSizes Measure() => _overdue.IsCompleted ? Refresh() : _last;

    /// <summary>The same, but after <see cref="Patience"/> the measurement is overdue.</summary>
    public async Task<DataSizes> MeasureAsync()
    {
        if (!_overdue.IsCompleted)
            return _last;
        Task<DataSizes> measuring = Task.Run(Refresh);
        try
        {
            return await measuring.WaitAsync(Patience, time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            _overdue = measuring;
            return _last;
        }
    }

    private DataSizes Refresh() => _last = measure() ?? _last;
}
