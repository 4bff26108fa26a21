using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Gateway;

/// <summary>Passes one attempt of a client's call to the leader, and its reply back. Any thread.</summary>
/// <remarks>The call keeps the client's session and sequence number, and only the client retries. So a command is executed once.</remarks>
/// <param name="node">Counts the calls that the leader didn't get, or didn't answer.</param>
/// <param name="nodes">Has the connections to the other nodes.</param>
/// <param name="clock">The clock of the calls' deadlines.</param>
internal sealed class CallForwarder(ReplicatedNode node, InProcessClient nodes, IClock clock)
{
    /// <summary>Several times the results that a node keeps. Only unreleased results accumulate, and the oldest are forgotten.</summary>
    private const int CursorsMax = 4096;
    private readonly OrderedDictionary<ulong, string> _holders = [];
    private readonly Withdrawals _withdrawals = new(TimeProvider.System);

    /// <summary>The node that keeps the pages of a forwarded query; null for another cursor.</summary>
    public string? HolderOf(ulong cursor)
    {
        lock (_holders)
            return _holders.GetValueOrDefault(cursor);
    }

    /// <summary>Releases the call's payload, and completes the call later.</summary>
    public void Forward(NodeRequest call, string address) => _ = ForwardAsync(call, address);

    private async Task ForwardAsync(NodeRequest call, string address)
    {
        // The caller may be a thread of the node, which must not spend its time on opening a connection.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        ValueTask<EndpointReply> sent = SendAsync(call, address);
        call.Payload.Release();
        EndpointReply reply = await sent.ConfigureAwait(false);
        _withdrawals.Forget(call);
        if (reply.Delivery == Delivery.Answered && (call.InPages || call.Kind == RequestKind.Page))
            TrackCursor(call, reply, address);
        NodeReply answer = ReplyOf(reply, call.Kind);
        if (reply.Delivery != Delivery.Answered || reply.Status != answer.Status)
            ((IRequestSink)node).CountRefused(call, answer.Status);
        call.Complete(answer);
        reply.Body.Dispose();
    }

    private async ValueTask<EndpointReply> SendAsync(NodeRequest call, string address)
    {
        try
        {
            IClientEndpoint? leader =
                call.Kind == RequestKind.Page ? nodes.Client.EndpointAt(address) : nodes.Client.LeaderAt(address, call.Machine);
            if (leader is null)
                return EndpointReply.NotSent("its address can't be used");
            leader.Encourage();
            if (call.Kind is RequestKind.Query or RequestKind.Watch)
                return await ReadAsync(call, leader, address).ConfigureAwait(false);
            CancellationToken withdrawal = call.Kind == RequestKind.Command ? _withdrawals.Watch(call, () => call.IsAbandoned) : default;
            return await leader.SendAsync(RequestOf(call, withdrawal), CancellationToken.None).ConfigureAwait(false);
        }
        catch (OutOfMemoryException)
        {
            return EndpointReply.Lost("this node lacks memory"); // the call may be queued already
        }
    }

    /// <summary>A former leader may be frozen. A read can be repeated anywhere, so it doesn't wait to find that out.</summary>
    private async Task<EndpointReply> ReadAsync(NodeRequest call, IClientEndpoint leader, string address)
    {
        CancellationToken withdrawal = _withdrawals.Watch(call, () => call.IsAbandoned || node.IsLedElsewhere(call.Machine, address));
        Task<EndpointReply> reply = leader.SendAsync(RequestOf(call, withdrawal), CancellationToken.None).AsTask();
        await ((Task)reply).WaitAsync(withdrawal).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // A client that has given up still releases a paged result, and would take a refusal for a reason to reconnect.
        if (reply.IsCompleted || call.IsAbandoned)
            return await reply.ConfigureAwait(false);
        _ = DiscardAsync();
        return EndpointReply.Lost("another node leads");

        async Task DiscardAsync() => (await reply.ConfigureAwait(false)).Body.Dispose();
    }

    private void TrackCursor(NodeRequest call, in EndpointReply reply, string address)
    {
        lock (_holders)
        {
            // The leader keeps a result beyond its last page, which may be asked for again, until the client releases it.
            // One with further pages moves to the end, so that it isn't forgotten while it is read.
            if (call.Kind == RequestKind.Page && (call.Page == 0 || reply.Cursor != 0))
                _holders.Remove(call.Cursor);
            if (reply.Cursor != 0 && _holders.TryAdd(reply.Cursor, address) && _holders.Count > CursorsMax)
                _holders.RemoveAt(0);
        }
    }

    private ClientRequest RequestOf(NodeRequest call, CancellationToken withdrawal) => new()
    {
        Kind = (ClientCallKind)call.Kind,
        Machine = call.Machine,
        Session = call.Session,
        Sequence = call.Sequence,
        AcknowledgedUpTo = call.AcknowledgedUpTo,
        IdempotencyKey = call.IdempotencyKey,
        Consistency = call.Consistency,
        InPages = call.InPages,
        Cursor = call.Cursor,
        Page = call.Page,
        Caller = call.Caller,
        TraceParent = call.TraceParent,
        ResultSizeMax = (uint)call.ReplySizeMax,
        Payload = call.Payload.Memory,
        Withdrawal = withdrawal,
        Timeout = TimeLeft(call, graceMs: 0),
        TimeoutInQueue = TimeLeft(call, call.GraceMs),
        GraceMs = call.GraceMs,
    };

    private TimeSpan TimeLeft(NodeRequest call, int graceMs) =>
        TimeSpan.FromMilliseconds(call.DeadlineMs == long.MaxValue ? 0 : Math.Max(1, call.DeadlineMs - clock.MonotonicMs) + graceMs);

    private static NodeReply ReplyOf(EndpointReply reply, RequestKind kind) => reply switch
    {
        // Every other status would promise that the command wasn't executed.
        { Delivery: Delivery.Lost } when kind == RequestKind.Command =>
            new NodeReply { Status = ReplyStatus.OutcomeUnknown, Message = $"The leader didn't answer this node: {reply.Message}" },

        // The leader may still have the page, and clients ask for a page again only after this status.
        { Delivery: not Delivery.Answered } when kind == RequestKind.Page =>
            new NodeReply { Status = ReplyStatus.Overloaded, Message = $"The node with the page didn't answer: {reply.Message}" },
        { Delivery: not Delivery.Answered } or { Status: ReplyStatus.NotLeader or ReplyStatus.NodeStopped } =>
            new NodeReply { Status = ReplyStatus.NoLeader, Message = $"This node couldn't pass the call to the leader: {reply.Message}" },
        _ => new NodeReply
        {
            Status = reply.Status,
            Body = reply.Body.Bytes.Span,
            Index = reply.Index,
            Term = reply.Term,
            Code = reply.Code,
            Message = reply.Message,
            Group = reply.Group,
            Epoch = reply.Epoch,
            Cursor = reply.Cursor,
        },
    };
}
