namespace ReplicatedState.Timers;

/// <summary>
/// The timers of one machine. They are replicated state, which snapshots and hashes include. Timers that a command sets or cancels change
/// only if it doesn't throw.
/// </summary>
/// <remarks>Not safe for concurrent use. Equal calls leave equal queues on every replica.</remarks>
internal sealed partial class TimerQueue
{
    /// <summary>The maximum number of timers that are set at a time. A constant, because it must be the same on every replica.</summary>
    public const int CountMax = 65_536;

    /// <summary>The maximum size of all their commands, in bytes.</summary>
    public const long BytesMax = 16 * 1024 * 1024;

    private readonly SortedSet<ScheduledCall> _byDue = new(ScheduledCall.ByDue);
    private readonly Dictionary<ulong, ScheduledCall> _byId = [];
    private readonly List<ScheduledCall> _set = [];
    private readonly HashSet<ulong> _cancelled = [];
    private ulong _lastId;
    private ulong _lastSetId;
    private long _bytes;
    private long _bytesSet;
    private long _bytesCancelled;

    /// <summary>The number of timers that are set.</summary>
    public int Count => _byDue.Count;

    /// <summary>The id of the timer that was set last; 0 before the first.</summary>
    public ulong LastId => _lastId;

    /// <summary>The log time in Unix milliseconds at which the next timer is due; <see cref="long.MaxValue"/> if none is set.</summary>
    public long NextDueMs { get; private set; } = long.MaxValue;

    /// <summary>Sets a timer on behalf of the running command.</summary>
    /// <exception cref="CommandRejectedException">The machine has too many timers, or too many bytes in them.</exception>
    public TimerId Set(long dueMs, string caller, ReadOnlyMemory<byte> command, int behaviorLevel)
    {
        var call = new ScheduledCall(_lastSetId + 1, dueMs, caller, command);
        if (_byDue.Count + _set.Count - _cancelled.Count >= CountMax)
            throw new CommandRejectedException("too_many_timers", $"The machine has {CountMax} timers, and may not have more.");
        long bytes = _bytes + _bytesSet - (behaviorLevel >= BehaviorLevels.CheckedTimers ? _bytesCancelled : 0);
        if (bytes + call.SizeBytes > BytesMax)
            throw new CommandRejectedException(
                "too_many_timers", $"The commands of the machine's timers have {bytes} bytes, and may not have more than {BytesMax}.");
        _lastSetId++;
        _bytesSet += call.SizeBytes;
        _set.Add(call);
        return new TimerId(call.Id);
    }

    /// <summary>
    /// Cancels a timer on behalf of the running command. Returns false if it has fired, was already cancelled, or never existed.
    /// </summary>
    public bool Cancel(TimerId timer)
    {
        if (timer.Value > _lastId)
        {
            int at = _set.FindIndex(call => call.Id == timer.Value);
            if (at < 0)
                return false;
            _bytesSet -= _set[at].SizeBytes;
            _set.RemoveAt(at);
            return true;
        }

        if (!_byId.TryGetValue(timer.Value, out ScheduledCall? cancelled) || !_cancelled.Add(timer.Value))
            return false;
        _bytesCancelled += cancelled.SizeBytes;
        return true;
    }

    /// <summary>Applies the running command's changes to the timers, after it has run.</summary>
    public void Commit()
    {
        if (_lastId == _lastSetId && _cancelled.Count == 0)
            return;
        foreach (ulong id in _cancelled)
            Remove(_byId[id]);
        foreach (ScheduledCall call in _set)
            Add(call);
        _lastId = _lastSetId;
        Rollback();
        UpdateNextDue();
    }

    /// <summary>Discards the running command's changes to the timers, after it has thrown.</summary>
    public void Rollback()
    {
        _set.Clear();
        _cancelled.Clear();
        _lastSetId = _lastId;
        _bytesSet = _bytesCancelled = 0;
    }

    /// <summary>Keeps the ids that the running command has drawn from being used again, also after a rollback.</summary>
    public void UseUpIds() => _lastId = _lastSetId;

    /// <summary>Removes and returns the next timer that is due.</summary>
    /// <inheritdoc cref="NextDue"/>
    public ScheduledCall? TakeDue(long nowMs, ulong idMax)
    {
        ScheduledCall? call = NextDue(nowMs, idMax);
        if (call is not null)
            Take(call);
        return call;
    }

    /// <summary>The timers that are due at a log time, in the order in which they fire.</summary>
    public IEnumerable<ScheduledCall> DueBy(long nowMs) => _byDue.TakeWhile(call => call.DueMs <= nowMs);

    /// <summary>Returns the next timer that is due; null if there is none.</summary>
    /// <param name="nowMs">The log time in Unix milliseconds.</param>
    /// <param name="idMax">The highest timer id to consider. A timer that a timer's own command sets waits for the next log entry.</param>
    public ScheduledCall? NextDue(long nowMs, ulong idMax)
    {
        if (NextDueMs > nowMs)
            return null;

        // Enumerating the set allocates.
        if (_byDue.Min is { } first && first.Id <= idMax)
            return first;
        foreach (ScheduledCall call in _byDue)
        {
            if (call.DueMs > nowMs)
                return null;
            if (call.Id <= idMax)
                return call;
        }

        return null;
    }

    /// <summary>Removes and returns a timer that is known to have fired; null if it isn't set.</summary>
    public ScheduledCall? Take(TimerId timer)
    {
        if (_byId.TryGetValue(timer.Value, out ScheduledCall? call))
            Take(call);
        return call;
    }

    private void Take(ScheduledCall call)
    {
        Remove(call);
        UpdateNextDue();
    }

    private void Add(ScheduledCall call)
    {
        _byId.Add(call.Id, call);
        _byDue.Add(call);
        _bytes += call.SizeBytes;
    }

    private void Remove(ScheduledCall call)
    {
        _byId.Remove(call.Id);
        _byId.ShrinkIfSparse();
        _byDue.Remove(call);
        _bytes -= call.SizeBytes;
    }

    private void UpdateNextDue() => NextDueMs = _byDue.Min?.DueMs ?? long.MaxValue;
}
