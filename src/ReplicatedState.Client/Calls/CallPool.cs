namespace ReplicatedState.Client.Calls;

/// <summary>Pools call objects whose first attempt succeeded. Safe for concurrent use.</summary>
internal sealed class CallPool<TCall>(Func<TCall> make)
    where TCall : RetriedCall
{
    private const int KeptMax = 1024;
    private readonly Lock _gate = new();
    private readonly Stack<TCall> _kept = new();

    public TCall Rent()
    {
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
        lock (_gate)
        {
            if (_kept.Count < KeptMax)
                _kept.Push(call);
        }
    }
}
