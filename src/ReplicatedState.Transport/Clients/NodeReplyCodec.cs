using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Transport.Clients;

/// <summary>Encodes the node's reply as the message <c>ClientReply</c> of <c>client.proto</c>.</summary>
internal static class NodeReplyCodec
{
    /// <summary>The size of the message in bytes.</summary>
    public static int Measure(ulong id, in NodeReply reply, string? members = null) =>
        ProtoWriter.SizeOfField(id)
        + ProtoWriter.SizeOfField((ulong)reply.Status)
        + ProtoWriter.SizeOfField(reply.Body.Length)
        + ProtoWriter.SizeOfField(reply.Index)
        + ProtoWriter.SizeOfField(reply.Term)
        + ProtoWriter.SizeOfField(reply.Code)
        + ProtoWriter.SizeOfField(reply.Message)
        + ProtoWriter.SizeOfField(reply.LeaderName)
        + ProtoWriter.SizeOfField(reply.LeaderAddress)
        + ProtoWriter.SizeOfField((ulong)reply.Group)
        + ProtoWriter.SizeOfField((ulong)reply.Epoch)
        + ProtoWriter.SizeOfField(reply.Cursor)
        + ProtoWriter.SizeOfField(members);

    /// <summary>Writes the message. It takes as many bytes as <see cref="Measure"/> returned.</summary>
    public static void Write(ref ProtoWriter writer, ulong id, in NodeReply reply, string? members = null)
    {
        writer.Field(1, id);
        writer.Field(2, (ulong)reply.Status);
        writer.Field(3, reply.Body);
        writer.Field(4, reply.Index);
        writer.Field(5, reply.Term);
        writer.Field(6, reply.Code);
        writer.Field(7, reply.Message);
        writer.Field(8, reply.LeaderName);
        writer.Field(9, reply.LeaderAddress);
        writer.Field(10, reply.Group);
        writer.Field(11, reply.Epoch);
        writer.Field(12, reply.Cursor);
        writer.Field(13, members);
    }
}
