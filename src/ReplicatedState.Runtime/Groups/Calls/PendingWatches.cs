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
    /// <summary>Every watch gets its own copy of an event. A turn copies about this much of a type, so that heartbeats go on.</summary>
    private const long TurnBytesMax = 4 * 1024 * 1024;

    /// <summary>By the id of the event's type, so that an event costs the watches of other types nothing.</summary>
    private readonly Dictionary<uint, WatchList> _lists = [];

    private EventOffset _seen;

    /// <summary>The number of waiting watches.</summary>
    public int Count { get; private set; }

    /// <summary>Whether events have been emitted since the watches were last checked.</summary>
    public bool HasNews(GroupMachine machine) => Count > 0 && machine.EventsEnd != _seen;

    /// <summary>Adds a watch.</summary>
    /// <param name="call">The call.</param>
    /// <param name="watch">Which of the machine's events, and from which position on.</param>
    /// <param name="untilMs">When it stops waiting.</param>
    /// <param name="isChecked">Whether it is known to have no event yet.</param>
    public void Add(NodeRequest call, in EventRequest watch, long untilMs, bool isChecked)
    {
        if (!_lists.TryGetValue(watch.EventId, out WatchList? list))
            _lists.Add(watch.EventId, list = new WatchList());
        if (list.Watches.Count == 0 || !isChecked)
        {
            list.ForgetCheck();
            _seen = default;
        }

        call.WatchedTo = watch.From.Offset;
        list.Watches.Add((call, untilMs));
        Count++;
    }

    /// <summary>Ends the watches whose event has been emitted, or is no longer kept. Some may be left for the next turn.</summary>
    /// <param name="machine">The machine with the events.</param>
    /// <param name="answer">Completes a watch, and returns the size of the reply.</param>
    public void AnswerReady(GroupMachine machine, Func<NodeRequest, int> answer)
    {
        bool isComplete = true;
        foreach ((uint eventId, WatchList list) in _lists)
        {
            if (list.CheckedTo is { } checkedTo)
            {
                bool hasEvent = IsReady(machine, eventId, ref checkedTo);
                list.CheckedTo = checkedTo; // so that no watch scans the events before it again
                if (!hasEvent)
                    continue;
            }

            list.ForgetCheck();
            long bytes = 0;
            int kept = 0;
            for (int i = 0; i < list.Watches.Count; i++)
            {
                NodeRequest call = list.Watches[i].Call;
                EventOffset from = call.WatchedTo;
                bool isReady = bytes < TurnBytesMax && IsReady(machine, eventId, ref from);
                call.WatchedTo = from;
                if (isReady)
                    bytes += answer(call);
                else
                    list.Watches[kept++] = list.Watches[i];
            }

            Truncate(list, kept);
            list.CheckedTo = bytes < TurnBytesMax ? machine.EventsEnd : null;
            isComplete &= bytes < TurnBytesMax;
        }

        _seen = isComplete ? machine.EventsEnd : default;
    }

    /// <summary>Removes the watches that have waited long enough, and ends those that nobody waits for.</summary>
    public void TakeDue(long nowMs, List<NodeRequest> into)
    {
        foreach ((uint eventId, WatchList list) in _lists)
        {
            int kept = 0;
            for (int i = 0; i < list.Watches.Count; i++)
            {
                if (list.Watches[i].Call.IsAbandoned)
                    completions.Refuse(list.Watches[i].Call, ReplyStatus.DeadlineExceeded, "The caller stopped watching.");
                else if (list.Watches[i].UntilMs <= nowMs)
                    into.Add(list.Advance(list.Watches[i].Call));
                else
                    list.Watches[kept++] = list.Watches[i];
            }

            Truncate(list, kept);
            if (kept == 0)
                _lists.Remove(eventId);
        }
    }

    /// <summary>Ends all watches.</summary>
    public void Abandon(ReplyStatus status, string why)
    {
        foreach (WatchList list in _lists.Values)
        {
            foreach ((NodeRequest call, _) in list.Watches)
                completions.Refuse(call, status, why);
        }

        _lists.Clear();
        Count = 0;
    }

    private static bool IsReady(GroupMachine machine, uint eventId, ref EventOffset from) =>
        from < machine.EventsFloor || machine.TryFindEvent(eventId, ref from);

    private void Truncate(WatchList list, int kept)
    {
        Count -= list.Watches.Count - kept;
        list.Watches.RemoveRange(kept, list.Watches.Count - kept);
    }

    private sealed class WatchList
    {
        public List<(NodeRequest Call, long UntilMs)> Watches { get; } = [];

        /// <summary>None of the watches has an event before this offset; null if that isn't known.</summary>
        public EventOffset? CheckedTo { get; set; }

        /// <summary>Moves a watch past the events of other types, which the machine may drop while the watch waits.</summary>
        public NodeRequest Advance(NodeRequest call)
        {
            if (CheckedTo is { } checkedTo && checkedTo > call.WatchedTo)
                call.WatchedTo = checkedTo;
            return call;
        }

        public void ForgetCheck()
        {
            for (int i = 0; CheckedTo is not null && i < Watches.Count; i++)
                Advance(Watches[i].Call);
            CheckedTo = null;
        }
    }
}
