using System.Buffers;
using Grpc.Core;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Grpc;

/// <summary>Moves encoded messages to and from gRPC's buffers.</summary>
internal static class MessageMarshallers
{
    /// <summary>For messages that stay with their sender.</summary>
    public static Marshaller<IOutgoingMessage> Outgoing { get; } =
        new(Serialize, static _ => throw new NotSupportedException("This side only sends."));

    /// <summary>For messages that change hands: a sent one is disposed here, and a received one by its reader.</summary>
    public static Marshaller<WireMessage> Owned { get; } =
        new(SerializeLast, static context => WireMessage.Copy(context.PayloadAsReadOnlySequence()));

    private static void Serialize<TMessage>(TMessage message, SerializationContext context)
        where TMessage : IOutgoingMessage
    {
        int length = message.Length;
        context.SetPayloadLength(length);
        IBufferWriter<byte> output = context.GetBufferWriter();
        message.WriteTo(output.GetSpan(length));
        output.Advance(length);
        context.Complete();
    }

    private static void SerializeLast(WireMessage message, SerializationContext context)
    {
        using (message)
            Serialize(message, context);
    }
}
