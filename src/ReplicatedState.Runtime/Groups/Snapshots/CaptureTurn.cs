namespace ReplicatedState.Runtime.Groups;

/// <summary>Lets a node capture the state of one group at a time, because each capture takes memory and a processor. Any thread.</summary>
/// <remarks>Groups get the turn in the order of their first attempts. Busy ones try more often, and would starve the others.</remarks>
/// <param name="patienceMs">
/// How long a free turn waits for the next group, whose machine may hang. Then any group takes it. The late one loses its place, but is
/// awaited twice as long the next time.
/// </param>
internal sealed class CaptureTurn(long patienceMs)
{
    private const int MissesMax = 8;
    private readonly Lock _gate = new();
    private readonly LinkedList<Ticket> _waiting = [];
    private Ticket? _holder;
    private long _calledAtMs;

    /// <summary>Takes the turn; false if another group has it, or comes first. The group is then woken when it is next.</summary>
    public bool TryTake(Ticket ticket, long nowMs)
    {
        lock (_gate)
        {
            if (ticket.Place.List is null)
                _waiting.AddLast(ticket.Place);
            if (_holder is not null)
                return false;
            if (_waiting.First!.Value is var next && next != ticket)
            {
                if (nowMs - _calledAtMs < patienceMs << next.Misses)
                    return false;
                next.Misses = Math.Min(next.Misses + 1, MissesMax);
                _waiting.RemoveFirst();
            }

            _waiting.Remove(ticket.Place);
            (_holder, ticket.Misses) = (ticket, 0);
            return true;
        }
    }

    /// <summary>Gives back the turn or the place in the queue, if the group has one.</summary>
    public void Release(Ticket ticket, long nowMs)
    {
        lock (_gate)
        {
            bool wasAwaited = _holder == ticket || (_holder is null && _waiting.First == ticket.Place);
            if (ticket.Place.List is not null)
                _waiting.Remove(ticket.Place);
            if (wasAwaited)
                CallNext(nowMs);
        }
    }

    private void CallNext(long nowMs)
    {
        (_holder, _calledAtMs) = (null, nowMs);
        _waiting.First?.Value.Wake();
    }

    /// <summary>Stands for one group.</summary>
    internal sealed class Ticket(Action wake)
    {
        /// <summary>Makes the group try again. It runs under the lock, so it may only post mail.</summary>
        public Action Wake => wake;

        public LinkedListNode<Ticket> Place => field ??= new(this);

        /// <summary>How often in a row the group came too late.</summary>
        public int Misses { get; set; }
    }
}
