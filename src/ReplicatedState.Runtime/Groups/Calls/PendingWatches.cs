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

    /// <summary>Adds a watch of an event type, from its <see cref="NodeRequest.WatchedTo"/> on. It waits until a time at most.</summary>
    public void Add(NodeRequest call, uint eventId, long untilMs)
    {
        if (!_lists.TryGetValue(eventId, out WatchList? list))
            _lists.Add(eventId, list = new WatchList());
        list.Watches.Add((call, untilMs));
        _seen = default;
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
            if (list.Checked > 0 && IsReady(machine, eventId, list.CheckedTo))
                list.ForgetCheck();

            int next = list.Checked;
            try
            {
                for (long bytes = 0; next < list.Watches.Count && bytes < TurnBytesMax; next++)
                {
                    NodeRequest call = list.Watches[next].Call;
                    if (IsReady(machine, eventId, call.WatchedTo))
                        bytes += answer(call);
                    else
                        list.Watches[list.Checked++] = list.Watches[next];
                }
            }
            finally
            {
                Remove(list, list.Checked, next); // if a reply lacks memory, the stopping node must not end the earlier ones twice
            }

            isComplete &= list.Checked == list.Watches.Count;
            list.CheckedTo = machine.EventsEnd;
        }

        _seen = isComplete ? machine.EventsEnd : default;
    }

    /// <summary>Removes the watches that have waited long enough, and ends those that nobody waits for.</summary>
    public void TakeDue(long nowMs, List<NodeRequest> into)
    {
        foreach ((uint eventId, WatchList list) in _lists)
        {
            (int kept, int keptChecked) = (0, 0);
            for (int i = 0; i < list.Watches.Count; i++)
            {
                if (list.Watches[i].Call.IsAbandoned)
                    completions.Refuse(list.Watches[i].Call, ReplyStatus.DeadlineExceeded, "The caller stopped watching.");
                else if (list.Watches[i].UntilMs <= nowMs)
                    into.Add(list.Advance(i));
                else
                    list.Watches[kept++] = list.Watches[i];
                if (i < list.Checked)
                    keptChecked = kept;
            }

            list.Checked = keptChecked;
            Remove(list, kept, list.Watches.Count);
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

    private static bool IsReady(GroupMachine machine, uint eventId, EventOffset from) =>
        machine.MayHaveDroppedEvent(eventId, from) || machine.HasEvent(eventId, from);

    private void Remove(WatchList list, int from, int to)
    {
        Count -= to - from;
        list.Watches.RemoveRange(from, to - from);
    }

    private sealed class WatchList
    {
        public List<(NodeRequest Call, long UntilMs)> Watches { get; } = [];

        /// <summary>So many of the first watches have no event before <see cref="CheckedTo"/>. One lookup checks all of these.</summary>
        public int Checked { get; set; }

        public EventOffset CheckedTo { get; set; }

        /// <summary>Moves a checked watch past the events of other types, which the machine may drop while the watch waits.</summary>
        public NodeRequest Advance(int at)
        {
            NodeRequest call = Watches[at].Call;
            if (at < Checked && CheckedTo > call.WatchedTo)
                call.WatchedTo = CheckedTo;
            return call;
        }

        public void ForgetCheck()
        {
            for (int at = 0; at < Checked; at++)
                Advance(at);
            Checked = 0;
        }
    }
}
