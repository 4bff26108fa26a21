using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Tests.Security;

/// <summary>Nodes in this process that connect over loopback, with settings for their protection.</summary>
internal sealed class SecureCluster : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("secure-").FullName;
    private readonly string[] _names;
    private readonly int[] _peerPorts;
    private readonly int[] _httpPorts;
    private readonly WebApplication?[] _nodes;
    private SiteSettings? _site;
    private string _transport = "";

    private SecureCluster(int nodes)
    {
        _names = [.. Enumerable.Range(1, nodes).Select(static number => $"n{number}")];
        _peerPorts = [.. _names.Select(static _ => Ports.Take())];
        _httpPorts = [.. _names.Select(static _ => Ports.Take())];
        _nodes = new WebApplication?[nodes];
    }

    private readonly RecordedWarnings _log = new();
    private readonly RecordedWarnings _details = new(LogLevel.Information);

    /// <summary>What the nodes have logged from warning level on.</summary>
    public IReadOnlyCollection<string> Warnings => _log.Messages;

    /// <summary>Starts nodes, and waits until they have a leader if they are expected to find one.</summary>
    public static async Task<SecureCluster> StartAsync(
        int nodes, Action<string, ConsensusOptions> configure, bool formsCluster = true, SiteSettings? site = null,
        string transport = "grpc")
    {
        var cluster = new SecureCluster(nodes) { _site = site, _transport = transport };
        for (int i = 0; i < nodes; i++)
            await cluster.StartAsync(i, configure);
        if (formsCluster)
            await cluster.ReadyAsync();
        if (formsCluster && nodes > 1 && transport == "tcp")
            await cluster.UsesTcpAsync();
        return cluster;
    }

    public string PeerAddress(int node) => $"127.0.0.1:{_peerPorts[node]}";

    public Uri Http(int node, string path, string scheme = "https") => new($"{scheme}://127.0.0.1:{_httpPorts[node]}{path}");

    public NodeStatus StatusOf(int node) => _nodes[node]!.Services.GetRequiredService<ReplicatedNode>().Status;

    public T ServiceOf<T>(int node)
        where T : notnull => _nodes[node]!.Services.GetRequiredService<T>();

    /// <summary>The index of the node that leads the ledger.</summary>
    public int Leader => Array.IndexOf(_names, StatusOf(0).Groups.Single(group => group.Name == "ledger").LeaderName);

    /// <summary>The index of a node that doesn't lead the ledger.</summary>
    public int Follower => Array.FindIndex(_names, name => name != StatusOf(0).Groups.Single(group => group.Name == "ledger").LeaderName);

    public async Task StartAsync(int node, Action<string, ConsensusOptions> configure)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(_log).AddProvider(_details);
        builder.AddReplicatedState(consensus =>
        {
            consensus.NodeId = _names[node];
            consensus.Transport.Type = _transport;
            consensus.HttpPort = _httpPorts[node];
            consensus.BindPort = _peerPorts[node];
            consensus.Storage.Path = Path.Combine(_directory, _names[node]);
            consensus.Storage.LowSpace = 0;
            for (int i = 0; i < _names.Length && _names.Length > 1; i++)
                consensus.Peers.Add(new PeerEntry { Id = _names[i], Address = "127.0.0.1", Port = _peerPorts[i] });
            configure(_names[node], consensus);
        }).AddStateMachine<Ledger>();
        _site?.Services(builder.Services);
        WebApplication app = builder.Build();
        _site?.Pipeline(app);
        app.MapReplicatedState();
        app.MapReplicatedStateCalls();
        app.MapPost("/own", static () => "done").RequireReplicatedStateRole("operator");
        _nodes[node] = app;
        await app.StartAsync();
    }

    public async Task StopAsync(int node)
    {
        await _nodes[node]!.StopAsync();
        await _nodes[node]!.DisposeAsync();
        _nodes[node] = null;
    }

    public Task ReadyAsync() => Eventually.HoldsAsync(
        "a leader that every node knows",
        () => Task.FromResult(_nodes.All(static node => node is null
            || (node.Services.GetRequiredService<ReplicatedNode>().Status is { Groups.Count: 2 } status
                && status.Groups.All(static group => !group.Leader.IsNone)))),
        () => string.Join(Environment.NewLine, Warnings));

    /// <summary>Waits until a node has logged a warning that contains a text.</summary>
    public Task WarnedAsync(string text) => Eventually.HoldsAsync(
        $"the warning '{text}'",
        () => Task.FromResult(Warnings.Any(warning => warning.Contains(text, StringComparison.Ordinal))),
        () => string.Join(Environment.NewLine, Warnings));

    /// <summary>Writes through a client of its own, and returns the machine's answer.</summary>
    public async Task<string> WriteAsync(int node, Action<ClientSecurityOptions> secure, string text = "hello", string host = "127.0.0.1")
    {
        var options = new ReplicatedStateClientOptions
        {
            Endpoints = { $"{host}:{_peerPorts[node]}" },
            CallTimeout = TimeSpan.FromSeconds(10),
            Resilience = { MaxRetries = 20 },
        };
        secure(options.Security);
        await using var client = new ReplicatedStateClient(options);
        return await new LedgerClient(client.Machine("ledger")).WriteAsync(text);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (WebApplication? node in _nodes)
        {
            if (node is not null)
                await node.DisposeAsync();
        }

        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>Lanes fall back to gRPC if TCP fails, so a cluster that works doesn't show that TCP does.</summary>
    private Task UsesTcpAsync() => Eventually.HoldsAsync(
        "a lane over TCP",
        () => Task.FromResult(_details.Messages.Any(static line => line.EndsWith("is up (TCP).", StringComparison.Ordinal))),
        () => string.Join(Environment.NewLine, Warnings));
}
