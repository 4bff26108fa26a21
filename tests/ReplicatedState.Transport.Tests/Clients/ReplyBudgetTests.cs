using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Wire;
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
}
