using System.Text.RegularExpressions;

namespace ReplicatedState.Integration.Nodes;

/// <summary>Runs the commands in the README of a sample, with free ports and a temporary data directory.</summary>
internal sealed partial class SampleReadme(string sample) : IAsyncDisposable
{
    private static readonly HttpClient Http = new();
    private readonly string _text = File.ReadAllText(Path.Combine(Build.RepositoryRoot, "samples", sample, "README.md"));
    private readonly string _data = Directory.CreateTempSubdirectory("sample-").FullName;
    private readonly Dictionary<string, int> _ports = [];

    public List<BankProcess> Nodes { get; } = [];

    private string[][] StartCommands => [.. _text.Replace("\\\n", "", StringComparison.Ordinal).Split('\n')
        .Where(static line => line.StartsWith("dotnet run ", StringComparison.Ordinal))
        .Select(line => Port().Replace(line, port => $"{PortFor(port.Value)}").Split(' ', StringSplitOptions.RemoveEmptyEntries))];

    public Task StartOneAsync() => StartAsync(
        [[.. StartCommands[0], "--", $"--consensus:http_port={PortFor("8080")}", $"--consensus:bind_port={PortFor("7000")}"]]);

    public Task StartThreeAsync() => StartAsync(StartCommands[1..]);

    /// <summary>Sends each request, and compares the answer. A GET is repeated until it matches, because the reader takes time.</summary>
    public async Task ReplayRequestsAsync()
    {
        MatchCollection requests = Request().Matches(_text);
        Assert.NotEmpty(requests);
        Assert.Equal(_text.Split("curl ").Length - 1, requests.Count);
        foreach (GroupCollection request in requests.Select(static match => match.Groups))
        {
            string answer = $"^{Regex.Escape(request["answer"].Value).Replace("…", ".+", StringComparison.Ordinal)}$";
            if (request["method"].Success)
                Assert.Matches(answer, await SendAsync(0, request["method"].Value, request["path"].Value));
            else
                await AnswersAsync(0, request["path"].Value, answer);
        }
    }

    public async Task<string> SendAsync(int node, string method, string path, Guid? key = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), $"http://127.0.0.1:{PortFor($"808{node}")}{path}");
        if (key is not null)
            request.Headers.Add("Idempotency-Key", $"{key}");
        using HttpResponseMessage response = await Http.SendAsync(request);
        return await response.Content.ReadAsStringAsync();
    }

    public async Task<Match> AnswersAsync(int node, string path, string pattern)
    {
        string answer = "";
        await Eventually.HoldsAsync(
            $"{pattern} at {path}", async () => Regex.IsMatch(answer = await SendAsync(node, "GET", path), pattern), () => answer);
        return Regex.Match(answer, pattern);
    }

    /// <summary>Returns a node that survives.</summary>
    public async Task<int> KillLeaderAsync()
    {
        int leader = (await AnswersAsync(0, "/consensus/leader", "\"leader_id\": \"n.")).Value[^1] - '1';
        Nodes[leader].Kill();
        await Nodes[leader].EndsAsync();
        return (leader + 1) % Nodes.Count;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (BankProcess node in Nodes)
            await node.DisposeAsync();
        Directory.Delete(_data, recursive: true);
    }

    /// <summary>Starts the built program of each command's project, which saves an evaluation of the project for each node.</summary>
    private async Task StartAsync(string[][] commands)
    {
        foreach (string[] words in commands)
        {
            string project = Path.Combine(Build.RepositoryRoot, words[Array.IndexOf(words, "--project") + 1]);
            Nodes.Add(BankProcess.StartProgram(
                Path.Combine(project, "bin", Build.Configuration, "net11.0", $"{sample}.dll"),
                [.. words[(Array.IndexOf(words, "--") + 1)..], $"--contentRoot={_data}", "--consensus:storage:low_space=0"]));
        }

        foreach ((int node, BankProcess process) in Nodes.Index())
            await Eventually.HoldsAsync("a ready node", () => BankProcess.IsReadyAsync(PortFor($"808{node}")), () => process.Output);
    }

    private int PortFor(string written) => _ports.TryGetValue(written, out int port) ? port : _ports[written] = Ports.Take();

    [GeneratedRegex(@"\b(700|808)\d\b")]
    private static partial Regex Port();

    [GeneratedRegex(@"\$ curl (-X (?<method>\w+) )?'?http://127.0.0.1:8080(?<path>[^'\s]+)'?\n(?<answer>.*)")]
    private static partial Regex Request();
}
