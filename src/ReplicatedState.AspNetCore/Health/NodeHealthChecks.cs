using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ReplicatedState.AspNetCore.Health;

/// <summary>Reports <see cref="HealthMonitor.LivenessFailure()"/> as an ASP.NET Core health check, tagged <c>live</c>.</summary>
internal sealed class LivenessCheck(HealthMonitor health) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(health.LivenessFailure() is { } reason ? HealthCheckResult.Unhealthy(reason) : HealthCheckResult.Healthy());
}

/// <summary>Reports <see cref="HealthMonitor.ReadinessFailure()"/> as an ASP.NET Core health check, tagged <c>ready</c>.</summary>
internal sealed class ReadinessCheck(HealthMonitor health) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(
            health.ReadinessFailure() is { } reason ? HealthCheckResult.Unhealthy(reason) : HealthCheckResult.Healthy(health.Warning()));
}
