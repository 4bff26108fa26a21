using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;

namespace ReplicatedState.Integration.Nodes.Placement;

/// <summary>Three nodes in this process, behind proxies. Its clients can reach only <see cref="Mappings"/> and the balancer.</summary>
internal sealed class ProxiedTrio : IAsyncDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("placement-").FullName;
    private readonly int[] _httpPorts = [Ports.Take(), Ports.Take(), Ports.Take()];
    private readonly WebApplication?[] _nodes = new WebApplication?[3];
    private readonly List<ReplicatedStateClient> _clients = [];
    private readonly TcpProxy _nowhere = new();
    private Action<int, ConsensusOptions>? _configure;

    public ProxiedTrio()
    {
        PeerLinks = [.. BindPorts.Select(static port => new TcpProxy(port))];
        Mappings = [.. BindPorts.Select(static port => new TcpProxy(port))];
        (Balancer, HttpBalancer) = (new TcpProxy(BindPorts), new TcpProxy(_httpPorts));
    }

    public int[] BindPorts { get; } = [Ports.Take(), Ports.Take(), Ports.Take()];

    /// <summary>The addresses for peers. Without its link, a node hears no other.</summary>
    public TcpProxy[] PeerLinks { get; }

    public TcpProxy[] Mappings { get; }

    public TcpProxy Balancer { get; }

    public TcpProxy HttpBalancer { get; }

    /// <summary>All addresses that the clients were given or told.</summary>
    public ConcurrentBag<string> Learned { get; } = [];

    public Action<IServiceCollection>? AddServices { get; init; }

    public T Service<T>(int node)
        where T : notnull => _nodes[node]!.Services.GetRequiredService<T>();

    public async Task StartAsync(Action<int, ConsensusOptions> configure)
    {
        _configure = configure;
        for (int node = 0; node < 3; node++)
            await StartAsync(node);
    }

    public Task StartAsync(int node)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { ContentRootPath = _data });
        builder.Logging.ClearProviders();
        AddServices?.Invoke(builder.Services);
        builder.AddReplicatedState(consensus =>
        {
            (consensus.NodeId, consensus.BindPort, consensus.HttpPort) = ($"n{node}", BindPorts[node], _httpPorts[node]);
            (consensus.Storage.Path, consensus.Storage.LowSpace) = (Path.Combine(_data, $"n{node}"), 0);
            (consensus.AdvertisePort, consensus.AdvertiseHttp) = (PeerLinks[node].Port, HttpBalancer.Address);
            foreach ((int peer, TcpProxy link) in PeerLinks.Index())
                consensus.Peers.Add(new PeerEntry { Id = $"n{peer}", Address = "127.0.0.1", Port = link.Port });
            _configure!(node, consensus);
        }).AddStateMachine<Visits>();
        WebApplication app = _nodes[node] = builder.Build();
        app.MapReplicatedState();
        app.MapReplicatedStateCalls();
        return app.StartAsync();
    }

    /// <summary>Ends a node without a transfer of its leadership.</summary>
    public async Task LoseAsync(int node)
    {
        if (Interlocked.Exchange(ref _nodes[node], null) is { } app)
            await app.DisposeAsync();
    }

    /// <summary>Waits until the running nodes agree on a leader among them.</summary>
    public async Task<int> LeaderAsync(int? expected = null)
    {
        string?[] named = [];
        await Eventually.HoldsAsync($"the leader {expected}", () =>
        {
            named = [.. _nodes.OfType<WebApplication>().Select(static app => app.Services.GetRequiredService<Runtime.Node.ReplicatedNode>()
                .Status.Groups.FirstOrDefault(static group => group.Name == "visits")?.LeaderName).Distinct()];
            return Task.FromResult(named is [[_, var n]] && _nodes[n - '0'] is not null && (expected is null || expected == n - '0'));
        }, () => string.Join(' ', named));
        return named[0]![1] - '0';
    }

    public IVisitsClient Connect(TcpProxy entry, Action<ReplicatedStateClientOptions>? configure = null)
    {
        var options = new ReplicatedStateClientOptions { Endpoints = { entry.Address }, CallTimeout = Eventually.Patience };
        configure?.Invoke(options);
        _clients.Add(new ReplicatedStateClient(options, new Firewall(this, entry, new GrpcEndpointFactory(options))));
        return new VisitsClient(_clients[^1].Machine());
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ReplicatedStateClient client in _clients)
            await client.DisposeAsync();
        foreach (TcpProxy proxy in PeerLinks.Concat([.. Mappings, Balancer, HttpBalancer]))
            proxy.Dispose();
        _nowhere.Dispose();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(LoseAsync));
        Directory.Delete(_data, recursive: true);
    }

    private sealed class Firewall(ProxiedTrio trio, TcpProxy entry, GrpcEndpointFactory endpoints) : IClientEndpointFactory
    {
        public IClientEndpoint Create(string address)
        {
            trio.Learned.Add(address);
            bool isOpen = trio.Mappings.Append(entry).Any(proxy => proxy.Address == address);
            return endpoints.Create(isOpen ? address : trio._nowhere.Address);
        }
    }
}
