using System.Net.Http.Json;
using System.Text.RegularExpressions;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Idle;

public sealed class IdleProcessTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("idle-").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public async Task A_node_returns_memory_after_a_load_and_goes_on_answering()
    {
        int port = Ports.Take();
        await using var node = new ChildProcess(
            "dotnet",
            _data,
            Repository.Sample("KeyValue"),
            "--consensus:storage:low_space=0",
            $"--consensus:bind_port={Ports.Take()}",
            $"--consensus:http_port={port}",
            "--consensus:advanced:release_memory_after=1s",
            "--Logging:LogLevel:Microsoft.AspNetCore=Warning");
        await Eventually.HoldsAsync("the start", () => Task.FromResult(node.Output.Contains("Application started")), () => node.Output);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}/consensus/") };
        string value = new('v', 30_000);
        await PostAsync("apply", new { type = "set", payload = new { key = "a", value } });

        for (int i = 0; i < 600; i++)
            await PostAsync("read", new { key = "a" });

        await Eventually.HoldsAsync(
            "the release", () => Task.FromResult(Regex.IsMatch(node.Output, @"returned [1-9]\d* MiB")), () => node.Output);
        Assert.Contains(value, await PostAsync("read", new { key = "a" }));

        async Task<string> PostAsync(string route, object body)
        {
            using HttpResponseMessage answer = await http.PostAsJsonAsync(route, body);
            return await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        }
    }
}
