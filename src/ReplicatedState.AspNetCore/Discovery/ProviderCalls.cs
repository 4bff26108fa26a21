namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>Calls a provider so that a call ends with its token, even if the provider ignores that. For one caller at a time.</summary>
/// <remarks>
/// A provider may block before it returns its task, for example in a read from a hung mount. So each call begins on the thread pool. The
/// next call waits until that thread is free, because retries would otherwise take one thread each.
/// </remarks>
internal sealed class ProviderCalls
{
    private Task _begun = Task.CompletedTask;

    public async Task<T> RunAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken limit) =>
        await (await BeginAsync(call, limit).ConfigureAwait(false)).WaitAsync(limit).ConfigureAwait(false);

    public async Task RunAsync(Func<CancellationToken, Task> call, CancellationToken limit) =>
        await (await BeginAsync(call, limit).ConfigureAwait(false)).WaitAsync(limit).ConfigureAwait(false);

    private async Task<TTask> BeginAsync<TTask>(Func<CancellationToken, TTask> call, CancellationToken limit)
    {
        await _begun.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        limit.ThrowIfCancellationRequested();
        Task<TTask> begun = Task.Factory.StartNew(() => call(limit), limit, TaskCreationOptions.DenyChildAttach, TaskScheduler.Default);
        _begun = begun;
        return await begun.WaitAsync(limit).ConfigureAwait(false);
    }
}
