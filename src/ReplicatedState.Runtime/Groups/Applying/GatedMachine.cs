using ReplicatedState.Runtime.Apply;

namespace ReplicatedState.Runtime.Groups;

/// <summary>A machine and its lock, which separates the machine's owner from queries on other threads.</summary>
/// <remarks>An installed snapshot brings a new pair. A query that has begun finishes on the old state, which is freed after it.</remarks>
internal sealed class GatedMachine(GroupMachine machine)
{
    /// <summary>Longer than a slice of quick calls takes.</summary>
    private const int WaitMsMax = 1;

    private readonly ConcurrentQueries? _concurrent = machine.HasConcurrentQueries ? new() : null;
    private bool _isBusy;

    /// <summary>Held during every access to the machine, except by concurrent queries.</summary>
    public Lock Gate { get; } = new();

    /// <summary>The machine.</summary>
    public GroupMachine Machine { get; } = machine;

    /// <summary>Why its state was distrusted when it was replaced; otherwise null. Any thread.</summary>
    public string? Flaw
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Takes the lock for a thread that has other work. Only the first one waits for a long call, and only briefly.</summary>
    public MachineHold TryHold()
    {
        bool wasBusy = _isBusy;
        bool isHeld = Gate.TryEnter(wasBusy ? 0 : WaitMsMax);
        if (wasBusy == isHeld)
            _isBusy = !isHeld;
        return isHeld ? new MachineHold(Gate) : MachineHold.Busy;
    }

    /// <summary>As <see cref="TryHold"/>, but beside other queries if possible. The holder must not take the lock then.</summary>
    public MachineHold TryHoldForQuery() => _concurrent is { } queries && queries.TryEnter() is { IsBusy: false } hold ? hold : TryHold();

    /// <summary>Under the lock, before entries are applied: waits for concurrent queries. <see cref="AdmitQueries"/> must follow.</summary>
    public bool TryBarQueries(int waitMs) => _concurrent?.TryBar(waitMs) ?? true;

    /// <summary>The entries are applied.</summary>
    public void AdmitQueries()
    {
        if (_concurrent is null)
            return;
        _isBusy = false; // no query would find that out, because they ask for the lock only while they are barred
        _concurrent.Admit();
    }
}
