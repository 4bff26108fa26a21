using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>Passes while a majority of a cluster's nodes is ready, so that one stopped node holds up no dependent resource.</summary>
internal sealed class MajorityCheck(ReplicatedStateResource cluster, ResourceNotificationService resources) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        int ready = cluster.Nodes.Count(node =>
            resources.TryGetCurrentState(node.Name, out ResourceEvent? state) && state.Snapshot.HealthStatus == HealthStatus.Healthy);
        return Task.FromResult(new HealthCheckResult(
            ready > cluster.Nodes.Count / 2 ? HealthStatus.Healthy : HealthStatus.Unhealthy,
            $"{ready} of {cluster.Nodes.Count} nodes are ready."));
    }
}
