namespace ReplicatedState.AspNetCore;

/// <summary>Which calls the node traces: keys <c>observability.tracing.*</c>.</summary>
public sealed class TracingSection
{
    /// <summary>
    /// Whether calls get spans. The application's OpenTelemetry set-up exports them, with <c>AddSource("ReplicatedState")</c>. Default:
    /// false.
    /// </summary>
    public bool Enabled { get; set; }

    /// <summary>
    /// The service's name for OpenTelemetry, unless the application or <c>OTEL_SERVICE_NAME</c> sets one. Empty, the default: none.
    /// </summary>
    public string ServiceName { get; set; } = "";

    /// <summary>
    /// The share of the traces that begin in this process in which calls get spans, from 0 to 1. A remote caller's decision is followed.
    /// Default: 0.1.
    /// </summary>
    public double SampleRate { get; set; } = 0.1;

    /// <summary>The sample rate; null if tracing is off.</summary>
    internal double? EffectiveRate => Enabled ? SampleRate : null;
}
