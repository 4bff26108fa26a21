namespace ReplicatedState.Runtime.Scheduling;

/// <summary>
/// The queue of an actor. Any thread posts items, and only the actor drains them. Allocates nothing once its arrays have grown.
/// </summary>
/// <remarks>Each drain swaps two arrays, so that a turn takes the lock once, however many items are waiting.</remarks>
internal sealed class Mailbox<T>(int capacity)
{
    private readonly Lock _gate = new();
    private T[] _filling = new T[16];
    private T[] _draining = new T[16];
    private int _filled;
    private int _drained;
    private bool _closed;

    /// <summary>The number of waiting items.</summary>
    public int Count => Volatile.Read(ref _filled);

    /// <summary>Whether items wait. Unlike <see cref="Count"/> it takes the lock, so a later poster sees what the caller wrote.</summary>
    public bool HasItems
    {
        get
        {
            lock (_gate)
                return _filled > 0;
        }
    }

    /// <summary>
    /// Adds an item unless the mailbox is full, closed, or can't grow. For everything that comes from outside the node: the refusal is
    /// the back-pressure.
    /// </summary>
    public bool TryPost(in T item)
    {
        lock (_gate)
        {
            if (_filled >= capacity || _closed)
                return false;
            try
            {
                Add(item);
                return true;
            }
            catch (OutOfMemoryException)
            {
                return false; // callers release what they have reserved for the item only after a refusal
            }
        }
    }

    /// <summary>
    /// Adds an item however many are waiting. For answers to the actor's own requests, whose number the actor limits. A closed mailbox
    /// drops the item.
    /// </summary>
    public void Post(in T item)
    {
        lock (_gate)
        {
            if (!_closed)
                Add(item);
        }
    }

    /// <summary>Accepts no more items. Those that are waiting can still be drained.</summary>
    public void Close()
    {
        lock (_gate)
            _closed = true;
    }

    /// <summary>Takes all waiting items, oldest first. The span is valid until the next call.</summary>
    public ReadOnlySpan<T> Drain()
    {
        Array.Clear(_draining, 0, _drained);
        lock (_gate)
        {
            (_filling, _draining) = (_draining, _filling);
            _drained = _filled;
            Volatile.Write(ref _filled, 0);
        }

        return _draining.AsSpan(0, _drained);
    }

    /// <summary>Takes all waiting items if all of them pass a test, and none otherwise.</summary>
    public ReadOnlySpan<T> DrainIfAll(Predicate<T> test)
    {
        lock (_gate)
        {
            foreach (T item in _filling.AsSpan(0, _filled))
            {
                if (!test(item))
                    return [];
            }

            return Drain();
        }
    }

    private void Add(in T item)
    {
        if (_filled == _filling.Length)
            Array.Resize(ref _filling, _filling.Length * 2);
        _filling[_filled] = item;
        Volatile.Write(ref _filled, _filled + 1);
    }
}
