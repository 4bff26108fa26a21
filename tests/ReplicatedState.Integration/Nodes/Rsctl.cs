using System.Diagnostics;
using System.Text.Json.Nodes;

namespace ReplicatedState.Integration.Nodes;

/// <summary>The operators' tool, as a process of its own.</summary>
internal static class Rsctl
{
    public static async Task<(int ExitCode, string Output)> RunAsync(params string[] arguments)
    {
        Result result = await RunWithAsync([], arguments);
        return (result.ExitCode, result.Output + result.Errors);
    }

    public static Task<Result> RunWithAsync((string Name, string Value)[] environment, params string[] arguments) =>
        EndAsync(Start(environment, arguments));

    /// <summary>Runs the tool as <c>"$@"</c> of a shell's command.</summary>
    public static Task<Result> RunInShellAsync(string command, params string[] arguments) =>
        EndAsync(Start([], "sh", ["-c", command, "sh", "dotnet", Build.RsctlPath, .. arguments]));

    private static async Task<Result> EndAsync(Process started)
    {
        using Process process = started;
        try
        {
            Task<string> output = process.StandardOutput.ReadToEndAsync();
            Task<string> errors = process.StandardError.ReadToEndAsync();
            await process.WaitForExitAsync().WaitAsync(Eventually.Patience);
            return new Result(process.ExitCode, await output, await errors);
        }
        finally
        {
            process.Kill();
        }
    }

    public static Process Start((string Name, string Value)[] environment, params string[] arguments) =>
        Start(environment, "dotnet", [Build.RsctlPath, .. arguments]);

    private static Process Start((string Name, string Value)[] environment, string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        // The developer's own settings must not lead a test to a real cluster.
        foreach (string name in start.Environment.Keys.Where(static name => name.StartsWith("RSCTL_", StringComparison.Ordinal)).ToArray())
            start.Environment.Remove(name);
        // The tests bring their own authority, so no run needs to spend time on reading those of the system.
        start.Environment["SSL_CERT_DIR"] = start.Environment["SSL_CERT_FILE"] = "/dev/null";
        foreach ((string name, string value) in environment)
            start.Environment[name] = value;
        return Process.Start(start)!;
    }

    /// <summary>The standard output of a run that must succeed.</summary>
    public static async Task<string> SucceedsAsync(this Task<Result> run)
    {
        Result result = await run;
        Assert.True(result.ExitCode == 0, result.ToString());
        return result.Output;
    }

    public static async Task<JsonNode> JsonAsync(this Task<Result> run) => JsonNode.Parse(await run.SucceedsAsync())!;

    public static async Task FailsAsync(this Task<Result> run, int exitCode, string cause)
    {
        Result result = await run;
        Assert.True(result.ExitCode == exitCode && result.Errors.Contains(cause, StringComparison.Ordinal), result.ToString());
        Assert.DoesNotContain("   at ", result.Errors, StringComparison.Ordinal);
    }

    /// <summary>One member of each object in an array.</summary>
    public static string[] Each(this JsonNode? array, string name) => [.. array!.AsArray().Select(item => $"{item![name]}")];

    internal sealed record Result(int ExitCode, string Output, string Errors);
}
