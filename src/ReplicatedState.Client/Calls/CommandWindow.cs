namespace ReplicatedState.Client.Calls;

/// <summary>Limits the bytes of the large commands that are under way to one group. Further ones wait. Safe for concurrent use.</summary>
/// <remarks>
/// A leader refuses what exceeds its backlog, but only after it has received it. Retries of large commands would then take the processor
/// and the network from those that were accepted.
/// </remarks>
internal sealed class CommandWindow(TimeProvider time)
{
    /// <summary>Smaller commands pass uncounted. Their number is limited, and a retry costs little.</summary>
    public const int SmallBytesMax = 8 * 1024;

    /// <summary>A quarter of a leader's usual backlog. The last command may exceed it, so that one of any size passes.</summary>
    public const int Bytes = 16 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly LinkedList<(int Bytes, RetryWait Wait)> _waiting = [];
    private long _taken;

    /// <summary>Takes room for a command, after those that came earlier. False if there was none in time.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled, and no room was taken.</exception>
    public async ValueTask<bool> TryTakeAsync(int bytes, TimeSpan timeout, CancellationToken cancellationToken)
    {
        LinkedListNode<(int Bytes, RetryWait Wait)> place;
        Task turn;
        lock (_gate)
        {
            if (_taken < Bytes)
            {
                _taken += bytes;
                return true;
            }

            place = _waiting.AddLast((bytes, new RetryWait(time)));
            turn = place.Value.Wait.WaitAsync(timeout, cancellationToken);
        }

        await turn.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        bool hasRoom;
        lock (_gate)
        {
            hasRoom = place.List is null;
            if (!hasRoom)
                _waiting.Remove(place);
        }

        if (!cancellationToken.IsCancellationRequested)
            return hasRoom;
        if (hasRoom)
            Return(bytes);
        throw new OperationCanceledException(cancellationToken);
    }

    /// <summary>Returns the room of a command that has ended, and passes it on.</summary>
    public void Return(int bytes)
    {
        List<RetryWait>? admitted = null;
        lock (_gate)
        {
            _taken -= bytes;
            while (_taken < Bytes && _waiting.First is { Value: var next })
            {
                _waiting.RemoveFirst();
                _taken += next.Bytes;
                (admitted ??= []).Add(next.Wait);
            }
        }

        admitted?.ForEach(static wait => wait.End());
    }
}
