namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>Calls a provider so that a call ends with its token, even if the provider ignores that. For one caller at a time.</summary>
/// <remarks>
/// A provider may block before it returns its task, for example in a read from a hung mount. So each call begins on the thread pool. The
/// next call waits until that thread is free, because retries would otherwise take one thread each.
/// </remarks>
internal sealed class ProviderCalls
{
    private Task _begun = Task.CompletedTask;

    /// <summary>Whether the last call has begun, and hasn't returned its task yet. One that waits for the pool doesn't count.</summary>
    public bool IsBlocked => _begun.Status == TaskStatus.Running;

    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken limit)
    {
        Task<T>? result = null;
        await RunAsync(Task (token) => result = call(token), limit).ConfigureAwait(false);
        return await result!.ConfigureAwait(false);
    }

    public async Task RunAsync(Func<CancellationToken, Task> call, CancellationToken limit)
    {
        var own = new CancellationTokenSource(); // not disposed: the provider may use its token after the call has ended here
        CancellationTokenRegistration passing = limit.Register(() => Cancel(own));
        try
        {
            await (await BeginAsync(call, own.Token).ConfigureAwait(false)).WaitAsync(own.Token).ConfigureAwait(false);
        }
        finally
        {
            passing.Unregister();
        }
    }

    private static void Cancel(CancellationTokenSource source)
    {
        try
        {
            source.Cancel();
        }
        catch (AggregateException)
        {
            // A callback of the provider has thrown. On a timer's thread, that would end the process.
        }
    }

    private async Task<Task> BeginAsync(Func<CancellationToken, Task> call, CancellationToken limit)
    {
        await _begun.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        limit.ThrowIfCancellationRequested();
        Task<Task> begun = Task.Factory.StartNew(() => call(limit), limit, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default);
        _begun = begun;
        return await begun.WaitAsync(limit).ConfigureAwait(false);
    }
}
