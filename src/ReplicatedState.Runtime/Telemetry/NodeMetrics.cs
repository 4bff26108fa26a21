using System.Collections.Frozen;
using System.Diagnostics.Metrics;
using System.Text.Json;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>
/// The instruments that record events as they happen; durations are given in microseconds. The host derives all others from
/// <see cref="NodeStatus"/>.
/// </summary>
/// <remarks>Listeners are the application's code, and run on the node's threads: their exceptions must not stop the node.</remarks>
internal sealed class NodeMetrics
{
    private static readonly double[] Short = [.0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10];
    private static readonly double[] Long = [.001, .005, .025, .1, .25, .5, 1, 2.5, 5, 10, 30, 60, 300];
    private static readonly double[] Sizes = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024];

    private static readonly FrozenDictionary<ReplyStatus, string> Codes = Enum.GetValues<ReplyStatus>()
        .ToFrozenDictionary(static status => status, static status => JsonNamingPolicy.SnakeCaseLower.ConvertName(status.ToString()));

    private readonly NodeContext _node;
    private readonly Counter<long>? _errors;
    private readonly Counter<long>? _storageErrors;
    private bool _hasWarned;

    public NodeMetrics(NodeContext node, Meter? meter)
    {
        _node = node;
        Operation = Time("operation.duration", Short, "Time from the arrival of a command or query to its answer");
        Commit = Time("commit.latency", Short, "Time from appending a batch of proposals on the leader to its commit");
        Replication = Time("replication.latency", Short, "Time from appending a batch of proposals to a follower's acknowledgement");
        Apply = Time("apply.latency", Short, "Time from the commit of entries, as this node learns of it, until they are applied");
        Sync = Time("fsync.latency", Short, "Time of one sync of the log");
        Election = Time("leader.election.duration", Long, "Time for which this node knew no leader");
        Snapshot = Time("snapshot.duration", Long, "Time from the start of a snapshot until it is durable");
        SnapshotPause = Time("snapshot.pause", Long, "Time for which a snapshot paused the machine");
        ProposalBatch = Create("proposal.batch.size", "{entry}", 1, Sizes, "Proposals that the leader appended together");
        SyncBatch = Create("fsync.batch.size", "{write}", 1, Sizes, "Writes to the log that shared one sync");
        _errors = meter?.CreateCounter<long>("replicatedstate.errors", "{call}", "Calls that ended without a result, by the reason");
        _storageErrors = meter?.CreateCounter<long>(
            "replicatedstate.storage.errors", "{error}", "Failed writes and syncs of the log. The first one stops the node");
        Count(_storageErrors, 0);

        Distribution Time(string name, double[] bounds, string description) => Create(name, "s", 1e6, bounds, description);

        Distribution Create(string name, string unit, double divisor, double[] bounds, string description)
        {
            var advice = new InstrumentAdvice<double> { HistogramBucketBoundaries = bounds };
            Histogram<double>? histogram = meter?.CreateHistogram($"replicatedstate.{name}", unit, description, null, advice);
            return new Distribution(node, histogram, divisor, Warn);
        }
    }

    public Distribution Operation { get; }

    public Distribution Commit { get; }

    public Distribution Replication { get; }

    public Distribution Apply { get; }

    public Distribution Sync { get; }

    public Distribution Election { get; }

    public Distribution Snapshot { get; }

    public Distribution SnapshotPause { get; }

    public Distribution ProposalBatch { get; }

    public Distribution SyncBatch { get; }

    public static KeyValuePair<string, object?> Group(string name) => new("group", name);

    public static string CodeOf(ReplyStatus status) => Codes[status];

    public void CountError(string group, ReplyStatus status) => Count(_errors, 1, Group(group), new("code", CodeOf(status)));

    public void CountStorageError() => Count(_storageErrors, 1);

    private void Count(Counter<long>? counter, long count, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        try
        {
            counter?.Add(count, tags);
        }
        catch (Exception failure)
        {
            Warn(failure);
        }
    }

    private void Warn(Exception failure)
    {
        if (!Interlocked.Exchange(ref _hasWarned, true))
            _node.Log.MeterListenerFailed(failure);
    }
}
