using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore;

namespace ReplicatedState.Integration.Nodes;

/// <summary>The commands for backups, against nodes in this process. Only the first node campaigns.</summary>
public sealed class RsctlBackupTests : IAsyncLifetime
{
    private static readonly string[] ThisBuild = ["--assembly", typeof(FirstMeter).Assembly.Location];
    private readonly string _directory = Directory.CreateTempSubdirectory("rsctl-backup-").FullName;
    private readonly (int Peer, int Http)[] _ports = [.. Enumerable.Range(0, 3).Select(static _ => (Ports.Take(), Ports.Take()))];
    private readonly List<WebApplication> _nodes = [];

    private string Folder => Path.Combine(_directory, "backups");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Select(static node => node.StopAsync()));
        foreach (WebApplication node in _nodes)
            await node.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_follower_saves_and_a_node_whose_machine_has_halted_is_passed_over()
    {
        await StartAsync<FirstMeter>(members: 3);
        await StartAsync<FaultyMeter>(members: 3);
        await StartAsync<FirstMeter>(members: 3);
        await ReadyAsync();
        await AddAsync(13);

        Assert.Equal("n2", (string?)(await RunAsync("backup", "create", Folder, "-o", "json").JsonAsync())["node_id"]);
        string endpoints = $"127.0.0.1:{_ports[1].Http},127.0.0.1:{_ports[0].Http}";
        Assert.Contains("from 'n0'", await RunAsync("snapshot", "save", Path.Combine(Folder, "old"), "-e", endpoints).SucceedsAsync());
    }

    [Fact]
    public async Task A_folder_of_backups_is_replayed_drilled_restored_to_a_moment_and_pruned()
    {
        await StartAsync<FirstMeter>(members: 1);
        await ReadyAsync();
        await AddAsync(1);
        await RunAsync("backup", "create", Folder).SucceedsAsync();
        ulong index = await AddAsync(20);
        string newest = (string)(await RunAsync("backup", "create", Folder, "-o", "json").JsonAsync())["file"]!;
        await RunAsync("backup", "create", newest).FailsAsync(1, "exists");

        string same = await RunAsync(["replay", "--backup", Folder, .. ThisBuild, "--class", "SecondMeter"]).SucceedsAsync();
        Assert.Contains("Commands replayed: 2.", same);
        Rsctl.Result replay = await RunAsync(["replay", "--backup", newest, .. ThisBuild, "--class", "FaultyMeter"]);
        Assert.Equal(1, replay.ExitCode);
        Assert.Matches($"Entry {index} .* Add {{\"amount\":20}}\\s+recorded: +21\\s+this build: 3", replay.Output);
        await RunAsync(["backup", "drill", Folder, .. ThisBuild, "--class", "FaultyMeter"]).FailsAsync(1, "reaches another state");

        JsonNode entry = await RunAsync("log", "dump", "--backup", Folder, "--from", $"{index}", "--limit", "1", "-o", "json").JsonAsync();
        DateTimeOffset before = ((DateTimeOffset)entry["time"]!).AddMilliseconds(-1).ToOffset(TimeSpan.FromHours(5.5));
        string[] restore = ["backup", "restore", Folder, "--data", Path.Combine(_directory, "restored"), "-o", "json", "--to-time"];
        await RunAsync([.. restore, "2026-03-01 14:30"]).FailsAsync(2, "has no time zone");
        await RunAsync([.. restore, "2126-03-01 14:30 utc"]).FailsAsync(1, $"{Path.GetFileName(newest)} has the moments from");
        await RunAsync([.. restore, "21260301T143005.120Z"]).FailsAsync(1, "restore 2126-03-01T14:30:05.120Z");
        Assert.Equal([$"{index - 1}"], (await RunAsync([.. restore, $"{before:O}"]).JsonAsync())["groups"].Each("index"));

        await RunAsync("backup", "prune", Folder, "--keep", "1").FailsAsync(4, "Nothing was deleted");
        await RunAsync("backup", "prune", Folder, "--older-than", "30d", "--yes").SucceedsAsync();
        Assert.Equal(2, Directory.GetFiles(Folder).Length);
        await RunAsync("backup", "prune", Folder, "--keep", "1", "--yes").SucceedsAsync();
        JsonNode listed = await RunAsync("backup", "list", Folder, "-o", "json").JsonAsync();
        Assert.Equal([newest], listed.Each("file"));
        Assert.Equal(["0"], listed.Each("epoch"));
        await File.AppendAllTextAsync(newest, "\n");
        await RunAsync("backup", "verify", Folder).FailsAsync(1, "is damaged");
        await File.WriteAllTextAsync(Path.Combine(Folder, "unreadable.rsbackup"), "");
        await RunAsync("backup", "prune", Folder, "--older-than", "30d", "--yes").FailsAsync(1, "unreadable.rsbackup");
    }

    [Fact]
    public async Task Endpoints_of_two_clusters_are_refused_because_either_could_be_meant()
    {
        await StartAsync<FirstMeter>(members: 1);
        await StartAsync<FirstMeter>(members: 1);
        await ReadyAsync();

        await RunAsync("backup", "create", Folder, "-e", $"127.0.0.1:{_ports[1].Http},127.0.0.1:{_ports[0].Http}")
            .FailsAsync(1, "belong to different clusters: 'n1' to");
    }

    private Task<Rsctl.Result> RunAsync(params string[] arguments) =>
        Rsctl.RunWithAsync([("RSCTL_ENDPOINT", $"127.0.0.1:{_ports[0].Http}")], arguments);

    private async Task<ulong> AddAsync(long amount) =>
        (await _nodes[0].Services.GetRequiredService<IConsensusService>().ApplyAsync("Add", new JsonObject { ["amount"] = amount })).Index;

    private Task ReadyAsync() => Task.WhenAll(_ports.Take(_nodes.Count).Select(static ports =>
        Eventually.HoldsAsync("the nodes to be ready", () => BankProcess.IsReadyAsync(ports.Http), static () => "")));

    private Task StartAsync<TMachine>(int members)
        where TMachine : class, IReplicatedStateMachine<TMachine>
    {
        int number = _nodes.Count;
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration["consensus:peers"] = members == 1
            ? $"n{number}=127.0.0.1:{_ports[number].Peer}"
            : string.Join(',', _ports.Take(members).Select((p, i) => $"n{i}=127.0.0.1:{p.Peer}"));
        builder.AddReplicatedState(consensus =>
        {
            (consensus.NodeId, consensus.HttpPort) = ($"n{number}", _ports[number].Http);
            consensus.Election.Enabled = number == 0 || members == 1;
            (consensus.Storage.Path, consensus.Storage.LowSpace) = (Path.Combine(_directory, $"n{number}"), 0);
        }).AddStateMachine<TMachine>();
        _nodes.Add(builder.Build());
        _nodes[^1].MapReplicatedState();
        return _nodes[^1].StartAsync();
    }
}
