using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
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
    private int[] _ports = [];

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
        await using var client =
            new ReplicatedStateClient(new() { Endpoints = { first.Address, second.Address }, ConnectTimeout = Wait.Limit }, loggers);
        await CommandAsync(client);
        await StopAsync(first);
        await second.ClientSawEndAsync(first.Address);
        await StartAsync(successor, first.Port);

        await CommandAsync(client);

        Assert.Empty(successor.Requests);
        Assert.Equal(RequestKind.Command, Assert.Single(CallsOf(member)).Kind);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_client_moves_with_a_new_session_to_a_later_epoch_or_when_its_cluster_is_gone(uint epoch)
    {
        ScriptedNode successor = Node(Other, epoch, session: 9);
        NodeHost first = await StartAsync(Node(Own)), second = await StartAsync(Node(Own));
        using var loggers = new LoggerFactory([second.Log]);
        await using var client =
            new ReplicatedStateClient(new() { Endpoints = { first.Address, second.Address }, ConnectTimeout = Wait.Limit }, loggers);
        await CommandAsync(client);
        await StopAsync(first);
        await second.ClientSawEndAsync(first.Address);
        await StartAsync(successor, first.Port);
        if (epoch == 0)
            await StopAsync(second);

        await CommandAsync(client);

        Assert.Equal(
            [(RequestKind.OpenSession, 0), (RequestKind.Command, 9)],
            CallsOf(successor).Select(static request => (request.Kind, (int)request.Session)));
        await second.LoggedAsync($"moves from the cluster {Own}/0 to {Other}/{epoch}");
    }

    [Fact]
    public async Task A_client_that_moves_stays_at_the_node_of_the_next_cluster()
    {
        // The second node never answers, and the clock stands still, so a call that goes there never ends.
        NodeHost first = await StartAsync(Node(Own));
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        using var loggers = new LoggerFactory([first.Log]);
        var options = new ReplicatedStateClientOptions
        {
            Endpoints = { first.Address, frozen.LocalEndpoint.ToString()! },
            TimeProvider = new FakeTimeProvider(),
            ConnectTimeout = Wait.Limit, // HTTP/2 has timers of its own, which keep running
            KeepAlive = false,
        };
        await using var client = new ReplicatedStateClient(options, loggers);
        await QueryAsync(client).WaitAsync(Wait.Limit);
        await StopAsync(first);
        await first.ClientSawEndAsync(first.Address);
        ScriptedNode restored = Node(Other, epoch: 1);
        await StartAsync(restored, first.Port);

        await QueryAsync(client).WaitAsync(Wait.Limit);

        Assert.Single(CallsOf(restored));
    }

    [Fact]
    public async Task All_clients_of_one_endpoint_factory_open_new_sessions_after_a_move()
    {
        ScriptedNode successor = Node(Other, epoch: 1, session: 9);
        NodeHost host = await StartAsync(Node(Own));
        var options = new ReplicatedStateClientOptions { Endpoints = { host.Address } };
        var endpoints = new GrpcEndpointFactory(options);
        await using ReplicatedStateClient mover = new(options, endpoints), other = new(options, endpoints);
        await CommandAsync(other);
        await StopAsync(host);
        await StartAsync(successor, host.Port);

        await CommandAsync(mover);
        await CommandAsync(other);

        Assert.Equal([9, 9], successor.Requests.Where(static r => r.Kind == RequestKind.Command).Select(static r => (int)r.Session));
    }

    [Fact]
    public async Task A_client_waits_a_minute_for_its_members_before_it_moves_to_a_node_at_the_address_of_one()
    {
        var time = new SkippingTime();
        ScriptedNode stray = Node(Other);
        await using ReplicatedStateClient client = await ConnectAndStopThreeAsync(time);
        await StartAsync(stray, _ports[0]);

        for (int call = 0; call < 3; call++)
            await Assert.ThrowsAsync<ClusterUnreachableException>(() => QueryAsync(client));
        Assert.Empty(stray.Requests);

        time.Skipped = 60 * TimeProvider.System.TimestampFrequency;
        await QueryAsync(client);
        Assert.Single(CallsOf(stray));
    }

    [Fact]
    public async Task A_client_moves_after_that_minute_without_having_tried_all_former_members()
    {
        var time = new SkippingTime();
        ScriptedNode stray = Node(Other);
        await using ReplicatedStateClient client = await ConnectAndStopThreeAsync(time, formerMembers: 30);
        await StartAsync(stray, _ports[0]);
        await Assert.ThrowsAsync<ClusterUnreachableException>(() => QueryAsync(client));

        time.Skipped = 60 * TimeProvider.System.TimestampFrequency;
        await QueryAsync(client);

        Assert.Single(CallsOf(stray));
    }

    [Fact]
    public async Task The_members_that_a_removed_node_names_do_not_make_a_client_forget_its_own()
    {
        ScriptedNode member = Node(Own), removed = new(static (_, request) => ScriptedNode.Answer(request, ReplyStatus.NoLeader));
        NodeHost first = await StartAsync(member), second = await StartAsync(Node(Own)), outdated = await StartAsync(removed);
        (member.MemberAddresses, removed.MemberAddresses) = ($"{first.Address},{second.Address}", outdated.Address);
        await using var client = new ReplicatedStateClient(new()
        {
            Endpoints = { first.Address, outdated.Address },
            Resilience = { MaxRetries = 8, RetryDelay = TimeSpan.FromMilliseconds(1) },
        });
        await QueryAsync(client);
        await StopAsync(first);

        await QueryAsync(client);

        Assert.NotEmpty(CallsOf(removed));
    }

    [Fact]
    public async Task A_client_that_was_idle_tries_its_members_again_before_it_moves()
    {
        var time = new SkippingTime();
        ScriptedNode stray = Node(Other), member = Node(Own);
        await using ReplicatedStateClient client = await ConnectAndStopThreeAsync(time);
        await StartAsync(stray, _ports[0]);
        await Assert.ThrowsAsync<ClusterUnreachableException>(() => QueryAsync(client));

        await StartAsync(member, _ports[2]);
        time.Skipped = 3600 * TimeProvider.System.TimestampFrequency;
        await QueryAsync(client);

        Assert.Empty(stray.Requests);
        Assert.Single(CallsOf(member));
    }

    [Fact]
    public async Task A_client_moves_at_once_to_a_cluster_at_the_addresses_of_most_members()
    {
        await using ReplicatedStateClient client = await ConnectAndStopThreeAsync(TimeProvider.System);
        await StartAsync(Node(Other), _ports[0]);
        await StartAsync(Node(Other), _ports[1]);

        await QueryAsync(client);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(2, true)]
    public async Task A_client_finds_its_recovered_member_beside_an_empty_cluster_at_the_other_addresses(int survivorAt, bool sawOutage)
    {
        ScriptedNode survivor = Node(Own, epoch: 1);
        await using ReplicatedStateClient client = await ConnectAndStopThreeAsync(TimeProvider.System);
        if (sawOutage)
            await Assert.ThrowsAsync<ClusterUnreachableException>(() => QueryAsync(client));
        for (int member = 0; member < 3; member++)
            await StartAsync(member == survivorAt ? survivor : Node(Other), _ports[member]);

        await QueryAsync(client);

        Assert.Single(CallsOf(survivor));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_client_that_knew_one_member_tries_its_other_endpoints_before_it_moves(bool hasGrown)
    {
        ScriptedNode founder = Node(Own), added = Node(Own), stray = Node(Other);
        NodeHost first = await StartAsync(founder), second = await StartAsync(added);
        founder.MemberAddresses = first.Address;
        using var loggers = new LoggerFactory([second.Log]);
        await using var client =
            new ReplicatedStateClient(new() { Endpoints = { first.Address, second.Address }, ConnectTimeout = Wait.Limit }, loggers);
        await CommandAsync(client);
        await StopAsync(first);
        await second.ClientSawEndAsync(first.Address);
        await StartAsync(stray, first.Port);
        if (!hasGrown)
            await StopAsync(second);

        await CommandAsync(client);

        Assert.Contains(CallsOf(hasGrown ? added : stray), static call => call.Kind == RequestKind.Command);
    }

    [Fact]
    public async Task A_client_does_not_return_to_the_epoch_before_a_recovery_while_the_recovered_node_is_down()
    {
        var time = new SkippingTime();
        ScriptedNode former = Node(Own);
        NodeHost recovered = await StartAsync(Node(Own, epoch: 1)), returning = await StartAsync(Node(null));
        await using var client = new ReplicatedStateClient(
            new() { Endpoints = { recovered.Address, returning.Address }, TimeProvider = time, Resilience = { MaxRetries = 6 } });
        await QueryAsync(client);
        await StopAsync(returning);
        await StartAsync(former, returning.Port);
        await StopAsync(recovered);

        await Assert.ThrowsAsync<ClusterUnreachableException>(() => QueryAsync(client));
        time.Skipped = 3600 * TimeProvider.System.TimestampFrequency;
        await Assert.ThrowsAsync<ClusterUnreachableException>(() => QueryAsync(client));

        Assert.Empty(former.Requests);
    }

    [Fact]
    public async Task A_watch_ends_when_its_client_moves()
    {
        byte[] emptyPage = [0x92, 5, 0];
        var former = new ScriptedNode((node, request) =>
        {
            if (node.Requests.Count == 1)
                ScriptedNode.Answer(request, body: emptyPage);
            else
                node.Kept.Enqueue(request);
        })
        {
            Identity = Node(Own).Identity,
        };
        ScriptedNode successor = Node(Other);
        NodeHost host = await StartAsync(former);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { host.Address } });
        Task watch = EventWatch
            .WatchAsync(client.Machine(), 1, "Sold", static (ref reader) => reader.ReadInt32(), EventPosition.First)
            .ToListAsync().AsTask();
        await Wait.UntilAsync(() => !former.Kept.IsEmpty, "the watch waits for its second page");

        await StopAsync(host);
        await StartAsync(successor, host.Port);

        await Assert.ThrowsAsync<InvalidConsistencyException>(() => watch.WaitAsync(Wait.Limit));
        Assert.Empty(successor.Requests);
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
    public async Task A_session_from_a_node_that_has_only_just_joined_is_not_taken_into_the_next_cluster()
    {
        ScriptedNode joining = new(static (node, request) =>
        {
            node.Identity = node.Identity! with { ClusterGuid = Own };
            ScriptedNode.Answer(request, index: 3);
        })
        {
            Identity = Node(null).Identity,
        };
        ScriptedNode successor = Node(Other, epoch: 1, session: 9);
        NodeHost first = await StartAsync(joining);
        using var loggers = new LoggerFactory([first.Log]);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { first.Address } }, loggers);
        await CommandAsync(client);
        await StopAsync(first);
        await StartAsync(successor, first.Port);

        // The command may be sent before the client notices that the first node has stopped.
        Exception? lost = await Record.ExceptionAsync(() => CommandAsync(client));
        await CommandAsync(client);

        Assert.True(lost is null or CommandOutcomeUnknownException, lost?.ToString());
        Assert.Equal([9UL], CallsOf(successor).Where(static call => call.Kind == RequestKind.Command).Select(c => c.Session).Distinct());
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

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        foreach (NodeHost host in _running)
            await host.DisposeAsync();
    }

    private static ScriptedNode Node(Guid? cluster, uint epoch = 0, ulong session = 3, bool keepsCommands = false) => new((node, request) =>
    {
        // A client whose node is slow asks the others for the leader, by closing a session that doesn't exist.
        if (request.Kind == RequestKind.CloseSession)
            ScriptedNode.Answer(request, ReplyStatus.NoLeader);
        else if (keepsCommands && request.Kind == RequestKind.Command)
            node.Kept.Enqueue(request);
        else
            ScriptedNode.Answer(request, index: session);
    })
    {
        Identity = new NodeIdentity(cluster, epoch, new RaftId(1), "n1"),
    };

    private static IEnumerable<ScriptedNode.Asked> CallsOf(ScriptedNode node) =>
        node.Requests.Where(static request => request.Kind != RequestKind.CloseSession);

    private static async Task CommandAsync(ReplicatedStateClient client) =>
        (await client.Machine().CommandAsync(Call.Of([7]), default)).Dispose();

    private static async Task QueryAsync(ReplicatedStateClient client) =>
        (await client.Machine().QueryAsync(Call.Of([7]), default, default)).Dispose();

    /// <summary>Returns a client that knows three members, all of which have stopped.</summary>
    private async Task<ReplicatedStateClient> ConnectAndStopThreeAsync(TimeProvider time, int formerMembers = 0)
    {
        ScriptedNode first = Node(Own);
        NodeHost[] hosts = [await StartAsync(first), await StartAsync(Node(Own)), await StartAsync(Node(Own))];
        _ports = [.. hosts.Select(static host => host.Port)];
        var options = new ReplicatedStateClientOptions
        {
            Endpoints = { hosts[0].Address },
            TimeProvider = time,
            ConnectTimeout = Wait.Limit,
            Resilience = { MaxRetries = 8, RetryDelay = TimeSpan.FromMilliseconds(1), EnableCircuitBreaker = false },
        };
        using var loggers = new LoggerFactory([hosts[0].Log]);
        var client = new ReplicatedStateClient(options, loggers);
        if (formerMembers > 0)
        {
            first.MemberAddresses = string.Join(',', Enumerable.Range(2, formerMembers).Select(last => $"127.0.0.{last}:{_ports[0]}"));
            await QueryAsync(client);
        }

        first.MemberAddresses = string.Join(',', hosts.Select(static host => host.Address));
        await QueryAsync(client);
        foreach (NodeHost host in hosts)
            await StopAsync(host);
        await hosts[0].ClientSawEndAsync(hosts[0].Address); // that end counts as a contact with the cluster
        return client;
    }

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
