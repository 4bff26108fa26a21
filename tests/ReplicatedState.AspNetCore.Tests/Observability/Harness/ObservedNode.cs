using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>A node of the stock in this process, configured by keys. It keeps its ports and its data over restarts.</summary>
internal sealed class ObservedNode(string name) : IAsyncDisposable
{
    private static readonly HttpClient Http = new();
    private readonly int _httpPort = Ports.Take();
    private WebApplication? _app;

    public string Name => name;

    public string Data { get; } = Directory.CreateTempSubdirectory("observed-").FullName;

    public string PeerAddress { get; } = $"127.0.0.1:{Ports.Take()}";

    public string HttpAddress => $"127.0.0.1:{_httpPort}";

    public Dictionary<string, string> Keys { get; } = new() { ["storage.reserve"] = "0", ["storage.low_space_percent"] = "0" };

    public string Instance { get; init; } = "stock";

    public INodeDiscovery? Discovery { get; set; }

    /// <summary>Registers the application's services, before the node's.</summary>
    public Action<IServiceCollection>? AddServices { get; set; }

    /// <summary>The same after the node's.</summary>
    public Action<IServiceCollection>? AddLaterServices { get; set; }

    public TroubledComputer Computer { get; } = new();

    public RecordedWarnings Log { get; } = new(LogLevel.Information);

    public IConsensusService Consensus => Get<IConsensusService>();

    public IStockClient Stock => new StockClient(Get<InProcess.InProcessClient>().Client.Machine(Instance));

    public T Get<T>()
        where T : notnull => _app!.Services.GetRequiredService<T>();

    public async Task StartAsync(bool isFaulty = false)
    {
        await StopAsync();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(Log);
        (Keys["node_id"], Keys["storage.path"]) = (name, Data);
        Keys.TryAdd("peers", $"{name}={PeerAddress}");
        // The application's own URL stays without TLS where the nodes use it.
        builder.Configuration["urls"] = $"http://{HttpAddress}";
        builder.Configuration.AddInMemoryCollection(Keys.Select(static key => KeyValuePair.Create(PathOf(key.Key), (string?)key.Value)));
        builder.Services.AddSingleton<IClock>(Computer).AddSingleton<IDisk>(Computer).AddSingleton<IHeap>(Computer);
        if (Discovery is not null)
            builder.Services.AddSingleton(Discovery);
        AddServices?.Invoke(builder.Services);
        ReplicatedStateBuilder node = builder.AddReplicatedState();
        _ = isFaulty ? node.AddStateMachine<FaultyStock>(Instance) : node.AddStateMachine<Stock>(Instance);
        AddLaterServices?.Invoke(builder.Services);
        _app = builder.Build();
        _app.MapReplicatedState();
        await _app.StartAsync();
    }

    public async Task StopAsync(bool onlyDisposes = false)
    {
        await using WebApplication? app = Interlocked.Exchange(ref _app, null);
        if (app is not null && !onlyDisposes)
            await app.StopAsync();
    }

    /// <summary>Changes a key while the node runs.</summary>
    public void Change(string key, string value)
    {
        _app!.Configuration[PathOf(key)] = value;
        ((IConfigurationRoot)_app.Configuration).Reload();
    }

    public async Task<(HttpStatusCode Status, string Text)> GetAsync(string route, string? key = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(new Uri($"http://{HttpAddress}/consensus/"), route));
        request.Headers.Authorization = key is null ? null : new("Bearer", key);
        using HttpResponseMessage answer = await Http.SendAsync(request);
        return (answer.StatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>The value of a series, written without the prefix; null if there is none.</summary>
    public async Task<double?> MetricAsync(string series) => (await GetAsync("metrics")).Text.Split('\n')
        .Where(line => line.StartsWith($"replicatedstate_{series} ", StringComparison.Ordinal))
        .Select(static line => (double?)double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture))
        .SingleOrDefault();

    public Task ShowsAsync(string series, double? value) =>
        HoldsAsync($"{series} to be {value}", async () => await MetricAsync(series) == value);

    public Task AnswersAsync(string route, HttpStatusCode status) =>
        HoldsAsync($"{route} to be {status}", async () => (await GetAsync(route)).Status == status);

    public Task ReadyAsync() => AnswersAsync("health/ready", HttpStatusCode.OK);

    public Task HoldsAsync(string what, Func<Task<bool>> condition) => Eventually.HoldsAsync(
        $"{what} on {name}",
        condition,
        () => string.Join('\n', Log.Messages.Where(static line => !line.Contains("/consensus/", StringComparison.Ordinal)).TakeLast(20)));

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Directory.Delete(Data, recursive: true);
    }

    private static string PathOf(string key) => $"consensus:{key.Replace('.', ':')}";
}
