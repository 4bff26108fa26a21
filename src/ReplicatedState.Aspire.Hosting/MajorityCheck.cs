using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting;

/// <summary>Passes while a majority of a cluster's nodes is ready, so that one stopped node holds up no dependent resource.</summary>
internal sealed class MajorityCheck(IReadOnlyList<string> nodes, ResourceNotificationService resources) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        int ready = nodes.Count(node =>
            resources.TryGetCurrentState(node, out ResourceEvent? state) && state.Snapshot.HealthStatus == HealthStatus.Healthy);
        return Task.FromResult(new HealthCheckResult(
            ready > nodes.Count / 2 ? HealthStatus.Healthy : HealthStatus.Unhealthy,
            $"{ready} of {nodes.Count} nodes are ready."));
    }
}
