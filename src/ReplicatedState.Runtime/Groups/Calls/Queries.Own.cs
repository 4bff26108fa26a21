using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

// Queries of this process that are answered without a NodeRequest: at once, or behind a QueryBarrier. Any thread.
internal sealed partial class Queries
{
    /// <summary>Answers a query. False if it has to be submitted: to wait, or to be refused.</summary>
    /// <param name="query">The encoded query.</param>
    /// <param name="consistency">Its consistency.</param>
    /// <param name="reply">The reply without its body.</param>
    /// <param name="body">The result, which the caller disposes.</param>
    public bool TryAnswerOwn(ReadOnlyMemory<byte> query, ReadConsistency consistency, out NodeReply reply, out ReplyBuffer body)
    {
        reply = default;
        body = default;
        return consistency.Level switch
        {
            ConsistencyLevel.Local => TryRunOwn(query, index: 0, out reply, out body),
            ConsistencyLevel.Session => FlawOf(consistency.Token) is null && TryRunOwn(query, consistency.Token.Index, out reply, out body),
            ConsistencyLevel.Lease => MayRunByLease(out HardState state) && TryRunOwn(query, state.Commit, out reply, out body, state.Term),
            _ => false,
        };
    }

    /// <summary>The same for a linearizable query whose barrier has passed.</summary>
    public bool TryAnswerOwn(ReadOnlyMemory<byte> query, BarrierWait wait, out NodeReply reply, out ReplyBuffer body) =>
        TryRunOwn(query, wait.Index, out reply, out body, wait: wait);

    /// <summary>Admits a query that will wait behind a barrier, until <see cref="Release"/>. False if it has to be submitted.</summary>
    public bool TryAdmitBehindBarrier(out long arrivedUs)
    {
        arrivedUs = node.Clock.MonotonicUs;
        return machine.IsQuick && !machine.IsLent && _pace.Allows(arrivedUs) && completions.TryAdmitOwn();
    }

    /// <summary>Counts a query that ends unanswered behind its barrier.</summary>
    public void CountRefused(ReplyStatus status, long arrivedUs) => completions.CountQuery(status, node.Clock.MonotonicUs - arrivedUs);

    /// <summary>Frees the place that <see cref="TryAdmitBehindBarrier"/> took.</summary>
    public void Release() => completions.ReleaseOwn();

    private bool TryRunOwn(
        ReadOnlyMemory<byte> query,
        ulong index,
        out NodeReply reply,
        out ReplyBuffer body,
        ulong? leaseTerm = null,
        BarrierWait? wait = null)
    {
        reply = default;
        body = default;
        long beganUs = node.Clock.MonotonicUs;
        if (!MayRunHere(query, beganUs) || wait?.DeadlineMs <= beganUs / 1000)
            return false;

        // The query's culture is an async-local, and no async method lies between here and the caller.
        ExecutionContext? context = ExecutionContext.Capture();
        ReplyStatus? status = machine.TryQuery(query, index, out body, out string? code, out string? message, out ulong applied);
        if (context is not null)
            ExecutionContext.Restore(context);
        if (status is not (ReplyStatus.Ok or ReplyStatus.Rejected or ReplyStatus.Failed))
            return false;
        long endedUs = node.Clock.MonotonicUs;
        _pace.Count(beganUs, endedUs - beganUs);
        Times.Count(query, status.Value, endedUs - beganUs);
        if (leaseTerm is { } term && !EndRunByLease(term, beganUs, endedUs - beganUs))
        {
            body.Dispose();
            return false;
        }

        completions.CountQuery(status.Value, endedUs - (wait?.ArrivedUs ?? beganUs));
        reply = new NodeReply
        {
            Status = status.Value,
            Code = code,
            Message = message,
            Index = applied,
            Group = group.Id.Value,
            Epoch = node.Identity.Epoch,
        };
        return true;
    }
}
