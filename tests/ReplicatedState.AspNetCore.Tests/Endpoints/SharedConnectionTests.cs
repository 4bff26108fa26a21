using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Client.Wire;
using ReplicatedState.Integration;
using ReplicatedState.Protocol.Client.V1;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Grpc;
using ClientRequest = ReplicatedState.Protocol.Client.V1.ClientRequest;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>A proxy puts the streams of many callers on one connection.</summary>
public sealed class SharedConnectionTests
{
    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);
    private static readonly Method<byte[], byte[]> Call = new(MethodType.DuplexStreaming, ClientProtocol.ServiceName, "Call", Bytes, Bytes);

    [Fact]
    public async Task Streams_that_wait_for_room_hold_up_no_other_stream_of_their_connection()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        using var channel = GrpcChannel.ForAddress($"http://{node.PeerAddress}");
        using var end = new CancellationTokenSource(Eventually.Patience);

        // Each of these takes the whole budget for a second.
        ArrivalBudget arrivals = node.Get<GrpcTransport>().Shared.Arrivals;
        for (int i = 0; i < 2 * Eventually.Patience.TotalSeconds; i++)
            _ = arrivals.EnterAsync(long.MaxValue, end.Token).AsTask();

        byte[] nearlyAWindow = Batch(MemoryLimit.OfThisProcess.StreamWindowBytes - 1024);
        for (int i = 0; i < 8; i++)
            await Open().RequestStream.WriteAsync(nearlyAWindow);
        AsyncDuplexStreamingCall<byte[], byte[]> other = Open();
        await other.RequestStream.WriteAsync(Batch(60_000));

        Assert.True(await other.ResponseStream.MoveNext());
        await end.CancelAsync();

        AsyncDuplexStreamingCall<byte[], byte[]> Open() =>
            channel.CreateCallInvoker().AsyncDuplexStreamingCall(Call, null, new CallOptions(cancellationToken: end.Token));
    }

    private static byte[] Batch(int bytes) =>
        new RequestBatch { Requests = { new ClientRequest { Id = 1, Payload = ByteString.CopyFrom(new byte[bytes]) } } }.ToByteArray();
}
