using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using ReplicatedState.AspNetCore.Observability;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class MetricsTests
{
    [Fact]
    public async Task The_metrics_count_what_the_node_has_done()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        for (int i = 0; i < 5; i++)
            await node.Stock.PutAsync(i);
        await node.Stock.LastAsync();
        await Assert.ThrowsAsync<CommandFailedException>(() => node.Stock.PutAsync(-1).AsTask());
        SnapshotInfo snapshot = await node.Consensus.SnapshotAsync();

        await node.ShowsAsync("""operations_total{group="stock"}""", 7);
        await node.ShowsAsync("""operations_failed{group="stock"}""", 1);
        await node.ShowsAsync("""errors_total{group="stock",code="failed"}""", 1);
        await node.ShowsAsync("""operation_duration_seconds_count{group="stock",kind="command"}""", 6);
        await node.ShowsAsync("""commit_latency_seconds_count{group="stock"}""", 7); // the session's entry too
        await node.ShowsAsync("""sessions{group="stock"}""", 1);
        await node.ShowsAsync("""snapshot_pause_seconds_count{group="stock"}""", 1);
        await node.ShowsAsync("""snapshot_last_index{group="stock"}""", snapshot.Index);
        await node.ShowsAsync("storage_errors_total", 0);
        Assert.True(await node.MetricAsync("""state_size_bytes{group="stock"}""") > 0);

        Assert.Equal(
            Pairs(Repository.Read("docs/monitoring.md"), @"\| `(\w+)` \| (counter|gauge|histogram) "),
            Pairs((await node.GetAsync("metrics")).Text, @"# TYPE replicatedstate_(\w+) (\w+)"));

        static IEnumerable<string> Pairs(string text, string pattern) =>
            Regex.Matches(text, pattern).Select(static match => $"{match.Groups[1]} {match.Groups[2]}").Order();
    }

    [Fact]
    public async Task A_removed_member_leaves_no_series()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        ObservedNode leader = trio.Leader;
        foreach (string peer in (string[])["n2", "n3"])
        {
            await leader.HoldsAsync($"the latency of {peer}", async () =>
            {
                await leader.Stock.PutAsync(1);
                return await LatenciesAsync(peer) > 0;
            });
        }

        await leader.Consensus.RemoveNodeAsync("n3");

        await leader.HoldsAsync("no series of n3", async () => !(await leader.GetAsync("metrics")).Text.Contains("peer=\"n3\""));
        Assert.True(await LatenciesAsync("n2") > 0);

        Task<double?> LatenciesAsync(string peer) =>
            leader.MetricAsync($$"""replication_latency_seconds_count{group="stock",peer="{{peer}}"}""");
    }

    [Fact]
    public async Task A_listener_that_throws_does_not_stop_the_node()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == node.Get<IMeterFactory>())
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>(static (_, _, _, _) => throw new IOException());
        listener.SetMeasurementEventCallback<long>(static (_, _, _, _) => throw new IOException());
        listener.Start();

        await Assert.ThrowsAsync<CommandFailedException>(() => node.Stock.PutAsync(-1).AsTask());

        Assert.Equal(2, await node.Stock.PutAsync(2));
        Assert.Single(node.Log.Messages, static line => line.Contains("A listener for measurements threw"));
    }

    [Fact]
    public async Task Promtool_accepts_the_metrics_of_all_nodes_whatever_the_machine_is_called()
    {
        ChildProcess.Require("promtool", "bash", "curl");
        await using var trio = new ObservedTrio("Zürich \"a\\b\"\n");
        await trio.StartAsync();
        await trio.Leader.Stock.PutAsync(1);

        foreach (ObservedNode node in trio.Nodes)
            await ChildProcess.ShellAsync($"curl -fs http://{node.HttpAddress}/consensus/metrics | promtool check metrics");
        await trio.Leader.ShowsAsync("""is_leader{group="Zürich \"a\\b\"\n"}""", 1);
    }

    [Fact]
    public async Task A_former_leader_shows_no_lag_of_followers()
    {
        const string Lag = """replication_lag_entries{group="stock",peer="n3"}""";
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        await trio.Leader.ShowsAsync(Lag, 0);

        await trio.Nodes[1].StopAsync();
        await trio.Nodes[2].StopAsync();

        await trio.Leader.ShowsAsync(Lag, null);
        await trio.Leader.ShowsAsync("""peer_connected{peer="n3"}""", 0);
    }

    [Fact]
    public async Task A_new_leader_shows_no_lag_of_a_follower_that_it_has_not_heard()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["raft.check_quorum"] = "false"); // n2 couldn't win its leadership back
        await trio.Nodes[2].StopAsync();

        await trio.Leader.Consensus.TransferLeadershipAsync("n2");

        await trio.Nodes[1].ShowsAsync("""replication_lag_entries{group="stock",peer="n1"}""", 0);
        Assert.Null(await trio.Nodes[1].MetricAsync("""replication_lag_entries{group="stock",peer="n3"}"""));
    }

    [Fact]
    public async Task A_node_that_never_campaigns_has_no_quorum_once_its_leader_is_silent()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        await trio.Nodes[2].ShowsAsync("""has_quorum{group="stock"}""", 1);

        await trio.Nodes[1].StopAsync();
        trio.Leader.Get<Runtime.Node.ReplicatedNode>().Dispose();

        await trio.Nodes[2].ShowsAsync("""has_quorum{group="stock"}""", 0);
    }

    [Fact]
    public async Task A_leader_that_hangs_shows_neither_leadership_nor_a_quorum()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync();
        await trio.Leader.ShowsAsync("""is_leader{group="stock"}""", 1);

        using TroubledComputer.Hang hang = trio.Leader.Computer.HangShards();
        await hang.Began;

        await trio.Leader.ShowsAsync("""is_leader{group="stock"}""", 0);
        await trio.Leader.ShowsAsync("""has_quorum{group="stock"}""", 0);
        foreach (string route in (string[])["status", "cluster/quorum", "cluster/nodes", "health/detailed"])
            Assert.DoesNotMatch("has_quorum.: ?true", (await trio.Leader.GetAsync(route)).Text);
    }

    [Fact]
    public async Task A_volume_that_hangs_hides_only_its_own_metrics()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["observability.metrics.collection_interval"] = "0" } };
        await node.StartAsync();
        await node.ReadyAsync();
        var end = new TaskCompletionSource();
        try
        {
            node.Computer.OnFreeBytes = end.Task.Wait;
            await node.ShowsAsync("storage_free_bytes", null);
            await node.ShowsAsync("cluster_size", 1);
        }
        finally
        {
            end.SetResult();
        }

        await node.ShowsAsync("storage_free_bytes", node.Computer.Free);
    }

    [Fact]
    public async Task Calls_that_the_transport_refuses_count_as_errors()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        var options = new ReplicatedStateClientOptions { Endpoints = { node.PeerAddress }, Resilience = { EnableRetry = false } };
        await using var client = new ReplicatedStateClient(options);
        var stock = new StockClient(client.Machine("stock"));
        await stock.LastAsync();
        Task[] calls;

        using (TroubledComputer.Hang hang = node.Computer.HangShards())
        {
            await hang.Began;
            calls = [.. Enumerable.Range(0, 8193).Select(_ => stock.LastAsync().AsTask())];
            await Assert.ThrowsAsync<OverloadedException>(() => Task.WhenAny(calls).Unwrap());
        }

        await node.ShowsAsync("""errors_total{group="stock",code="overloaded"}""", 1);
        await node.HoldsAsync("the failure", async () => await node.MetricAsync("""operations_failed{group="stock"}""") >= 1);
    }

    [Fact]
    public async Task A_running_node_takes_over_the_keys_of_its_metrics()
    {
        await using var node = new ObservedNode("n1") { Keys = { ["observability.metrics.collection_interval"] = "1h" } };
        await node.StartAsync();
        long free = node.Computer.Free;
        await node.ShowsAsync("storage_free_bytes", free);
        node.Computer.Free++;
        Assert.Equal(free, await node.MetricAsync("storage_free_bytes"));
        node.Change("observability.metrics.collection_interval", "0");
        await node.ShowsAsync("storage_free_bytes", free + 1);

        node.Change("observability.metrics.namespace", "my-shop");
        node.Change("observability.metrics.enable_detailed_metrics", "false");
        string text = (await node.GetAsync("metrics")).Text;
        Assert.Contains("\nmy_shop_cluster_size ", text);
        Assert.DoesNotContain("histogram", text);

        node.Change("observability.metrics.enabled", "false");
        Assert.Equal(HttpStatusCode.NotFound, (await node.GetAsync("metrics")).Status);
    }

    [Fact]
    public void A_histogram_is_cumulative_includes_its_bounds_and_ignores_the_culture()
    {
        using var meter = new Meter("test");
        var family = new MetricFamily(
            meter.CreateHistogram<double>("replicatedstate.a.b", "s", "Help", null, new() { HistogramBucketBoundaries = [0.5, 1] }));
        foreach (double value in (double[])[0.5, 0.75, 3])
            family.Add(value, []);
        var text = new StringBuilder();
        var thread = new Thread(() =>
        {
            CultureInfo.CurrentCulture = new CultureInfo("") { NumberFormat = { NumberDecimalSeparator = "," } };
            family.WriteTo(text, "x");
        });
        thread.Start();
        thread.Join();

        Assert.Equal(
            """
            # HELP x_a_b_seconds Help
            # TYPE x_a_b_seconds histogram
            x_a_b_seconds_bucket{le="0.5"} 1
            x_a_b_seconds_bucket{le="1"} 2
            x_a_b_seconds_bucket{le="+Inf"} 3
            x_a_b_seconds_sum 4.25
            x_a_b_seconds_count 3

            """,
            text.ToString());
    }

    [Fact]
    public void A_scrape_reuses_the_series_of_a_gauge_and_shows_only_what_it_has_observed()
    {
        using var meter = new Meter("test");
        var family = new MetricFamily(meter.CreateObservableGauge("replicatedstate.a", static () => 0.0, description: "Help"));
        KeyValuePair<string, object?>[] stays = [new("group", "stays")], leaves = [new("group", "leaves")];
        family.Add(1, stays);
        family.Add(2, leaves);

        family.Reset();
        long before = GC.GetAllocatedBytesForCurrentThread();
        family.Add(0, stays);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
        Assert.Equal(["x_a{group=\"stays\"} 0"], Samples());

        family.Reset();
        family.Add(3, leaves);
        Assert.Equal(["x_a{group=\"leaves\"} 3"], Samples());

        string[] Samples()
        {
            var text = new StringBuilder();
            family.WriteTo(text, "x");
            return text.ToString().Split('\n')[2..^1];
        }
    }

    [Fact]
    public void A_measurement_of_a_known_series_allocates_nothing()
    {
        using var meter = new Meter("test");
        var family = new MetricFamily(meter.CreateHistogram<double>("replicatedstate.a"));
        KeyValuePair<string, object?>[] tags = [new("group", "stock"), new("kind", "command")];
        family.Add(1, tags);
        family.Add(1, tags);

        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 500; i++)
            family.Add(i, tags);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }
}
