namespace ReplicatedState.Client.Sessions;

/// <summary>Tracks up to which log index the calls of one session have seen the group's state. Safe for concurrent use.</summary>
internal sealed class SeenHistory(SessionToken token, EndpointDirectory nodes)
{
    private const int Given = -1;
    private readonly Lock _gate = new();

    /// <summary>How often the client had moved when a reply set the token. One that was given may be of the next cluster.</summary>
    private volatile int _moves = Given;
    private SessionToken _token = token;

    // Copies for reading without the lock. The index is written first, so it is never of an earlier history than the one read before it.
    private ulong _index = token.Index;
    private ulong _history = HistoryOf(token.Epoch, token.Group);

    /// <summary>The state that has been seen.</summary>
    public SessionToken Token
    {
        get
        {
            lock (_gate)
                return _token;
        }
    }

    private bool HasMoved => _moves is not Given and var moves && moves != nodes.Moves;

    /// <summary>Gives <see cref="ReadConsistency.Session"/> the token of this session.</summary>
    public ReadConsistency Resolve(ReadConsistency consistency) =>
        consistency == ReadConsistency.Session ? ReadConsistency.AtLeast(Token) : consistency;

    /// <summary>
    /// Records the state that a reply has seen. Replies arrive in any order, so the index only grows, unless the cluster was recovered from
    /// an older state or replaced, or the machine was retired and began anew.
    /// </summary>
    public void Note(in EndpointReply reply)
    {
        // Most queries see nothing new, and their threads needn't meet here.
        ulong history = HistoryOf(reply.Epoch, reply.Group);
        if (!HasMoved && history == Volatile.Read(ref _history) && reply.Index <= Volatile.Read(ref _index))
            return;
        lock (_gate)
        {
            // A cluster that was formed anew may have the same epoch and group, and a shorter log.
            if (HasMoved || history > _history || (history == _history && reply.Index > _token.Index))
            {
                Set(new SessionToken(reply.Group, reply.Epoch, reply.Index));
                _moves = nodes.Moves;
            }
        }
    }

    /// <summary>
    /// Resets the session after the group refused its token. The group will never reach that state, so waiting would be useless. The caller
    /// gets the error, and the session starts anew.
    /// </summary>
    public void Forget(SessionToken refused)
    {
        lock (_gate)
        {
            if (_token == refused)
                Set(default);
        }
    }

    /// <summary>Epochs only rise, and within one, so do the ids of groups.</summary>
    private static ulong HistoryOf(uint epoch, uint group) => ((ulong)epoch << 32) | group;

    private void Set(SessionToken seen)
    {
        _token = seen;
        Volatile.Write(ref _index, seen.Index);
        Volatile.Write(ref _history, HistoryOf(seen.Epoch, seen.Group));
    }
}
