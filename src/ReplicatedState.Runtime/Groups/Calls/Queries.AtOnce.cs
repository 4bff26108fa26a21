using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Cursors;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Groups;

// Queries that run on their caller's thread. If the machine is busy, they go to the shard, where they can be cancelled.
internal sealed partial class Queries
{
    private readonly CallerPace _pace = new();

    /// <summary>
    /// Answers or refuses a query for which the current state is recent enough. False if the shard has to handle it. Any thread.
    /// </summary>
    public bool TryAnswerAtOnce(NodeRequest query)
    {
        switch (query.Consistency.Level)
        {
            case ConsistencyLevel.Local:
                return TryAnswerFrom(index: 0, query);
            case ConsistencyLevel.Lease:
                return TryAnswerByPublishedLease(query);
            case ConsistencyLevel.Session when FlawOf(query.Consistency.Token) is { } flaw:
                completions.Refuse(query, ReplyStatus.InvalidConsistency, flaw);
                return true;
            case ConsistencyLevel.Session:
                return TryAnswerFrom(query.Consistency.Token.Index, query);
            default:
                return false;
        }
    }

    private bool TryAnswerFrom(ulong index, NodeRequest query)
    {
        using FrameBuffer body = FrameBuffer.Rent();
        if (!TryRunFrom(index, query, body, out NodeReply reply, out PagedResult? rest))
            return false;
        _pace.Count(query.ArrivedUs, node.Clock.MonotonicUs - query.ArrivedUs);
        Reply(query, reply, rest);
        return true;
    }

    /// <summary>The lease is checked before and after the query, as on the shard. In all other cases the shard decides.</summary>
    private bool TryAnswerByPublishedLease(NodeRequest query)
    {
        if (query.InPages || !MayRunByLease(out HardState before))
            return false;
        using FrameBuffer body = FrameBuffer.Rent();
        if (!TryRunFrom(before.Commit, query, body, out NodeReply reply, out _))
            return false;

        long tookUs = node.Clock.MonotonicUs - query.ArrivedUs;
        _pace.Count(query.ArrivedUs, tookUs);
        if (!EndRunByLease(before.Term, query.ArrivedUs, tookUs))
            return false;
        Reply(query, reply, null);
        return true;
    }

    private bool MayRunByLease(out HardState state)
    {
        state = default;
        return node.Options.Advanced.ReadIndex && machine.HasQuickQueries && !machine.IsLent && lease.Holds(out state);
    }

    /// <summary>Returns whether the lease of a term still covers a query that has run.</summary>
    private bool EndRunByLease(ulong term, long beganUs, long tookUs)
    {
        // The machine has passed its probation, so one slow query is enough.
        if (tookUs >= node.Options.Raft.TickMs * 1000L && _pace.Allows(beganUs + tookUs))
            _pace.PauseBriefly(beganUs, tookUs);
        return lease.Holds(out HardState after) && after.Term == term;
    }

    /// <summary>Runs a query if the machine is free, and has applied an index.</summary>
    private bool TryRunFrom(ulong index, NodeRequest query, FrameBuffer body, out NodeReply reply, out PagedResult? rest)
    {
        reply = default;
        rest = null;
        if (!MayRunHere(query.Payload.Memory, query.ArrivedUs))
            return false;
        if (query.InPages
            || IsGivenUp(query)
            || machine.TryQueryConcurrently(query.Payload.Memory, index, body, out string? code, out string? message, out ulong applied)
                is not { } status)
        {
            using MachineHold hold = machine.TryHold();
            if (hold.IsBusy || !machine.HasApplied(index))
                return false;
            status = Run(query, body, out code, out message, out applied, out rest);
        }
        else
        {
            Times.Count(query.Payload.Memory, status, node.Clock.MonotonicUs - query.ArrivedUs);
        }

        reply = new NodeReply { Status = status, Body = body.Written.Span, Code = code, Message = message, Index = applied };
        return true;
    }

    /// <summary>The pace knows a machine whose queries are all slow, and the times know a rare report among quick ones.</summary>
    private bool MayRunHere(ReadOnlyMemory<byte> query, long nowUs) => _pace.Allows(nowUs) && !Times.IsLong(query);

    private string? FlawOf(SessionToken token)
    {
        if (token.IsEmpty)
            return null;
        if (token.Group != group.Id.Value)
            return $"The session token {token} is of group {token.Group}, and the query asks group {group.Id} ('{group.Name}').";
        uint epoch = node.Identity.Epoch;
        return token.Epoch == epoch
            ? null
            : $"The session token {token} is of epoch {token.Epoch}, and this node's is {epoch}: the cluster was restored or "
                + "recovered by force, and what the session has seen may be gone. Begin a new session.";
    }
}
