using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using ReplicatedState.AspNetCore.Service;
using ReplicatedState.AspNetCore.Tests.Administration;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Administration;

namespace ReplicatedState.AspNetCore.Tests.Service;

public sealed class EventStreamTests
{
    [Fact]
    public async Task A_reader_gets_snapshots_resumes_after_its_last_event_and_is_told_of_the_stop()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        await node.ReadyAsync();
        Task<List<ConsensusEvent>> typed = node.Consensus.WatchEventsAsync().ToListAsync().AsTask();
        using EventReader reader = await EventReader.OpenAsync(node.HttpAddress, "events");
        ulong first = await SnapshotAsync(node);
        JsonNode created = (await reader.NextAsync("snapshot_created"))!;
        Assert.Equal(("n1", "stock", first), ((string?)created["node_id"], (string?)created["group"], (ulong)created["index"]!));

        ulong second = await SnapshotAsync(node);
        using EventReader resumed = await EventReader.OpenAsync(node.HttpAddress, "events", ("Last-Event-ID", reader.Last.EventId!));
        Assert.Equal(second, (ulong?)(await resumed.NextAsync("snapshot_created"))?["index"]);
        using EventReader ofEarlierRun = await EventReader.OpenAsync(node.HttpAddress, "events", ("Last-Event-ID", "earlier-900"));
        Assert.NotNull(await ofEarlierRun.NextAsync("node_started"));

        Task<JsonNode?> stopping = resumed.NextAsync("node_stopping");
        await node.StopAsync();
        Assert.NotNull(await stopping);
        Assert.Equal(
            [
                (ConsensusEventKind.SnapshotCreated, first),
                (ConsensusEventKind.SnapshotCreated, second),
                (ConsensusEventKind.NodeStopping, 0),
            ],
            (await typed.WaitAsync(Eventually.Patience)).TakeLast(3).Select(static seen => (seen.Kind, seen.Index ?? 0)));
    }

    [Fact]
    public async Task A_diverged_node_reports_its_quarantine_and_the_leader_its_absence()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["health.check_interval"] = "100ms");
        ObservedNode faulty = trio.Nodes[2];
        using EventReader ofLeader = await EventReader.OpenAsync(trio.Leader.HttpAddress, "events");
        await faulty.StopAsync();
        Assert.NotNull(await ofLeader.NextAsync("member_unreachable", static seen => (string?)seen["node_id"] == "n3"));
        await faulty.StartAsync(isFaulty: true);
        Assert.NotNull(await ofLeader.NextAsync("member_reachable", static seen => (string?)seen["node_id"] == "n3"));
        await faulty.ReadyAsync();

        using EventReader reader = await EventReader.OpenAsync(faulty.HttpAddress, "events");
        await trio.Leader.Stock.PutAsync(FaultyStock.Diverges);
        Assert.Contains("stock", (string?)(await reader.NextAsync("quarantine_started"))?["reason"], StringComparison.Ordinal);
        Assert.NotNull(await reader.NextAsync("snapshot_installed"));
        Assert.NotNull(await reader.NextAsync("quarantine_ended"));

        await Task.WhenAll(faulty.StopAsync(), trio.Nodes[1].StopAsync());
        Assert.Equal("n1", (string?)(await ofLeader.NextAsync("leader_lost"))?["node_id"]);
    }

    [Fact]
    public async Task A_restarted_follower_reports_the_members_without_waiting_for_a_health_check()
    {
        await using var trio = new ObservedTrio();
        await trio.StartAsync(static node => node.Keys["health.check_interval"] = "1h");
        await trio.Nodes[2].StartAsync();

        using EventReader reader = await EventReader.OpenAsync(trio.Nodes[2].HttpAddress, "events", ("Last-Event-ID", "0"));

        Assert.NotNull(await reader.NextAsync("member_added", static seen => (string?)seen["node_id"] == "n3"));
    }

    [Fact]
    public void An_event_prints_its_fields() => Assert.Equal(
        "LeaderElected n2, group bank, term 3",
        $"{new ConsensusEvent { Kind = ConsensusEventKind.LeaderElected, NodeId = "n2", Group = "bank", Term = 3 }}");

    [Fact]
    public async Task A_member_is_reported_when_it_is_added_promoted_and_removed()
    {
        await using ShopCluster cluster = await ShopCluster.FormAsync();
        Task<List<ConsensusEventKind>> seen = cluster.Get<IConsensusService>("n1").WatchEventsAsync()
            .Where(static change => change.NodeId == "n4")
            .Select(static change => change.Kind)
            .Where(static kind => kind is ConsensusEventKind.MemberAdded or ConsensusEventKind.MemberPromoted
                or ConsensusEventKind.MemberRemoved)
            .Take(3).ToListAsync().AsTask();
        await cluster.StartAsync("n4");
        IClusterAdmin admin = cluster.Get<IClusterAdmin>("n1");
        await admin.AddMemberAsync("n4", asLearner: true);
        await admin.PromoteMemberAsync("n4");
        await admin.RemoveMemberAsync("n4");

        Assert.Equal(
            [ConsensusEventKind.MemberAdded, ConsensusEventKind.MemberPromoted, ConsensusEventKind.MemberRemoved],
            await seen.WaitAsync(Eventually.Patience));
    }

    [Fact]
    public async Task A_slow_reader_misses_the_oldest_events_and_sees_the_gap()
    {
        var history = new EventHistory();
        await using IAsyncEnumerator<ConsensusEvent> reader = history.WatchAsync(default).GetAsyncEnumerator();
        ValueTask<bool> first = reader.MoveNextAsync();
        Add(history, 1, "");
        Assert.True(await first);
        Add(history, 999, "");

        Assert.True(await reader.MoveNextAsync());
        Assert.Equal(1000 - 255, reader.Current.Sequence);
    }

    [Fact]
    public async Task A_node_stops_although_streams_are_open_and_a_reader_takes_nothing()
    {
        await using var node = new ObservedNode("n1");
        await node.StartAsync();
        node.Get<IOptions<HostOptions>>().Value.ShutdownTimeout = Timeout.InfiniteTimeSpan;
        using EventReader dashboard = await EventReader.OpenAsync(node.HttpAddress, "ui/stream");
        using var stalled = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
        await stalled.ConnectAsync(IPEndPoint.Parse(node.HttpAddress));
        Add(node.Get<EventHistory>(), 200, new string('x', 100_000));
        await stalled.SendAsync("GET /consensus/events HTTP/1.1\r\nHost: node\r\nLast-Event-ID: 0\r\n\r\n"u8.ToArray());
        await stalled.ReceiveAsync(new byte[1]);

        await node.StopAsync().WaitAsync(Eventually.Patience);
    }

    [Fact]
    public async Task Streams_need_a_key_and_end_when_it_is_withdrawn()
    {
        const string Key = "the-key-of-the-viewer";
        await using var node = new ObservedNode("n1");
        (node.Keys["admin_api.enable_auth"], node.Keys["admin_api.api_key"]) = ("true", "the-key-of-the-administrator");
        (node.Keys["admin_api.users.wall.role"], node.Keys["admin_api.users.wall.api_key"]) = ("viewer", Key);
        await node.StartAsync();
        await node.ReadyAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, (await node.GetAsync("events")).Status);
        Assert.Equal(HttpStatusCode.Unauthorized, (await node.GetAsync("ui/stream")).Status);
        using EventReader reader = await EventReader.OpenAsync(node.HttpAddress, "events", ("X-API-Key", Key));

        node.Change("admin_api.users.wall.api_key", "another-key-of-the-viewer");
        await node.HoldsAsync("the new key", async () => (await node.GetAsync("leader", Key)).Status == HttpStatusCode.Unauthorized);
        await SnapshotAsync(node);

        Assert.Null(await reader.NextAsync("snapshot_created"));
    }

    private static void Add(EventHistory history, int count, string reason)
    {
        for (int i = 0; i < count; i++)
            history.Add(new ConsensusEvent { Kind = ConsensusEventKind.NodeUnhealthy, NodeId = "n1", Reason = reason });
    }

    private static async Task<ulong> SnapshotAsync(ObservedNode node)
    {
        await node.Stock.PutAsync(1);
        return (await node.Consensus.SnapshotAsync()).Index;
    }
}
