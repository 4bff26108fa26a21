using Microsoft.Extensions.Logging;
using ReplicatedState.Client;
using ReplicatedState.Client.Tests.Scripted;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>An address may lead to another cluster of the same <c>cluster_id</c>.</summary>
public abstract class ClusterMoveTests(bool isTcp) : IAsyncLifetime
{
    private static readonly Guid Own = Guid.NewGuid();
    private static readonly Guid Other = Guid.NewGuid();
    private readonly List<NodeHost> _running = [];

    public sealed class OverGrpc() : ClusterMoveTests(isTcp: false);

    public sealed class OverTcp() : ClusterMoveTests(isTcp: true);

    [Theory]
    [InlineData("another GUID")]
    [InlineData("an earlier epoch")]
    [InlineData("no cluster")]
    public async Task A_client_stays_with_its_cluster_while_an_address_leads_there(string successorHas)
    {
        ScriptedNode member = Node(Own, epoch: 1);
        ScriptedNode successor = successorHas switch { "another GUID" => Node(Other, 1), "an earlier epoch" => Node(Own), _ => Node(null) };
        NodeHost first = await StartAsync(Node(Own, epoch: 1)), second = await StartAsync(member);
        using var loggers = new LoggerFactory([second.Log]);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { first.Address, second.Address } }, loggers);
        await CommandAsync(client);
        await StopAsync(first);
        await second.LoggedAsync("ended:");
        await StartAsync(successor, first.Port);

        await CommandAsync(client);

        Assert.Empty(successor.Requests);
        Assert.Equal(RequestKind.Command, Assert.Single(member.Requests).Kind);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_client_moves_with_a_new_session_to_a_later_epoch_or_when_its_cluster_is_gone(uint epoch)
    {
        ScriptedNode successor = Node(Other, epoch, session: 9);
        NodeHost first = await StartAsync(Node(Own)), second = await StartAsync(Node(Own));
        using var loggers = new LoggerFactory([second.Log]);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { first.Address, second.Address } }, loggers);
        await CommandAsync(client);
        await StopAsync(first);
        await second.LoggedAsync("ended:");
        await StartAsync(successor, first.Port);
        if (epoch == 0)
            await StopAsync(second);

        await CommandAsync(client);

        Assert.Equal(
            [(RequestKind.OpenSession, 0), (RequestKind.Command, 9)],
            successor.Requests.Select(static request => (request.Kind, (int)request.Session)));
        await second.LoggedAsync($"moves from the cluster {Own}/0 to {Other}/{epoch}");
    }

    [Fact]
    public async Task A_command_that_the_former_cluster_may_have_executed_is_not_sent_to_the_next()
    {
        ScriptedNode former = Node(Own, keepsCommands: true), successor = Node(Other);
        NodeHost host = await StartAsync(former);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { host.Address } });
        Task command = CommandAsync(client);
        await Wait.UntilAsync(() => !former.Kept.IsEmpty, "the node has the command");

        await StopAsync(host);
        await StartAsync(successor, host.Port);

        Assert.Contains("was replaced", (await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => command)).Message);
        Assert.Empty(successor.Requests);
    }

    [Fact]
    public async Task A_client_learns_the_cluster_that_its_node_joins_after_the_stream_has_opened()
    {
        ScriptedNode joining = Node(null), successor = Node(Other);
        NodeHost first = await StartAsync(joining), second = await StartAsync(Node(Own));
        using var loggers = new LoggerFactory([second.Log]);
        var time = new SkippingTime();
        await using var client =
            new ReplicatedStateClient(new() { Endpoints = { first.Address, second.Address }, TimeProvider = time }, loggers);
        await CommandAsync(client);
        joining.Identity = joining.Identity! with { ClusterGuid = Own };
        time.Skipped = TimeProvider.System.TimestampFrequency;
        await CommandAsync(client);
        await StopAsync(first);
        await StartAsync(successor, first.Port);

        await CommandAsync(client);

        Assert.Empty(successor.Requests);
    }

    [Fact]
    public async Task A_nodes_own_client_never_leaves_that_nodes_cluster()
    {
        ScriptedNode foreign = Node(Other, epoch: 1);
        NodeHost host = await StartAsync(foreign);
        var own = new ScriptedOwnNode { Cluster = new(Own, 0) };
        await using var client =
            new ReplicatedStateClient(new() { Endpoints = { host.Address }, OwnNode = own, Resilience = { MaxRetries = 2 } });

        ClusterUnreachableException refusal = await Assert.ThrowsAsync<ClusterUnreachableException>(() => CommandAsync(client));

        Assert.Contains($"belongs to the cluster {Other}/1, and this client to {Own}/0", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(foreign.Requests);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (NodeHost host in _running)
            await host.DisposeAsync();
    }

    private static ScriptedNode Node(Guid? cluster, uint epoch = 0, ulong session = 3, bool keepsCommands = false) => new((node, request) =>
    {
        if (keepsCommands && request.Kind == RequestKind.Command)
            node.Kept.Enqueue(request);
        else
            ScriptedNode.Answer(request, index: session);
    })
    {
        Identity = new NodeIdentity(cluster, epoch, new RaftId(1), "n1"),
    };

    private static async Task CommandAsync(ReplicatedStateClient client) =>
        (await client.Machine().CommandAsync(Call.Of([7]), default)).Dispose();

    private async Task<NodeHost> StartAsync(ScriptedNode node, int port = 0)
    {
        _running.Add(await NodeHost.StartAsync(node, static options => options.ClusterId = "prod", port, isTcp: isTcp));
        return _running[^1];
    }

    private async Task StopAsync(NodeHost host)
    {
        _running.Remove(host);
        await host.DisposeAsync();
    }

    /// <summary>The system's time, with time stamps that can be set ahead. Retries need its timers to run.</summary>
    private sealed class SkippingTime : TimeProvider
    {
        public long Skipped { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + Skipped;
    }
}
