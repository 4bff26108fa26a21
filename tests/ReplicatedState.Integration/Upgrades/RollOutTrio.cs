using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using ReplicatedState.Client;
using ReplicatedState.Integration.Nodes;
using RollOut;

namespace ReplicatedState.Integration.Upgrades;

/// <summary>Three nodes on loopback, each a process of the release with which it was last started.</summary>
internal sealed class RollOutTrio : IAsyncDisposable
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(60) };
    private readonly BankProcess?[] _processes = new BankProcess?[3];
    private readonly string _directory = Directory.CreateTempSubdirectory("roll-out-").FullName;
    private readonly int[] _peerPorts = [Ports.Take(), Ports.Take(), Ports.Take()];
    private readonly int[] _httpPorts = [Ports.Take(), Ports.Take(), Ports.Take()];

    /// <summary>The output of all nodes, for failure messages.</summary>
    public string Outputs =>
        string.Concat(_processes.Select((process, node) => $"{Environment.NewLine}n{node + 1}:{Environment.NewLine}{process?.Output}"));

    public void Start(int node, string program)
    {
        string peers = string.Join(',', _peerPorts.Select((port, i) => $"n{i + 1}=127.0.0.1:{port}"));
        _processes[node] = BankProcess.StartProgram(
            program, [$"n{node + 1}", Path.Combine(_directory, $"n{node + 1}"), peers, $"{_httpPorts[node]}"]);
    }

    public Task ReadyAsync(int node) =>
        Eventually.HoldsAsync($"node {node + 1} to be ready", () => BankProcess.IsReadyAsync(_httpPorts[node]), () => Outputs);

    /// <summary>Stops a node as an operator does, and starts another release on its data directory.</summary>
    public async Task ReplaceAsync(int node, string program)
    {
        await StopAsync(node);
        Start(node, program);
    }

    /// <summary>Stops a node as an operator does.</summary>
    public async Task StopAsync(int node)
    {
        BankProcess process = _processes[node]!;
        process.LetGo();
        await process.EndsAsync();
        await process.DisposeAsync();
        _processes[node] = null;
    }

    /// <summary>Calls a route of a node's host and returns the response.</summary>
    public async Task<string> AskAsync(int node, string what)
    {
        (bool isDone, string said) = await TryAskAsync(node, what);
        Assert.True(isDone, $"{what}: {said}{Outputs}");
        return said;
    }

    /// <summary>The same for calls that may fail.</summary>
    public async Task<(bool IsDone, string Said)> TryAskAsync(int node, string what)
    {
        using HttpResponseMessage answer = await Http.PostAsync($"http://127.0.0.1:{_httpPorts[node]}/{what}", content: null);
        return (answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>A number or text of a group in a node's status; null where it isn't there.</summary>
    public async Task<string?> StatusAsync(int node, int group, string what) =>
        await BankProcess.StatusAsync(_httpPorts[node]) is { } status
            && status.GetProperty("groups") is var groups
            && groups.GetArrayLength() > group
            && groups[group].TryGetProperty(what, out var value)
            ? value.ToString()
            : null;

    /// <summary>The first frame that a node sends to its dashboard, for which it asks the other members.</summary>
    public async Task<JsonNode> DashboardAsync(int node)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await using Stream events = await http.GetStreamAsync($"http://127.0.0.1:{_httpPorts[node]}/consensus/ui/stream");
        return JsonNode.Parse((await SseParser.Create(events).EnumerateAsync().FirstAsync()).Data)!;
    }

    public ReplicatedStateClient Connect()
    {
        var options = new ReplicatedStateClientOptions { AttemptTimeout = TimeSpan.FromSeconds(3) };
        foreach (int port in _peerPorts)
            options.Endpoints.Add($"127.0.0.1:{port}");
        return new ReplicatedStateClient(options);
    }

    public static IDrawsClient DrawsOf(ReplicatedStateClient client) => new DrawsClient(client.Machine("draws"));

    public async ValueTask DisposeAsync()
    {
        foreach (BankProcess? process in _processes)
        {
            if (process is not null)
                await process.DisposeAsync();
        }

        Directory.Delete(_directory, recursive: true);
    }
}
