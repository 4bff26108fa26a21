using System.Collections.Concurrent;

namespace ReplicatedState.Integration.Nodes.Placement;

/// <summary>Holds a query, and with it the machine, until it is disposed.</summary>
internal sealed class QueryGate : IDisposable
{
    private static readonly ConcurrentDictionary<int, QueryGate> Closed = [];
    private static int _lastId;
    private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _opened = new();

    public QueryGate() => Closed[Id] = this;

    public int Id { get; } = Interlocked.Increment(ref _lastId);

    public Task Reached => _reached.Task;

    public static void WaitAt(int id)
    {
        if (!Closed.TryGetValue(id, out QueryGate? gate))
            return;
        gate._reached.TrySetResult();
        gate._opened.Task.Wait();
    }

    public void Dispose()
    {
        Closed.TryRemove(Id, out _);
        _opened.TrySetResult();
    }
}
