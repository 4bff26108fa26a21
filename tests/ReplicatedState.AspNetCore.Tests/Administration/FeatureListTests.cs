using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;

namespace ReplicatedState.AspNetCore.Tests.Administration;

/// <summary>The requests of docs/features.md, to three processes of samples/KeyValue, as the list writes them.</summary>
public sealed class FeatureListTests : IAsyncLifetime
{
    private static readonly string[] Names = ["node-1", "node-2", "node-3", "node-4"];
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-").FullName;
    private readonly int[] _peerPorts = [.. Names.Select(static _ => Ports.Take())];
    private readonly int[] _httpPorts = [.. Names.Select(static _ => Ports.Take())];
    private readonly List<ChildProcess> _nodes = [];
    private static readonly HttpClient Http = new();

    public async ValueTask InitializeAsync()
    {
        for (int node = 0; node < 3; node++)
            Start(node, members: 3);
        for (int node = 0; node < 3; node++)
            await ReadyAsync(node);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess node in _nodes)
            await node.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task The_troubleshooting_commands_print_the_fields_and_series_that_the_page_shows()
    {
        ChildProcess.Require("bash", "curl");
        int leader = await LeaderAsync();
        await SendAsync(HttpMethod.Post, leader, "apply", """{ "type": "set", "payload": { "key": "a", "value": "b" } }""");
        string[] examples = Repository.Read("docs/troubleshooting.md")
            .Split("\n## Ask the cluster\n")[1].Split("\n## ")[0].Split("\n$ ")[1..];

        Assert.Equal(6, examples.Length);
        foreach (string[] example in examples.Select(static example => example.Split("```")[0].Split('\n', 2)))
        {
            string printed = await ChildProcess.ShellAsync(example[0].Replace(":8080", $":{_httpPorts[leader]}", StringComparison.Ordinal));
            MatchCollection shown = Regex.Matches(example[1], @"""\w+"":|replicatedstate_\w+[{ ]");
            Assert.NotEmpty(shown);
            Assert.All(shown, name => Assert.Contains(name.Value, printed, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Every_request_of_the_list_works_on_the_leader_and_on_a_follower()
    {
        int leader = await LeaderAsync();
        foreach (int node in (int[])[leader, (leader + 1) % 3])
        {
            foreach (string route in (string[])["health", "health/detailed", "status", "cluster/nodes", "cluster/nodes/node-3",
                "cluster/status", "cluster/quorum", "leader"])
                await SendAsync(HttpMethod.Get, node, route);
            await SendAsync(
                HttpMethod.Post, node, "apply", """{ "type": "set", "payload": { "key": "user:123", "value": "John Doe" } }""");
            await ReadsAsync(node);
            await SendAsync(HttpMethod.Post, node, "snapshot");
        }

        Start(3, members: 4);
        string addition = $$"""{ "node_id": "node-4", "address": "127.0.0.1", "port": {{_peerPorts[3]}} }""";
        await SendAsync(HttpMethod.Post, (leader + 1) % 3, "cluster/nodes?timeout=80s", addition, HttpStatusCode.Created);
        await ReadyAsync(3);
        await ReadsAsync(3);
        await SendAsync(HttpMethod.Delete, leader, "cluster/nodes/node-4");

        for (int node = 0; node < 3; node++)
        {
            JsonElement moved = await SendAsync(HttpMethod.Post, node, "leader/transfer", """{ "target_node_id": "node-2" }""");
            Assert.Equal("node-2", moved.GetProperty("leader_id").GetString());
            await AllKnowAsync(moved);
            JsonElement stepped = await SendAsync(HttpMethod.Post, node, "leader/stepdown");
            Assert.NotEqual("node-2", stepped.GetProperty("leader_id").GetString());
            await AllKnowAsync(stepped);
        }
    }

    /// <summary>A former leader that is late would answer the next request as if it still led.</summary>
    private async Task AllKnowAsync(JsonElement move)
    {
        for (int node = 0; node < 3; node++)
        {
            await Eventually.HoldsAsync(
                $"{Names[node]} to know the new leader",
                async () => TermOf(await SendAsync(HttpMethod.Get, node, "leader")) >= TermOf(move),
                () => Outputs);
        }

        static ulong TermOf(JsonElement answer) => answer.GetProperty("term").GetUInt64();
    }

    private async Task ReadsAsync(int node)
    {
        JsonElement read = await SendAsync(HttpMethod.Post, node, "read", """{ "key": "user:123" }""");
        Assert.Equal("John Doe", read.GetProperty("result").GetString());
    }

    private void Start(int node, int members) => _nodes.Add(new ChildProcess(
        "dotnet",
        _directory,
        Repository.Sample("KeyValue"),
        $"--consensus:node_id={Names[node]}",
        "--config",
        Repository.PathOf("samples/KeyValue/consensus.yaml"), // "dotnet run" finds it in the project's folder
        $"--consensus:http_port={_httpPorts[node]}",
        $"--consensus:storage:path={Path.Combine(_directory, Names[node])}",
        $"--consensus:peers={string.Join(',', Enumerable.Range(0, members).Select(i => $"{Names[i]}=127.0.0.1:{_peerPorts[i]}"))}"));

    private Task ReadyAsync(int node) => Eventually.HoldsAsync(
        $"{Names[node]} to be ready",
        async () =>
        {
            try
            {
                using HttpResponseMessage answer = await Http.GetAsync(AddressOf(node, "health/ready"));
                return answer.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        },
        () => Outputs);

    private async Task<int> LeaderAsync() =>
        Array.IndexOf(Names, (await SendAsync(HttpMethod.Get, 0, "leader")).GetProperty("leader_id").GetString());

    private async Task<JsonElement> SendAsync(
        HttpMethod method, int node, string route, string? body = null, HttpStatusCode expected = HttpStatusCode.OK)
    {
        using var request = new HttpRequestMessage(method, AddressOf(node, route));
        if (body is not null)
            request.Content = new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage answer = await Http.SendAsync(request);
        string text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.StatusCode == expected, $"{method} {route}: {answer.StatusCode} {text}{Environment.NewLine}{Outputs}");
        return JsonElement.Parse(text);
    }

    private Uri AddressOf(int node, string route) => new($"http://127.0.0.1:{_httpPorts[node]}/consensus/{route}");

    private string Outputs => string.Join(Environment.NewLine, _nodes.Select(static node => node.Output));
}
