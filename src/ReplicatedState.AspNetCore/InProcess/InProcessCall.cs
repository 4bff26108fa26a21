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
    private readonly Lock _gate = new();
    private readonly PayloadSlab _own = new(new byte[OwnBytes]);
    private PendingReply? _pending;
    private EndpointReply? _earlyReply;
    private bool _isAwaited;
    private volatile bool _isCancelled;

    internal override bool IsAbandoned => _isCancelled;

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
        lock (_gate)
        {
            if (!_isAwaited)
            {
                _earlyReply = Copy(reply);
                return;
            }

            _pending?.Settle(Copy(reply));
            Recycle();
        }
    }

    private ValueTask<EndpointReply> AwaitReplyAsync(CancellationToken token)
    {
        lock (_gate)
        {
            if (_earlyReply is { } early)
            {
                Recycle();
                return new ValueTask<EndpointReply>(early);
            }

            PendingReply pending = _pending = PendingReply.Rent();
            _isAwaited = true;
            pending.Owner = this;
            pending.Watch(OnCancelled, token);
            return pending.Task;
        }
    }

    /// <summary>The node still has the call, so only its reply returns the object to the pool.</summary>
    private static void OnCancelled(object? state, CancellationToken token)
    {
        var pending = (PendingReply)state!;
        var call = (InProcessCall)pending.Owner!;
        lock (call._gate)
        {
            if (call._pending != pending)
                return;
            call._pending = null;
            call._isCancelled = true;
        }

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
        Cursor = request.Cursor;
        Page = request.Page;
        bool mayWait = request is not { Kind: ClientCallKind.Query, Consistency.Level: ConsistencyLevel.Local };
        DeadlineMs = mayWait && request.Timeout > TimeSpan.Zero
            ? clock.MonotonicMs + (long)request.Timeout.TotalMilliseconds
            : long.MaxValue;

        // A caller that cancels reuses the request's memory while the node may still read the payload.
        PayloadSlab slab = request.Payload.Length <= OwnBytes ? _own : RequestSlabs.Shared.Rent(request.Payload.Length);
        request.Payload.Span.CopyTo(slab.Bytes);
        Payload = new Payload(slab, 0, request.Payload.Length);
    }

    private void Recycle()
    {
        _pending = null;
        _earlyReply = null;
        _isAwaited = false;
        _isCancelled = false;
        ObjectPool<InProcessCall>.Return(this, PooledMax);
    }

    private static EndpointReply Copy(in NodeReply reply) => new()
    {
        Delivery = Delivery.Answered,
        Status = reply.Status,
        Body = ReplyBuffer.Copy(reply.Body),
        Index = reply.Index,
        Term = reply.Term,
        Code = reply.Code,
        Message = reply.Message,
        LeaderName = reply.LeaderName,
        LeaderAddress = reply.LeaderAddress,
        Group = reply.Group,
        Epoch = reply.Epoch,
        Cursor = reply.Cursor,
    };
}
