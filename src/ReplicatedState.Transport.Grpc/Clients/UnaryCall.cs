using Grpc.Core;
using ReplicatedState.Client.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Clients;

namespace ReplicatedState.Transport.Grpc.Clients;

/// <summary>A unary call on its way through the node. A refusal becomes a gRPC status.</summary>
internal sealed class UnaryCall : ClientCall
{
    private readonly TaskCompletionSource<WireMessage> _reply = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static Marshaller<UnaryCall> Marshaller { get; } = new(
        (_, _) => throw new NotSupportedException("This side only receives."), Deserialize);

    /// <summary>The encoded reply, or an <see cref="RpcException"/>.</summary>
    public Task<WireMessage> Reply => _reply.Task;

    /// <summary>Cancelled when the client cancels the call or leaves.</summary>
    public CancellationToken Cancellation { get; set; }

    /// <summary>Counts a large reply. Set before the call is submitted.</summary>
    public UnaryReplyRoom Room { get; set; } = null!;

    internal override bool IsAbandoned => Cancellation.IsCancellationRequested;

    protected override void Answer(in NodeReply reply)
    {
        if (reply.Status != ReplyStatus.Ok)
        {
            _reply.TrySetException(RefusalStatus.ToRpcException(reply));
            return;
        }

        if (IsRepeatable(reply) && !Room.HasRoomFor(reply.Body.Length))
        {
            _reply.TrySetException(RefusalStatus.TooManyReplies());
            return;
        }

        int size = NodeReplyCodec.Measure(0, reply);
        if (size > ClientProtocol.BatchSizeTarget)
            Room.Take(size);
        WireMessage message = WireMessage.Rent(Math.Max(size, 1));
        var writer = new ProtoWriter(message.Append(size));
        NodeReplyCodec.Write(ref writer, 0, reply);
        _reply.TrySetResult(message);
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
