using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Persistence;

/// <summary>
/// The actor that reads entries which have left the log cache. A cold disk or a database then delays neither heartbeats nor syncs.
/// </summary>
internal sealed class LogFetcher(NodeContext node, ILogStore store, Func<long> fetchBytes) : IActor
{
    private readonly Mailbox<(LogFetch Fetch, IStorageClient Client)> _mailbox = new(int.MaxValue);
    private IWakeHandle? _wake;

    /// <inheritdoc/>
    public string Name => "log fetcher";

    /// <summary>Starts the actor, before any shard runs.</summary>
    public void Start(IScheduler scheduler) => _wake = scheduler.Add(this);

    /// <summary>Requests a read. Any thread.</summary>
    public void Post(LogFetch fetch, IStorageClient client)
    {
        _mailbox.Post((fetch, client));
        _wake!.Wake();
    }

    /// <inheritdoc/>
    public bool RunOnce()
    {
        ReadOnlySpan<(LogFetch Fetch, IStorageClient Client)> waiting = _mailbox.Drain();
        foreach ((LogFetch fetch, IStorageClient client) in waiting)
        {
            if (node.IsStopped)
                return false;
            fetch.Run(store, fetchBytes());
            client.OnFetched(fetch);
        }

        return !waiting.IsEmpty;
    }
}
