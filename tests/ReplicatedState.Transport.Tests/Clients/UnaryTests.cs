using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Protocol.Client.V1;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>The calls for simple clients and tools.</summary>
public sealed class UnaryTests
{
    [Theory]
    [InlineData("Apply", RequestKind.Command)]
    [InlineData("Read", RequestKind.Query)]
    [InlineData("OpenSession", RequestKind.OpenSession)]
    [InlineData("CloseSession", RequestKind.CloseSession)]
    public async Task Each_gRPC_method_sends_its_kind_of_request(string method, RequestKind kind)
    {
        ScriptedNode node = ScriptedNode.Echo();
        await using NodeHost host = await NodeHost.StartAsync(node);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");

        ClientReply reply = await CallAsync(
            channel, method, new ClientRequest { Machine = "bank", Session = 3, Payload = ByteString.CopyFromUtf8("x") });

        Assert.Equal(("x", 7UL), (reply.Body.ToStringUtf8(), reply.Index));
        ScriptedNode.Asked asked = node.Requests.Single();
        Assert.Equal((kind, "bank", 3UL, "anonymous"), (asked.Kind, asked.Machine, asked.Session, asked.Caller));
    }

    [Theory]
    [InlineData(ReplyStatus.NotLeader, StatusCode.Unavailable, "CONSENSUS_NOT_LEADER")]
    [InlineData(ReplyStatus.NoLeader, StatusCode.Unavailable, "CONSENSUS_NO_LEADER")]
    [InlineData(ReplyStatus.Overloaded, StatusCode.ResourceExhausted, "CONSENSUS_OVERLOADED")]
    [InlineData(ReplyStatus.OutcomeUnknown, StatusCode.Unknown, "CONSENSUS_OUTCOME_UNKNOWN")]
    [InlineData(ReplyStatus.Rejected, StatusCode.Aborted, "CONSENSUS_COMMAND_REJECTED")]
    [InlineData(ReplyStatus.UnknownCommand, StatusCode.Unimplemented, "CONSENSUS_UNKNOWN_COMMAND")]
    [InlineData(ReplyStatus.UnknownMachine, StatusCode.NotFound, "CONSENSUS_UNKNOWN_MACHINE")]
    [InlineData(ReplyStatus.SessionExpired, StatusCode.FailedPrecondition, "CONSENSUS_SESSION_EXPIRED")]
    [InlineData(ReplyStatus.ResultTooLarge, StatusCode.OutOfRange, "CONSENSUS_RESULT_TOO_LARGE")]
    [InlineData(ReplyStatus.PageUnavailable, StatusCode.NotFound, "CONSENSUS_RESULT_INTERRUPTED")]
    public async Task A_refusal_is_a_gRPC_status_with_the_stable_code_in_a_trailer(ReplyStatus refusal, StatusCode status, string code)
    {
        await using NodeHost host = await NodeHost.StartAsync(new ScriptedNode((_, request) =>
        {
            request.Payload.Release();
            request.Complete(new NodeReply
            {
                Status = refusal,
                Code = "zu_wenig_€",
                Message = "So it is.",
                LeaderName = "n2",
                LeaderAddress = "n2:7000"
            });
        }));
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");

        var error = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, "Apply", new ClientRequest()));

        Assert.Equal((status, "So it is."), (error.StatusCode, error.Status.Detail));
        Assert.Equal(code, error.Trailers.GetValue("consensus-error"));
        Assert.Equal(
            ("n2", "n2:7000"), (error.Trailers.GetValue("consensus-leader-name"), error.Trailers.GetValue("consensus-leader-address")));
        Assert.Equal("zu_wenig_€"u8.ToArray(), error.Trailers.GetValueBytes("consensus-rejection-bin"));
    }

    [Theory]
    [InlineData("x")]
    [InlineData("%")]
    [InlineData("残")]
    [InlineData("😀")]
    public async Task A_long_rejection_reaches_a_client_that_accepts_8_KiB_of_trailers(string letter)
    {
        string text = string.Concat(Enumerable.Repeat(letter, 20_000));
        await using NodeHost host = await NodeHost.StartAsync(new ScriptedNode((_, request) =>
        {
            request.Payload.Release();
            request.Complete(new NodeReply { Status = ReplyStatus.Rejected, Code = text, Message = text });
        }));
        using var handler = new SocketsHttpHandler { MaxResponseHeadersLength = 8 };
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}", new GrpcChannelOptions { HttpHandler = handler });

        var error = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, "Apply", new ClientRequest()));

        Assert.Equal(StatusCode.Aborted, error.StatusCode);
        Assert.EndsWith($"{letter}…", error.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_with_an_international_host_name_is_named_as_in_DNS()
    {
        await using NodeHost host = await NodeHost.StartAsync(new ScriptedNode(static (_, request) =>
        {
            request.Payload.Release();
            request.Complete(new NodeReply { Status = ReplyStatus.NotLeader, Message = "n2 leads.", LeaderAddress = "büro.example:7000" });
        }));
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");

        var error = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, "Apply", new ClientRequest()));

        Assert.Equal("xn--bro-hoa.example:7000", error.Trailers.GetValue("consensus-leader-address"));
    }

    [Fact]
    public async Task A_node_with_too_many_clients_says_that_the_command_was_not_executed()
    {
        ScriptedNode node = ScriptedNode.Echo();
        await using NodeHost host = await NodeHost.StartAsync(node, listen: CrowdedPort.Of(admitsClients: false));
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");

        var error = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, "Apply", new ClientRequest()));

        Assert.Equal(StatusCode.Unavailable, error.StatusCode);
        Assert.Equal("CONSENSUS_OVERLOADED", error.Trailers.GetValue("consensus-error"));
        Assert.Contains("transport.max_connections", error.Status.Detail, StringComparison.Ordinal);
        Assert.Empty(node.Requests);
    }

    [Fact]
    public async Task A_paged_result_can_be_read_with_unary_calls()
    {
        var node = new ScriptedNode((_, request) =>
        {
            request.Payload.Release();
            request.Complete(
                new NodeReply { Body = [0x91, (byte)request.Page], Index = 7, Cursor = request.Page < 2 ? ulong.MaxValue : 0 });
        });
        await using NodeHost host = await NodeHost.StartAsync(node);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");

        ClientReply reply = await CallAsync(channel, "Read", new ClientRequest { Payload = ByteString.CopyFromUtf8("q"), InPages = true });
        for (uint page = 1; reply.Cursor != 0; page++)
            reply = await CallAsync(channel, "Read", new ClientRequest { Cursor = reply.Cursor, Page = page });

        Assert.Equal([0x91, 2], reply.Body.ToByteArray());
        Assert.Equal(
            [
                (RequestKind.Query, true, 0UL, 0u),
                (RequestKind.Page, false, ulong.MaxValue, 1u),
                (RequestKind.Page, false, ulong.MaxValue, 2u)
            ],
            node.Requests.Select(asked => (asked.Kind, asked.InPages, asked.Cursor, asked.Page)));
    }

    [Fact]
    public async Task A_cancelled_unary_call_ends_before_the_node_replies_and_the_node_learns_of_it()
    {
        var node = new ScriptedNode((node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await NodeHost.StartAsync(node);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");

        using var giveUp = new CancellationTokenSource();
        Task<ClientReply> call = CallAsync(channel, "Apply", new ClientRequest(), giveUp.Token);
        await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the node was asked");
        Assert.False(node.Kept.Single().IsAbandoned);
        await giveUp.CancelAsync();

        var error = await Assert.ThrowsAsync<RpcException>(() => call);
        Assert.Equal(StatusCode.Cancelled, error.StatusCode);
        await Wait.UntilAsync(() => node.Kept.Single().IsAbandoned, "the cancellation arrived");
        foreach (NodeRequest request in node.Kept)
            ScriptedNode.Answer(request);
    }

    [Fact]
    public async Task A_malformed_call_is_refused_as_invalid()
    {
        await using NodeHost host = await NodeHost.StartAsync(ScriptedNode.Echo());
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        Marshaller<byte[]> bytes = Marshallers.Create(static bytes => bytes, static bytes => bytes);
        var apply = new Method<byte[], byte[]>(MethodType.Unary, "replicatedstate.client.v1.StateMachines", "Apply", bytes, bytes);

        var error = await Assert.ThrowsAsync<RpcException>(
            async () => await channel.CreateCallInvoker().AsyncUnaryCall(apply, null, default, [0x0A, 0x7F]));

        Assert.Equal(StatusCode.InvalidArgument, error.StatusCode);
    }

    [Fact]
    public async Task An_unread_reply_holds_room_until_it_has_stalled_and_another_read_needs_it()
    {
        var time = new FakeTimeProvider();
        var node = new ScriptedNode(static (_, request) =>
            ScriptedNode.Answer(request, body: new byte[request.Machine is null ? 3 << 19 : 100_000]));
        await using NodeHost host = await NodeHost.StartAsync(node, static options => options.AllReplyBytesMax = 1 << 20, time: time);
        using GrpcChannel healthy = GrpcChannel.ForAddress($"http://{host.Address}");
        using var stalling = new HttpClient();
        using HttpResponseMessage unread = await CallWithoutReadingAsync(stalling, host, "Read");
        var small = new ClientRequest { Machine = "small" };

        var refusal = await Assert.ThrowsAsync<RpcException>(() => CallAsync(healthy, "Read", small));
        Assert.Equal("CONSENSUS_OVERLOADED", refusal.Trailers.GetValue("consensus-error"));
        time.Advance(StallEviction.StallTimeout);
        Assert.Equal(100_000, (await CallAsync(healthy, "Apply", small)).Body.Length);
        await Assert.ThrowsAsync<RpcException>(() => CallAsync(healthy, "Read", small));

        await host.LoggedAsync("its replies too slowly");
        Assert.Equal(100_000, (await CallAsync(healthy, "Read", small)).Body.Length);
        host.Transport.Shared.Replies.Add((1 << 19) - 1);
        await Wait.UntilAsync(() => host.Transport.Shared.Replies.HasRoomFor(1, bytesOfStream: 1), "no reply is counted");
    }

    [Fact]
    public async Task A_large_result_of_a_command_is_dropped_far_beyond_the_budget()
    {
        var node = new ScriptedNode(static (_, request) => ScriptedNode.Answer(request, body: new byte[100_000]));
        await using NodeHost host = await NodeHost.StartAsync(node, static options => options.AllReplyBytesMax = 1 << 20);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        host.Transport.Shared.Replies.Add(3 << 20);

        var error = await Assert.ThrowsAsync<RpcException>(() => CallAsync(channel, "Apply", new ClientRequest()));

        Assert.Equal(StatusCode.DataLoss, error.StatusCode);
        Assert.StartsWith("The command was executed.", error.Status.Detail);
    }

    [Fact]
    public async Task A_connection_that_does_not_read_loses_its_results_of_commands_before_others_do()
    {
        List<bool> hasRoom = [];
        var node = new ScriptedNode((_, request) =>
        {
            hasRoom.Add(request.HasRoomForLargeResult);
            ScriptedNode.Answer(request, body: new byte[1 << 20]);
        });
        await using NodeHost host =
            await NodeHost.StartAsync(node, static options => options.AllReplyBytesMax = 1 << 20, time: new FakeTimeProvider());
        using GrpcChannel healthy = GrpcChannel.ForAddress($"http://{host.Address}");
        using var stalling = new HttpClient();
        using HttpResponseMessage first = await CallWithoutReadingAsync(stalling, host, "Apply");
        using HttpResponseMessage second = await CallWithoutReadingAsync(stalling, host, "Apply");

        using HttpResponseMessage third = await CallWithoutReadingAsync(stalling, host, "Apply");

        Assert.Equal([$"{(int)StatusCode.DataLoss}"], third.Headers.GetValues("grpc-status"));
        Assert.Equal(1 << 20, (await CallAsync(healthy, "Apply", new ClientRequest())).Body.Length);
        Assert.Equal([true, false], hasRoom[..2]);
    }

    [Fact]
    public async Task A_large_reply_for_a_caller_that_has_left_holds_no_room()
    {
        var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await NodeHost.StartAsync(node, static options => options.AllReplyBytesMax = 100_000);
        using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
        using var giveUp = new CancellationTokenSource();
        Task<ClientReply> call = CallAsync(channel, "Apply", new ClientRequest(), giveUp.Token);
        await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the node was asked");
        await giveUp.CancelAsync();
        await Assert.ThrowsAsync<RpcException>(() => call);
        await host.LoggedAsync("Request finished");

        ScriptedNode.Answer(node.Kept.Single(), body: new byte[100_000]);

        await Wait.UntilAsync(() => host.Transport.Shared.Replies.HasRoomFor(1, bytesOfStream: 1), "no reply is counted");
    }

    private static Task<HttpResponseMessage> CallWithoutReadingAsync(HttpClient client, NodeHost host, string method) => client.SendAsync(
        new HttpRequestMessage(HttpMethod.Post, $"http://{host.Address}/replicatedstate.client.v1.StateMachines/{method}")
        {
            Version = new Version(2, 0),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(new byte[5]) { Headers = { ContentType = new("application/grpc") } },
        },
        HttpCompletionOption.ResponseHeadersRead);

    private static async Task<ClientReply> CallAsync(
        GrpcChannel channel, string method, ClientRequest request, CancellationToken cancellationToken = default) =>
        await channel.CreateCallInvoker().AsyncUnaryCall(
            WireCompatibilityTests.Method<ClientRequest, ClientReply>(MethodType.Unary, method), null,
            new CallOptions(deadline: TimeProvider.System.GetUtcNow().UtcDateTime + Wait.Limit, cancellationToken: cancellationToken),
            request);
}
