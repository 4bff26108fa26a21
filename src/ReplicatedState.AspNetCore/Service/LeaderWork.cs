namespace ReplicatedState.AspNetCore.Service;

/// <summary>The running work of all <see cref="LeaderElectedBackgroundService"/> instances of a node. Any thread.</summary>
internal sealed class LeaderWork
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _ending = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<Task> _services = [];

    /// <summary>Runs a service until it ends, or until <see cref="EndAsync"/> cancels it.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> service, CancellationToken stoppingToken)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
            _services.Add(ended.Task);
        try
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
            Task running = service(end.Token);
            await Task.WhenAny(running, _ending.Task).ConfigureAwait(false);
            await end.CancelAsync().ConfigureAwait(false);
            await running.ConfigureAwait(false);
        }
        finally
        {
            ended.SetResult();
        }
    }

    /// <summary>Cancels the services before the host gets to them, and waits for their end.</summary>
    public Task EndAsync()
    {
        _ending.TrySetResult();
        lock (_gate)
            return Task.WhenAll(_services);
    }
}
