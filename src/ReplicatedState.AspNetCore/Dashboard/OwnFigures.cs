using Microsoft.AspNetCore.Http;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Dashboard;

/// <summary>Describes this node for its own dashboard, and for those of the other members.</summary>
internal sealed class OwnFigures(ReplicatedNode node, NodeConfiguration configuration, HealthReporter health)
{
    /// <summary>The route on the peer port. It is guarded like a client's query.</summary>
    public const string Path = "/replicatedstate.dashboard.v1/figures";

    public Task AnswerAsync(HttpContext context) =>
        JsonAnswer.WriteAsync(context, Read(), DashboardJson.Default.NodeFigures);

    public NodeFigures Read()
    {
        ConsensusHealth report = health.Report();
        NodeStatus status = node.Status;
        return new NodeFigures(
            configuration.NodeName,
            StatsReporter.Release,
            status.UptimeMs,
            report.Status,
            report.Error ?? report.Details.FirstOrDefault(static check => !check.Healthy)?.Error,
            [.. status.Groups.Select(group => Describe(status, group))]);
    }

    private static ReplicaFigures Describe(NodeStatus status, GroupStatus group) => new(
        group.Name,
        GroupSelection.Lower(group.Role),
        group.Term,
        group.FirstIndex,
        group.SnapshotIndex,
        group.Applied,
        group.Commit,
        group.LastIndex,
        group.Activity.Operations,
        group.Activity.OperationsFailed,
        group.Activity.OperationsDurationUs,
        [.. group.Peers.Select(peer =>
            new FollowerLag(peer.Name, peer.Match == 0 ? null : group.LastIndex - Math.Min(peer.Match, group.LastIndex)))],
        group.Role == RaftRole.Leader ? ClusterReader.QuorumOf(status, group) : null);
}
