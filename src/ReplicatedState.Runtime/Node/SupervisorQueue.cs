using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.Runtime.Node;

/// <summary>Work that other parts have for the node's supervisor. Any thread adds to it; the supervisor takes it.</summary>
internal sealed class SupervisorQueue(IClock clock)
{
    private readonly Mailbox<Action> _actions = new(int.MaxValue);
    private IWakeHandle? _wake;
    private long _nextLookMs;
    private long _busySinceMs = long.MaxValue;

    /// <summary>When the supervisor checks everything again.</summary>
    public long NextLookMs
    {
        get => Volatile.Read(ref _nextLookMs);
        set => Interlocked.Exchange(ref _nextLookMs, value); // a full fence: a check sees the changes whose request it overwrites
    }

    /// <summary>Since when the supervisor works; <see cref="long.MaxValue"/> between its turns, and while it waits for the disk.</summary>
    public long BusySinceMs
    {
        get => Volatile.Read(ref _busySinceMs);
        set => Volatile.Write(ref _busySinceMs, value);
    }

    /// <summary>Uses the disk within the supervisor's turn. A disk that hangs is no stall, because a restart wouldn't mend it.</summary>
    public void WaitForDisk(Action access)
    {
        BusySinceMs = long.MaxValue;
        try
        {
            access();
        }
        finally
        {
            BusySinceMs = clock.MonotonicMs;
        }
    }

    /// <summary>Runs an action on the supervisor's thread.</summary>
    public void Post(Action action)
    {
        _actions.Post(action);
        _wake?.Wake();
    }

    /// <summary>Wakes the supervisor for mail that one of its parts has.</summary>
    public void Wake() => _wake?.Wake();

    /// <summary>Makes the supervisor check everything now, because something has changed.</summary>
    public void CheckNow()
    {
        NextLookMs = 0;
        Wake();
    }

    /// <summary>Takes the waiting actions. Only the supervisor calls this.</summary>
    public ReadOnlySpan<Action> Drain() => _actions.Drain();

    /// <summary>Connects the queue with the supervisor's actor.</summary>
    public void Start(IWakeHandle wake) => _wake = wake;
}
