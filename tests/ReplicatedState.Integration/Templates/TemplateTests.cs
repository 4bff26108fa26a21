using System.Diagnostics;
using ReplicatedState.Integration.Packages;

namespace ReplicatedState.Integration.Templates;

[Collection(nameof(PackedFeed))]
public sealed class TemplateTests(PackedFeed feed)
{
    [Fact]
    public async Task A_service_from_the_template_builds_passes_its_tests_and_runs()
    {
        var dotnet = new DotnetCommand(feed.Home);
        string work = feed.NewDirectory("work");
        await feed.InstallTemplateAsync();
        await dotnet.RunAsync(work, "new", "replicated-service", "-n", "Orders", "-o", "Orders");

        string orders = Path.Combine(work, "Orders");
        await dotnet.RunAsync(orders, "build", "-warnaserror");
        Assert.Contains("Passed!", await dotnet.RunAsync(orders, "test", "--no-build"), StringComparison.Ordinal);
        await RunServiceAsync(dotnet, orders);
        await AssertYoungestGenerationIsLimitedAsync(dotnet, Path.Combine(orders, "src", "Orders"));
    }

    /// <summary>Even when it is compiled just in time, such a service can't use reflection for JSON.</summary>
    [Fact]
    public async Task A_service_for_native_executables_builds_without_a_warning_and_runs()
    {
        var dotnet = new DotnetCommand(feed.Home);
        string work = feed.NewDirectory("native");
        await feed.InstallTemplateAsync();
        await dotnet.RunAsync(work, "new", "replicated-service", "-n", "Orders", "-o", "Orders", "--aot");

        string orders = Path.Combine(work, "Orders");
        await dotnet.RunAsync(orders, "build", "src/Orders", "-warnaserror");
        Assert.Equal("true", (await dotnet.RunAsync(orders, "msbuild", "src/Orders.Machines", "-getProperty:EnableAotAnalyzer")).Trim());
        Assert.DoesNotMatch("ReadyToRun|<!--", await File.ReadAllTextAsync(Path.Combine(orders, "README.md")));
        await RunServiceAsync(dotnet, orders);
    }

    /// <summary>Files and types get the same adapted name, so that the solution finds its projects and the contract its machine.</summary>
    [Theory]
    [InlineData("3 my-shop")]
    [InlineData("Counters")]
    public async Task A_service_whose_name_is_no_identifier_or_that_of_its_machine_builds_without_a_warning(string name)
    {
        var dotnet = new DotnetCommand(feed.Home);
        string work = feed.NewDirectory($"names-{name[0]}");
        await feed.InstallTemplateAsync();
        await dotnet.RunAsync(work, "new", "replicated-service", "-n", name, "-o", "shop");

        await dotnet.RunAsync(Path.Combine(work, "shop"), "build", "-warnaserror");
    }

    private static async Task AssertYoungestGenerationIsLimitedAsync(DotnetCommand dotnet, string project)
    {
        const string Setting = "System.GC.Gen0MaxBudget";
        string built = Directory.GetFiles(Path.Combine(project, "bin"), "Orders.runtimeconfig.json", SearchOption.AllDirectories).Single();
        Assert.Contains($"\"{Setting}\": 16777216", await File.ReadAllTextAsync(built), StringComparison.Ordinal);
        foreach (string choice in (string[])["-p:ReplicatedStateGen0MaxBytes=0", "-p:ServerGarbageCollection=true"])
        {
            string settings = await dotnet.RunAsync(project, "msbuild", "-getItem:RuntimeHostConfigurationOption", choice);
            Assert.DoesNotContain(Setting, settings, StringComparison.Ordinal);
        }
    }

    /// <summary>A watcher of the content root would handle every write to the default data directory.</summary>
    private static string[] FileWatchersOf(string directory)
    {
        int node = Process.GetProcessesByName("Orders")
            .Single(found => found.MainModule!.FileName.StartsWith(directory, StringComparison.Ordinal)).Id;
        return [.. Directory.GetFileSystemEntries($"/proc/{node}/fd").Where(IsWatcher)];

        static bool IsWatcher(string descriptor) => new FileInfo(descriptor).LinkTarget == "anon_inode:inotify";
    }

    private static async Task RunServiceAsync(DotnetCommand dotnet, string directory)
    {
        int httpPort = Nodes.Ports.Take();
        using Process service = dotnet.Start(
            directory,
            ["run", "--no-build", "--project", "src/Orders"],
            ("CONSENSUS_HTTP_PORT", $"{httpPort}"),
            ("CONSENSUS_BIND_PORT", $"{Nodes.Ports.Take()}"),
            ("CONSENSUS_STORAGE_PATH", Path.Combine(directory, "data")));
        service.BeginOutputReadLine();
        service.BeginErrorReadLine();
        try
        {
            await Eventually.HoldsAsync(
                "the service to be ready", () => Nodes.BankProcess.IsReadyAsync(httpPort), () => $"exited: {service.HasExited}");
            if (OperatingSystem.IsLinux())
                Assert.Empty(FileWatchersOf(directory));
            using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{httpPort}") };
            using HttpResponseMessage added = await http.PostAsync(new Uri("/counters/visits?amount=3", UriKind.Relative), null);
            Assert.Equal("3", await added.Content.ReadAsStringAsync());
            Assert.Equal("3", await http.GetStringAsync(new Uri("/counters/visits", UriKind.Relative)));

            http.DefaultRequestHeaders.Add("Idempotency-Key", "order-17");
            foreach ((string name, string value) in new[] { ("visits", "4"), ("visits", "4"), ("other", "1") })
            {
                using HttpResponseMessage repeated = await http.PostAsync(new Uri($"/counters/{name}?amount=1", UriKind.Relative), null);
                Assert.Equal(value, await repeated.Content.ReadAsStringAsync());
            }
        }
        finally
        {
            service.Kill(entireProcessTree: true);
            await service.WaitForExitAsync();
        }
    }
}
