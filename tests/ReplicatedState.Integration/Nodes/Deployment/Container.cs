using System.Text;
using System.Text.Json.Nodes;

namespace ReplicatedState.Integration.Nodes.Deployment;

/// <summary>A running image. <paramref name="Process"/> is the parent of its process 1, and has its output and its exit code.</summary>
internal sealed record Container(BankProcess Process, string Address, long User, HttpClient Http)
{
    /// <summary>The id of its process 1 outside of the container.</summary>
    public string Id => File.ReadAllText($"/proc/{Process.Id}/task/{Process.Id}/children").Trim();

    public async Task<bool> AnswersAsync(string path, int port = 8080)
    {
        Assert.False(Process.HasExited, Process.Output);
        try
        {
            using HttpResponseMessage answer = await Http.GetAsync($"http://{Address}:{port}{path}");
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    public Task UntilAsync(string what, Func<Task<bool>> condition) => Eventually.HoldsAsync(what, condition, () => Process.Output);

    public Task ReadyAsync() => UntilAsync("readiness", () => AnswersAsync("/consensus/health/ready"));

    public async Task<JsonNode> GetAsync(string path) => JsonNode.Parse(await Http.GetStringAsync($"http://{Address}:8080{path}"))!;

    public async Task<string> PostAsync(string path, string json = "")
    {
        using var body = new StringContent(json, Encoding.UTF8, "application/json");
        using HttpResponseMessage answer = await Http.PostAsync($"http://{Address}:8080{path}", body);
        string text = await answer.Content.ReadAsStringAsync();
        if (!answer.IsSuccessStatusCode)
            Assert.Fail($"{answer.StatusCode} {text}{Environment.NewLine}{Process.Output}");
        return text;
    }

    /// <summary>Runs a program of the image in the container.</summary>
    public Task<string> ExecAsync(params IEnumerable<string> command) => Programs.RunAsync(
        "env", ["PATH=/usr/bin:/bin", Programs.Require("nsenter"), "-t", Id, "-m", "-n", "-p", "-r", $"-S{User}", $"-G{User}", .. command]);

    /// <summary>Runs rsctl against the container's loopback address, where <c>kubectl port-forward</c> connects.</summary>
    public Task<string> RsctlAsync(params string[] arguments) =>
        Programs.RunAsync("nsenter", ["-t", Id, "-n", "dotnet", Build.RsctlPath, .. arguments, "-e", "127.0.0.1:8080", "--timeout", "90s"]);

    public async Task StopAsync(int exitCode = 0)
    {
        await Programs.RunAsync("kill", "-TERM", Id);
        await Process.EndsWithAsync(exitCode);
    }
}
