namespace ReplicatedState.Client.Calls;

/// <summary>Limits the calls that are under way to one group, in bytes or in number. Further ones wait. Any thread.</summary>
/// <remarks>
/// A node refuses what exceeds its backlog, but only after it has received a command, or executed a query. Retries would then take the
/// processor and the network from the calls that were accepted.
/// </remarks>
internal sealed class CallWindow(TimeProvider time, Func<int> limit)
{
    /// <summary>The bytes of smaller commands aren't counted. Their number is limited, and a retry costs little.</summary>
    public const int SmallBytesMax = 8 * 1024;

    /// <summary>
    /// A quarter of a leader's usual backlog, and half of the results that a node keeps for a client. The last call may exceed it, so that
    /// one of any size passes.
    /// </summary>
    public const int Bytes = 16 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly LinkedList<(int Size, RetryWait Wait)> _waiting = [];
    private long _taken;

    /// <summary>Takes room if there is some, and no call waits for it.</summary>
    public bool TryTake(int size)
    {
        lock (_gate)
        {
            if (_waiting.Count > 0 || _taken >= limit())
                return false;
            _taken += size;
            return true;
        }
    }

    /// <summary>Takes room for a call, after those that came earlier. False if there was none in time.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled, and no room was taken.</exception>
    public async ValueTask<bool> TryTakeAsync(int size, TimeSpan timeout, CancellationToken cancellationToken)
    {
        LinkedListNode<(int Size, RetryWait Wait)> place;
        Task turn;
        lock (_gate)
        {
            if (TryTake(size))
                return true;
            place = _waiting.AddLast((size, new RetryWait(time)));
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
            Return(size);
        throw new OperationCanceledException(cancellationToken);
    }

    /// <summary>Returns the room of a call that has ended, and passes it on.</summary>
    public void Return(int size)
    {
        List<RetryWait>? admitted = null;
        lock (_gate)
        {
            _taken -= size;
            while (_waiting.First is { Value: var next } && _taken < limit())
            {
                _waiting.RemoveFirst();
                _taken += next.Size;
                (admitted ??= []).Add(next.Wait);
            }
        }

        admitted?.ForEach(static wait => wait.End());
    }
}
