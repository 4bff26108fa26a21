namespace ReplicatedState.Runtime.Groups;

/// <summary>The result of an attempt to get at a machine. The default stands for a missing machine, which has no lock.</summary>
internal readonly ref struct MachineHold
{
    private readonly Lock? _gate;
    private readonly ConcurrentQueries? _queries;
    private readonly ref long _cell;

    /// <summary>The machine's lock is held.</summary>
    public MachineHold(Lock gate) => _gate = gate;

    /// <summary>A query runs beside others.</summary>
    public MachineHold(ConcurrentQueries queries, ref long cell)
    {
        _queries = queries;
        _cell = ref cell;
    }

    public static MachineHold Busy => new() { IsBusy = true };

    /// <summary>True if another thread is in a long call of the machine, so that any access would block.</summary>
    public bool IsBusy { get; private init; }

    public void Dispose()
    {
        _gate?.Exit();
        _queries?.Exit(ref _cell);
    }
}
