using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

// The paged results that were opened on this stream. Only its node has their pages, and the next stream to the same address may reach
// another. So a stream that is replaced stays open for them.
internal sealed partial class CallStream
{
    /// <summary>Twice as long as a node keeps a result that nobody reads.</summary>
    private static readonly TimeSpan UnreadResultMax = TimeSpan.FromSeconds(60);

    /// <summary>For each cursor, the timestamp of its last page.</summary>
    private readonly Dictionary<ulong, long> _results = [];

    private long _resultsCheckedAt;

    /// <summary>Runs while only results keep the stream from retiring.</summary>
    private ITimer? _lingering;

    /// <summary>Under the lock.</summary>
    private bool IsNeededForPages => _results.Count > 0 || _pending.Values.Any(static pending => pending.InPages);

    /// <summary>Whether the pages of a result must be requested on this stream.</summary>
    public bool Holds(ulong cursor)
    {
        lock (_gate)
            return !IsClosed && _results.ContainsKey(cursor);
    }

    /// <summary>
    /// Sends no more calls after the present ones and the pages of its results. The stream ends when all are answered or given up.
    /// </summary>
    public void Retire()
    {
        lock (_gate)
        {
            ForgetUnreadResults();
            if (!IsClosed && IsNeededForPages)
            {
                using (DetachedFlow.Enter())
                    _lingering ??= _time.CreateTimer(static own => ((CallStream)own!).Retire(), this, UnreadResultMax, UnreadResultMax);
                return;
            }

            _retired = true;
            if (!IsClosed && !_sweepsSoon)
                PlanSweep(firstDeadline: 0);
        }

        _signal.Set();
    }

    /// <summary>Notes a reply that has further pages. Under the lock.</summary>
    private void NoteResult(ulong cursor, ClientCallKind kind)
    {
        // The reply to a page may come after the release.
        if (_retired || (kind == ClientCallKind.Page && !_results.ContainsKey(cursor)))
            return;
        _results[cursor] = _time.GetTimestamp();
        if (_time.GetElapsedTime(_resultsCheckedAt) > UnreadResultMax)
            ForgetUnreadResults();
    }

    /// <summary>Notes a call if it releases a result, and returns whether the stream may retire now. Under the lock.</summary>
    private bool NoteRelease(in ClientRequest request) =>
        request is { Kind: ClientCallKind.Page, Page: 0 } && _results.Remove(request.Cursor) && _lingering is not null;

    private void ForgetUnreadResults()
    {
        _resultsCheckedAt = _time.GetTimestamp();
        foreach ((ulong cursor, long at) in _results)
        {
            if (_time.GetElapsedTime(at) >= UnreadResultMax)
                _results.Remove(cursor);
        }
    }
}
