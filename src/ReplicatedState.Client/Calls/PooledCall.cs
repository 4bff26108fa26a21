namespace ReplicatedState.Client.Calls;

/// <summary>A command or query of one machine.</summary>
/// <remarks>
/// A call object whose first attempt succeeded is in its initial state, and is pooled. One that was retried is left to the garbage
/// collector.
/// </remarks>
internal abstract class PooledCall<TCall> : RetriedCall
    where TCall : PooledCall<TCall>, new()
{
    /// <summary>The pools belong to the process, so that a client of many instances doesn't keep a burst for each.</summary>
    private const int PooledMax = 4096;

    protected MachineRoute Route { get; private set; } = null!;

    /// <summary>The encoded call, which the caller owns.</summary>
    protected RequestBuffer? Request { get; set; }

    protected override bool IsSmall => Request!.Written.Length <= CallWindow.SmallBytesMax;

    /// <summary>Takes a call for a machine from the pool.</summary>
    public static TCall Rent(CallEnvironment environment, MachineRoute route)
    {
        TCall call = ObjectPool<TCall>.Take() ?? new TCall();
        call.Attach(environment);
        call.Route = route;
        return call;
    }

    /// <summary>Pools a finished call whose first attempt succeeded.</summary>
    public void Recycle()
    {
        Detach();
        Route = null!;
        ObjectPool<TCall>.Return((TCall)this, PooledMax);
    }
}
