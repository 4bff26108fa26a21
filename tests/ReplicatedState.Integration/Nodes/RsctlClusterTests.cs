using System.Diagnostics;
using System.IO.Compression;
using System.Text.Json.Nodes;

namespace ReplicatedState.Integration.Nodes;

public sealed class RsctlClusterTests(RsctlCluster cluster) : IClassFixture<RsctlCluster>
{
    [Fact]
    public async Task The_status_finds_all_members_through_one_endpoint()
    {
        string table = await cluster.RunAsync("-e", $"https://{cluster.EndpointOf("n2")}/", "status", "--cluster").SucceedsAsync();
        foreach (string name in RsctlCluster.Founders)
            Assert.Matches($@"{name} +{cluster.AddressOf(name)} +(leader|follower) +\w+ +(yes|no) +\d+", table);
        Assert.Matches(@"kv +n\d +yes", table);
    }

    [Fact]
    public async Task A_watch_shows_a_later_write_and_ends_with_its_reader()
    {
        using Process watch = Rsctl.Start(cluster.Environment, "status", "--watch", "--interval", "50ms", "-o", "json");
        try
        {
            await AppliedAsync();
            long written = await cluster.SetAsync("n1", "watched", "yes");
            await Eventually.HoldsAsync("the write in the watch", async () => await AppliedAsync() >= written, static () => "");
            watch.StandardOutput.Close();
            await watch.WaitForExitAsync().WaitAsync(Eventually.Patience);
            Assert.Equal(0, watch.ExitCode);
        }
        finally
        {
            watch.Kill();
        }

        async Task<long> AppliedAsync() =>
            (long)JsonNode.Parse((await watch.StandardOutput.ReadLineAsync().WaitAsync(Eventually.Patience))!)!["stats"]!["last_applied"]!;
    }

    [Fact]
    public async Task Callers_need_the_authority_and_a_key_or_certificate_with_the_role()
    {
        string endpoint = cluster.EndpointOf("n1");
        (string, string)[] trusting = [("RSCTL_ENDPOINT", endpoint), ("RSCTL_CA_FILE", cluster.Authority.CaFile)];
        string certificate = cluster.Authority.Issue("deploy.pem", ["deploy"]);
        string older = cluster.PathOf("older.backup");
        await File.WriteAllTextAsync(older, "older");

        await Rsctl.RunWithAsync([], "status", "-e", endpoint).FailsAsync(5, "write https://");
        await Rsctl.RunWithAsync([], "status", "-e", $"https://{endpoint}").FailsAsync(5, "doesn't trust: name it in --ca-file");
        await Rsctl.RunWithAsync(trusting, "status").FailsAsync(6, "RSCTL_API_KEY");
        await cluster.RunAsync("log", "dump", "--api-key", RsctlCluster.ViewerKey).FailsAsync(6, "'dashboard' has the role viewer");
        await Rsctl.RunWithAsync(trusting, "snapshot", "save", older, "--cert-file", certificate)
            .FailsAsync(6, "'deploy' has the role operator; this needs admin");

        await cluster.Process("n1").SaysAsync("POST /consensus/backup?allow_stale=False was refused or failed with status 403");
        Assert.Equal("older", await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(cluster.PathOf(""), "older.*"))));
    }

    [Fact]
    public async Task A_drained_leader_gives_up_all_groups_and_is_not_ready_until_it_is_undrained()
    {
        JsonNode transferred = await cluster.RunAsync("leader", "transfer", "n2", "-o", "json").JsonAsync();
        Assert.Equal(["n2", "n2"], transferred["groups"].Each("leader_id"));
        await cluster.RunAsync("leader", "transfer", "n9").FailsAsync(1, "Group 'system': The cluster has no member 'n9'");

        await cluster.RunAsync("node", "drain", "n2", "-e", cluster.EndpointOf("n1")).SucceedsAsync();
        JsonNode status = await cluster.RunAsync("status", "-o", "json", "-e", cluster.EndpointOf("n2")).JsonAsync();
        Assert.DoesNotContain("n2", status["groups"].Each("leader_id"));
        Assert.Contains("drained", status["endpoints"].Each("error")[0], StringComparison.Ordinal);
        Assert.False(await cluster.IsReadyAsync("n2"));

        await cluster.RunAsync("node", "undrain", "n2").SucceedsAsync();
        await cluster.ReadyAsync("n2");
        JsonNode moved = await cluster.RunAsync("leader", "stepdown", "-g", "kv", "-o", "json").JsonAsync();
        Assert.True((long)moved["groups"]![0]!["term"]! > (long)status["stats"]!["term"]!);
    }

    [Fact]
    public async Task A_lost_member_is_passed_over_named_in_the_bundle_read_offline_and_replaced()
    {
        await cluster.RunAsync("leader", "transfer", "n3").SucceedsAsync();
        await cluster.SetAsync("n1", "[red]", "confidential\e");
        string online = "";
        await Eventually.HoldsAsync(
            "the entry in the log of n1",
            async () => (online = await cluster.RunAsync("log", "dump", "--arguments", "-e", cluster.EndpointOf("n1")).SucceedsAsync())
                .Contains("""Set("[red]", "confidential\u001B")""", StringComparison.Ordinal),
            () => online);
        Assert.Matches(@"kv +n1 +\d+", await cluster.RunAsync("snapshot", "take", "--node", "n1").SucceedsAsync());
        await cluster.RunAsync("log", "dump", "--data", cluster.PathOf("n1")).FailsAsync(3, "in use");
        await cluster.KillAsync("n1");

        string offline = await cluster.RunAsync("log", "dump", "--data", cluster.PathOf("n1")).SucceedsAsync();
        Assert.Matches(@"command +\d+ +Set by ", offline);
        Assert.DoesNotContain("confidential", offline, StringComparison.Ordinal);

        await cluster.RunAsync("debug", "bundle", cluster.PathOf("bundle.zip")).SucceedsAsync();
        using ZipArchive zip = await ZipFile.OpenReadAsync(cluster.PathOf("bundle.zip"));
        var parts = zip.Entries.ToDictionary(static part => part.FullName, static part => new StreamReader(part.Open()).ReadToEnd());
        string[] missing = JsonNode.Parse(parts["manifest.json"])!["missing"].Each("part");
        Assert.Contains("n1", missing);
        Assert.Contains("elections", parts["n2/metrics.txt"], StringComparison.Ordinal);
        Assert.Equal("n3", (string?)JsonNode.Parse(parts["n3/status.json"])!["stats"]!["node_id"]);
        Assert.All(parts.Values, static text => Assert.DoesNotMatch("the-key-of|confidential|PRIVATE KEY", text));

        Directory.Delete(cluster.PathOf("n1"), recursive: true);
        cluster.Start("n1", RsctlCluster.Founders);
        await cluster.Process("n3").SaysAsync("WipedNode");
        await cluster.RunAsync("member", "replace", "n1").SucceedsAsync();
        await cluster.ReadyAsync("n1");
    }

    [Fact]
    public async Task A_backup_becomes_a_new_cluster_that_has_the_data_refuses_old_members_and_grows()
    {
        string backup = cluster.PathOf("kv.backup");
        string large = new('x', 600_000); // several chunks
        await cluster.SetAsync("n2", "before", large);
        JsonNode saved = await cluster.RunAsync("snapshot", "save", backup, "-o", "json").JsonAsync();
        await cluster.SetAsync("n2", "after", "lost");
        Assert.Equal(["system", "kv"], saved["groups"].Each("name"));
        if (!OperatingSystem.IsWindows())
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(backup));

        JsonNode restored =
            await cluster.RunAsync("snapshot", "restore", backup, "--data", cluster.PathOf("r1"), "--node", "r1", "-o", "json").JsonAsync();
        cluster.Start("r1", "r1", "n2");
        cluster.Start("r2", "r1", "r2");
        await cluster.Process("r1").SaysAsync(
            $"ClusterMismatch: node 'r1' belongs to the cluster {restored["cluster"]}, this node 'n2' to {saved["cluster"]}");
        await cluster.Process("r1").SaysAsync("Application started");
        Assert.Equal((large, null), (await cluster.GetAsync("r1", "before"), await cluster.GetAsync("r1", "after")));

        Rsctl.Result old = await NewAsync("member", "add", "n2", cluster.AddressOf("n2"), "--timeout", "1s");
        Assert.NotEqual(0, old.ExitCode);
        await NewAsync("member", "add", "r2", cluster.AddressOf("r2"), "--learner").SucceedsAsync();
        Assert.Equal(["leader", "learner"], (await NewAsync("member", "list", "-o", "json").JsonAsync())["nodes"].Each("role"));
        await NewAsync("member", "promote", "r2").SucceedsAsync();
        Assert.Matches(@"kv +\d+ +all states are equal", await NewAsync("check", "state").SucceedsAsync());
        await NewAsync("member", "remove", "r1", "-e", cluster.EndpointOf("r2")).SucceedsAsync();
        await cluster.KillAsync("r1");
        await cluster.SetAsync("r2", "after", "new");
        Assert.Equal((large, "lost"), (await cluster.GetAsync("r2", "before"), await cluster.GetAsync("n2", "after")));
        await cluster.KillAsync("r2");

        Task<Rsctl.Result> NewAsync(params string[] arguments) => cluster.RunAsync(["-e", cluster.EndpointOf("r1"), .. arguments]);
    }
}
