using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>An address may lead to a node of another cluster, and a name to several nodes.</summary>
public abstract class NodeChoiceTests(bool isTcp)
{
    private static readonly IPAddress Second = IPAddress.Parse("127.0.0.2");

    public sealed class OverGrpc() : NodeChoiceTests(isTcp: false);

    public sealed class OverTcp() : NodeChoiceTests(isTcp: true);

    [Fact]
    public async Task A_client_stays_with_its_cluster_when_a_node_of_another_takes_a_members_address()
    {
        // While the first node is slow, the client asks the member for the leader. The member must not claim to be it.
        ScriptedNode foreign = ScriptedNode.Echo(), member = new(static (_, request) =>
            ScriptedNode.Answer(request, request.Kind == RequestKind.Query ? ReplyStatus.Ok : ReplyStatus.NoLeader, body: [7]));
        NodeHost first = await StartAsync("prod", ScriptedNode.Echo());
        await using NodeHost second = await StartAsync("prod", member);
        using var loggers = new LoggerFactory([second.Log]);
        await using var client =
            new ReplicatedStateClient(new() { Endpoints = { first.Address, second.Address }, ConnectTimeout = Wait.Limit }, loggers);
        await QueryAsync(client);
        await first.DisposeAsync();
        await second.ClientSawEndAsync(first.Address);
        await using NodeHost successor = await StartAsync("staging", foreign, first.Port);

        await QueryAsync(client);

        Assert.Empty(foreign.Requests);
        Assert.Single(member.Requests, static request => request.Kind == RequestKind.Query);
        await second.LoggedAsync($"sends no calls to {first.Address}: the node belongs to the cluster 'staging'");
    }

    [Fact]
    public async Task A_client_that_is_told_its_cluster_refuses_another_from_the_first_call()
    {
        ScriptedNode foreign = ScriptedNode.Echo();
        await using NodeHost host = await StartAsync("staging", foreign);
        await using var client = new ReplicatedStateClient(
            new() { Endpoints = { host.Address }, ClusterId = "prod", ConnectTimeout = Wait.Limit, Resilience = { MaxRetries = 0 } });

        ClusterUnreachableException refusal = await Assert.ThrowsAsync<ClusterUnreachableException>(() => QueryAsync(client));

        Assert.Contains("belongs to the cluster 'staging', and this client to 'prod'", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(foreign.Requests);
    }

    [Fact]
    public async Task A_node_of_a_release_that_names_no_cluster_gets_calls()
    {
        await using NodeHost host = await StartAsync(cluster: null, ScriptedNode.Echo());
        await using var client = new ReplicatedStateClient(new() { Endpoints = { host.Address }, ClusterId = "prod" });

        await QueryAsync(client);
    }

    [Theory]
    [InlineData("prod")]
    [InlineData("staging")]
    public async Task A_client_tries_the_other_addresses_of_a_name_whose_first_node_is_of_no_use(string clusterOfFirst)
    {
        Assert.SkipWhen(OperatingSystem.IsMacOS(), "!!! This system has only one loopback address.");
        var waiting = new ScriptedNode(static (_, request) => ScriptedNode.Answer(request, ReplyStatus.NoLeader));
        await using NodeHost first = await StartAsync(clusterOfFirst, waiting);
        await using NodeHost second = await StartAsync("prod", ScriptedNode.Echo(), first.Port, Second);
        await using var client = new ReplicatedStateClient(new()
        {
            Endpoints = { $"nodes.example:{first.Port}" },
            ClusterId = "prod",
            Resolve = static (_, _) => Task.FromResult<IPAddress[]>([IPAddress.Loopback, Second]),
        });

        await QueryAsync(client);
    }

    [Fact]
    public async Task A_client_resolves_the_leaders_name_again_if_it_has_led_to_a_follower()
    {
        Assert.SkipWhen(OperatingSystem.IsMacOS(), "!!! This system has only one loopback address.");
        string name = "";
        await using NodeHost follower = await StartAsync("prod", Redirecting(() => name));
        await using NodeHost leader = await StartAsync("prod", ScriptedNode.Echo(), follower.Port, Second);
        name = $"leader.example:{leader.Port}";
        int lookUps = 0;
        await using var client = new ReplicatedStateClient(new()
        {
            Endpoints = { name },
            Resolve = (_, _) => Task.FromResult<IPAddress[]>([++lookUps <= (isTcp ? 2 : 1) ? IPAddress.Loopback : Second]),
        });

        await QueryAsync(client);
    }

    [Fact]
    public async Task A_client_that_cannot_reach_the_leader_says_where_and_why()
    {
        NodeHost leader = await StartAsync("prod", ScriptedNode.Echo());
        await using NodeHost follower = await StartAsync("prod", Redirecting(() => leader.Address));
        await leader.DisposeAsync();
        await using var client = new ReplicatedStateClient(new() { Endpoints = { follower.Address }, Resilience = { MaxRetries = 2 } });

        NotLeaderException refusal = await Assert.ThrowsAsync<NotLeaderException>(() => QueryAsync(client));

        Assert.Matches($"can't reach it at {leader.Address}: the connection was refused.*advertise_client", refusal.Message);
    }

    [Theory]
    [InlineData(true, "the connection was refused")]
    [InlineData(false, "staging")]
    public async Task An_attempt_names_the_cause_also_if_the_opening_failed_before_it_was_queued(bool isStopped, string cause)
    {
        NodeHost node = await StartAsync("staging", ScriptedNode.Echo());
        await using NodeHost? running = isStopped ? null : node;
        if (isStopped)
            await node.DisposeAsync();

        // An open circuit fails each opening at once.
        var options = new ReplicatedStateClientOptions
        {
            ClusterId = "prod",
            ConnectTimeout = Wait.Limit,
            Resilience = { EnableCircuitBreaker = true, CircuitBreakerThreshold = 2 },
        };
        await using var endpoint = new GrpcEndpoint(node.Address, options, NullLogger<GrpcEndpoint>.Instance);
        for (int attempt = 0; attempt < 5; attempt++)
        {
            EndpointReply reply = await endpoint.SendAsync(new ClientRequest { Kind = ClientCallKind.Query }, default);

            Assert.Equal(Delivery.NotSent, reply.Delivery);
            Assert.Contains(cause, reply.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_leader_that_takes_a_call_and_stays_silent_is_not_called_unreachable()
    {
        var time = new FakeTimeProvider();
        var silent = new ScriptedNode((node, request) => node.Kept.Enqueue(request));
        await using NodeHost leader = await StartAsync("prod", silent);
        await using NodeHost follower = await StartAsync("prod", Redirecting(() => leader.Address));
        await using var client = new ReplicatedStateClient(
            new() { Endpoints = { follower.Address }, TimeProvider = time, ConnectTimeout = Wait.Limit, KeepAlive = false });
        Task query = QueryAsync(client);
        await Wait.UntilAsync(() => !silent.Kept.IsEmpty, "the leader has the call");

        time.Advance(TimeSpan.FromMinutes(1));

        NotLeaderException refusal = await Assert.ThrowsAsync<NotLeaderException>(() => query.WaitAsync(Wait.Limit));
        Assert.Contains($"sent to {leader.Address}, and got no answer", refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("advertise_client", refusal.Message, StringComparison.Ordinal);
    }

    private static ScriptedNode Redirecting(Func<string> leader) => new((_, request) =>
    {
        request.Payload.Release();
        request.Complete(new NodeReply { Status = ReplyStatus.NotLeader, LeaderAddress = leader() });
    });

    private static async Task QueryAsync(ReplicatedStateClient client)
    {
        using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of([7]), default, default);
        Assert.Equal([7], reply.Bytes.ToArray());
    }

    private Task<NodeHost> StartAsync(string? cluster, ScriptedNode node, int port = 0, IPAddress? address = null) =>
        NodeHost.StartAsync(node, options => options.ClusterId = cluster, port, isTcp: isTcp, address: address);
}
