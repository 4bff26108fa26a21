using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Backups;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>The instruments that are read from the node's status when they are collected. They cost calls nothing.</summary>
internal sealed class StatusMetrics(
    IMeterFactory meters, LiveOptions live, ReplicatedNode node, HealthMonitor health, DiskSampler disk, NodeSecurity security,
    BackupSchedule backups, IHeap heap) : IHostedService
{
    public const string MeterName = "ReplicatedState";
    public const string Prefix = "replicatedstate.";

    /// <summary>The status for all instruments of the scrape that runs on this thread.</summary>
    [ThreadStatic]
    private static StrongBox<NodeStatus?>? _scraped;

    private readonly Meter _meter = meters.Create(MeterName);

    /// <summary>Returns the series of an instrument. Those without a value are left out.</summary>
    private delegate IEnumerable<Reading> Source(NodeStatus status);

    /// <summary>Records a node's instruments from one status. Each further one would make all groups write theirs again.</summary>
    public static void Record(MeterListener listener)
    {
        _scraped = new();
        try
        {
            listener.RecordObservableInstruments();
        }
        finally
        {
            _scraped = null;
        }
    }

    /// <summary>Creates the instruments.</summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        PublishNode();
        PublishMemory();
        PublishConsensus();
        PublishCalls();
        PublishStorage();
        PublishPeers();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private void PublishNode()
    {
        Gauge("build.info", null, "Always 1; the labels name the node and the library's version",
            n => [new(1, ("node", n.Identity?.Name), ("version", StatsReporter.Release))]);
        Gauge("uptime", "s", "Time since the node started", OfNode(n => n.UptimeMs / 1000.0));
        Gauge("ready", null, "1 if the node can take calls", OfNode(n => Flag(health.ReadinessFailure(n) is null)));
        Gauge("healthy", null, "1 if the node is ready, and has passed enough checks since it was unhealthy",
            OfNode(n => Flag(health.Failure(n) is null)));
        Gauge("cluster.size", "{node}", "Members of the cluster, learners included", OfNode(n => n.Members.Count));
        Gauge("cluster.healthy_nodes", "{node}", "Members to which this node is connected, itself included",
            OfNode(n => n.Members.Count(member => member.IsConnected)));
        Gauge("certificate.expiry", "s", "Time until the first certificate of a file expires; negative afterwards", _ => Expiries());
    }

    private void PublishMemory()
    {
        Gauge("memory.usage", "By", "Memory for entries, messages and captured states", OfNode(n => n.MemoryBytes));
        Gauge("memory.resident", "By", "Physical memory of the process", OfNode(_ => Environment.WorkingSet));
        Gauge("heap.limit", "By", "The most memory that the managed heap may take", OfNode(_ => heap.LimitBytes));
        Gauge("heap.used", "By", "Size of all managed objects, garbage included", OfNode(_ => heap.UsedBytes));
        Gauge("heap.live", "By", "Size of the objects that the last full collection has kept",
            OfNode(_ => Math.Min(heap.SurvivingBytes, heap.UsedBytes)));
        Counter("gc.pause", "s", "Time for which garbage collections have paused the process",
            OfNode(_ => GC.GetTotalPauseDuration().TotalSeconds));
    }

    private void PublishConsensus()
    {
        Gauge("is_leader", null, "1 if this node leads", WhileActive(g => g.Role == RaftRole.Leader));
        Gauge("has_quorum", null, "1 if this node hears a leader, or leads and hears from a majority",
            WhileActive(GroupSelection.HasQuorum));
        Gauge("quiescent", null, "1 if the group has no work, and shares the node's heartbeats", PerGroup(g => Flag(g.IsQuiescent)));
        Gauge("term", null, "The current term", PerGroup(g => g.Term));
        Counter("leader.elections", "{election}", "Terms in which this node learnt of a leader", PerGroup(g => g.Activity.Elections));
        Counter("leader.elections.failed", "{election}", "Elections that this node began and didn't win",
            PerGroup(g => g.Activity.ElectionsFailed));
        Counter("leader.changes", "{change}", "Times that another node than before became the leader",
            PerGroup(g => g.Activity.LeaderChanges));
        Gauge("commit_index", null, "The last index that this node knows to be committed", PerGroup(g => g.Commit));
        Gauge("last_applied", null, "The last index that this node has applied", PerGroup(g => g.Applied));
        Gauge("apply.lag.entries", "{entry}", "Committed entries that this node hasn't applied",
            PerGroup(g => Math.Max(0, (double)Math.Max(g.Commit, g.LeaderCommit) - g.Applied)));
        Gauge("quarantined", null, "1 if this replica's state isn't trusted", PerGroup(g => Flag(g.Quarantine is not null)));
        Counter("quarantines", "{quarantine}", "Times that this replica went into quarantine", PerGroup(g => g.Activity.Quarantines));
        Gauge("machine.halted", null, "1 if the machine answers nothing, for another reason than a quarantine",
            PerGroup(g => Flag(g.HaltReason is not null && g.Quarantine is null)));
        Gauge("machine.version", null, "The machine version in effect", PerGroup(g => g.MachineVersion));
    }

    private void PublishCalls()
    {
        Counter("operations", "{call}", "Commands and queries that this node has answered", PerGroup(g => g.Activity.Operations));
        Gauge("operations.failed", "{call}", "Commands and queries since the start that the cluster couldn't carry out",
            PerGroup(g => g.Activity.OperationsFailed));
        Gauge("operations.per_second", null, "Commands and queries per second, over the last minute",
            PerGroup(g => g.Activity.OperationsPerSecond));
        Gauge("operation.latency", "s", "Average duration of commands and queries, over the last minute",
            PerGroup(g => g.Activity.AverageLatencyMs / 1000));
        Gauge("error_rate", null, "Share of the commands and queries that failed, over the last minute",
            PerGroup(g => g.Activity.ErrorRate));
        Gauge("requests.pending", "{call}", "Calls under way on this node, watches included", OfNode(n => n.PendingRequests));
        Gauge("proposals.pending", "{call}", "Calls whose entries are appended and not applied", PerGroup(g => g.PendingProposals));
        Gauge("commands.queued", "{command}", "On the leader: commands that wait outside the log", PerGroup(g => g.QueuedCommands));
        Gauge("sessions", "{session}", "Open client sessions", PerGroup(g => g.Sessions));
        Gauge("idempotency_keys", "{key}", "Idempotency keys whose replies are kept", PerGroup(g => g.IdempotencyKeys));
        Gauge("timers", "{timer}", "Scheduled commands that haven't fired", PerGroup(g => g.Timers));
    }

    private void PublishStorage()
    {
        Gauge("log.entries", "{entry}", "Entries in the log", PerGroup(g => g.LastIndex + 1 - g.FirstIndex));
        Gauge("log.size", "By", "Size of the log's files, for all groups", OfNode(_ => disk.Sizes?.LogBytes));
        Gauge("storage.writes.pending", "{write}", "Writes to the log that wait for the next sync", OfNode(n => n.PendingWrites));
        Gauge("storage.wait", "s", "Time for which the present write to the log has waited for the disk",
            OfNode(n => n.DiskWaitMs / 1000.0));
        Gauge("storage.free", "By", "Free space on the device of the data directory", OfNode(_ => disk.FreeBytes));
        Gauge("storage.low_space", "By", "Free space below which the node takes no writes", OfNode(n => n.LowSpaceBytes));
        Gauge("storage.full", null, "1 if the node takes no writes for lack of space", OfNode(n => Flag(n.IsSpaceLow)));
        Gauge("state.size", "By", "Size of the encoded state at the newest snapshot", PerGroup(g => g.StateBytes));
        Counter("snapshots", "{snapshot}", "Snapshots that this node has taken", PerGroup(g => g.Activity.Snapshots));
        Counter("snapshots.installed", "{snapshot}", "Snapshots that this node has received from a leader",
            PerGroup(g => g.SnapshotsInstalled));
        Gauge("snapshot.last_index", null, "The index of the newest snapshot", PerGroup(g => g.SnapshotIndex));
        Gauge("snapshot.size", "By", "Size of the newest snapshot's file",
            PerGroup(g => disk.SnapshotBytes(g.Group)));
        Gauge("snapshot.failing", null, "1 if a snapshot couldn't be read back or didn't fit, so that the log grows",
            PerGroup(g => Flag(g.SnapshotTrouble is not null)));
        Gauge("backup.age", "s", "Time since the newest backup in this node's target began", OfNode(_ => backups.AgeMs / 1000.0));
        Gauge("backup.failing", null, "1 if a scheduled backup has failed here, and no node has made up for it",
            OfNode(_ => Flag(backups.IsFailing)));
    }

    private void PublishPeers()
    {
        Gauge("peer.connected", null, "1 if this node has a stream to the peer", PerMember(m => Flag(m.IsConnected)));
        Counter("transport.reconnects", "{connection}", "Times that the stream to the peer was opened again", PerMember(m => m.Reconnects));

        // A new leader knows nothing of a follower's log until that answers.
        Gauge("replication.lag.entries", "{entry}", "On the leader: entries that a follower hasn't acknowledged",
            PerPeer(g => g.Peers.Select(p => (p.Id, p is { Match: 0, SilenceMs: null } ? null : (double?)g.LastIndex - p.Match))));
        Gauge("clock.skew", "s", "On the leader: how far a voter's wall clock is ahead of the voters' median",
            PerPeer(g => g.Peers.Select(p => (p.Id, p.ClockSkewMs / 1000.0)).Append((g.Leader, g.ClockSkewMs / 1000.0))));
    }

    private IEnumerable<Reading> Expiries() => security.Expiries().GroupBy(static expiry => expiry.Key).Select(static file => new Reading(
        Math.Floor((file.Min(static expiry => expiry.At) - TimeProvider.System.GetUtcNow()).TotalSeconds), ("file", file.Key)));

    private static int Flag(bool isSet) => isSet ? 1 : 0;

    private static Source OfNode(Func<NodeStatus, double?> value) => status => [new Reading(value(status))];

    private static Source PerGroup(Func<GroupStatus, double?> value) =>
        status => status.Groups.Select(group => new Reading(value(group), ("group", group.Name)));

    private static Source WhileActive(Func<GroupStatus, bool> holds) =>
        status => PerGroup(group => Flag(GroupSelection.IsActive(status, group) && holds(group)))(status);

    private Source PerMember(Func<MemberStatus, double> value) => Detailed(status => MemberSelection.OneForEachName(status)
        .Where(static member => !member.IsSelf)
        .Select(member => new Reading(value(member), ("peer", member.Name))));

    private Source PerPeer(Func<GroupStatus, IEnumerable<(RaftId Id, double? Value)>> values) => Detailed(status =>
    {
        var names = MemberSelection.OneForEachName(status).ToDictionary(static member => member.Id, static member => member.Name);
        return status.Groups.SelectMany(group => values(group)
            .Where(peer => names.ContainsKey(peer.Id))
            .Select(peer => new Reading(peer.Value, ("group", group.Name), ("peer", names[peer.Id]))));
    });

    private Source Detailed(Source source) => status => live.Current.Observability.Metrics.EnableDetailedMetrics ? source(status) : [];

    private void Gauge(string name, string? unit, string description, Source source) =>
        _meter.CreateObservableGauge(Prefix + name, () => Observe(source), unit, description);

    private void Counter(string name, string? unit, string description, Source source) =>
        _meter.CreateObservableCounter(Prefix + name, () => Observe(source), unit, description);

    private IEnumerable<Measurement<double>> Observe(Source source) =>
        (live.Current.Observability.Metrics.Enabled ? source(_scraped is null ? node.Status : _scraped.Value ??= node.Status) : [])
            .Where(static reading => reading.Value is not null)
            .Select(static reading => new Measurement<double>(
                reading.Value!.Value, reading.Tags.Select(static tag => new KeyValuePair<string, object?>(tag.Name, tag.Value))));

    private sealed record Reading(double? Value, params (string Name, string? Value)[] Tags);
}
