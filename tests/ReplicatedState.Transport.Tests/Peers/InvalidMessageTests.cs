using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using ReplicatedState.Protocol.Peer.V1;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

/// <summary>Invalid messages to the peer service, and messages of the protobuf library's encoder.</summary>
public sealed class InvalidMessageTests
{
    private static readonly Method<byte[], byte[]> Control = new(
        MethodType.DuplexStreaming,
        "replicatedstate.peer.v1.Peer",
        "Control",
        Marshallers.Create(bytes => bytes, bytes => bytes),
        Marshallers.Create(bytes => bytes, bytes => bytes));

    [Fact]
    public async Task Random_bytes_only_end_their_stream_with_a_status()
    {
        var receiver = new RecordingReceiver();
        await using NodeHost host = await NodeHost.StartAsync();
        host.Transport.Start(receiver);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        var random = new Random(8);
        int refused = 0;
        for (int round = 0; round < 200; round++)
        {
            byte[] garbage = new byte[random.Next(1, 60)];
            random.NextBytes(garbage);
            using AsyncDuplexStreamingCall<byte[], byte[]> call = channel.CreateCallInvoker()
                .AsyncDuplexStreamingCall(Control, null, default);
            await call.RequestStream.WriteAsync(garbage);
            await call.RequestStream.CompleteAsync();
            try
            {
                while (await call.ResponseStream.MoveNext(default))
                {
                }
            }
            catch (RpcException e)
            {
                Assert.Equal(StatusCode.InvalidArgument, e.StatusCode);
                refused++;
            }
        }

        Assert.True(refused > 0);
        var dialler = new RecordingDialler();
        using (host.Transport.Connect(host.Address, dialler))
            await Wait.UntilAsync(() => dialler.AllUp, "other nodes can still connect");
    }

    [Fact]
    public async Task A_message_larger_than_allowed_is_refused_by_its_announced_length()
    {
        await using NodeHost host = await NodeHost.StartAsync(configure: options => options.MaxMessageSize = 64 * 1024);
        host.Transport.Start(new RecordingReceiver());
        using var http = new HttpClient { DefaultRequestVersion = new(2, 0), DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact };

        // Only the prefix of a message of 65 KiB. A gRPC client that still writes the rest may report its cancelled write instead.
        using var prefix = new ByteArrayContent([0, 0, 1, 4, 0]) { Headers = { ContentType = new("application/grpc") } };
        using HttpResponseMessage response = await http.PostAsync(new Uri($"http://{host.Address}{Control.FullName}"), prefix);

        string status = response.Headers.Concat(response.TrailingHeaders).Single(header => header.Key == "grpc-status").Value.Single();
        Assert.Equal(StatusCode.ResourceExhausted, Enum.Parse<StatusCode>(status));
    }

    [Fact]
    public async Task Messages_are_compatible_with_the_protobuf_library()
    {
        var receiver = new RecordingReceiver();
        await using NodeHost host = await NodeHost.StartAsync();
        host.Transport.Start(receiver);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        using AsyncDuplexStreamingCall<byte[], byte[]> call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(Control, null, default);

        await call.RequestStream.WriteAsync(new Frames { Data = { ByteString.CopyFromUtf8("hello") } }.ToByteArray());
        Assert.True(await call.ResponseStream.MoveNext(default));
        Assert.Equal("welcome", Frames.Parser.ParseFrom(call.ResponseStream.Current).Data.Single().ToStringUtf8());

        var message = new Frames { Data = { ByteString.CopyFromUtf8("one"), ByteString.Empty, ByteString.CopyFrom(new byte[300]) } };
        await call.RequestStream.WriteAsync(message.ToByteArray());
        await call.RequestStream.CompleteAsync();
        Assert.False(await call.ResponseStream.MoveNext(default));
        Assert.Equal(message.Data.Select(frame => frame.ToByteArray()), receiver.Streams.Single().Frames);
    }
}
