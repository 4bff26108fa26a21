using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The calls whose entries were appended but not applied yet, by index and term. Owned by the shard.</summary>
/// <remarks>
/// The entry that is applied at a call's index decides. With the same term, the call was executed; with another term, it never will be.
/// Losing leadership decides nothing, because the next leader may have the entry. If no entry is ever seen to be applied there, the call
/// ends with an unknown outcome.
/// </remarks>
internal sealed class ProposalWaiters(Completions completions)
{
    /// <summary>A call that waits this long may be retried. Quicker ones never enter the table, so it costs them nothing.</summary>
    private const long SlowMs = 1000;

    private readonly Dictionary<CallIdentity, long> _slowPlaces = [];
    private Waiter[] _ring = new Waiter[BurstEnd.KeptItems];
    private long _removed;
    private int _head;
    private int _count;

    /// <summary>The number of waiting calls. A call that has expired counts until its index is applied.</summary>
    public int Count => _count;

    /// <summary>Grows the table before calls are added. After a failure among them, some would be ended twice.</summary>
    public void MakeRoomFor(int calls)
    {
        while (_count + calls > _ring.Length)
            Resize(2 * _ring.Length);
    }

    /// <summary>Adds the call whose entry was appended last, after <see cref="MakeRoomFor"/>.</summary>
    public void Add(ulong index, ulong term, NodeRequest request)
    {
        EndFrom(index);
        Invariant.Holds(_count < _ring.Length, "room is made before calls are added");
        At(_count++) = new Waiter(index, term, request);
    }

    /// <summary>
    /// Ends the calls at and above an index, whose entries were truncated. Their outcome is unknown, because other nodes may have them.
    /// </summary>
    public void EndFrom(ulong index)
    {
        while (_count > 0 && At(_count - 1).Index >= index)
        {
            ref Waiter overtaken = ref At(--_count);
            if (overtaken.Request is { } unknown)
                completions.OutcomeUnknown(
                    unknown, "Another leader took over before the command was committed; whether it will be executed is not known.");
            Forget(ref overtaken);
        }
    }

    /// <summary>
    /// Lets a retry wait for the entry of an earlier attempt in this term. Another entry would only lengthen the backlog that made the
    /// attempt time out. False if there is no such entry.
    /// </summary>
    public bool TryJoin(NodeRequest retry, ulong term)
    {
        if (_slowPlaces.Count == 0 || CallIdentity.Of(retry) is not { } identity || !_slowPlaces.TryGetValue(identity, out long place))
            return false;
        ref Waiter waiter = ref At((int)(place - _removed));

        // A session's client has given up the earlier attempt, but two callers may wait with the same key.
        if (waiter.Term != term || (!waiter.IsOverdue && identity.Session == 0))
            return false;
        if (waiter.Request is { } earlier)
            completions.OutcomeUnknown(earlier, "A later attempt of the command took the place of this one.");
        (waiter.Request, waiter.IsOverdue) = (retry, false);
        return true;
    }

    /// <summary>Completes the call, if any, that waits for the entry that was just applied.</summary>
    public void OnApplied(ulong index, ulong term, in NodeReply reply)
    {
        while (_count > 0 && At(0).Index <= index)
        {
            ref Waiter waiter = ref At(0);
            if (waiter.Request is { } request)
            {
                if (waiter.Index == index && waiter.Term == term)
                    completions.Complete(request, reply);
                else if (waiter.Index == index)
                    completions.NotLeader(request);
                else
                    completions.OutcomeUnknown(request, "The log was replaced before the command's entry was seen to be applied.");
            }

            RemoveFirst();
        }
    }

    /// <summary>Ends the calls up to the index of an installed snapshot: it can't be told any more whether they were executed.</summary>
    public void OnSnapshotInstalled(ulong through)
    {
        while (_count > 0 && At(0).Index <= through)
        {
            if (At(0).Request is { } request)
                completions.OutcomeUnknown(request, "A snapshot replaced the state before the command's entry was seen to be applied.");
            RemoveFirst();
        }
    }

    /// <summary>Ends the calls whose deadline and grace have passed. Their entries may still be applied.</summary>
    /// <remarks>If an entry is applied while no call waits for it, a result that is too large to be kept is lost.</remarks>
    public void ExpireAt(long nowMs)
    {
        for (int i = 0; i < _count; i++)
        {
            ref Waiter waiter = ref At(i);
            if (waiter.Request is not { } request)
                continue;
            waiter.IsOverdue = request.DeadlineMs <= nowMs;
            bool isSlow = waiter.IsOverdue || nowMs - (waiter.FirstSeenMs ??= nowMs) >= SlowMs;
            if (isSlow && waiter.Identity is null && CallIdentity.Of(request) is { } identity)
                waiter.Identity = _slowPlaces.TryAdd(identity, _removed + i) ? identity : null;
            if (!waiter.IsOverdue || (nowMs - request.DeadlineMs < request.GraceMs && !request.IsAbandoned))
                continue;
            waiter.Request = null;
            completions.OutcomeUnknown(request, "The deadline passed while the command was being replicated.");
        }
    }

    /// <summary>Ends all calls.</summary>
    public void Abandon(string why)
    {
        for (; _count > 0; RemoveFirst())
        {
            if (At(0).Request is { } request)
                completions.OutcomeUnknown(request, why);
        }
    }

    /// <summary>Frees the room that a burst has left, unless many calls wait.</summary>
    public void TrimExcess()
    {
        if (_count > BurstEnd.KeptItems / 2 || _ring.Length == BurstEnd.KeptItems)
            return;
        Resize(BurstEnd.KeptItems);
        _slowPlaces.TrimExcess();
    }

    private void RemoveFirst()
    {
        Forget(ref At(0));
        _removed++;
        _head = (_head + 1) & (_ring.Length - 1);
        _count--;
    }

    private void Forget(ref Waiter waiter)
    {
        if (waiter.Identity is { } identity)
            _slowPlaces.Remove(identity);
        waiter = default;
    }

    private void Resize(int length)
    {
        var resized = new Waiter[length];
        for (int i = 0; i < _count; i++)
            resized[i] = At(i);
        _ring = resized;
        _head = 0;
    }

    private ref Waiter At(int position) => ref _ring[(_head + position) & (_ring.Length - 1)];

    private struct Waiter(ulong index, ulong term, NodeRequest request)
    {
        public readonly ulong Index = index;
        public readonly ulong Term = term;
        public NodeRequest? Request = request;
        public bool IsOverdue;
        public long? FirstSeenMs;
        public CallIdentity? Identity;
    }
}
