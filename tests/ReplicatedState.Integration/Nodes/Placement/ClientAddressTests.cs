using ReplicatedState.AspNetCore;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Integration.Nodes.Placement;

public abstract class ClientAddressTests(string transport) : IAsyncLifetime
{
    public sealed class OverGrpc() : ClientAddressTests("grpc");

    public sealed class OverTcp() : ClientAddressTests("tcp");

    private ProxiedTrio Trio { get; } = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Trio.DisposeAsync();

    [Fact]
    public async Task Behind_port_mappings_a_client_learns_only_mapped_addresses_and_follows_the_leader()
    {
        (int leader, int follower) = await StartAsync((node, consensus) => consensus.AdvertiseClient = Trio.Mappings[node].Address);
        IVisitsClient visits = Trio.Connect(Trio.Mappings[follower]);
        Assert.Equal(1, await visits.AddAsync());
        Assert.True(Trio.Mappings[leader].WasUsed);
        await Trio.LoseAsync(leader);
        Assert.Equal(2, await visits.AddAsync());
        Assert.Equal(Trio.Mappings.Select(static proxy => proxy.Address).Order(), Trio.Learned.Order());

        // A client in the cluster's own network keeps the addresses for peers.
        Trio.Learned.Clear();
        Assert.Equal(2, await Trio.Connect(Trio.PeerLinks[follower]).CountAsync());
        Assert.Equal(Trio.PeerLinks.Select(static proxy => proxy.Address).Order(), Trio.Learned.Distinct().Order());
    }

    [Fact]
    public async Task Behind_one_round_robin_address_each_command_is_executed_once_while_the_leader_is_lost()
    {
        (int leader, _) = await StartAsync();
        IVisitsClient[] clients = [.. Enumerable.Range(0, 3).Select(_ => Trio.Connect(Trio.Balancer))];
        foreach (IVisitsClient client in clients)
            await client.AddAsync();

        Task loss = Task.Run(() => Trio.LoseAsync(leader));
        List<int>[] counts = await Task.WhenAll(clients.Select(async client =>
        {
            var seen = new List<int>();
            for (int after = 0; after < 10; after += loss.IsCompleted ? 1 : 0)
                seen.Add(await client.AddAsync());
            return seen;
        }));
        int[] all = [.. counts.SelectMany(static seen => seen).Order()];
        Assert.Equal(Enumerable.Range(4, all.Length), all);
        Assert.Equal([Trio.Balancer.Address], Trio.Learned.Distinct());
    }

    [Fact]
    public async Task One_connection_to_another_cluster_behind_the_shared_address_does_not_move_a_client()
    {
        (int leader, int follower) = await StartAsync();
        await using var stray = new ProxiedTrio();
        await stray.StartAsync((_, consensus) => consensus.AdvertiseClient = Trio.Balancer.Address);
        int other = await stray.LeaderAsync();
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        await using var client = new ReplicatedStateClient(new() { Endpoints = { Trio.Balancer.Address } });
        var visits = new VisitsClient(client.Machine());
        await visits.AddAsync();
        Trio.Balancer.Targets = [stray.BindPorts[other]];
        await Trio.LoseAsync(follower);
        int before = Trio.Balancer.Connections.Length;

        Task<int> count = visits.CountAsync().AsTask();
        await Eventually.HoldsAsync(
            "further dials", () => Task.FromResult(count.IsCompleted || Trio.Balancer.Connections.Length >= before + 3), () => "");
        Trio.Balancer.Targets = [Trio.BindPorts[leader]];

        Assert.Equal(1, await count);
    }

    [Fact]
    public async Task A_forwarded_command_whose_reply_is_lost_is_retried_without_a_second_execution_or_ends_as_unknown()
    {
        (int leader, int follower) = await StartAsync();
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        IVisitsClient patient = Trio.Connect(Trio.Balancer);
        await patient.AddAsync();
        IVisitsClient hasty = Trio.Connect(Trio.Balancer, static options => options.Resilience.EnableRetry = false);

        Trio.PeerLinks[leader].DropsReplies = true;
        (Task<int> retried, Task<int> unknown) = (patient.AddAsync().AsTask(), hasty.WithIdempotencyKey("k").AddAsync().AsTask());
        await Eventually.HoldsAsync("both executions", async () => await Trio.Service<IVisitsClient>(leader).CountAsync() == 3, () => "");
        Trio.PeerLinks[leader].Dispose();
        await Trio.LoseAsync(leader);

        await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => unknown);
        Assert.Equal(2 + 3, await retried + await patient.WithIdempotencyKey("k").AddAsync());
        Assert.Equal(3, await patient.CountAsync());
    }

    [Fact]
    public async Task A_follower_that_has_the_leaders_former_address_does_not_forward_calls_to_itself()
    {
        (int leader, int follower) = await StartAsync();
        TcpProxy name = Trio.PeerLinks[leader];
        name.Targets = [Trio.BindPorts[follower]]; // as an outdated answer of DNS, which the open lanes don't notice
        int connections = name.Connections.Length;

        Task<int> call = Trio.Service<IVisitsClient>(follower).AddAsync().AsTask();
        await Eventually.HoldsAsync("further dials", () => Task.FromResult(name.Connections.Length >= connections + 3), () => "");
        name.Targets = [Trio.BindPorts[leader]];

        Assert.Equal(1, await call);
    }

    [Fact]
    public async Task A_follower_gives_up_on_a_silent_leader_once_another_node_leads()
    {
        var never = TimeSpan.FromMinutes(10);
        (int leader, int follower) = await StartAsync((_, consensus) => consensus.Transport.KeepAliveTimeout = never);
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        IVisitsClient visits = Trio.Connect(Trio.Balancer, options => options.AttemptTimeout = options.CallTimeout = never);
        await visits.AddAsync();

        Trio.PeerLinks[leader].DropsReplies = true;
        Task<int> forwarded = visits.AddAsync().AsTask();
        await Eventually.HoldsAsync("the execution", async () => await Trio.Service<IVisitsClient>(leader).CountAsync() == 2, () => "");
        await Trio.Service<IConsensusService>(leader).StepDownAsync();

        Assert.Equal(2, await forwarded.WaitAsync(Eventually.Patience));
    }

    [Fact]
    public async Task A_follower_gives_up_a_forwarded_watch_at_a_silent_leader_once_another_node_leads()
    {
        (TimeSpan never, TimeSpan stalledAfter) = (TimeSpan.FromMinutes(10), default);
        (int leader, int follower) = await StartAsync((_, consensus) =>
            (consensus.Transport.KeepAliveTimeout, stalledAfter) = (never, consensus.Raft.ElectionTimeoutMax));
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        IVisitsClient visits = Trio.Connect(Trio.Balancer, options => options.AttemptTimeout = options.CallTimeout = never);
        await visits.CountAsync();

        // Only a follower that applies nothing forwards watches.
        using var gate = new QueryGate();
        Task lingering = Task.Run(() => Trio.Service<IVisitsClient>(follower).LingerAsync(gate.Id, ReadConsistency.Local).AsTask());
        await gate.Reached.WaitAsync(Eventually.Patience);
        await Trio.Service<IVisitsClient>(leader).AddAsync();
        await HoldsAsync("the stall", follower, status => status.Groups[^1].BehindMs > stalledAfter.TotalMilliseconds);
        Task forwarded = visits.WatchVisitNoteAsync(EventPosition.First).FirstAsync().AsTask();
        await HoldsAsync("the watch", leader, static status => status.PendingRequests > 0);

        Trio.PeerLinks[leader].DropsReplies = true;
        gate.Dispose();
        await lingering;
        await Trio.Service<IConsensusService>(leader).StepDownAsync();
        await Trio.Service<IVisitsClient>(leader).NoteAsync(1);

        await forwarded.WaitAsync(Eventually.Patience);

        Task HoldsAsync(string what, int node, Func<NodeStatus, bool> holds) =>
            Eventually.HoldsAsync(what, () => Task.FromResult(holds(Trio.Service<ReplicatedNode>(node).Status)), () => "");
    }

    [Fact]
    public async Task The_leader_drops_a_forwarded_call_that_is_cancelled_while_it_waits()
    {
        (int leader, int follower) = await StartAsync(static (_, consensus) => consensus.Advanced.EnableReadIndex = false);
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        IVisitsClient visits = Trio.Connect(Trio.Balancer, static options => options.AttemptTimeout = options.CallTimeout *= 10);
        await visits.AddAsync();
        using var gate = new QueryGate();
        Task lingering = Task.Run(() => Trio.Service<IVisitsClient>(leader).LingerAsync(gate.Id, ReadConsistency.Local).AsTask());
        await gate.Reached.WaitAsync(Eventually.Patience);
        using var patience = new CancellationTokenSource();
        ReplicatedNode leading = Trio.Service<ReplicatedNode>(leader);
        int others = leading.Status.PendingRequests;

        Task forwarded = visits.CountAsync(cancellationToken: patience.Token).AsTask();
        await CallsAtLeaderAsync(others + 1);
        await patience.CancelAsync();
        await CallsAtLeaderAsync(others);

        Assert.Equal(leader, await Trio.LeaderAsync()); // a leader whose machine hangs for long steps down, which ends the call too
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => forwarded);
        gate.Dispose();
        await lingering;

        Task CallsAtLeaderAsync(int calls) => Eventually.HoldsAsync(
            $"{calls} calls at the leader", () => Task.FromResult(leading.Status.PendingRequests == calls), () => "");
    }

    [Fact]
    public async Task A_client_reconnects_if_the_balancer_gave_it_a_node_that_is_cut_off()
    {
        (_, int follower) = await StartAsync();
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        IVisitsClient visits = Trio.Connect(Trio.Balancer);
        await visits.AddAsync();
        Trio.Balancer.Targets = Trio.BindPorts;
        Trio.PeerLinks[follower].Dispose();
        await Eventually.HoldsAsync(
            "a follower without a leader",
            () => Task.FromResult(string.IsNullOrEmpty(Trio.Service<IConsensusService>(follower).Leader)),
            () => "");
        Assert.Equal(2, await visits.AddAsync());
    }

    [Fact]
    public async Task A_client_reconnects_if_the_balancer_gave_it_a_node_whose_machine_hangs()
    {
        (_, int follower) = await StartAsync();
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        IVisitsClient visits = Trio.Connect(Trio.Balancer, static options => options.AttemptTimeout = TimeSpan.FromSeconds(1));
        await visits.CountAsync();
        Trio.Balancer.Targets = [Trio.BindPorts[(follower + 1) % 3]];
        using var gate = new QueryGate();
        Task lingering = Task.Run(() => Trio.Service<IVisitsClient>(follower).LingerAsync(gate.Id, ReadConsistency.Local).AsTask());
        await gate.Reached.WaitAsync(Eventually.Patience);

        Assert.Equal(0, await visits.CountAsync(ReadConsistency.Local));

        gate.Dispose();
        await lingering;
    }

    [Fact]
    public async Task Forwarded_calls_keep_their_caller_their_role_and_their_pages()
    {
        (_, int follower) = await StartAsync(static (_, consensus) =>
        {
            consensus.Advanced.EnableReadIndex = false; // only the leader answers queries
            (consensus.AdminApi.EnableAuth, consensus.AdminApi.ApiKey) = (true, "the-key-of-the-administrator");
            consensus.AdminApi.Users.Add(new UserEntry { Name = "shop", Role = "operator", ApiKey = "the-key-of-the-shop" });
            consensus.AdminApi.Users.Add(new UserEntry { Name = "guest", Role = "viewer", ApiKey = "the-key-of-the-guest" });
        });
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        IVisitsClient shop = Trio.Connect(Trio.Balancer, static options => options.Security.ApiKey = "the-key-of-the-shop");
        IVisitsClient guest = Trio.Connect(Trio.Balancer, static options => options.Security.ApiKey = "the-key-of-the-guest");
        Assert.Equal("1 shop", await shop.SignAsync());
        await Assert.ThrowsAsync<AccessDeniedException>(async () => await guest.WithIdempotencyKey("k").AddAsync());
        Assert.Equal(5000, await guest.LinesAsync(5000).CountAsync());
    }

    [Fact]
    public async Task The_leader_releases_a_forwarded_result_that_was_read_to_its_end()
    {
        (int leader, int follower) = await StartAsync(static (_, consensus) => consensus.Advanced.EnableReadIndex = false);
        Trio.Balancer.Targets = [Trio.BindPorts[follower]];
        IVisitsClient visits = Trio.Connect(Trio.Balancer);

        for (int query = 0; query < 10; query++)
            Assert.Equal(5000, await visits.LinesAsync(5000).CountAsync());

        // Nobody awaits a release, so the last ones may be under way. Waiting for none would only show that results expire.
        Assert.InRange(Trio.Service<ReplicatedNode>(leader).Status.OpenResults, 0, 5);
    }

    private async Task<(int Leader, int Follower)> StartAsync(Action<int, ConsensusOptions>? configure = null)
    {
        await Trio.StartAsync((node, consensus) =>
        {
            (consensus.Transport.Type, consensus.AdvertiseClient) = (transport, Trio.Balancer.Address);
            configure?.Invoke(node, consensus);
        });
        int leader = await Trio.LeaderAsync();
        return (leader, (leader + 1) % 3);
    }
}
