using ReplicatedState.Client;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>
/// One attempt of a call to the node of this process. It ends once: with the node's reply, or when the caller cancels it. Pooled.
/// </summary>
internal sealed class InProcessCall : NodeRequest
{
    private const int PooledMax = 4096;
    private const int OwnBytes = 512;
    private static readonly object Answered = new();
    private static readonly object Cancelled = new();
    private readonly PayloadSlab _own = new(new byte[OwnBytes]);
    private EndpointReply _reply;
    private CancellationToken _withdrawal;

    /// <summary>
    /// Null until the caller waits, then its <see cref="PendingReply"/>. Whoever replaces that with <see cref="Answered"/> or
    /// <see cref="Cancelled"/> settles it.
    /// </summary>
    private object? _waiter;

    internal override bool IsAbandoned => Volatile.Read(ref _waiter) == Cancelled || _withdrawal.IsCancellationRequested;

    /// <summary>Sends an attempt. If the node answers at once, as for a local query, the caller continues on its own thread.</summary>
    public static ValueTask<EndpointReply> SendAsync(in ClientRequest request, IRequestSink node, IClock clock, CancellationToken token)
    {
        InProcessCall call = ObjectPool<InProcessCall>.Take() ?? new InProcessCall();
        call.Fill(request, clock);
        node.Submit(call);
        return call.AwaitReplyAsync(token);
    }

    /// <inheritdoc/>
    public override void Complete(in NodeReply reply)
    {
        _reply = NodeReplies.Copy(reply);
        object? waiter = Interlocked.Exchange(ref _waiter, Answered);
        if (waiter is PendingReply pending)
            pending.Settle(TakeReply());
        else if (waiter == Cancelled)
            TakeReply().Body.Dispose();
    }

    private ValueTask<EndpointReply> AwaitReplyAsync(CancellationToken token)
    {
        if (Volatile.Read(ref _waiter) == Answered)
            return new ValueTask<EndpointReply>(TakeReply());
        PendingReply pending = PendingReply.Rent();
        pending.Owner = this;
        pending.Watch(OnCancelled, token);
        if (Interlocked.CompareExchange(ref _waiter, pending, null) == Answered)
            pending.Settle(TakeReply());
        else if (token.IsCancellationRequested)
            OnCancelled(pending, token); // the callback may have come too early to find the waiter
        return pending.Task;
    }

    /// <summary>The node still has the call, so only its reply returns the object to the pool.</summary>
    private static void OnCancelled(object? state, CancellationToken token)
    {
        var pending = (PendingReply)state!;
        if (Interlocked.CompareExchange(ref ((InProcessCall)pending.Owner!)._waiter, Cancelled, pending) == pending)
            pending.SettleCancelled(token);
    }

    private void Fill(in ClientRequest request, IClock clock)
    {
        Kind = (RequestKind)request.Kind;
        Machine = request.Machine;
        Session = request.Session;
        Sequence = request.Sequence;
        AcknowledgedUpTo = request.AcknowledgedUpTo;
        IdempotencyKey = request.IdempotencyKey;
        Consistency = request.Consistency;
        Caller = request.Caller ?? "anonymous";
        TraceParent = request.TraceParent;
        InPages = request.InPages;
        _withdrawal = request.Withdrawal;
        Cursor = request.Cursor;
        Page = request.Page;
        DeadlineMs = request.Timeout > TimeSpan.Zero ? clock.MonotonicMs + (long)request.Timeout.TotalMilliseconds : long.MaxValue;
        GraceMs = request.GraceMs;

        // A caller that cancels reuses the request's memory while the node may still read the payload.
        PayloadSlab slab = request.Payload.Length <= OwnBytes ? _own : RequestSlabs.Shared.Rent(request.Payload.Length);
        request.Payload.Span.CopyTo(slab.Bytes);
        Payload = new Payload(slab, 0, request.Payload.Length);
    }

    /// <summary>Returns the reply, and this object to the pool.</summary>
    private EndpointReply TakeReply()
    {
        EndpointReply reply = _reply;
        (_reply, _waiter, _withdrawal) = (default, null, default);
        ObjectPool<InProcessCall>.Return(this, PooledMax);
        return reply;
    }
}
