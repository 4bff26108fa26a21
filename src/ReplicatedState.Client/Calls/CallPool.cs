namespace ReplicatedState.Client.Calls;

/// <summary>Pools call objects whose first attempt succeeded. Safe for concurrent use.</summary>
internal sealed class CallPool<TCall>(Func<TCall> make)
    where TCall : RetriedCall
{
    private const int KeptMax = 1024;
    private readonly Lock _gate = new();
    private readonly Stack<TCall> _kept = new();

    /// <summary>The last call is kept outside the stack, so that a single caller takes no lock.</summary>
    private TCall? _last;

    public TCall Rent()
    {
        if (_last is not null && Interlocked.Exchange(ref _last, null) is { } last)
            return last;
        lock (_gate)
        {
            if (_kept.TryPop(out TCall? call))
                return call;
        }

        return make();
    }

    /// <summary>Returns a call whose first attempt succeeded.</summary>
    public void Return(TCall call)
    {
        // Of two calls that are stored at the same time, one is left to the garbage collector.
        if (_last is null)
        {
            Volatile.Write(ref _last, call);
            return;
        }

        lock (_gate)
        {
            if (_kept.Count < KeptMax)
                _kept.Push(call);
        }
    }
}
