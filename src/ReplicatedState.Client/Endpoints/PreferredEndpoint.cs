namespace ReplicatedState.Client;

/// <summary>
/// The node that a machine's calls are sent to: the known leader, or else the next node in the directory. A call can also be bound to one
/// node.
/// </summary>
/// <param name="directory">The known nodes.</param>
/// <param name="time">The client's clock.</param>
/// <param name="only">The only node that can answer, even if it fails; null if any node can.</param>
internal sealed class PreferredEndpoint(EndpointDirectory directory, TimeProvider time, IClientEndpoint? only = null)
{
    private const long None = long.MinValue;

    /// <summary>Longer than a failover.</summary>
    private static readonly TimeSpan Trouble = TimeSpan.FromSeconds(10);

    private volatile IClientEndpoint _current = only ?? directory.First;

    /// <summary>The node that <see cref="Leave"/> chose last.</summary>
    private volatile IClientEndpoint? _tried;

    /// <summary>When a node was first left since the last result.</summary>
    private long _firstLeftAt = None;

    private long _lastLeftAt = None;

    /// <summary>The node for the next call.</summary>
    public IClientEndpoint Current => _current;

    /// <summary>Whether no node has failed or redirected a call for a while.</summary>
    public bool IsCalm => Volatile.Read(ref _lastLeftAt) is var at && (at == None || time.GetElapsedTime(at) >= Trouble);

    /// <summary>Switches to the leader that a node named. Returns false if there is no other node to switch to.</summary>
    public bool TryFollow(string? address, IClientEndpoint asked)
    {
        if (only is not null || address is null || directory.Find(address) is not { } leader || ReferenceEquals(leader, asked))
            return false;
        leader.Encourage();
        Volatile.Write(ref _lastLeftAt, time.GetTimestamp());
        _current = leader;
        return true;
    }

    /// <summary>Switches to a node that has answered. Called for every command, so it writes only what changes.</summary>
    public void MoveTo(IClientEndpoint answering)
    {
        if (only is null && !ReferenceEquals(_current, answering))
            _current = answering;
    }

    /// <summary>Notes that a call got its result. Called for every call, so it writes only what changes.</summary>
    public void NoteResult()
    {
        if (Volatile.Read(ref _firstLeftAt) != None)
            Volatile.Write(ref _firstLeftAt, None);
    }

    /// <summary>Whether nodes have been left for so long without a result.</summary>
    public bool HasFailedFor(TimeSpan period) =>
        Volatile.Read(ref _firstLeftAt) is var at and not None && time.GetElapsedTime(at) >= period;

    /// <summary>Switches from a node that could not answer to the next one, unless another call already did.</summary>
    public void Leave(IClientEndpoint failed)
    {
        long now = time.GetTimestamp();
        Volatile.Write(ref _lastLeftAt, now);
        if (only is not null || !ReferenceEquals(_current, failed))
            return;

        long firstLeftAt = Interlocked.CompareExchange(ref _firstLeftAt, now, None);
        bool isOutage = firstLeftAt != None && time.GetElapsedTime(firstLeftAt, now) >= Trouble;

        // The search goes on where it stopped. A removed node names its last leader for ever, and would lead it back to the start.
        IClientEndpoint next = directory.After(firstLeftAt == None ? failed : _tried ?? failed, triesFormerMember: isOutage);
        if (ReferenceEquals(next, failed))
            next = directory.After(failed, triesFormerMember: isOutage);

        // While one node answers without a leader, nothing else closes the circuits of the others, which may be back and have one.
        if (isOutage)
            next.Encourage();
        if (ReferenceEquals(Interlocked.CompareExchange(ref _current!, next, failed), failed))
            _tried = next;
    }
}
