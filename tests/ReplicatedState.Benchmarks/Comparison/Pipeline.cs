using System.Collections.Concurrent;
using System.Threading.Channels;

namespace ReplicatedState.Benchmarks.Comparison;

/// <summary>The calls that share one connection. Those that wait are sent together, and replies are matched by their ids.</summary>
internal sealed class Pipeline
{
    private readonly Channel<Call> _unsent = Channel.CreateUnbounded<Call>(new() { SingleReader = true });
    private readonly ConcurrentDictionary<uint, TaskCompletionSource> _unanswered = new();
    private uint _lastId;

    public Task CallAsync(Operation operation, string key, byte[] value)
    {
        uint id = Interlocked.Increment(ref _lastId);
        TaskCompletionSource answer = _unanswered[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!_unsent.Writer.TryWrite(new Call(id, operation, key, value)))
            Answer(id, isOk: false);
        return answer.Task;
    }

    public void Answer(uint id, bool isOk)
    {
        if (!_unanswered.TryRemove(id, out TaskCompletionSource? answer))
            return;
        if (isOk)
            answer.SetResult();
        else
            answer.SetException(new IOException("The node refused the call, or closed the connection."));
    }

    /// <summary>Sends calls, telling whether more follow, until sending or receiving ends. Then it fails the rest.</summary>
    public async Task RunAsync(Func<Call, bool, Task> send, Task receiving)
    {
        await Task.WhenAny(SendAsync(), receiving);
        _unsent.Writer.Complete();
        foreach (uint id in _unanswered.Keys)
            Answer(id, isOk: false);

        async Task SendAsync()
        {
            await foreach (Call call in _unsent.Reader.ReadAllAsync())
                await send(call, _unsent.Reader.TryPeek(out _));
        }
    }

    public readonly record struct Call(uint Id, Operation Operation, string Key, byte[] Value);
}
