using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ReplicatedState.AspNetCore.Status;

/// <summary>Reports <see cref="HealthReporter.Report"/> as an ASP.NET Core health check, tagged <c>consensus</c>.</summary>
internal sealed class DetailedCheck(HealthReporter reporter) : IHealthCheck
{
    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        ConsensusHealth health = reporter.Report();
        return Task.FromResult(new HealthCheckResult(
            Enum.Parse<HealthStatus>(health.Status, ignoreCase: true),
            health.Error ?? health.Details.FirstOrDefault(static check => !check.Healthy)?.Error,
            data: health.Details.ToDictionary(static check => check.Name, static object (check) => check.Error ?? check.Message!)));
    }
}
