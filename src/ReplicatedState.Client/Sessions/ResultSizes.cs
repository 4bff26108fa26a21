namespace ReplicatedState.Client.Sessions;

/// <summary>Estimates from recent results how many commands a session can have under way. Guarded by the lock of its pool.</summary>
/// <remarks>
/// The group keeps a session's results until they are acknowledged. When they reach 1 MiB it refuses further commands, mostly after it has
/// logged them. For those results, a wrong estimate costs only time.
/// </remarks>
internal sealed class ResultSizes
{
    /// <summary>Half of a session's room, because sizes vary.</summary>
    private const int BudgetBytes = 512 * 1024;

    /// <summary>The group doesn't keep longer results.</summary>
    private const int KeptBytesMax = 64 * 1024;

    /// <summary>Longer results take no room in a session, but a node drops them if too many wait for the network.</summary>
    private const int UnkeptDivisor = 8;

    private int _results;
    private int _bytes;

    /// <summary>How many of the last results have fitted into the budget. May be read without the lock.</summary>
    public int Fitting { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } = ClientSession.Window;

    public void Add(int bytes)
    {
        _results++;
        _bytes += bytes <= KeptBytesMax ? bytes : bytes / UnkeptDivisor;
        if (_bytes >= BudgetBytes || _results == ClientSession.Window)
            (Fitting, _results, _bytes) = (_results, 0, 0);
        else if (_results > Fitting)
            Fitting = _results;
    }
}
