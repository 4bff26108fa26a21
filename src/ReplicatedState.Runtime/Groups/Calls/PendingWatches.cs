using ReplicatedState.Events;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>A group's watches that wait for an event. Owned by the shard.</summary>
/// <remarks>
/// No watch waits for long. If there is no event by then, it gets an empty page, after the leader was asked as for a query. So a node that
/// is cut off keeps no caller waiting for events that other nodes have emitted long since.
/// </remarks>
internal sealed class PendingWatches(Completions completions)
{
    /// <summary>Every watch gets its own copy of an event. A turn copies about this much, so that heartbeats needn't wait.</summary>
    private const long TurnBytesMax = 4 * 1024 * 1024;

    private readonly List<PendingWatch> _waiting = [];
    private EventOffset _seen;

    /// <summary>The number of waiting watches.</summary>
    public int Count => _waiting.Count;

    /// <summary>Whether events have been emitted since the watches were last checked.</summary>
    public bool HasNews(GroupMachine machine) => _waiting.Count > 0 && machine.EventsEnd != _seen;

    /// <summary>Adds a watch.</summary>
    /// <param name="call">The call.</param>
    /// <param name="watch">Which of the machine's events, and from which position on.</param>
    /// <param name="untilMs">When it stops waiting.</param>
    /// <param name="isChecked">Whether it is known to have no event yet.</param>
    public void Add(NodeRequest call, in EventRequest watch, long untilMs, bool isChecked)
    {
        if (_waiting.Count == 0 || !isChecked)
            _seen = default;
        call.WatchedTo = watch.From.Offset;
        _waiting.Add(new PendingWatch(call, watch.EventId, untilMs));
    }

    /// <summary>Ends the watches whose event has been emitted, or is no longer kept. Some may be left for the next turn.</summary>
    /// <param name="machine">The machine with the events.</param>
    /// <param name="answer">Completes a watch, and returns the size of the reply.</param>
    public void AnswerReady(GroupMachine machine, Func<NodeRequest, int> answer)
    {
        int kept = 0;
        long bytes = 0;
        for (int i = 0; i < _waiting.Count; i++)
        {
            PendingWatch watch = _waiting[i];
            EventOffset from = watch.Call.WatchedTo;
            bool isReady = bytes < TurnBytesMax && (from < machine.EventsFloor || machine.TryFindEvent(watch.EventId, ref from));
            watch.Call.WatchedTo = from;
            if (isReady)
                bytes += answer(watch.Call);
            else
                _waiting[kept++] = watch;
        }

        _seen = bytes < TurnBytesMax ? machine.EventsEnd : default;
        _waiting.RemoveRange(kept, _waiting.Count - kept);
    }

    /// <summary>Removes the watches that have waited long enough.</summary>
    public void TakeDue(long nowMs, List<NodeRequest> into)
    {
        int kept = 0;
        for (int i = 0; i < _waiting.Count; i++)
        {
            if (_waiting[i].UntilMs <= nowMs)
                into.Add(_waiting[i].Call);
            else
                _waiting[kept++] = _waiting[i];
        }

        _waiting.RemoveRange(kept, _waiting.Count - kept);
    }

    /// <summary>Ends all watches.</summary>
    public void Abandon(ReplyStatus status, string why)
    {
        foreach (PendingWatch watch in _waiting)
            completions.Refuse(watch.Call, status, why);
        _waiting.Clear();
    }

    private readonly record struct PendingWatch(NodeRequest Call, uint EventId, long UntilMs);
}
