using System.Diagnostics.CodeAnalysis;

namespace ReplicatedState.Runtime.Apply.Sessions;

/// <summary>The open sessions of a group, by id and by last use (Raft dissertation 6.3).</summary>
/// <remarks>
/// All sessions have the same time to live, and log time never goes back. So the order of last use is the order of deadlines, and expiry
/// checks only the oldest session.
/// </remarks>
internal sealed class SessionTable(ReplyStore replies)
{
    private readonly Dictionary<ulong, Session> _byId = [];
    private Session? _oldest;
    private Session? _newest;

    public int Count => _byId.Count;

    /// <summary>The session with the earliest last use.</summary>
    public Session? Oldest => _oldest;

    public bool TryGet(ulong id, [NotNullWhen(true)] out Session? session)
    {
        // A command's session is looked up before it runs and after, and the next command often has the same one.
        session = _newest;
        return session?.Id == id || _byId.TryGetValue(id, out session);
    }

    /// <summary>Opens a session, used now.</summary>
    public Session Open(ulong id, long nowMs)
    {
        var session = new Session(id, replies) { LastUsedMs = nowMs };
        _byId.Add(id, session);
        Append(session);
        return session;
    }

    /// <summary>Notes that a session was used now.</summary>
    public void Touch(Session session, long nowMs)
    {
        session.LastUsedMs = nowMs;
        if (session == _newest)
            return;
        Unlink(session);
        Append(session);
    }

    /// <summary>Moves the last use of every session to a later time.</summary>
    public void Postpone(long byMs)
    {
        for (Session? session = _oldest; session is not null; session = session.Newer)
            session.LastUsedMs += byMs;
    }

    /// <summary>Removes a session with everything that was kept for it; returns how many bytes that were.</summary>
    public long Remove(Session session)
    {
        _byId.Remove(session.Id);
        _byId.ShrinkIfSparse();
        Unlink(session);
        return session.Clear();
    }

    private void Append(Session session)
    {
        session.Older = _newest;
        session.Newer = null;
        if (_newest is null)
            _oldest = session;
        else
            _newest.Newer = session;
        _newest = session;
    }

    private void Unlink(Session session)
    {
        if (session.Older is null)
            _oldest = session.Newer;
        else
            session.Older.Newer = session.Newer;
        if (session.Newer is null)
            _newest = session.Older;
        else
            session.Newer.Older = session.Older;
        session.Older = session.Newer = null;
    }
}
