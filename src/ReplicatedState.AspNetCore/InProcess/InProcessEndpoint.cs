using ReplicatedState.Client;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>The node of this process as a client endpoint, without a network or a second encoding in between.</summary>
internal sealed class InProcessEndpoint(string address, IRequestSink node, IClock clock) : IClientEndpoint
{
    /// <inheritdoc/>
    public string Address => address;

    /// <inheritdoc/>
    public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var call = new InProcessCall
        {
            Kind = (RequestKind)request.Kind,
            Machine = request.Machine,
            Session = request.Session,
            Sequence = request.Sequence,
            AcknowledgedUpTo = request.AcknowledgedUpTo,
            IdempotencyKey = request.IdempotencyKey,
            Consistency = request.Consistency,
            Caller = request.Caller ?? "anonymous",
            TraceParent = request.TraceParent,
            InPages = request.InPages,
            Cursor = request.Cursor,
            Page = request.Page,
            Payload = Copy(request.Payload.Span),
            DeadlineMs = request.Timeout > TimeSpan.Zero ? clock.MonotonicMs + (long)request.Timeout.TotalMilliseconds : long.MaxValue,
        };
        ValueTask<EndpointReply> reply = call.Task;
        call.Watch(cancellationToken);
        node.Submit(call);
        return reply;
    }

    /// <summary>Copies the payload, because the caller reuses the request's memory after this call. The node releases the copy.</summary>
    private static Payload Copy(ReadOnlySpan<byte> bytes)
    {
        PayloadSlab slab = RequestSlabs.Shared.Rent(bytes.Length);
        bytes.CopyTo(slab.Bytes);
        return new Payload(slab, 0, bytes.Length);
    }

    /// <inheritdoc/>
    public void Encourage()
    {
        // There is no connection that could fail, and so no backoff to end.
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
