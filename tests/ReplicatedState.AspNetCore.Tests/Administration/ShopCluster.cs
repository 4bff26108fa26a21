using System.Net;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Administration;

/// <summary>Several nodes of the shop in this process, each with its own ports and directory, asked over HTTP.</summary>
internal sealed class ShopCluster(Action<WebApplicationBuilder, string>? configure = null, Action<ReplicatedStateBuilder>? machines = null)
    : IAsyncDisposable
{
    public static readonly string[] Founders = ["n1", "n2", "n3"];
    private readonly string _directory = Directory.CreateTempSubdirectory("shops-").FullName;
    private readonly Dictionary<string, (int Peer, int Http)> _ports = [];
    private readonly Dictionary<string, WebApplication> _nodes = [];
    private readonly HttpClient _http = new();

    /// <summary>Starts three nodes and waits until all of them take calls.</summary>
    public static async Task<ShopCluster> FormAsync(
        Action<WebApplicationBuilder, string>? configure = null, Action<ReplicatedStateBuilder>? machines = null)
    {
        var cluster = new ShopCluster(configure, machines);
        foreach (string name in Founders)
            await cluster.StartAsync(name);
        foreach (string name in Founders)
            await cluster.ReadyAsync(name);
        return cluster;
    }

    public string DataOf(string name) => Path.Combine(_directory, name);

    public int PeerPortOf(string name) => PortsOf(name).Peer;

    public T Get<T>(string name)
        where T : notnull => _nodes[name].Services.GetRequiredService<T>();

    /// <summary>Starts a node whose peers are the founders and itself.</summary>
    public async Task StartAsync(string name)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        configure?.Invoke(builder, name);
        ReplicatedStateBuilder state = builder.AddReplicatedState(consensus =>
        {
            consensus.NodeId = name;
            consensus.BindAddr = "127.0.0.1";
            consensus.HttpPort = PortsOf(name).Http;
            consensus.Storage.Path = DataOf(name);
            consensus.Storage.LowSpace = 0;
            foreach (string peer in Founders.Append(name).Distinct())
                consensus.Peers.Add(new PeerEntry { Id = peer, Address = "127.0.0.1", Port = PortsOf(peer).Peer });
        });
        (machines ?? (static added => added.AddStateMachine<Shop>()))(state);
        WebApplication app = builder.Build();
        app.MapReplicatedState();
        app.MapReplicatedStateCalls();
        await app.StartAsync();
        _nodes[name] = app;
    }

    public async Task StopAsync(string name)
    {
        _nodes.Remove(name, out WebApplication? app);
        await app!.StopAsync();
        await app.DisposeAsync();
    }

    public Task ReadyAsync(string name) => HoldsAsync(
        $"{name} to be ready", async () => (await GetAsync(name, "health/ready")).Status == HttpStatusCode.OK, name);

    /// <summary>The name of the node that leads the shop, once all running nodes agree.</summary>
    public async Task<string> LeaderAsync()
    {
        string leader = "";
        await HoldsAsync(
            "one leader",
            async () =>
            {
                var told = new HashSet<string?>();
                foreach (string name in _nodes.Keys)
                    told.Add((await GetAsync(name, "leader"))["leader_id"].GetString());
                leader = told.First() ?? "";
                return told.Count == 1 && leader.Length > 0;
            },
            _nodes.Keys.First());
        return leader;
    }

    public Task<Reply> GetAsync(string name, string route) => SendAsync(HttpMethod.Get, name, route);

    public Task<Reply> PostAsync(string name, string route, string? body = null) => SendAsync(HttpMethod.Post, name, route, body);

    public async Task<Reply> SendAsync(HttpMethod method, string name, string route, string? body = null)
    {
        using var request = new HttpRequestMessage(method, $"http://127.0.0.1:{PortsOf(name).Http}/consensus/{route}");
        if (body is not null)
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await _http.SendAsync(request);
        return new Reply(
            response.StatusCode,
            await response.Content.ReadAsStringAsync(),
            response.Headers.ToDictionary(static header => header.Key, static header => string.Join(',', header.Value)));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (WebApplication app in _nodes.Values.Reverse())
            await app.DisposeAsync();
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    public async Task HoldsAsync(string what, Func<Task<bool>> condition, string asked)
    {
        string last = "";
        await Eventually.HoldsAsync(
            what,
            async () =>
            {
                last = (await GetAsync(asked, "health/detailed")).Text;
                return await condition();
            },
            () => last);
    }

    private (int Peer, int Http) PortsOf(string name)
    {
        if (!_ports.TryGetValue(name, out (int, int) ports))
            _ports[name] = ports = (Ports.Take(), Ports.Take());
        return ports;
    }

    /// <summary>A response.</summary>
    internal sealed record Reply(HttpStatusCode Status, string Text, Dictionary<string, string> Headers)
    {
        public JsonElement Json => JsonElement.Parse(Text);

        public JsonElement this[string name] => Json.GetProperty(name);
    }
}
