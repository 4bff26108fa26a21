using System.Diagnostics.Metrics;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>A histogram that obeys <see cref="Options.TelemetryOptions.Histograms"/>. Recording allocates nothing. Any thread.</summary>
/// <param name="node">The node.</param>
/// <param name="histogram">The instrument; null if the node has no meter.</param>
/// <param name="divisor">Converts recorded numbers to the instrument's unit.</param>
internal sealed class Distribution(NodeContext node, Histogram<double>? histogram, double divisor)
{
    public bool IsEnabled => histogram is { Enabled: true } && node.Options.Telemetry.Histograms;

    public void Record(long value, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        if (IsEnabled)
            histogram!.Record(value / divisor, tags);
    }
}
