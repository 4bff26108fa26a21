using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class MonitoringSampleTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("monitoring-").FullName;

    [Fact]
    public async Task The_sample_sends_metrics_and_spans_by_otlp_and_logs_json_lines()
    {
        var received = new ConcurrentQueue<string>();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using WebApplication collector = builder.Build();
        collector.Run(async context =>
            received.Enqueue(context.Request.Path.Value + await new StreamReader(context.Request.Body, Encoding.Latin1).ReadToEndAsync()));
        await collector.StartAsync();
        int port = Ports.Take();
        await using var node = new ChildProcess(
            "dotnet",
            Repository.PathOf("samples/Monitoring"),
            Repository.Sample("Monitoring"),
            $"--consensus:storage:path={_data}",
            "--consensus:storage:low_space=0",
            $"--consensus:bind_port={Ports.Take()}",
            $"--consensus:http_port={port}",
            "--consensus:observability:logging:log_raft_details=true",
            $"--OTEL_EXPORTER_OTLP_ENDPOINT={collector.Urls.Single()}",
            "--OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf",
            "--OTEL_METRIC_EXPORT_INTERVAL=300",
            "--OTEL_BSP_SCHEDULE_DELAY=300");
        await Eventually.HoldsAsync("the start", () => Task.FromResult(node.Output.Contains("Application started")), () => node.Output);

        using var http = new HttpClient();
        (await http.PostAsJsonAsync($"http://127.0.0.1:{port}/consensus/apply", new { type = "delete", payload = new { key = "a" } }))
            .EnsureSuccessStatusCode();

        await ReceivesAsync("/v1/metrics", "key-value", "replicatedstate.commit.latency", "replicatedstate.is_leader");
        await ReceivesAsync("/v1/traces", "key-value", "commit");
        await ReceivesAsync("/v1/logs", "key-value");
        JsonNode[] lines = [.. node.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static line => JsonNode.Parse(line)!)];
        JsonNode step = lines.First(static line => (string?)line["State"]?["Step"] == "BecameLeader");
        Assert.Equal(("ReplicatedState.Consensus", "node-1"), ((string?)step["Category"], (string?)step["Scopes"]![0]!["NodeId"]));
        Assert.NotNull(step["Timestamp"]);

        Task ReceivesAsync(params string[] parts) => Eventually.HoldsAsync(
            string.Join(' ', parts), () => Task.FromResult(received.Any(body => parts.All(body.Contains))), () => node.Output);
    }

    [Fact]
    public void The_page_shows_the_set_up_of_the_sample() => Assert.Contains(
        Repository.Read("docs/monitoring.md").Split("```csharp\n")[1].Split("```")[0], Repository.Read("samples/Monitoring/Program.cs"));

    public void Dispose() => Directory.Delete(_data, recursive: true);
}
