using Grpc.AspNetCore.Server;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Transport.Grpc.Peers;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>Receives the calls of clients and passes them to the node.</summary>
internal sealed partial class ClientService(GrpcTransport transport, IRequestSink sink, IClock clock, ILogger<ClientService> logger)
    : StateMachinesProtocol.ServiceBase
{
    private const int AnswerAheadMsMax = 100;
    private const long FullLogIntervalMs = 60_000;
    private static readonly ClientIdentity Anonymous = new("anonymous", IsMember: false, Refusal: null);
    private long _nextFullLogMs = long.MinValue;

    public override async Task Call(
        IAsyncStreamReader<CallBatch> requests, IServerStreamWriter<WireMessage> responses, ServerCallContext context)
    {
        Admit(context);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, transport.Stopping);
        var replies = new ReplyStream(transport.Options.CallsPerStreamMax, () => sink.MemberAddresses);

        // The client sends no calls before it has received these headers. So it can distinguish calls that were never sent from calls that
        // were lost.
        await context.WriteResponseHeadersAsync(ClientProtocol.Accept(transport.Options.MaxMessageSize)).ConfigureAwait(false);
        Task writing = replies.RunAsync(responses, ending.Token);
        try
        {
            await ReadAsync(requests, replies, context, ending.Token).ConfigureAwait(false);
            replies.EndWhenAnswered();
            await writing.WaitAsync(ending.Token).ConfigureAwait(false);
        }
        catch (InvalidDataException e)
        {
            LogMalformed(logger, context.Peer, e.Message);
            throw new RpcException(new Status(StatusCode.InvalidArgument, e.Message));
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            LogEnded(logger, context.Peer, e.Message);
            throw new RpcException(new Status(StatusCode.Unavailable, "The node ended the stream."));
        }
        finally
        {
            // gRPC allows no writes after this method returns. Cancel a write that is blocked because the client doesn't read.
            replies.End();
            await ending.CancelAsync().ConfigureAwait(false);
            await writing.ConfigureAwait(false);
        }
    }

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

    private async Task ReadAsync(
        IAsyncStreamReader<CallBatch> requests, ReplyStream replies, ServerCallContext context, CancellationToken cancellationToken)
    {
        ClientIdentity caller = CallerOf(context);
        int replySizeMax = ReplySizeMax(context);
        while (await requests.MoveNext(cancellationToken).ConfigureAwait(false))
        {
            if (!Submit(requests.Current, replies, caller, replySizeMax))
                throw new RpcException(new Status(StatusCode.ResourceExhausted, "The client sends calls without reading its replies."));
        }
    }

    private bool Submit(CallBatch batch, ReplyStream replies, ClientIdentity caller, int replySizeMax)
    {
        while (batch.TryTake(out StreamCall? call))
        {
            call.Replies = replies;
            call.Caller = NameOf(caller, call);
            call.DeadlineMs = Deadline(call.TimeoutMs);
            call.ReplySizeMax = replySizeMax;
            switch (replies.Admit())
            {
                case Admission.CloseStream:
                    call.Discard();
                    batch.Discard();
                    return false;
                case Admission.Refuse:
                    call.Refuse(
                        ReplyStatus.Overloaded, $"More than {transport.Options.CallsPerStreamMax} calls of the stream are unanswered.");
                    break;
                case Admission.Submit when RefusalOf(caller, call.Kind) is { } refusal:
                    call.Refuse(ReplyStatus.AccessDenied, refusal);
                    break;
                case Admission.Submit when call.Mistake is { } mistake:
                    call.Refuse(call.MistakeStatus, mistake);
                    break;
                default:
                    sink.Submit(call);
                    break;
            }
        }

        return true;
    }

    private async Task<WireMessage> SubmitAsync(RequestKind kind, UnaryCall call, ServerCallContext context)
    {
        Admit(context);
        call.Kind = kind;
        call.TraceParent ??= context.GetHttpContext().Request.Headers.TraceParent;
        call.ReplySizeMax = ReplySizeMax(context);
        ClientIdentity caller = CallerOf(context);
        call.Caller = NameOf(caller, call);
        call.DeadlineMs = Math.Min(Deadline(call.TimeoutMs), DeadlineOfCaller(context));
        if (RefusalOf(caller, kind) is { } refusal)
            call.Refuse(ReplyStatus.AccessDenied, refusal);
        else if (call.Mistake is { } mistake)
            call.Refuse(call.MistakeStatus, mistake);
        else
            sink.Submit(call);
        return await call.Reply.WaitAsync(context.CancellationToken).ConfigureAwait(false);
    }

    /// <summary>Accepts a client's call if the number of client connections allows it: members need the others.</summary>
    /// <exception cref="RpcException">Clients have too many connections already.</exception>
    private void Admit(ServerCallContext context)
    {
        if (context.GetHttpContext().Features.Get<IPeerPortConnection>()?.TryServeClient() != false)
            return;
        long nowMs = clock.MonotonicMs;
        long nextMs = Volatile.Read(ref _nextFullLogMs);
        if (nowMs >= nextMs && Interlocked.CompareExchange(ref _nextFullLogMs, nowMs + FullLogIntervalMs, nextMs) == nextMs)
            LogFull(logger, context.Peer);
        throw new RpcException(
            new Status(StatusCode.Unavailable, "The node has the maximum number of client connections (transport.max_connections)."));
    }

    private int ReplySizeMax(ServerCallContext context) =>
        Math.Min(transport.Options.MaxMessageSize, ClientProtocol.AcceptedBy(context.RequestHeaders) ?? int.MaxValue);

    private long Deadline(ulong timeoutMs) => timeoutMs == 0 ? long.MaxValue : clock.MonotonicMs + (long)Math.Min(timeoutMs, int.MaxValue);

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

    private static ClientIdentity CallerOf(ServerCallContext context)
    {
        HttpContext http = context.GetHttpContext();
        return http.Features.Get<ClientIdentity>()
            ?? (http.User.Identity is { IsAuthenticated: true, Name: { Length: > 0 } name }
                ? new ClientIdentity(name, IsMember: false, Refusal: null)
                : Anonymous);
    }

    /// <summary>The name in the request counts only if a member of the cluster sends it, for a caller of its own.</summary>
    private static string NameOf(ClientIdentity caller, NodeRequest call) =>
        !caller.IsMember ? caller.Name : call.Caller.Length > 0 ? call.Caller : "anonymous";

    private static string? RefusalOf(ClientIdentity caller, RequestKind kind) =>
        kind is RequestKind.Command or RequestKind.OpenSession or RequestKind.CloseSession ? caller.Refusal : null;

    [LoggerMessage(
        70,
        LogLevel.Warning,
        "Closed the stream of the client at {Peer}, because it violates the client protocol: {Reason} "
            + "Check that the client has a compatible version.")]
    private static partial void LogMalformed(ILogger logger, string peer, string reason);

    [LoggerMessage(
        71,
        LogLevel.Warning,
        "Refused the client at {Peer}, because clients have the maximum number of connections. "
            + "Use one ReplicatedStateClient per process, so that its calls share a connection, or raise transport.max_connections. "
            + "This warning is logged at most once a minute.")]
    private static partial void LogFull(ILogger logger, string peer);

    [LoggerMessage(72, LogLevel.Debug, "The stream of the client at {Peer} ended: {Reason}")]
    private static partial void LogEnded(ILogger logger, string peer, string reason);
}
