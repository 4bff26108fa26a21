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

    private ValueTask<EndpointReply> SendAsync(NodeRequest call, string address)
    {
        try
        {
            IClientEndpoint? leader =
                call.Kind == RequestKind.Page ? nodes.Client.EndpointAt(address) : nodes.Client.LeaderAt(address, call.Machine);
            leader?.Encourage();
            return leader is not null
                ? leader.SendAsync(RequestOf(call), CancellationToken.None)
                : ValueTask.FromResult(EndpointReply.NotSent("its address can't be used"));
        }
        catch (OutOfMemoryException)
        {
            return ValueTask.FromResult(EndpointReply.Lost("this node lacks memory")); // the call may be queued already
        }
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

    private ClientRequest RequestOf(NodeRequest call) => new()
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
        Withdrawal = call.Kind is RequestKind.Command or RequestKind.Query ? _withdrawals.Watch(call) : default,
        Timeout = TimeSpan.FromMilliseconds(call.DeadlineMs == long.MaxValue ? 0 : Math.Max(1, call.DeadlineMs - clock.MonotonicMs)),
    };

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
