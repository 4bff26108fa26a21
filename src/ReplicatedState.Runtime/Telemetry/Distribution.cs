using System.Diagnostics.Metrics;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Telemetry;

/// <summary>A histogram that obeys <see cref="Options.TelemetryOptions.Histograms"/>. Recording allocates nothing. Any thread.</summary>
/// <param name="node">The node.</param>
/// <param name="histogram">The instrument; null if the node has no meter.</param>
/// <param name="divisor">Converts recorded numbers to the instrument's unit.</param>
/// <param name="onListenerFailure">Receives what a listener throws.</param>
internal sealed class Distribution(NodeContext node, Histogram<double>? histogram, double divisor, Action<Exception> onListenerFailure)
{
    public bool IsEnabled => histogram is { Enabled: true } && node.Options.Telemetry.Histograms;

    public void Record(long value, params ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        try
        {
            if (IsEnabled)
                histogram!.Record(value / divisor, tags);
        }
        catch (Exception failure)
        {
            onListenerFailure(failure);
        }
    }
}
