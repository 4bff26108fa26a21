using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>A real Prometheus with the sample's configuration and alerts. Only their times differ: minutes pass as seconds.</summary>
internal sealed class Prometheus : IAsyncDisposable
{
    private static readonly HttpClient Http = new();
    private readonly string _directory = Directory.CreateTempSubdirectory("prometheus-").FullName;
    private readonly string _address = $"127.0.0.1:{Ports.Take()}";
    private readonly ChildProcess _process;

    public Prometheus(IEnumerable<ObservedNode> nodes)
    {
        File.WriteAllText(
            Path.Combine(_directory, "alerts.yml"),
            Regex.Replace(Repository.Read("samples/Monitoring/alerts.yml"), @"for: \d+m", "for: 500ms").Replace("m]", "s]"));
        File.WriteAllText(
            Path.Combine(_directory, "prometheus.yml"),
            Repository.Read("samples/Monitoring/prometheus.yml")
                .Replace("15s", "500ms")
                .Replace("127.0.0.1:8080", string.Join("\", \"", nodes.Select(static node => node.HttpAddress))));
        _process = new ChildProcess("prometheus", _directory,
            "--config.file=prometheus.yml", "--storage.tsdb.path=data", $"--web.listen-address={_address}");
    }

    /// <summary>Waits until a query has a result, and repeats the cause meanwhile.</summary>
    public Task FindsAsync(string query, Func<Task>? cause = null)
    {
        string last = "";
        return Eventually.HoldsAsync(query, AskAsync, () => $"{last}\n{_process.Output}");

        async Task<bool> AskAsync()
        {
            await (cause?.Invoke() ?? Task.CompletedTask);
            try
            {
                last = await Http.GetStringAsync($"http://{_address}/api/v1/query?query={Uri.EscapeDataString(query)}");
                return JsonNode.Parse(last)!["data"]!["result"]!.AsArray().Count > 0;
            }
            catch (HttpRequestException starting)
            {
                last = starting.Message;
                return false;
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _process.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }
}
