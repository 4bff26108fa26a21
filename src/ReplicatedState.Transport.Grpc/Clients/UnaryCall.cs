using Grpc.Core;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using ReplicatedState.Client.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>A unary call on its way through the node. A refusal becomes a gRPC status.</summary>
internal sealed class UnaryCall : ClientCall, IDisposable
{
    private readonly TaskCompletionSource<WireMessage> _reply = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ClientAcceptor _acceptor = null!;
    private HttpContext _request = null!;
    private object _connection = null!;
    private UnaryReplyRoom? _room;
    private bool _hasEnded;

    public static Marshaller<UnaryCall> Marshaller { get; } = new(
        (_, _) => throw new NotSupportedException("This side only receives."), Deserialize);

    /// <summary>The encoded reply, or an <see cref="RpcException"/>.</summary>
    public Task<WireMessage> Reply => _reply.Task;

    /// <summary>Cancelled when the client cancels the call or leaves.</summary>
    public CancellationToken Cancellation { get; set; }

    internal override bool IsAbandoned => Cancellation.IsCancellationRequested;

    internal override bool HasRoomForLargeResult => Budget.AdmitsCommand(UnaryReplyRoom.BytesOf(_connection));

    private ReplyBudget Budget => _acceptor.Replies;

    /// <summary>Ties the call to its request, before it is submitted.</summary>
    public void Attach(ClientAcceptor acceptor, HttpContext request)
    {
        (_acceptor, _request) = (acceptor, request);
        _connection = request.Features.Get<IConnectionItemsFeature>() ?? (object)this;
        request.Response.RegisterForDispose(this);
    }

    /// <summary>The response is written, or the caller has left. The server reuses the request afterwards.</summary>
    public void Dispose()
    {
        lock (_reply)
        {
            _room?.Dispose();
            (_room, _hasEnded) = (null, true);
        }
    }

    protected override bool HasRoomForCommand() => Budget.HasRoomForCommand(UnaryReplyRoom.BytesOf(_connection));

    protected override void Answer(in NodeReply reply)
    {
        if (reply.Status != ReplyStatus.Ok)
        {
            _reply.TrySetException(RefusalStatus.ToRpcException(reply));
            return;
        }

        // A stream always gets one page. Unary calls don't, because a connection has a hundred of them.
        if (reply.Body.Length > ClientProtocol.BatchSizeTarget && IsRepeatable(reply) && !Budget.HasRoomFor(int.MaxValue, bytesOfStream: 0))
        {
            _reply.TrySetException(RefusalStatus.TooManyReplies());
            return;
        }

        int size = NodeReplyCodec.Measure(0, reply);
        if (size > ClientProtocol.BatchSizeTarget)
            TakeRoom(size);
        WireMessage message = WireMessage.Rent(Math.Max(size, 1));
        var writer = new ProtoWriter(message.Append(size));
        NodeReplyCodec.Write(ref writer, 0, reply);
        _reply.TrySetResult(message);
    }

    private void TakeRoom(int bytes)
    {
        lock (_reply)
            _room = _hasEnded ? null : new UnaryReplyRoom(_acceptor, _request, _connection, bytes);
    }

    private static UnaryCall Deserialize(DeserializationContext context)
    {
        PayloadSlab slab = RequestReader.Copy(context.PayloadAsReadOnlySequence(), context.PayloadLength);
        try
        {
            ClientRequestFields fields = ClientRequestFields.Parse(slab.Bytes.AsSpan(0, context.PayloadLength));

            // The gRPC method determines the kind of the call. The field is only for streams.
            fields.Kind = (ulong)RequestKind.Command;
            var call = new UnaryCall();
            call.Fill(fields, slab, offset: 0);
            return call;
        }
        catch (InvalidDataException malformed)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, malformed.Message));
        }
        finally
        {
            slab.Release();
        }
    }
}
