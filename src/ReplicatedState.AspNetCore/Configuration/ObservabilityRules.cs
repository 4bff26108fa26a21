using System.Globalization;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Checks the keys <c>observability.*</c> and <c>health.*</c>.</summary>
internal static class ObservabilityRules
{
    public static void Validate(ConsensusOptions options, ConfigurationReport report)
    {
        MetricsSection metrics = options.Observability.Metrics;
        if (metrics.Namespace is not [not (>= '0' and <= '9'), ..] || !ConsensusOptionsValidator.IsName(metrics.Namespace))
            report.Refuse($"observability.metrics.namespace: '{metrics.Namespace}' is no prefix: use a letter, then letters, digits and _");
        if (metrics.CollectionInterval < TimeSpan.Zero)
            report.Refuse("observability.metrics.collection_interval must not be negative");
        if (options.Observability.Tracing.SampleRate is not (>= 0 and <= 1) and var rate)
            report.Refuse(string.Create(
                CultureInfo.InvariantCulture, $"observability.tracing.sample_rate: {rate} isn't between 0 and 1; 0.1 is one trace in ten"));

        HealthSection health = options.Health;
        if (health.CheckInterval < TimeSpan.FromMilliseconds(10) || health.CheckInterval > TimeSpan.FromDays(1))
            report.Refuse($"health.check_interval: {Duration.Format(health.CheckInterval)} isn't between 10ms and 1d");
        if (health.Timeout < TimeSpan.FromMilliseconds(100))
            report.Refuse($"health.timeout: {Duration.Format(health.Timeout)} is less than 100ms");
        if (health.UnhealthyThreshold < 1)
            report.Refuse("health.unhealthy_threshold must be at least 1");
        if (health.HealthyThreshold < 1)
            report.Refuse("health.healthy_threshold must be at least 1");
    }

    /// <exception cref="FormatException">The text names no level.</exception>
    public static LogLevel? ParseLevel(string text) => text.ToLowerInvariant() switch
    {
        "" => null,
        "trace" or "verbose" => LogLevel.Trace,
        "debug" => LogLevel.Debug,
        "info" or "information" => LogLevel.Information,
        "warn" or "warning" => LogLevel.Warning,
        "error" => LogLevel.Error,
        "critical" or "fatal" => LogLevel.Critical,
        "none" or "off" => LogLevel.None,
        _ => throw new FormatException($"'{text}' is no level: write debug, info, warn, error, critical or off"),
    };
}
