using System.Buffers;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Grpc;

public sealed class NamedMembersTests
{
    [Theory]
    [InlineData(ReplyStatus.Ok, 7, 4096, true)]
    [InlineData(ReplyStatus.Rejected, 7, 0, true)]
    [InlineData(ReplyStatus.Ok, 7, 4097, false)]
    [InlineData(ReplyStatus.Ok, 0, 0, false)]
    [InlineData(ReplyStatus.NoLeader, 7, 0, false)]
    public void Only_a_result_that_would_have_named_a_change_confirms_the_members(ReplyStatus status, ulong index, int bytes, bool confirms)
    {
        List<bool> reports = [];
        using var stream = new CallStream(new FakeTimeProvider(), 1 << 20, static _ => { }, named => reports.Add(named.IsConfirmed));

        Receive(stream, ReplyStatus.NoLeader, index: 0, body: [], members: "a:1,b:1"u8);
        Receive(stream, status, index, new byte[bytes], members: []);
        Receive(stream, status, index, new byte[bytes], members: []);

        Assert.Equal(confirms ? [false, true] : [false], reports);
    }

    private static void Receive(CallStream stream, ReplyStatus status, ulong index, ReadOnlySpan<byte> body, ReadOnlySpan<byte> members)
    {
        int size = ProtoWriter.SizeOfField((ulong)status) + ProtoWriter.SizeOfField(index)
            + ProtoWriter.SizeOfField(body.Length) + ProtoWriter.SizeOfField(members.Length);
        byte[] bytes = new byte[ProtoWriter.SizeOfFrame(size)];
        var writer = new ProtoWriter(bytes);
        writer.Frame(ClientProtocol.BatchItem, size);
        writer.Field(2, (ulong)status);
        writer.Field(3, body);
        writer.Field(4, index);
        writer.Field(13, members);
        ((IMessageReceiver)stream).OnMessage(new ReadOnlySequence<byte>(bytes));
    }
}
