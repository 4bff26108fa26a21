using System.Text.Json;
using System.Text.RegularExpressions;

namespace ReplicatedState.Integration.Chaos;

/// <summary>Short chaos runs. <c>docs/verification.md</c> describes long ones.</summary>
public sealed partial class ChaosRunTests
{
    [Fact]
    public async Task The_history_stays_linearizable_with_killed_paused_restarted_replaced_delayed_and_isolated_nodes()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Sends signals.");
        await RunAsync(20, "kill,pause,partition,delay,restart,membership", ["r", "w", "cas"]);
    }

    [Fact]
    public async Task The_history_stays_linearizable_when_all_nodes_use_TCP()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Sends signals.");
        await RunAsync(12, "kill,pause,partition", ["r", "w"], transport: "tcp");
    }

    [Fact]
    public async Task The_history_stays_linearizable_with_packet_loss_and_wrong_clocks()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Takes network namespaces and libfaketime.");
        string output = await RunAsync(12, "partition,loss,clock", ["r", "w"]);
        string skipped = string.Join(
            " ", output.Split(Environment.NewLine).Where(line => line.StartsWith("!!!", StringComparison.Ordinal)));
        Assert.SkipWhen(skipped.Length > 0, skipped);
    }

    [Fact]
    public async Task The_nodes_of_a_killed_chaos_run_stop_on_their_own()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Reads /proc.");
        string directory = Directory.CreateTempSubdirectory("chaos-orphaned-").FullName;
        await using (var run = new ChaosProcess("--seconds", "60", "--faults", "pause,partition", "--data", directory))
        {
            await Eventually.HoldsAsync(
                "a node to be stopped", () => Task.FromResult(run.Output.Contains("SIGSTOP", StringComparison.Ordinal)), () => run.Output);
            run.Kill();
            await run.EndsAsync();
            await Eventually.HoldsAsync("the nodes to end", () => Task.FromResult(!AnyoneNames(directory)), () => run.Output);
        }

        Directory.Delete(directory, recursive: true);
    }

    /// <summary>Runs successfully, with every fault that is possible here and with completed operations of each given kind.</summary>
    /// <returns>The runner's output.</returns>
    private static async Task<string> RunAsync(int seconds, string faults, string[] operations, string? transport = null)
    {
        string directory = Directory.CreateTempSubdirectory("chaos-test-").FullName;
        string history = Path.Combine(directory, "history.jsonl");
        string output;
        await using (var run = new ChaosProcess(
            ["--seconds", $"{seconds}", "--faults", faults, "--history", history, "--data", Path.Combine(directory, "data")], transport))
        {
            int exitCode = await run.EndsAsync();
            Assert.True(exitCode == 0, run.Output);
            Match last = LastLine().Match(run.Output);
            Assert.True(last.Success, run.Output);

            string[] lines = await File.ReadAllLinesAsync(history);
            Assert.Equal(lines.Length.ToString(System.Globalization.CultureInfo.InvariantCulture), last.Groups["count"].Value);
            Assert.All(operations, operation => Assert.Contains(lines, line => Has(line, operation)));
            output = run.Output;

            // Lanes fall back to gRPC if TCP fails.
            string[] logs = Directory.GetFiles(Path.Combine(directory, "data"), "*.log");
            Assert.Contains(logs.SelectMany(File.ReadLines), static line => line.EndsWith("is up (TCP).", StringComparison.Ordinal));
        }

        Directory.Delete(directory, recursive: true);
        return output;
    }

    private static bool Has(string line, string operation)
    {
        using JsonDocument json = JsonDocument.Parse(line);
        return json.RootElement.GetProperty("op").GetString() == operation && json.RootElement.GetProperty("st").GetString() == "ok";
    }

    /// <summary>Whether a process has the directory in its command line.</summary>
    private static bool AnyoneNames(string directory)
    {
        foreach (string process in Directory.EnumerateDirectories("/proc"))
        {
            try
            {
                if (int.TryParse(Path.GetFileName(process), out _)
                    && File.ReadAllText(Path.Combine(process, "cmdline")).Contains(directory, StringComparison.Ordinal))
                    return true;
            }
            catch (IOException)
            {
                // The process ended during the check.
            }
        }

        return false;
    }

    [GeneratedRegex(@"operations: (?<count>\d+) ok: \d+ fail: \d+ unknown: \d+ verdict: linearizable\s*\z")]
    private static partial Regex LastLine();
}
