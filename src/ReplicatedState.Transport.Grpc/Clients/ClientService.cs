using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>Receives the calls of clients and passes them to the node.</summary>
internal sealed class ClientService(GrpcTransport transport, IRequestSink sink, IClock clock, ILogger<ClientService> logger)
    : StateMachinesProtocol.ServiceBase
{
    private const int AnswerAheadMsMax = 100;
    private readonly ClientAcceptor _acceptor = new(transport.Shared, sink, clock, logger);

    public override Task Call(
        IAsyncStreamReader<GrpcAcceptedStream> requests, IServerStreamWriter<IOutgoingMessage> responses, ServerCallContext context) =>
        new GrpcAcceptedStream(requests, responses, context)
            .ServeAsync(transport, _acceptor.ServeAsync, ClientAcceptor.MayUpgrade(context.GetHttpContext()));

    public override Task<WireMessage> Apply(UnaryCall request, ServerCallContext context) =>
        SubmitAsync(RequestKind.Command, request, context);

    public override Task<WireMessage> Read(UnaryCall request, ServerCallContext context) =>
        SubmitAsync(request.Cursor == 0 ? RequestKind.Query : RequestKind.Page, request, context);

    public override Task<WireMessage> Watch(UnaryCall request, ServerCallContext context) =>
        SubmitAsync(RequestKind.Watch, request, context);

    public override Task<WireMessage> OpenSession(UnaryCall request, ServerCallContext context) =>
        SubmitAsync(RequestKind.OpenSession, request, context);

    public override Task<WireMessage> CloseSession(UnaryCall request, ServerCallContext context) =>
        SubmitAsync(RequestKind.CloseSession, request, context);

    private Task<WireMessage> SubmitAsync(RequestKind kind, UnaryCall call, ServerCallContext context)
    {
        HttpContext request = context.GetHttpContext();
        UnaryRequest.EndArrival(request);
        if (!_acceptor.TryAdmit(request))
            throw RefusalStatus.TooManyClients();
        call.Kind = kind;
        call.TraceParent ??= request.Request.Headers.TraceParent;
        call.ReplySizeMax = _acceptor.ReplySizeMax(request);
        call.DeadlineMs = DeadlineOfCaller(context);
        call.Cancellation = context.CancellationToken;
        call.Attach(_acceptor, request);
        call.Submit(_acceptor.SinkFor(request), ClientIdentity.Of(request), clock.MonotonicMs);
        return call.Reply.WaitAsync(context.CancellationToken);
    }

    /// <summary>
    /// At its deadline, gRPC ends a call with a status that doesn't tell whether the command was executed. The node uses a slightly earlier
    /// deadline, so that its own answer does.
    /// </summary>
    private long DeadlineOfCaller(ServerCallContext context)
    {
        if (context.Deadline == DateTime.MaxValue)
            return long.MaxValue;
        double leftMs = Math.Max(
            0, (context.Deadline - DateTimeOffset.FromUnixTimeMilliseconds(clock.WallMs).UtcDateTime).TotalMilliseconds);
        return clock.MonotonicMs + (long)Math.Min(leftMs - Math.Min(leftMs / 5, AnswerAheadMsMax), int.MaxValue);
    }
}
