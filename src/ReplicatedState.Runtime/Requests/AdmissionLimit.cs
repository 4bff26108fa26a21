namespace ReplicatedState.Runtime.Requests;

/// <summary>Limits the number of calls that are under way on a node, and the bytes of large ones. Any thread.</summary>
/// <remarks>Watches are counted apart, with the same limit. They mostly wait, and must not take the places of commands.</remarks>
internal sealed class AdmissionLimit(int callsMax, long bytesMax)
{
    /// <summary>The number of calls limits the memory of smaller payloads, so they needn't be counted.</summary>
    public const int SmallBytesMax = 8 * 1024;

    private int _calls;
    private int _watches;
    private long _commandBytes;
    private long _readBytes;
    private long _queuedBytes;

    /// <summary>Calls under way, without watches.</summary>
    public int Calls => Volatile.Read(ref _calls);

    /// <summary>Watches under way.</summary>
    public int Watches => Volatile.Read(ref _watches);

    /// <summary>Bytes of the commands that wait outside the logs of all groups.</summary>
    public long QueuedBytes => Interlocked.Read(ref _queuedBytes);

    /// <summary>Counts a waiting command, or, with a negative number, one that has left its queue.</summary>
    public void AddQueued(long bytes) => Interlocked.Add(ref _queuedBytes, bytes);

    /// <summary>Admits a call; false if the limit is reached.</summary>
    /// <param name="kind">The call's kind.</param>
    /// <param name="ofGroup">Counts the calls of its group, without watches.</param>
    /// <param name="isExempt">Whether the call is only counted: clients must not shut out a backup or an upgrade.</param>
    public bool TryEnter(RequestKind kind, ref int ofGroup, bool isExempt = false)
    {
        // A slow machine can hold all places, so groups with few calls share a reserve beyond them.
        bool hasFew = kind != RequestKind.Watch && Interlocked.Increment(ref ofGroup) <= callsMax / 64;
        if (Interlocked.Increment(ref CountOf(kind)) - callsMax <= (hasFew ? callsMax / 8 : 0) || isExempt)
            return true;
        Leave(kind, ref ofGroup);
        return false;
    }

    /// <summary>A call has ended.</summary>
    public void Leave(RequestKind kind, ref int ofGroup)
    {
        Interlocked.Decrement(ref CountOf(kind));
        if (kind != RequestKind.Watch)
            Interlocked.Decrement(ref ofGroup);
    }

    /// <summary>Counts a call's payload until it is released; false if there is no room. A single call may exceed the limit.</summary>
    public bool TryCharge(NodeRequest request)
    {
        int bytes = request.Payload.Length;
        if (bytes <= SmallBytesMax)
            return true;
        if (Interlocked.Add(ref BytesOf(request.Kind), bytes) > Math.Max(bytesMax, bytes))
        {
            Refund(request);
            return false;
        }

        request.ChargedTo = this;
        return true;
    }

    /// <summary>A payload that was counted is about to be released.</summary>
    public void Refund(NodeRequest request) => Interlocked.Add(ref BytesOf(request.Kind), -request.Payload.Length);

    /// <summary>Queries keep their payloads while they wait for a slow machine, and must not hold up the commands of others.</summary>
    private ref long BytesOf(RequestKind kind) => ref kind == RequestKind.Command ? ref _commandBytes : ref _readBytes;

    private ref int CountOf(RequestKind kind) => ref kind == RequestKind.Watch ? ref _watches : ref _calls;
}
