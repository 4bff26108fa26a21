using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.AspNetCore.Http;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>Listens to this node's meter, and answers <c>GET /consensus/metrics</c>.</summary>
internal sealed class PrometheusExporter : IDisposable
{
    private readonly LiveOptions _live;
    private readonly Lock _scraping = new();
    private readonly MeterListener _listener = new();
    private readonly ConcurrentQueue<MetricFamily> _families = new();

    public PrometheusExporter(IMeterFactory meters, LiveOptions live)
    {
        _live = live;
        // Each host has a meter of its own, so several nodes in one process don't mix.
        Meter meter = meters.Create(StatusMetrics.MeterName);
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter != meter || !instrument.Name.StartsWith(StatusMetrics.Prefix, StringComparison.Ordinal))
                return;
            var family = new MetricFamily(instrument);
            _families.Enqueue(family);
            listener.EnableMeasurementEvents(instrument, family);
        };
        _listener.SetMeasurementEventCallback<double>(static (_, value, tags, family) => ((MetricFamily)family!).Add(value, tags));
        _listener.SetMeasurementEventCallback<long>(static (_, value, tags, family) => ((MetricFamily)family!).Add(value, tags));
        _listener.Start();
    }

    public async Task AnswerAsync(HttpContext context, ReplicatedNode node)
    {
        bool isEnabled = _live.Current.Observability.Metrics.Enabled;
        context.Response.StatusCode = isEnabled ? StatusCodes.Status200OK : StatusCodes.Status404NotFound;
        context.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
        StringBuilder text = isEnabled ? Scrape(node) : new("This node has no metrics: observability.metrics.enabled is false.\n");

        // In pieces, because hundreds of machines give megabytes.
        var writer = new StreamWriter(context.Response.Body, bufferSize: 16 * 1024, leaveOpen: true);
        await using (writer.ConfigureAwait(false))
            await writer.WriteAsync(text, context.RequestAborted).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Dispose() => _listener.Dispose();

    private StringBuilder Scrape(ReplicatedNode node)
    {
        MetricsSection options = _live.Current.Observability.Metrics;
        string prefix = options.Namespace.Replace('-', '_').Replace('.', '_').TrimEnd('_');
        var text = new StringBuilder();
        lock (_scraping)
        {
            // A series that isn't observed again is gone, such as a follower's lag on a former leader.
            foreach (MetricFamily family in _families.Where(static family => family.Instrument.IsObservable))
                family.Reset();
            StatusMetrics.Record(_listener);
            HashSet<string> members = [.. node.LastStatusOf(GroupId.System).Members.Select(static member => member.Name)];
            foreach (MetricFamily family in _families.OrderBy(static family => family.Name, StringComparer.Ordinal))
            {
                if (!family.Instrument.IsObservable)
                    family.KeepPeers(members);
                if (options.EnableDetailedMetrics || family.Instrument is not Histogram<double>)
                    family.WriteTo(text, prefix);
            }
        }

        return text;
    }
}
