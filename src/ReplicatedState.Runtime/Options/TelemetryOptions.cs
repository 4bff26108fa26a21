namespace ReplicatedState.Runtime.Options;

/// <summary>What a node measures and traces. A running node can take over all of it.</summary>
public sealed record TelemetryOptions
{
    /// <summary>Whether durations and batch sizes are recorded, if the node has a meter. Default: true.</summary>
    public bool Histograms { get; init; } = true;

    /// <summary>
    /// The share of the calls without a trace context that are traced, from 0 to 1. Other calls are traced if their caller traces them.
    /// Null, the default: no call is traced.
    /// </summary>
    public double? TraceSampleRate { get; init; }
}
