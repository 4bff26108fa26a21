using ReplicatedState.Integration.Packages;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace ReplicatedState.Integration.Nodes.Deployment;

[Collection(nameof(PackedFeed))]
[Trait("Category", "Long")]
public sealed class ContainerImageTests(PackedFeed feed, Images images)
{
    private const string Data = "/home/app/data";

    [Theory]
    [InlineData("KeyValue", "/consensus/apply")]
    [InlineData("JobQueue", "/jobs?recipient=ann@example.org")]
    [InlineData("Locks", "/locks/report?owner=ann&seconds=5")]
    [InlineData("Monitoring", "/consensus/apply")]
    public async Task A_sample_serves_as_process_1_without_root_and_ends_on_sigterm(string sample, string command)
    {
        Image image = await images.OfSampleAsync(sample);
        await using var host = new ContainerHost();
        // The container has no collector of telemetry.
        Container node = await host.StartAsync(
            "node", image.With("OTEL_SDK_DISABLED=true"), (await host.NewVolumeAsync(image.User), "/home/app"));
        await node.ReadyAsync();

        await node.PostAsync(command, Set(1, "value"));

        Assert.Matches(@"(?s)Uid:\s1654.*NSpid:[\t\d]*\t1\n", await File.ReadAllTextAsync($"/proc/{node.Id}/status"));
        Assert.Equal(
            File.Exists($"{Build.RepositoryRoot}/samples/{sample}/consensus.yaml"), File.Exists($"{image.Root}/app/consensus.yaml"));
        await node.StopAsync();
    }

    [Fact]
    public async Task The_image_of_the_bank_starts_its_demonstration()
    {
        Image image = await images.OfSampleAsync("Bank");
        await using var host = new ContainerHost();
        Container bank = await host.StartAsync("bank", image, (await host.NewVolumeAsync(image.User), "/tmp"));

        await bank.Process.SaysAsync("clients make transfers");
        await bank.StopAsync(exitCode: 130);
    }

    [Fact]
    public async Task The_services_of_the_compose_file_form_a_cluster()
    {
        Image image = await images.OfTemplateAsync(feed);
        using StreamReader file = File.OpenText($"{await images.SourceAsync(feed)}/deploy/compose.yaml");
        dynamic compose = new Deserializer().Deserialize(new MergingParser(new Parser(file)))!;
        await using var host = new ContainerHost();
        List<Container> nodes = [];
        foreach (dynamic service in compose["services"])
        {
            Assert.Equal("shop:latest", (string)service.Value["image"]);
            Dictionary<object, object> variables = service.Value["environment"];
            nodes.Add(await host.StartAsync(
                (string)service.Key,
                image.With(variables.Select(static variable => $"{variable.Key}={variable.Value}")),
                (await host.NewVolumeAsync(image.User), ((string)service.Value["volumes"][0]).Split(':')[1])));
        }

        await Task.WhenAll(nodes.Select(static node => node.ReadyAsync()));
        await nodes[0].PostAsync("/counters/visits?amount=3");
        Assert.Equal(3, (int)await nodes[2].GetAsync("/counters/visits"));
    }

    [Theory]
    [InlineData("CONSENSUS_BOOTSTRAP=never", 1, "holds no node")]
    [InlineData("CONSENSUS_STORAGE_PATH=/app/data", 1, "Read-only file system")]
    [InlineData($"CONSENSUS_STORAGE_PATH={Data}/lost+found", 1, "denied")]
    [InlineData("ASPNETCORE_URLS=nonsense", 134, "Unhandled exception. System.FormatException")]
    public async Task Process_1_ends_with_the_cause_if_it_cannot_start(string variable, int exitCode, string cause)
    {
        Image image = await images.OfTemplateAsync(feed);
        await using var host = new ContainerHost();
        Container node = await host.StartAsync("node", image.With(variable), (await host.NewVolumeAsync(image.User), Data));

        await node.Process.EndsWithAsync(exitCode);
        Assert.Contains(cause, node.Process.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_waits_for_peers_accepts_service_links_and_signals()
    {
        Image image = (await images.OfTemplateAsync(feed))
            .With("CONSENSUS_NODE_ID=a", "CONSENSUS_PEERS=a=a:7000,b=b:7000,c=c:7000", "CONSENSUS_ADVANCED__DRAIN_ON_SIGNAL=true");
        foreach (string service in (string[])["CONSENSUS", "CONSENSUS_NODES", "CONSENSUS_HTTP"])
            image = image.With(
                $"{service}_SERVICE_HOST=192.0.2.1", $"{service}_SERVICE_PORT=80", $"{service}_SERVICE_PORT_HTTP=80",
                $"{service}_PORT=tcp://192.0.2.1:80", $"{service}_PORT_80_TCP=tcp://192.0.2.1:80", $"{service}_PORT_80_TCP_PORT=80");
        await using var host = new ContainerHost();
        Container node = await host.StartAsync("a", image, (await host.NewVolumeAsync(image.User), Data));
        await node.UntilAsync("liveness", () => node.AnswersAsync("/consensus/health/live"));

        await Programs.RunAsync("kill", "-USR1", node.Id);
        await node.Process.SaysAsync("SIGUSR1 has drained");
        await node.StopAsync();
    }

    [Fact]
    public async Task A_node_under_a_memory_limit_takes_more_writes_than_its_heap_could_hold()
    {
        Image image = (await images.OfSampleAsync("KeyValue"))
            .With($"DOTNET_GCHeapHardLimit={48 << 20:x}", "CONSENSUS_STORAGE__TYPE=journal");
        await using var host = new ContainerHost();
        Container node = await host.StartAsync("node", image, (await host.NewVolumeAsync(image.User), Data));
        await node.ReadyAsync();

        string value = new('x', 33 * 1024);
        var writers = new ParallelOptions { MaxDegreeOfParallelism = 8 };
        await Parallel.ForAsync(0, 2_500, writers, async (i, _) => await node.PostAsync("/consensus/apply", Set(i % 8, value)));
        await node.StopAsync();
    }

    [Fact]
    public async Task A_state_of_half_the_heap_is_served_without_snapshots_also_after_a_restart()
    {
        Image image = (await images.OfSampleAsync("KeyValue"))
            .With($"DOTNET_GCHeapHardLimit={128 << 20:x}", "CONSENSUS_STORAGE__TYPE=journal", "CONSENSUS_RAFT__SNAPSHOT_THRESHOLD=1000");
        await using var host = new ContainerHost();
        string volume = await host.NewVolumeAsync(image.User), value = new('x', 32 * 1024);
        foreach (int keys in (int[])[1_000, 0])
        {
            Container node = await host.StartAsync("node", image, (volume, Data));
            await node.ReadyAsync();
            for (int key = 0; key < keys; key++)
                await node.PostAsync("/consensus/apply", Set(key, value));

            await node.Process.SaysAsync("the heap has no room");
            await node.PostAsync("/consensus/apply", Set(0, value));
            await node.StopAsync();
        }
    }

    [Fact]
    public async Task An_unreadable_lost_and_found_hinders_neither_backup_nor_restore_nor_recovery()
    {
        Image image = await images.OfTemplateAsync(feed);
        await using var host = new ContainerHost();
        string backups = await host.NewVolumeAsync(image.User), volume = await host.NewVolumeAsync(image.User);
        Container node = await host.StartAsync("node", image, (volume, Data));
        await node.ReadyAsync();
        await node.PostAsync("/counters/visits?amount=7");
        await node.RsctlAsync("backup", "create", backups);
        await node.StopAsync();
        await Programs.RunAsync("chown", [$"{image.User}", .. Directory.GetFiles(backups)]);

        volume = await host.NewVolumeAsync(image.User);
        foreach (string folder in (string[])["raft", "snap"])
            Directory.Move(await host.NewVolumeAsync(image.User), $"{volume}/{folder}"); // as if it had a volume of its own
        await RsctlAsync("backup", "restore", "/backups");
        await RsctlAsync("recover", "force-new-cluster", "--yes");
        node = await host.StartAsync("node", image, (volume, Data));
        await node.ReadyAsync();

        Assert.Equal(7, (int)await node.GetAsync("/counters/visits"));
        Assert.NotEqual(0, (long)(await node.GetAsync("/consensus/status"))["stats"]!["log_bytes"]!);

        async Task RsctlAsync(params string[] arguments)
        {
            Container tool = await host.StartAsync(
                "tool",
                image with { Command = ["dotnet", "/tool/rsctl.dll", .. arguments, "--data", Data] },
                [(volume, Data), (backups, "/backups"), (Path.GetDirectoryName(Build.RsctlPath)!, "/tool")]);
            await tool.Process.EndsWithAsync(0);
        }
    }

    private static string Set(int key, string value) => $$"""{ "type": "set", "payload": { "key": "{{key}}", "value": "{{value}}" } }""";
}
