using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

// Queries of this process that are answered without a NodeRequest: local ones, and linearizable ones behind a QueryBarrier. Any thread.
internal sealed partial class Queries
{
    /// <summary>Answers a query. False if it has to be submitted: to wait, or because the machine refuses it.</summary>
    /// <param name="query">The encoded query.</param>
    /// <param name="wait">Null for a local query.</param>
    /// <param name="reply">The reply without its body.</param>
    /// <param name="body">The result, which the caller disposes.</param>
    public bool TryAnswerOwn(ReadOnlyMemory<byte> query, BarrierWait? wait, out NodeReply reply, out ReplyBuffer body)
    {
        reply = default;
        body = default;
        long beganUs = node.Clock.MonotonicUs;
        if (!_pace.Allows(beganUs) || wait?.DeadlineMs <= beganUs / 1000)
            return false;

        // The query's culture is an async-local, and no async method lies between here and the caller.
        ExecutionContext? context = ExecutionContext.Capture();
        ReplyStatus? status = machine.TryQuery(query, wait?.Index ?? 0, out body, out string? code, out string? message, out ulong applied);
        if (context is not null)
            ExecutionContext.Restore(context);
        if (status is not (ReplyStatus.Ok or ReplyStatus.Rejected or ReplyStatus.Failed))
            return false;
        long endedUs = node.Clock.MonotonicUs;
        _pace.Count(beganUs, endedUs - beganUs);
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
}
