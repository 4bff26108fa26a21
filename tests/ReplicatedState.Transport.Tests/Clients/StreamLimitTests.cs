using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using ReplicatedState.Client;
using ReplicatedState.Protocol.Client.V1;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tests.Hosts;
using ClientRequest = ReplicatedState.Protocol.Client.V1.ClientRequest;
using Status = ReplicatedState.Protocol.Client.V1.Status;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>Calls and results beyond the limits of a stream, and messages that a node doesn't understand.</summary>
public abstract class StreamLimitTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : StreamLimitTests(isTcp: false);

    public sealed class OverTcp() : StreamLimitTests(isTcp: true);

    [Fact]
    public async Task A_result_that_is_too_large_to_send_fails_differently_for_commands_and_queries()
    {
        await using NodeHost host = await StartAsync(
            new ScriptedNode((_, request) =>
                ScriptedNode.Answer(request, body: request.Kind == RequestKind.OpenSession ? [] : new byte[200_000], index: 1)),
            options => options.MaxMessageSize = 100_000);
        await using ReplicatedStateClient client = ClientOf(host);

        await Assert.ThrowsAsync<CommandReplyUnavailableException>(async () => await client.Machine().CommandAsync(Call.Of("x"), default));
        await Assert.ThrowsAsync<PayloadTooLargeException>(async () =>
            await client.Machine().QueryAsync(Call.Of("x"), ReadConsistency.Local, default));
    }

    [Theory]
    [InlineData(100_000, int.MaxValue)]
    [InlineData(int.MaxValue, 100_000)]
    [InlineData(int.MaxValue, int.MaxValue)]
    public async Task The_largest_number_as_a_message_size_means_no_limit(int ofNode, int ofClient)
    {
        await using NodeHost host = await StartAsync(
            ScriptedNode.Echo(), options => options.MaxMessageSize = options.LaneQueueBytesMax = ofNode);
        await using ReplicatedStateClient client = ClientOf(host, ofClient);
        host.Transport.Start(new RecordingReceiver());
        using IPeerLink link = host.Transport.Connect(host.Address, new RecordingDialler());

        using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of(new byte[50_000]), ReadConsistency.Local, default);

        Assert.Equal(50_000, reply.Bytes.Length);
        await host.LoggedAsync("is up", times: 3);
    }

    [Fact]
    public async Task A_result_that_is_too_large_for_the_client_fails_only_its_own_call()
    {
        var node = new ScriptedNode((node, request) =>
        {
            if (request.Payload.Length > 1)
                node.Kept.Enqueue(request);
            else
                ScriptedNode.Answer(request, body: new byte[200_000]);
        });
        await using NodeHost host = await StartAsync(node);
        await using ReplicatedStateClient client = ClientOf(host, messageSizeMax: 100_000);
        Task<ReplyBuffer> beside = client.Machine().QueryAsync(Call.Of("beside"), ReadConsistency.Local, default).AsTask();

        for (int i = 0; i < 3; i++)
        {
            PayloadTooLargeException refusal = await Assert.ThrowsAsync<PayloadTooLargeException>(async () =>
                await client.Machine().QueryAsync(Call.Of("x"), ReadConsistency.Local, default));
            Assert.Contains("100000", refusal.Message, StringComparison.Ordinal);
        }

        ScriptedNode.Answer(node.Kept.Single(), body: "done"u8.ToArray());
        using ReplyBuffer reply = await beside;
        Assert.Equal("done", Encoding.UTF8.GetString(reply.Bytes.Span));
    }

    [Fact]
    public async Task A_call_that_is_too_large_for_the_node_fails_without_affecting_the_others()
    {
        var node = new ScriptedNode((node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await StartAsync(node, options => options.MaxMessageSize = 100_000);
        await using ReplicatedStateClient client = ClientOf(host, messageSizeMax: 1_000_000);
        Task<ReplyBuffer> beside = client.Machine().QueryAsync(Call.Of("beside"), ReadConsistency.Local, default).AsTask();

        for (int i = 0; i < 3; i++)
        {
            PayloadTooLargeException refusal = await Assert.ThrowsAsync<PayloadTooLargeException>(async () =>
                await client.Machine().QueryAsync(Call.Of(new byte[200_000]), ReadConsistency.Local, default));
            Assert.Contains("100000", refusal.Message, StringComparison.Ordinal);
        }

        await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the small call arrived");
        ScriptedNode.Answer(node.Kept.Single(), body: "done"u8.ToArray());
        using ReplyBuffer reply = await beside;
        Assert.Equal("done", Encoding.UTF8.GetString(reply.Bytes.Span));
    }

    [Fact]
    public async Task A_cancellation_that_came_after_the_reply_does_not_count_for_the_next_call_with_that_id()
    {
        var node = new ScriptedNode((node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await StartAsync(node);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        using AsyncDuplexStreamingCall<RequestBatch, ReplyBatch> call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(
            WireCompatibilityTests.Method<RequestBatch, ReplyBatch>(MethodType.DuplexStreaming, "Call"), null, default);
        var late = new ClientRequest { Id = 2, Kind = Kind.Cancel, Cursor = 1 };
        await call.RequestStream.WriteAsync(new RequestBatch { Requests = { late } });

        await call.RequestStream.WriteAsync(Batch(1));

        await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the call arrived");
        Assert.False(node.Kept.Single().IsAbandoned);
        ScriptedNode.Answer(node.Kept.Single());
    }

    [Fact]
    public async Task Calls_beyond_the_streams_limit_are_refused_as_overloaded_until_some_are_answered()
    {
        var node = new ScriptedNode((node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await StartAsync(node, options => options.CallsPerStreamMax = 10);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        using AsyncDuplexStreamingCall<RequestBatch, ReplyBatch> call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(
            WireCompatibilityTests.Method<RequestBatch, ReplyBatch>(MethodType.DuplexStreaming, "Call"), null, default);

        await call.RequestStream.WriteAsync(Batch(11));
        Assert.True(await call.ResponseStream.MoveNext(default));
        Assert.Equal(Status.Overloaded, call.ResponseStream.Current.Replies.Single().Status);
        Assert.Equal(10, node.Kept.Count);

        foreach (NodeRequest request in node.Kept)
            ScriptedNode.Answer(request);
        int answered = 0;
        while (answered < 10 && await call.ResponseStream.MoveNext(default))
            answered += call.ResponseStream.Current.Replies.Count(reply => reply.Status == Status.Ok);

        // A call counts until the write of its reply has returned, which may be after the client has read it.
        using var patience = new CancellationTokenSource(Wait.Limit);
        while (node.Kept.Count < 20)
        {
            await call.RequestStream.WriteAsync(Batch(1));
            await Task.Delay(5, patience.Token);
        }
    }

    [Fact]
    public async Task Waiting_watches_have_a_limit_of_their_own_on_a_stream()
    {
        var node = new ScriptedNode((node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await StartAsync(node, options => options.CallsPerStreamMax = 10);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        using AsyncDuplexStreamingCall<RequestBatch, ReplyBatch> call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(
            WireCompatibilityTests.Method<RequestBatch, ReplyBatch>(MethodType.DuplexStreaming, "Call"), null, default);

        await call.RequestStream.WriteAsync(Batch(11, Kind.Watch));
        Assert.True(await call.ResponseStream.MoveNext(default));
        Assert.Equal(Status.Overloaded, call.ResponseStream.Current.Replies.Single().Status);
        await call.RequestStream.WriteAsync(Batch(5));
        await Wait.UntilAsync(() => node.Kept.Count == 15, "commands are taken in beside the watches");

        ScriptedNode.Answer(node.Kept.First());
        await call.RequestStream.WriteAsync(Batch(1, Kind.Watch));
        await Wait.UntilAsync(() => node.Kept.Count == 16, "the answered watch has made room for another");
    }

    [Fact]
    public async Task Unknown_kinds_and_consistencies_fail_only_their_own_calls()
    {
        ScriptedNode node = ScriptedNode.Echo();
        await using NodeHost host = await StartAsync(node);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        using AsyncDuplexStreamingCall<RequestBatch, ReplyBatch> call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(
            WireCompatibilityTests.Method<RequestBatch, ReplyBatch>(MethodType.DuplexStreaming, "Call"), null, default);

        await call.RequestStream.WriteAsync(new RequestBatch
        {
            Requests =
            {
                new ClientRequest { Id = 1 },
                new ClientRequest { Id = 2, Kind = (Kind)77 },
                new ClientRequest { Id = 3, Kind = Kind.Query, Consistency = (Consistency)9 },
                new ClientRequest { Id = 4, Kind = Kind.Query },
            },
        });
        await call.RequestStream.CompleteAsync();
        var replies = new List<ClientReply>();
        while (await call.ResponseStream.MoveNext(default))
            replies.AddRange(call.ResponseStream.Current.Replies);

        Assert.Equal(
            [(1UL, Status.InvalidCommand), (2UL, Status.InvalidCommand), (3UL, Status.InvalidConsistency), (4UL, Status.Ok)],
            replies.Select(reply => (reply.Id, reply.Status)));
        Assert.Single(node.Requests);
    }

    [Fact]
    public async Task Random_bytes_end_only_their_own_stream_with_a_status()
    {
        await using NodeHost host = await StartAsync(ScriptedNode.Echo());
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        var raw = new Method<byte[], byte[]>(
            MethodType.DuplexStreaming, "replicatedstate.client.v1.StateMachines", "Call",
            Marshallers.Create(bytes => bytes, bytes => bytes), Marshallers.Create(bytes => bytes, bytes => bytes));
        await using ReplicatedStateClient client = ClientOf(host);
        var random = new Random(5);
        int refused = 0;
        for (int round = 0; round < 200; round++)
        {
            byte[] garbage = new byte[random.Next(1, 60)];
            random.NextBytes(garbage);
            using AsyncDuplexStreamingCall<byte[], byte[]> call = channel.CreateCallInvoker().AsyncDuplexStreamingCall(raw, null, default);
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
        using ReplyBuffer reply = await client.Machine().CommandAsync(Call.Of("still here"), default);
        Assert.Equal("still here", Encoding.UTF8.GetString(reply.Bytes.Span));
    }

    private static ReplicatedStateClient ClientOf(NodeHost host, int messageSizeMax = 4 * 1024 * 1024) =>
        new(new() { Endpoints = { host.Address }, Machine = "bank", MaxMessageSize = messageSizeMax, KeepAliveTimeout = Wait.Limit });

    private static RequestBatch Batch(int count, Kind kind = Kind.Command)
    {
        var batch = new RequestBatch();
        for (int i = 0; i < count; i++)
            batch.Requests.Add(new ClientRequest { Id = (ulong)i + 1, Kind = kind });
        return batch;
    }
}
