namespace ReplicatedState.Runtime.Requests;

/// <summary>Limits the number of calls that are under way on a node. Any thread.</summary>
/// <remarks>Watches are counted apart, with the same limit. They mostly wait, and must not take the places of commands.</remarks>
internal sealed class AdmissionLimit(int callsMax)
{
    private int _calls;
    private int _watches;

    /// <summary>Calls under way, without watches.</summary>
    public int Calls => Volatile.Read(ref _calls);

    /// <summary>Watches under way.</summary>
    public int Watches => Volatile.Read(ref _watches);

    /// <summary>Admits a call; false if the limit is reached.</summary>
    public bool TryEnter(RequestKind kind)
    {
        ref int count = ref CountOf(kind);
        if (Interlocked.Increment(ref count) <= callsMax)
            return true;
        Interlocked.Decrement(ref count);
        return false;
    }

    /// <summary>A call has ended.</summary>
    public void Leave(RequestKind kind) => Interlocked.Decrement(ref CountOf(kind));

    private ref int CountOf(RequestKind kind) => ref kind == RequestKind.Watch ? ref _watches : ref _calls;
}
