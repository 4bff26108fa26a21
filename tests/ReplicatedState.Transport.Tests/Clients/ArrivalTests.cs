using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Tests.Hosts;
using Proto = ReplicatedState.Protocol.Client.V1;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>Long messages of all clients share a budget while they arrive. The node's time stands still, so no turn expires.</summary>
public abstract class ArrivalTests(bool isTcp) : EveryTransport(isTcp)
{
    private const int BudgetBytes = 2 << 20;

    /// <summary>More than a window of HTTP/2, so that such a message never arrives before the node reads it.</summary>
    private const int LongBytes = 1_500_000;

    private readonly FakeTimeProvider _time = new();
    private readonly ScriptedNode _node = ScriptedNode.Echo();

    public sealed class OverTcp() : ArrivalTests(isTcp: true);

    public sealed class OverGrpc() : ArrivalTests(isTcp: false)
    {
        [Fact]
        public async Task A_long_unary_call_without_room_is_refused_as_overloaded_and_a_short_one_passes()
        {
            await using NodeHost host = await StartAsync();
            using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
            using ArrivalTurn other = TakeAll(host);

            RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => ApplyAsync(channel, LongBytes));

            Assert.Equal(StatusCode.ResourceExhausted, refusal.StatusCode);
            Assert.Equal("CONSENSUS_OVERLOADED", refusal.Trailers.GetValue("consensus-error"));
            Assert.Empty(_node.Requests);
            Assert.Equal(60_000, (await ApplyAsync(channel, 60_000)).Body.Length);
            other.Dispose();
            Assert.Equal(LongBytes, (await ApplyAsync(channel, LongBytes)).Body.Length);
        }

        [Fact]
        public async Task A_refused_unary_call_is_read_to_its_end_so_that_its_stream_is_not_reset()
        {
            await using NodeHost host = await StartAsync();
            using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
            using ArrivalTurn other = TakeAll(host);

            for (int i = 0; i < 5; i++)
                await Assert.ThrowsAsync<RpcException>(() => ApplyAsync(channel, 4_000_000));

            await host.LoggedAsync("Request finished", times: 5);
            Assert.DoesNotContain(
                host.Log.Lines, static line => line.Text.Contains("without reading the entire request body", StringComparison.Ordinal));
        }

        [Fact]
        public async Task A_unary_call_frees_its_room_before_it_is_answered()
        {
            var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
            await using NodeHost host = await StartAsync(node);
            using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");

            Task<Proto.ClientReply> call = ApplyAsync(channel, LongBytes);

            await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the call arrived");
            TakeAll(host).Dispose();
            ScriptedNode.Answer(node.Kept.Single());
            await call;
        }

        [Fact]
        public async Task A_unary_call_above_the_message_size_is_refused_for_its_size_even_without_room()
        {
            await using NodeHost host = await StartAsync();
            using GrpcChannel channel = GrpcChannel.ForAddress($"http://{host.Address}");
            using ArrivalTurn other = TakeAll(host);

            RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => ApplyAsync(channel, 5 << 20));

            Assert.Contains("exceeds the maximum", refusal.Status.Detail, StringComparison.Ordinal);
        }

        private static async Task<Proto.ClientReply> ApplyAsync(GrpcChannel channel, int bytes) =>
            await channel.CreateCallInvoker().AsyncUnaryCall(
                WireCompatibilityTests.Method<Proto.ClientRequest, Proto.ClientReply>(MethodType.Unary, "Apply"),
                null,
                default,
                new Proto.ClientRequest { Payload = ByteString.CopyFrom(new byte[bytes]) });
    }

    [Fact]
    public async Task A_long_call_waits_for_room_while_short_ones_of_other_clients_pass()
    {
        await using NodeHost host = await StartAsync();
        await using GrpcEndpoint first = EndpointAt(host.Address), second = EndpointAt(host.Address);
        using ArrivalTurn other = TakeAll(host);

        Task<int> waiting = EchoAsync(first, LongBytes);

        await Wait.UntilAsync(() => host.Transport.Shared.Arrivals.IsAwaited, "the long call waits");
        Assert.Equal(60_000, await EchoAsync(second, 60_000));
        Assert.Single(_node.Requests);
        other.Dispose();
        Assert.Equal(LongBytes, await waiting);
    }

    [Theory]
    [InlineData(LongBytes)]
    [InlineData(BudgetBytes + 1_000_000)]
    public async Task All_calls_of_a_burst_arrive_and_free_their_room(int bytes)
    {
        await using NodeHost host = await StartAsync();

        await Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            await using GrpcEndpoint endpoint = EndpointAt(host.Address);
            int[] sizes = [bytes, 1, 70_000, bytes];
            Assert.Equal(sizes, await Task.WhenAll(sizes.Select(size => EchoAsync(endpoint, size))));
        }));

        await FreeAsync(host);
    }

    [Fact]
    public async Task A_client_that_stalls_within_a_message_holds_others_up_for_one_turn()
    {
        await using NodeHost host = await StartAsync();
        using var proxy = new SilencingProxy(host.Port) { BytesBeforeStall = LongBytes / 2 };
        await using GrpcEndpoint stalling = EndpointAt(proxy.Address), healthy = EndpointAt(host.Address);
        _ = EchoAsync(stalling, LongBytes);
        await TakenAsync(host);

        Task<int> waiting = EchoAsync(healthy, LongBytes);
        await Wait.UntilAsync(() => host.Transport.Shared.Arrivals.IsAwaited, "the second call waits");
        _time.Advance(ArrivalTurn.Longest);

        Assert.Equal(LongBytes, await waiting);
    }

    [Fact]
    public async Task A_client_that_leaves_within_a_message_frees_its_room()
    {
        await using NodeHost host = await StartAsync();
        var proxy = new SilencingProxy(host.Port) { BytesBeforeStall = LongBytes / 2 };
        await using GrpcEndpoint leaving = EndpointAt(proxy.Address);
        using (proxy)
        {
            _ = EchoAsync(leaving, LongBytes);
            await TakenAsync(host);
        }

        await FreeAsync(host);
    }

    [Fact]
    public async Task A_stopping_node_ends_the_streams_that_wait_for_room()
    {
        await using NodeHost host = await StartAsync();
        await using GrpcEndpoint endpoint = EndpointAt(host.Address);
        using ArrivalTurn other = TakeAll(host);
        _ = EchoAsync(endpoint, LongBytes);
        await Wait.UntilAsync(() => host.Transport.Shared.Arrivals.IsAwaited, "the call waits");

        host.Transport.Dispose();

        await host.LoggedAsync("The stream of the client at");
        Assert.False(host.Transport.Shared.Arrivals.IsAwaited);
        Assert.Empty(_node.Requests);
    }

    private static ArrivalTurn TakeAll(NodeHost host) => Assert.IsType<ArrivalTurn>(host.Transport.Shared.Arrivals.TryEnter(BudgetBytes));

    private static Task FreeAsync(NodeHost host) => Wait.UntilAsync(() => IsFree(host), "the whole budget is free");

    private static Task TakenAsync(NodeHost host) => Wait.UntilAsync(() => !IsFree(host), "a message has its turn");

    private static bool IsFree(NodeHost host)
    {
        using ArrivalTurn? all = host.Transport.Shared.Arrivals.TryEnter(BudgetBytes);
        return all is not null;
    }

    private static GrpcEndpoint EndpointAt(string address) => new(
        address, new ReplicatedStateClientOptions { ConnectTimeout = Wait.Limit, KeepAlive = false }, NullLogger<GrpcEndpoint>.Instance);

    private static async Task<int> EchoAsync(GrpcEndpoint endpoint, int bytes)
    {
        var request = new ClientRequest { Kind = ClientCallKind.Command, Payload = new byte[bytes] };
        return (await endpoint.SendAsync(request, default).AsTask().WaitAsync(Wait.Limit)).Body.Bytes.Length;
    }

    private Task<NodeHost> StartAsync(ScriptedNode? node = null) =>
        StartAsync(node ?? _node, static options => options.ArrivingBytesMax = BudgetBytes, time: _time);
}
