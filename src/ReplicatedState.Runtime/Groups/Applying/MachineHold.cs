namespace ReplicatedState.Runtime.Groups;

/// <summary>The result of an attempt to take a machine's lock. The default stands for a missing machine, which has no lock.</summary>
internal readonly ref struct MachineHold(Lock? gate)
{
    public static MachineHold Busy => new(null) { IsBusy = true };

    /// <summary>True if another thread is in a long call of the machine, so that any access would block.</summary>
    public bool IsBusy { get; private init; }

    public void Dispose() => gate?.Exit();
}
