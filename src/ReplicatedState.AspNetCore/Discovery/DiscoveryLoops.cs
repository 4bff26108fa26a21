using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Polly;
using Polly.Retry;
using Polly.Timeout;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Transport;

namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>Calls a provider: keeps the node registered and its address book current. No failure of the provider gets past it.</summary>
internal sealed partial class DiscoveryLoops(
    INodeDiscovery provider, AddressBook book, DiscoverySection options, TimeProvider time, ILogger logger)
{
    /// <summary>Each address costs a connection, and a longer list is most likely that of another service.</summary>
    private const int AddressesMax = 256;

    private const string Registration = "registration";
    private const string Deregistration = "deregistration";
    private const string LookUp = "look-up";
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan UrgentInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelayMax = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, (string Reason, RecentReasons Logged)> _failures = new();
    private readonly ProviderCalls _registrations = new();
    private readonly ProviderCalls _lookUps = new();
    private volatile string[] _ignored = [];

    /// <summary>Returns when it is stopped, and never throws.</summary>
    public Task RunAsync(string nodeId, string address, CancellationToken stop) => Task.WhenAll(
        RestartAfterFailuresAsync(Registration, () => KeepRegisteredAsync(nodeId, address, stop), stop),
        RestartAfterFailuresAsync(LookUp, () => KeepListingAsync(stop), stop));

    public async Task DeregisterAsync(string nodeId, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        try
        {
            await _registrations.RunAsync(token => provider.DeregisterAsync(nodeId, token), limit.Token).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            Failed(Deregistration, failure);
        }
    }

    /// <summary>A loop can also fail between the calls of the provider, for example in a full heap. So can the report of that.</summary>
    private async Task RestartAfterFailuresAsync(string call, Func<Task> loop, CancellationToken stop)
    {
        for (Exception? failure = null; !stop.IsCancellationRequested;)
        {
            try
            {
                if (failure is not null)
                {
                    await Task.Delay(UrgentInterval, time, stop).ConfigureAwait(false);
                    Failed(call, failure);
                }

                await loop().ConfigureAwait(false);
            }
            catch (Exception error)
            {
                failure = error;
            }
        }
    }

    private async Task KeepRegisteredAsync(string nodeId, string address, CancellationToken stop)
    {
        ResiliencePipeline retries = Retries(failure => Failed(Registration, failure), stop);
        while (true)
        {
            await retries.ExecuteAsync(limit => new ValueTask(_registrations.RunAsync(RegisterAsync, limit)), stop).ConfigureAwait(false);
            Succeeded(Registration);
            await Task.Delay(options.Ttl / 3, time, stop).ConfigureAwait(false);
        }

        Task RegisterAsync(CancellationToken limit) => provider.RegisterAsync(nodeId, address, limit);
    }

    private async Task KeepListingAsync(CancellationToken stop)
    {
        ResiliencePipeline retries = Retries(failure => book.Fail($"{Failed(LookUp, failure)} (looking up {Source})"), stop);
        for (bool isFirst = true; ; isFirst = false)
        {
            if (book.Replace(await retries.ExecuteAsync(FindAsync, stop).ConfigureAwait(false)) || isFirst)
                LogListed(options.Type, book.Listed, Source);
            Succeeded(LookUp);
            using var due = new CancellationTokenSource(options.RefreshInterval, time);
            using CancellationTokenRegistration stopping = stop.Register(due.Cancel);
            if (!options.EnableWatch || !await TryWatchAsync(due.Token).ConfigureAwait(false))
            {
                do
                    await Task.Delay(UrgentInterval, time, due.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                while (!book.IsNeeded && !due.IsCancellationRequested);
            }

            await Task.Delay(Pause, time, stop).ConfigureAwait(false); // a watch may return at once, again and again
        }
    }

    private async ValueTask<string[]> FindAsync(CancellationToken limit)
    {
        IReadOnlyList<string> listed = await _lookUps.RunAsync(provider.FindAsync, limit).ConfigureAwait(false);
        if (listed.Count > AddressesMax)
            throw new InvalidDataException($"it lists {listed.Count} addresses, more than {AddressesMax}: check discovery.service_name");
        ILookup<bool, string> entries = listed.Select(static entry => entry.Trim()).ToLookup(NodeAddresses.IsWellFormed);
        string[] invalid = [.. entries[false].Where(static entry => entry.Length > 0 && entry[0] != '#').Distinct()];
        if (!invalid.SequenceEqual(_ignored))
            Array.ForEach(invalid, entry => LogIgnored(options.Type, entry));
        _ignored = invalid;
        Remark();
        return [.. entries[true]];
    }

    /// <summary>Tells a node that waits for its cluster why the list may be incomplete.</summary>
    private void Remark()
    {
        lock (_failures)
        {
            book.Remark = $" in {Source}"
                + (_ignored is { Length: > 0 } ignored ? $"; it ignored what is no host:port: '{string.Join("', '", ignored)}'" : "")
                + (_failures.GetValueOrDefault(Registration).Reason is { } reason ? $"; this node's registration fails: {reason}" : "");
        }
    }

    private async Task<bool> TryWatchAsync(CancellationToken due)
    {
        try
        {
            bool watches = await _lookUps.RunAsync(provider.WaitForChangeAsync, due).ConfigureAwait(false);
            Succeeded("watch");
            return watches;
        }
        catch (Exception) when (due.IsCancellationRequested)
        {
            Succeeded("watch");
            return true;
        }
        catch (Exception failure)
        {
            Failed("watch", failure);
            return false;
        }
    }

    private ResiliencePipeline Retries(Action<Exception> onFailure, CancellationToken stop) =>
        new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                // Also a cancellation within the provider, such as the timeout of its HttpClient.
                ShouldHandle = attempt => ValueTask.FromResult(attempt.Outcome.Exception is not null && !stop.IsCancellationRequested),
                MaxRetryAttempts = int.MaxValue,
                BackoffType = DelayBackoffType.Exponential,
                UseJitter = true,
                Delay = Pause,
                MaxDelay = RetryDelayMax,
                OnRetry = attempt =>
                {
                    onFailure(attempt.Outcome.Exception!);
                    return ValueTask.CompletedTask;
                },
            })
            .AddTimeout(options.Timeout)
            .Build();

    private string Failed(string call, Exception failure)
    {
        string reason = failure is TimeoutRejectedException or OperationCanceledException
            ? "the provider didn't answer in time"
            : failure.Message.TrimEnd('.');
        if ((call is Registration or Deregistration ? _registrations : _lookUps).IsBlocked)
            reason += "; a call blocks its thread, and the next one waits for it";
        RecentReasons logged = _failures.GetValueOrDefault(call).Logged ?? new RecentReasons(time);
        _failures[call] = (reason, logged);

        // Each retry goes to the provider's next server, which the reason names.
        if (logged.Add(reason))
            LogFailed(options.Type, call, reason);
        Remark();
        return reason;
    }

    private void Succeeded(string call)
    {
        if (!_failures.TryRemove(call, out _))
            return;
        LogRecovered(options.Type, call);
        Remark();
    }

    /// <summary>The text that the compiler makes for a record lists its members, and one may be a secret.</summary>
    private string Source
    {
        get
        {
            try
            {
                return provider.ToString()?.Split(" { ")[0] ?? provider.GetType().Name;
            }
            catch (Exception)
            {
                return provider.GetType().Name; // the text may need what only a successful call sets
            }
        }
    }

    [LoggerMessage(300, LogLevel.Information, "Discovery ({Provider}) lists [{Addresses}] in {Source}.")]
    private partial void LogListed(string provider, IReadOnlyList<string> addresses, string source);

    [LoggerMessage(
        301,
        LogLevel.Warning,
        "Discovery ({Provider}): the {Call} failed: {Reason}. Known members stay connected. Check the provider and the keys discovery.*.")]
    private partial void LogFailed(string provider, string call, string reason);

    [LoggerMessage(302, LogLevel.Information, "Discovery ({Provider}): the {Call} works again.")]
    private partial void LogRecovered(string provider, string call);

    [LoggerMessage(303, LogLevel.Warning, "Discovery ({Provider}) lists '{Entry}', which is no host:port. Correct or remove the entry.")]
    private partial void LogIgnored(string provider, string entry);
}
