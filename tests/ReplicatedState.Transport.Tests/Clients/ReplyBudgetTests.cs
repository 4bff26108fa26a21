using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

public abstract class ReplyBudgetTests(bool isTcp) : EveryTransport(isTcp)
{
    private const int BudgetBytes = 1 << 20;

    public sealed class OverGrpc() : ReplyBudgetTests(isTcp: false);

    public sealed class OverTcp() : ReplyBudgetTests(isTcp: true);

    [Fact]
    public async Task While_other_streams_fill_the_budget_only_results_of_reads_above_a_page_are_refused()
    {
        await using NodeHost host = await StartAsync(ScriptedNode.Echo(), static options => options.AllReplyBytesMax = BudgetBytes);
        var options = new ReplicatedStateClientOptions { ConnectTimeout = Wait.Limit, KeepAlive = false };
        await using var endpoint = new GrpcEndpoint(host.Address, options, NullLogger<GrpcEndpoint>.Instance);
        host.Transport.Shared.Replies.Add(BudgetBytes);

        EndpointReply refused = await EchoAsync(ClientCallKind.Query, 500_000);

        Assert.Equal((ReplyStatus.Overloaded, ClientProtocol.SlowClient), (refused.Status, refused.Message));
        Assert.Equal(256 * 1024, (await EchoAsync(ClientCallKind.Query, 256 * 1024)).Body.Bytes.Length);
        Assert.Equal(500_000, (await EchoAsync(ClientCallKind.Command, 500_000)).Body.Bytes.Length);
        host.Transport.Shared.Replies.Add(-BudgetBytes);
        Assert.Equal(500_000, (await EchoAsync(ClientCallKind.Query, 500_000)).Body.Bytes.Length);

        ValueTask<EndpointReply> EchoAsync(ClientCallKind kind, int bytes) =>
            endpoint.SendAsync(new ClientRequest { Kind = kind, Payload = new byte[bytes] }, default);
    }

    [Fact]
    public async Task A_stream_that_has_stalled_is_closed_when_another_client_needs_its_room()
    {
        // More than the buffers of the sockets take.
        const int ResultBytes = 30 << 20;
        var time = new FakeTimeProvider();
        var node = new ScriptedNode(static (_, request) =>
            ScriptedNode.Answer(request, body: new byte[request.Kind == RequestKind.Command ? ResultBytes : 500_000]));
        await using NodeHost host = await StartAsync(
            node,
            static options => (options.AllReplyBytesMax, options.MaxMessageSize, options.LaneQueueBytesMax, options.KeepAlive) =
                (BudgetBytes, 32 << 20, 32 << 20, false),
            time: time);
        var options = new ReplicatedStateClientOptions { ConnectTimeout = Wait.Limit, KeepAlive = false, MaxMessageSize = 32 << 20 };
        using var proxy = new SilencingProxy(host.Port) { BytesBeforeStall = 100_000 };
        await using var stalling = new GrpcEndpoint(proxy.Address, options, NullLogger<GrpcEndpoint>.Instance);
        await using var healthy = new GrpcEndpoint(host.Address, options, NullLogger<GrpcEndpoint>.Instance);
        _ = stalling.SendAsync(new ClientRequest { Kind = ClientCallKind.Command }, default).AsTask();
        await Wait.UntilAsync(() => !host.Transport.Shared.Replies.HasRoomFor(1, bytesOfStream: 1), "the result waits");

        Assert.Equal(ReplyStatus.Overloaded, await QueryAsync());
        time.Advance(ReplyStream.StallTimeout);
        Assert.DoesNotContain(host.Log.Lines, static line => line.Text.Contains("its replies too slowly", StringComparison.Ordinal));
        Assert.Equal(ReplyStatus.Overloaded, await QueryAsync());

        await host.LoggedAsync("its replies too slowly");
        await Wait.UntilAsync(() => host.Transport.Shared.Replies.HasRoomFor(1, bytesOfStream: 1), "the result is dropped");
        Assert.Equal(ReplyStatus.Ok, await QueryAsync());

        async Task<ReplyStatus> QueryAsync() =>
            (await healthy.SendAsync(new ClientRequest { Kind = ClientCallKind.Query }, default)).Status;
    }
}
