namespace ReplicatedState.AspNetCore;

/// <summary>Metrics, traces and logs: keys <c>observability.*</c>.</summary>
public sealed class ObservabilitySection
{
    /// <summary>What the node measures.</summary>
    public MetricsSection Metrics { get; } = new();

    /// <summary>Which calls the node traces.</summary>
    public TracingSection Tracing { get; } = new();

    /// <summary>What the node logs, and in which format.</summary>
    public LoggingSection Logging { get; } = new();
}
