using System.Diagnostics;

namespace ReplicatedState.Integration.Nodes;

/// <summary>No process is left behind, however the demonstration ends.</summary>
public sealed class ProcessLifetimeTests
{
    [Fact]
    public async Task An_interrupted_demonstration_stops_its_nodes()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Sends SIGINT and reads /proc.");
        string data = Directory.CreateTempSubdirectory("bank-interrupted-").FullName;
        await using (BankProcess demonstration = Demonstrate(data))
        {
            await demonstration.SaysAsync("clients make transfers");
            Assert.NotEmpty(NodesOn(data, demonstration.Id));
            using (Process interrupt = Process.Start("kill", ["-INT", $"{demonstration.Id}"]))
                await interrupt.WaitForExitAsync();
            await demonstration.EndsAsync();
            Assert.Equal(130, demonstration.ExitCode);
            Assert.Empty(NodesOn(data, demonstration.Id));
        }

        await using (BankProcess again = Demonstrate(data))
            await again.SaysAsync("holds the nodes of an earlier run");

        Directory.Delete(data, recursive: true);
    }

    [Fact]
    public async Task The_nodes_of_a_killed_demonstration_stop_on_their_own()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Reads /proc.");
        string data = Directory.CreateTempSubdirectory("bank-orphaned-").FullName;
        await using (BankProcess demonstration = Demonstrate(data))
        {
            await demonstration.SaysAsync("clients make transfers");
            Assert.NotEmpty(NodesOn(data, demonstration.Id));
            demonstration.Kill();
            await demonstration.EndsAsync();
            await Eventually.HoldsAsync(
                "the nodes to stop",
                () => Task.FromResult(NodesOn(data, demonstration.Id).Count == 0),
                () => string.Join(' ', NodesOn(data, demonstration.Id)));
        }

        Directory.Delete(data, recursive: true);
    }

    /// <summary>Tests that a script has started in the background inherit an ignored SIGINT.</summary>
    private static BankProcess Demonstrate(string data) => BankProcess.StartCommand(
        ["env", "--default-signal=INT", "dotnet", Build.BankPath, "--no-ui", "--seconds", "60", "--clients", "4", "--data", data]);

    /// <summary>The processes whose command line contains the directory, except the demonstration.</summary>
    private static List<int> NodesOn(string data, int demonstration)
    {
        var found = new List<int>();
        foreach (string directory in Directory.EnumerateDirectories("/proc"))
        {
            if (!int.TryParse(Path.GetFileName(directory), out int id) || id == demonstration)
                continue;
            try
            {
                if (File.ReadAllText(Path.Combine(directory, "cmdline")).Contains(data, StringComparison.Ordinal))
                    found.Add(id);
            }
            catch (IOException)
            {
                // The process ended during the check.
            }
        }

        return found;
    }
}
