using System.Collections.Concurrent;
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
    public async Task Far_beyond_the_budget_large_results_of_commands_are_dropped_and_the_caller_learns_that_they_ran()
    {
        await using NodeHost host = await StartAsync(ScriptedNode.Echo(), static options => options.AllReplyBytesMax = BudgetBytes);
        var options = new ReplicatedStateClientOptions { ConnectTimeout = Wait.Limit, KeepAlive = false };
        await using var endpoint = new GrpcEndpoint(host.Address, options, NullLogger<GrpcEndpoint>.Instance);
        host.Transport.Shared.Replies.Add(3 * BudgetBytes);

        EndpointReply dropped = await EchoAsync(65_537);

        Assert.Equal((ReplyStatus.ReplyUnavailable, 7ul), (dropped.Status, dropped.Index));
        Assert.StartsWith("The command was executed. Its result of 65537 bytes was dropped", dropped.Message);
        Assert.Equal(65_536, (await EchoAsync(65_536)).Body.Bytes.Length);
        await host.LoggedAsync("Dropped the result of an executed command");
        host.Transport.Shared.Replies.Add(-3 * BudgetBytes / 4);
        Assert.Equal(500_000, (await EchoAsync(500_000)).Body.Bytes.Length);

        ValueTask<EndpointReply> EchoAsync(int bytes) =>
            endpoint.SendAsync(new ClientRequest { Kind = ClientCallKind.Command, Payload = new byte[bytes] }, default);
    }

    [Theory]
    [InlineData(32, true, true)]
    [InlineData(20, false, true)]
    [InlineData(14, false, false)]
    public async Task A_stream_that_fills_the_budget_lacks_room_for_commands_before_others_do(int budgetMiB, bool own, bool other)
    {
        var hasRoom = new ConcurrentQueue<bool>();
        await using StalledStream stalled = await StallAsync(budgetMiB << 20, call => hasRoom.Enqueue(call.HasRoomForLargeResult));
        Assert.Equal(ReplyStatus.Ok, await stalled.CallOfAnotherAsync(ClientCallKind.Command));

        stalled.SendCommand();

        await Wait.UntilAsync(() => hasRoom.Count == 3, "the node has the command");
        Assert.Equal([true, other, own], hasRoom);
    }

    [Fact]
    public async Task A_stream_that_has_stalled_is_closed_when_another_client_needs_its_room()
    {
        await using StalledStream stalled = await StallAsync(budgetBytes: 20 << 20);

        Assert.Equal(ReplyStatus.Overloaded, await stalled.CallOfAnotherAsync(ClientCallKind.Query));
        stalled.Time.Advance(StallEviction.StallTimeout);
        Assert.True(stalled.HoldsRoom);
        Assert.Equal(ReplyStatus.Overloaded, await stalled.CallOfAnotherAsync(ClientCallKind.Query));

        await stalled.Host.LoggedAsync("its replies too slowly");
        await Wait.UntilAsync(() => !stalled.HoldsRoom, "the result is dropped");
        Assert.Equal(ReplyStatus.Ok, await stalled.CallOfAnotherAsync(ClientCallKind.Query));
    }

    [Fact]
    public async Task A_stream_that_holds_twice_the_budget_alone_loses_results_and_is_closed_without_a_refusal()
    {
        await using StalledStream stalled = await StallAsync(budgetBytes: 14 << 20);

        Assert.Equal(ReplyStatus.Ok, await stalled.CallOfAnotherAsync(ClientCallKind.Command));
        stalled.SendCommand();
        await stalled.Host.LoggedAsync("Dropped the result of an executed command");

        await Wait.UntilAsync(
            () =>
            {
                stalled.Time.Advance(StallEviction.StallTimeout);
                return !stalled.HoldsRoom;
            },
            "the stream is closed");
        await stalled.Host.LoggedAsync("its replies too slowly");
    }

    private async Task<StalledStream> StallAsync(int budgetBytes, Action<NodeRequest>? onCall = null)
    {
        // More than the buffers of the sockets take.
        const int ResultBytes = 30 << 20;
        var time = new FakeTimeProvider();
        var node = new ScriptedNode((_, request) =>
        {
            onCall?.Invoke(request);
            ScriptedNode.Answer(request, body: new byte[request.Machine is null ? ResultBytes : 500_000]);
        });
        NodeHost host = await StartAsync(
            node,
            options => (options.AllReplyBytesMax, options.MaxMessageSize, options.LaneQueueBytesMax, options.KeepAlive) =
                (budgetBytes, 32 << 20, 32 << 20, false),
            time: time);
        var stalled = new StalledStream(host, time);
        stalled.SendCommand();
        await Wait.UntilAsync(() => stalled.HoldsRoom, "the result waits");
        return stalled;
    }
}
