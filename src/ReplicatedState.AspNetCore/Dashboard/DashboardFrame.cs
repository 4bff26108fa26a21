using System.Text.Json.Serialization;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Service;
using ReplicatedState.Runtime.Apply;

namespace ReplicatedState.AspNetCore.Dashboard;

/// <summary>Everything that the page shows of one group at one moment. Only the page of the same release reads it.</summary>
/// <param name="Node">The node that serves the page.</param>
/// <param name="Path">The page's path on a node, without what a proxy puts before it.</param>
/// <param name="Group">The shown group.</param>
/// <param name="Caller">The viewer's name.</param>
/// <param name="Refusal">Why the viewer may not transfer leadership or take snapshots; null for an operator.</param>
/// <param name="Cluster">The members, as the REST routes of this node describe them.</param>
/// <param name="Leaving">The members whose removal hasn't ended, which those routes leave out.</param>
/// <param name="Quorum">The quorum, as the leader's route describes it; as this node's does if the leader hasn't told.</param>
/// <param name="Figures">What this node and the members that answered say of themselves.</param>
/// <param name="Machine">The group's machine on this node; null while the group doesn't run here.</param>
/// <param name="Commands">The commands that this node has executed.</param>
/// <param name="Log">The first and last entries of this node's log.</param>
/// <param name="Events">The last events.</param>
internal sealed record DashboardFrame(
    string Node,
    string Path,
    string Group,
    string? Caller,
    string? Refusal,
    ClusterInfo Cluster,
    IReadOnlyList<string> Leaving,
    QuorumReport Quorum,
    IReadOnlyList<NodeFigures> Figures,
    MachineFigures? Machine,
    IReadOnlyList<CommandCount> Commands,
    IReadOnlyList<LogLine> Log,
    IReadOnlyList<EventReport> Events);

/// <summary>The version of a machine, and what it keeps beside its state.</summary>
internal sealed record MachineFigures(int Version, int Sessions, int Timers, int IdempotencyKeys);

/// <summary>An entry of the log, without its arguments and its caller.</summary>
internal sealed record LogLine(ulong Index, ulong Term, DateTimeOffset Time, string Kind, string? Command, int Bytes);

/// <summary>What a node says of itself. Nodes of different releases exchange this, so members may only be added.</summary>
internal sealed record NodeFigures(
    string Id, string Version, long UptimeMs, string Health, string? Trouble, IReadOnlyList<ReplicaFigures> Replicas);

/// <summary>One group on one node. Calls count from the node's start; only a leader knows the followers' lags and disks.</summary>
internal sealed record ReplicaFigures(
    string Group,
    string Role,
    ulong Term,
    ulong FirstIndex,
    ulong SnapshotIndex,
    ulong Applied,
    ulong Commit,
    ulong LastIndex,
    long Calls,
    long FailedCalls,
    long CallsDurationUs,
    IReadOnlyList<FollowerLag> Followers,
    QuorumReport? Quorum);

/// <summary>How many entries of the leader's log a member hasn't acknowledged; null if it hasn't answered this leader.</summary>
internal sealed record FollowerLag(string? Id, ulong? Lag);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(DashboardFrame))]
internal sealed partial class DashboardJson : JsonSerializerContext;
