using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ReplicatedState.AspNetCore.Tests.Security;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>Makes the cause of every alert on a running cluster, and follows the alert's entry in docs/runbook.md.</summary>
[SuppressMessage("Design", "CA1001", Justification = "IAsyncLifetime disposes the fields.")]
public sealed class AlertTests : IAsyncLifetime
{
    private readonly TestAuthority _authority = new();
    private readonly ObservedTrio _trio = new();
    private readonly HashSet<string> _fired = [];
    private Prometheus? _prometheus;

    private ObservedNode N1 => _trio.Nodes[0];

    private ObservedNode N2 => _trio.Nodes[1];

    private ObservedNode N3 => _trio.Nodes[2];

    [Fact]
    public async Task Every_alert_fires_for_its_cause_and_ends_by_its_runbook_entry()
    {
        ChildProcess.Require("prometheus", "bash", "curl");
        _prometheus = new Prometheus(_trio.Nodes);
        await _trio.StartAsync(node =>
        {
            node.Keys["security.enable_mtls"] = "true";
            node.Keys["security.ca_file"] = _authority.CaFile;
            node.Keys["security.cert_file"] = _authority.Issue($"{node.Name}.pem", [node.Name]);
            node.Keys["observability.metrics.collection_interval"] = "0";
        });
        await AllEndAsync();

        await BinaryIsFaultyAsync();
        await MembersStopAsync();
        await ComputersNeedCareAsync();
        await CallsFailAsync();
        await DashboardHasDataAsync();
        await DiskIsSlowAsync();
        await LeadersChangeAsync();

        Assert.Equal(
            Regex.Matches(Repository.Read("samples/Monitoring/alerts.yml"), @"(?<=alert: ReplicatedState)\w+").Select(a => a.Value).Order(),
            _fired.Order());
    }

    [Fact]
    public async Task The_rules_pass_their_tests_with_their_real_times()
    {
        ChildProcess.Require("promtool", "bash");
        Assert.Contains("SUCCESS", await ChildProcess.ShellAsync("promtool test rules samples/Monitoring/alerts.test.yml"));
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await (_prometheus?.DisposeAsync() ?? default);
        await _trio.DisposeAsync();
        _authority.Dispose();
    }

    private async Task BinaryIsFaultyAsync()
    {
        await N3.StartAsync(isFaulty: true);
        await N1.Stock.PutAsync(FaultyStock.SpoilsSnapshots);
        await N3.ReadyAsync();
        N3.Change("raft.snapshot_threshold", "1");
        await FiresAsync("SnapshotFailing", N3);
        Assert.Contains("_shelf", await StepAsync("SnapshotFailing", 1, N3));
        await N3.StartAsync();
        await N3.ReadyAsync();
        Assert.Contains("checksum", await StepAsync("SnapshotFailing", 3, N3));
        await AllEndAsync();

        await N3.StartAsync(isFaulty: true);
        await N1.Stock.PutAsync(FaultyStock.Halts);
        await FiresAsync("MachineHalted", N3);
        Assert.Contains("FileNotFoundException", await StepAsync("MachineHalted", 1, N3));
        await N3.StartAsync();
        await AllEndAsync();
        await N3.Consensus.SnapshotAsync(); // so that the faulty binary doesn't halt at that entry again

        N3.Keys["raft.reinstall_quarantined"] = "false";
        await N3.StartAsync(isFaulty: true);
        await N1.Stock.PutAsync(FaultyStock.Diverges);
        await FiresAsync("Quarantine", N3);
        Assert.Contains("quarantine", await StepAsync("Quarantine", 1, N3));
        N3.Keys["raft.reinstall_quarantined"] = "true";
        await N3.StartAsync();
        await AllEndAsync();
    }

    private async Task MembersStopAsync()
    {
        await N3.StopAsync();
        await FiresAsync("NodeDown", N3);
        await FiresAsync("MemberUnreachable", N1);
        Assert.Contains(N3.PeerAddress, await StepAsync("MemberUnreachable", 1, N1));
        await FiresAsync("FollowerLagging", N1, () => Task.WhenAll(Enumerable.Range(0, 500).Select(_ => N1.Stock.PutAsync(1).AsTask())));
        Assert.Contains("last_contact_ms", await StepAsync("FollowerLagging", 1, N1));
        await N2.StopAsync();
        await FiresAsync("NoLeader", N1);
        await N1.HoldsAsync("n2 to be named", async () => (await StepAsync("NoLeader", 1, N1)).Contains(N2.PeerAddress));
        await N2.StartAsync();
        await BackupsFailAsync();
    }

    private async Task BackupsFailAsync()
    {
        string folder = Path.Combine(N1.Data, "backups of n3");
        await File.WriteAllTextAsync(folder, "no folder");
        (N3.Keys["backup.interval"], N3.Keys["backup.folder"]) = ("1s", folder);
        await N3.StartAsync();
        await FiresAsync("BackupFailing", N3);
        await N3.HoldsAsync(
            "the cause in the log",
            () => Task.FromResult(N3.Log.Messages.Any(line => line.Contains("A scheduled backup failed") && line.Contains(folder))));
        File.Delete(folder);
        await N3.ShowsAsync("backup_failing", 0);
        (N3.Keys["backup.interval"], N3.Keys["backup.folder"]) = ("0", "");
        await N3.StartAsync();
        await AllEndAsync();
    }

    private async Task ComputersNeedCareAsync()
    {
        _authority.Issue("n1.pem", ["n1"], daysValid: 3);
        N2.Computer.SkewMs = 60_000;
        N2.Computer.HeapShare = 0.61;
        N3.Computer.Free = 900 << 20;
        await FiresAsync("CertificateExpiring", N1);
        await FiresAsync("ClockSkew", N1);
        await FiresAsync("HeapNearlyFull", N2);
        Assert.Contains("heap_limit_bytes", await StepAsync("HeapNearlyFull", 1, N2));
        await FiresAsync("DiskNearlyFull", N3);
        Assert.Contains($"storage_free_bytes {900 << 20}", await StepAsync("DiskNearlyFull", 1, N3));
        N3.Computer.Free = 100 << 20;
        await FiresAsync("DiskFull", N3);
        await FiresAsync("NotReady", N3);
        Assert.Contains("takes no writes", await StepAsync("NotReady", 1, N3));
        Assert.Contains("it resumes when", await StepAsync("DiskFull", 1, N3));

        _authority.Issue("n1.pem", ["n1"]);
        (N2.Computer.SkewMs, N2.Computer.HeapShare) = (0, 0);
        N3.Computer.Free = 2 * (long)(await N3.MetricAsync("storage_low_space_bytes"))!;
        await AllEndAsync();
    }

    private async Task CallsFailAsync()
    {
        await FiresAsync("HighErrorRate", N1, () => Assert.ThrowsAsync<CommandFailedException>(() => N1.Stock.PutAsync(-1).AsTask()));
        Assert.Contains("code=\"failed\"", await StepAsync("HighErrorRate", 1, N1));
        await AllEndAsync();
    }

    private async Task DashboardHasDataAsync()
    {
        string dashboard = Repository.Read("samples/Monitoring/dashboard.json")
            .Replace("$job", "replicatedstate").Replace("$group", ".*").Replace("$__rate_interval", "10m");
        foreach (JsonNode? target in JsonNode.Parse(dashboard)!["panels"]!.AsArray().SelectMany(panel => panel!["targets"]!.AsArray()))
            await _prometheus!.FindsAsync((string)target!["expr"]!);
    }

    private async Task DiskIsSlowAsync()
    {
        N1.Computer.OnSync = static () => Thread.Sleep(400);
        await FiresAsync("SlowDisk", N1, () => N1.Stock.PutAsync(1).AsTask());
        await N1.HoldsAsync("a step-down", async () => (await StepAsync("SlowDisk", 1, N1)).Contains("stepped down"));
        N1.Computer.OnSync = null;
        await AllEndAsync();
    }

    private async Task LeadersChangeAsync()
    {
        string script = $"curl -s -X POST http://{N1.HttpAddress}/consensus/leader/stepdown";
        await FiresAsync("FrequentElections", N1, () => ChildProcess.ShellAsync(script));
        Assert.Contains(N1.Log.Messages, static line => line.Contains("POST /consensus/leader/stepdown succeeded"));
        Assert.Contains("reconnects_total{", await StepAsync("FrequentElections", 2, N1));
        await AllEndAsync();
    }

    private Task FiresAsync(string alert, ObservedNode node, Func<Task>? cause = null)
    {
        _fired.Add(alert);
        Assert.Contains("1. ", EntryOf(alert));
        return _prometheus!.FindsAsync(
            $"ALERTS{{alertname='ReplicatedState{alert}', alertstate='firing', instance='{node.HttpAddress}'}}", cause);
    }

    /// <summary>Waits until all nodes are ready and no alert is left, in a cluster that is in use.</summary>
    private async Task AllEndAsync()
    {
        await Task.WhenAll(_trio.Nodes.Select(static node => node.ReadyAsync()));
        await _prometheus!.FindsAsync("sum(replicatedstate_ready) == 3 and absent(ALERTS)", () => N1.Stock.LastAsync().AsTask());
    }

    /// <summary>Runs the command of a step of the runbook.</summary>
    private static Task<string> StepAsync(string alert, int step, ObservedNode node) => ChildProcess.ShellAsync(
        Regex.Match(EntryOf(alert), $@"\n{step}\. .*?`(curl [^`]+)`").Groups[1].Value.Replace("127.0.0.1:8080", node.HttpAddress));

    private static string EntryOf(string alert) =>
        Repository.Read("docs/runbook.md").Split($"## ReplicatedState{alert}\n")[1].Split("\n## ")[0];
}
