using System.Net;
using System.Net.Sockets;
using System.Text;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>A node that accepts calls and answers pings, but never replies.</summary>
public abstract class SilentLeaderTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : SilentLeaderTests(isTcp: false);

    public sealed class OverTcp() : SilentLeaderTests(isTcp: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Calls_to_an_unresponsive_node_move_to_the_leader_that_other_nodes_name(bool isLeaderAsked)
    {
        var silent = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        await using NodeHost first = await StartAsync(silent);
        await using NodeHost leader = await StartAsync(OnceCalled(ScriptedNode.Echo()));
        await using NodeHost follower = await StartAsync(OnceCalled(NamingLeader(leader.Address)));
        await using ReplicatedStateClient client = ClientOf(first.Address, isLeaderAsked ? leader.Address : follower.Address);

        using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of("x"), default, default);

        Assert.Equal("x", Encoding.UTF8.GetString(reply.Bytes.Span));
        Assert.Single(silent.Kept, static request => request.Kind == RequestKind.Query);

        // On a busy computer, the client may look for another node before the silent one has the call.
        ScriptedNode OnceCalled(ScriptedNode node) => new((_, request) =>
        {
            if (silent.Kept.IsEmpty)
                ScriptedNode.Answer(request, ReplyStatus.NoLeader);
            else
                node.Submit(request);
        });
    }

    [Fact]
    public async Task A_command_stays_at_last_with_a_busy_leader_that_has_two_addresses()
    {
        int searches = 0;
        var busy = new ScriptedNode((node, request) =>
        {
            if (request.Kind != RequestKind.CloseSession)
            {
                node.Kept.Enqueue(request);
                return;
            }

            Interlocked.Increment(ref searches);
            request.Payload.Release();
            request.Complete(new NodeReply { Status = ReplyStatus.Ok, Term = 5 });
        });
        await using NodeHost one = await StartAsync(busy);
        await using NodeHost other = await StartAsync(busy);
        await using ReplicatedStateClient client = ClientOf(one.Address, other.Address);
        using var enough = new CancellationTokenSource();
        Task call = client.Machine().CommandAsync(Call.Of("x"), enough.Token).AsTask();

        await Wait.UntilAsync(() => Volatile.Read(ref searches) >= 4, "four searches");

        Assert.InRange(busy.Kept.Count, 1, 2);
        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }

    [Fact]
    public async Task A_slow_query_stays_at_its_second_node()
    {
        var slow = new ScriptedNode(static (node, request) =>
        {
            if (request.Kind == RequestKind.Query)
                node.Kept.Enqueue(request);
            else // each node claims to lead, but not before one has the query
                ScriptedNode.Answer(request, node.Kept.IsEmpty ? ReplyStatus.NoLeader : ReplyStatus.Ok);
        });
        await using NodeHost one = await StartAsync(slow);
        await using NodeHost other = await StartAsync(slow);
        await using ReplicatedStateClient client = ClientOf(one.Address, other.Address);
        Task<ReplyBuffer> call = client.Machine().QueryAsync(Call.Of("x"), default, default).AsTask();
        await Wait.UntilAsync(() => slow.Kept.Count == 2, "the second node has the query");

        await Task.Delay(2 * Silence.Threshold);

        Assert.Equal(2, slow.Kept.Count);
        ScriptedNode.Answer(slow.Kept.Last());
        (await call).Dispose();
    }

    [Fact]
    public async Task A_busy_leader_is_waited_for()
    {
        var busy = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        await using NodeHost leader = await StartAsync(busy);
        ScriptedNode other = NamingLeader(leader.Address);
        await using NodeHost follower = await StartAsync(other);
        await using ReplicatedStateClient client = ClientOf(leader.Address, follower.Address);

        Task<ReplyBuffer> call = client.Machine().QueryAsync(Call.Of("x"), default, default).AsTask();
        await Wait.UntilAsync(() => !busy.Kept.IsEmpty, "the leader has the call");
        int asked = other.Requests.Count;
        await Wait.UntilAsync(() => other.Requests.Count >= asked + 2, "the follower was asked twice who leads");
        ScriptedNode.Answer(Assert.Single(busy.Kept), body: "done"u8.ToArray());

        using ReplyBuffer reply = await call;
        Assert.Equal("done", Encoding.UTF8.GetString(reply.Bytes.Span));
    }

    [Fact]
    public async Task A_command_does_not_stay_at_a_frozen_node_that_later_commands_have_left()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await using NodeHost leader = await StartAsync(ScriptedNode.Echo());
        await using ReplicatedStateClient client = ClientOf(leader.Address);
        IStateMachineChannel bank = client.Machine();
        (await bank.CommandAsync(Call.Of("opens the session"), default)).Dispose();
        client.LeaderAt(frozen.LocalEndpoint.ToString()!, "bank"); // as an outdated redirect does
        Task<ReplyBuffer> first = bank.CommandAsync(Call.Of("first"), default).AsTask();
        client.LeaderAt(leader.Address, "bank");

        using ReplyBuffer reply = await first.WaitAsync(Wait.Limit);

        Assert.Equal("first", Encoding.UTF8.GetString(reply.Bytes.Span));
    }

    [Fact]
    public async Task A_watch_does_not_wait_for_a_frozen_nodes_connection()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        var watched = new ScriptedNode(static (node, request) =>
        {
            if (request.Kind == RequestKind.Watch)
                node.Kept.Enqueue(request);
            else
                ScriptedNode.Answer(request);
        });
        await using NodeHost leader = await StartAsync(watched);
        await using ReplicatedStateClient client = ClientOf(frozen.LocalEndpoint.ToString()!, leader.Address);
        using var enough = new CancellationTokenSource();

        Task watch = EventWatch.WatchAsync(client.Machine(), 1, "Sold", static (ref reader) => reader.ReadInt32(), EventPosition.First)
            .ToListAsync(enough.Token).AsTask();

        await Wait.UntilAsync(() => !watched.Kept.IsEmpty, "the other node has the watch");
        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watch);
    }

    [Fact]
    public async Task A_read_that_any_node_may_answer_does_not_wait_for_a_frozen_nodes_connection()
    {
        // The system completes a frozen process's connections, and nothing answers on them.
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await using NodeHost leader = await StartAsync(ScriptedNode.Echo());
        await using NodeHost stale = await StartAsync(new ScriptedNode(
            static (_, request) => ScriptedNode.Answer(request, ReplyStatus.StaleRead)));
        await using ReplicatedStateClient client = ClientOf(stale.Address, frozen.LocalEndpoint.ToString()!, leader.Address);

        ReadConsistency recent = ReadConsistency.BoundedStaleness(TimeSpan.FromSeconds(1));
        using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of("x"), recent, default).AsTask().WaitAsync(Wait.Limit);

        Assert.Equal("x", Encoding.UTF8.GetString(reply.Bytes.Span));
    }

    [Fact]
    public async Task A_slow_read_at_a_connected_follower_is_waited_for()
    {
        ScriptedNode other = ScriptedNode.Echo();
        await using NodeHost leader = await StartAsync(other);
        var slow = new ScriptedNode((node, request) =>
        {
            if (request.Kind == RequestKind.Query)
                node.Kept.Enqueue(request);
            else
                NamingLeader(leader.Address).Submit(request);
        });
        await using NodeHost follower = await StartAsync(slow);

        // On a busy computer, the first connection can take so long that the client leaves the follower before the query.
        for (int clients = 1; slow.Kept.IsEmpty; clients++)
        {
            Assert.InRange(clients, 1, 10);
            await using ReplicatedStateClient client = ClientOf(follower.Address, leader.Address);
            (await client.Machine().CommandAsync(Call.Of("finds the leader"), default)).Dispose();
            Task<ReplyBuffer> call = client.Machine().QueryAsync(Call.Of("x"), ReadConsistency.Local, default).AsTask();
            await Wait.UntilAsync(() => !slow.Kept.IsEmpty || call.IsCompleted, "a node has the query");
            if (slow.Kept.IsEmpty)
                continue;

            await Task.Delay(TimeSpan.FromSeconds(2)); // twice the silence after which a client looks for another node
            ScriptedNode.Answer(Assert.Single(slow.Kept), body: "done"u8.ToArray());

            using ReplyBuffer reply = await call;
            Assert.Equal("done", Encoding.UTF8.GetString(reply.Bytes.Span));
        }
    }

    private static ScriptedNode NamingLeader(string address) => new((_, request) =>
    {
        request.Payload.Release();
        request.Complete(new NodeReply { Status = ReplyStatus.NotLeader, LeaderAddress = address });
    });

    /// <summary>The timeout is minutes long, so a call that ends soon was moved to another node.</summary>
    private static ReplicatedStateClient ClientOf(params string[] addresses)
    {
        var options = new ReplicatedStateClientOptions
        {
            Machine = "bank",
            CallTimeout = TimeSpan.FromMinutes(5),
            AttemptTimeout = TimeSpan.FromMinutes(5),
            ConnectTimeout = TimeSpan.FromMinutes(5),
            KeepAliveTimeout = TimeSpan.FromMinutes(5),
        };
        foreach (string address in addresses)
            options.Endpoints.Add(address);
        return new ReplicatedStateClient(options);
    }
}
