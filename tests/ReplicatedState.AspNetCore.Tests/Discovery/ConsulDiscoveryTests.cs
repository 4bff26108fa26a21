using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.Integration;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

public sealed class ConsulDiscoveryTests
{
    [Fact]
    public async Task A_cluster_forms_registers_again_with_an_agent_that_lost_it_and_deregisters()
    {
        await using var consul = new FakeConsul();
        await consul.StartAsync();
        await using var trio = new DiscoveredTrio("consul", consul.Url, ("token", FakeConsul.Token), ("ttl", "6s"));
        trio.Set("transport.type", "tcp");
        trio.Set("security.cluster_token", new string('t', 40));
        await trio.StartAsync();
        await trio.AssertOneClusterAsync();
        consul.Reset();
        await trio.HoldsAsync("three services", () => consul.Services == 3);
        await trio.StopPatientlyAsync();
        await trio.HoldsAsync("no service", () => consul.Services == 0);
    }

    [Fact]
    public async Task Nodes_with_peers_form_their_cluster_although_Consul_refuses_them()
    {
        await using var consul = new FakeConsul();
        await consul.StartAsync();
        await using var trio = new DiscoveredTrio("consul", consul.Url, ("token", FakeConsul.Token), ("namespace", "production"));
        trio.Set("peers", string.Join(',', DiscoveredTrio.Hosts.Select((host, i) => $"n{i + 1}={host}:{trio.Port}")));
        await trio.StartAsync();
        await trio.AssertOneClusterAsync();
        await trio.LogsAsync("answers 400: Namespaces are a Consul Enterprise feature");
    }

    [Fact]
    public async Task A_node_that_stops_within_a_call_deregisters_at_its_own_agent()
    {
        await using FakeConsul own = new(), other = new();
        await Task.WhenAll(own.StartAsync(), other.StartAsync());
        using var provider = new ConsulDiscovery(
            new DiscoverySection { Endpoints = { own.Url, other.Url }, Token = FakeConsul.Token, Timeout = TimeSpan.FromHours(1) });
        await provider.RegisterAsync("n1", "n1:1", default);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => provider.FindAsync(new CancellationToken(canceled: true)));
        await provider.DeregisterAsync("n1", default);
        Assert.Equal(0, own.Services);
    }

    [Fact]
    public async Task A_node_registers_again_with_a_rotated_token_so_that_the_agent_can_remove_it()
    {
        await using var consul = new FakeConsul();
        await consul.StartAsync();
        string file = Path.GetTempFileName();
        using var provider = new ConsulDiscovery(new DiscoverySection { Endpoints = { consul.Url }, TokenFile = file });
        foreach (string token in new[] { "first", "second" })
        {
            await File.WriteAllTextAsync(file, consul.ValidToken = token);
            await provider.RegisterAsync("n1", "n1:1", default);
        }

        await provider.DeregisterAsync("n1", default);
        File.Delete(file);
        Assert.Equal(0, consul.Services);
    }

    [Fact]
    public async Task A_server_that_refuses_a_look_up_or_a_registration_is_left_for_the_next()
    {
        await using FakeConsul refusing = new() { ValidToken = "another" }, working = new();
        await refusing.StartAsync();
        await working.StartAsync();
        using var provider =
            new ConsulDiscovery(new DiscoverySection { Endpoints = { refusing.Url, working.Url }, Token = FakeConsul.Token });

        await Assert.ThrowsAsync<HttpRequestException>(() => provider.FindAsync(default));

        Assert.Empty(await provider.FindAsync(default));
        await Assert.ThrowsAsync<HttpRequestException>(() => provider.RegisterAsync("n1", "n1:1", default));
        await provider.RegisterAsync("n1", "n1:1", default);
        Assert.Equal(1, working.Services);
    }

    [Fact]
    public async Task A_registration_stays_at_its_agent_when_a_look_up_moves_on()
    {
        await using FakeConsul own = new(), other = new();
        await Task.WhenAll(own.StartAsync(), other.StartAsync());
        using var provider = new ConsulDiscovery(new DiscoverySection { Endpoints = { own.Url, other.Url }, Token = FakeConsul.Token });
        await provider.RegisterAsync("n1", "n1:1", default);
        own.ValidToken = "for a moment another";
        await Assert.ThrowsAsync<HttpRequestException>(() => provider.FindAsync(default));
        own.ValidToken = FakeConsul.Token;

        await provider.RegisterAsync("n1", "n1:1", default);
        await provider.DeregisterAsync("n1", default);

        Assert.Equal((0, 0), (own.Services, other.Services));
    }

    [Fact]
    public async Task The_nodes_of_a_dead_agent_are_not_listed()
    {
        await using var consul = new FakeConsul { IsAgentAlive = false };
        await consul.StartAsync();
        using var provider = new ConsulDiscovery(new DiscoverySection { Endpoints = { consul.Url }, Token = FakeConsul.Token });
        await provider.RegisterAsync("n1", "n1:1", default);

        Assert.Empty(await provider.FindAsync(default));
    }

    [Fact]
    public async Task A_blocking_query_reports_a_node_whose_check_has_expired()
    {
        await using var consul = new FakeConsul();
        await consul.StartAsync();
        var options =
            new DiscoverySection { Endpoints = { consul.Url }, Token = FakeConsul.Token, RefreshInterval = TimeSpan.FromHours(1) };
        using ConsulDiscovery first = new(options), second = new(options);
        await first.RegisterAsync("n1", "[::1]:80", default);
        options.Ttl = TimeSpan.FromSeconds(1);
        await second.RegisterAsync("n2", "n2:1", default);
        if ((await first.FindAsync(default)).Count == 2)
            await first.WaitForChangeAsync(default).WaitAsync(Eventually.Patience);
        Assert.Equal(["[::1]:80"], await first.FindAsync(default));
    }

    [Fact]
    public async Task Nodes_of_one_name_neither_hide_nor_deregister_each_other()
    {
        await using var consul = new FakeConsul();
        await consul.StartAsync();
        var options = new DiscoverySection { Endpoints = { consul.Url }, Token = FakeConsul.Token };
        using ConsulDiscovery member = new(options), stranger = new(options);
        await member.RegisterAsync("n1", "a:1", default);
        await stranger.RegisterAsync("n1", "b:1", default);
        Assert.Equal(["a:1", "b:1"], (await stranger.FindAsync(default)).Order());
        await stranger.DeregisterAsync("n1", default);
        Assert.Equal(["a:1"], await member.FindAsync(default));
    }
}
