using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>The series of one instrument, in the Prometheus text format 0.0.4. Any thread.</summary>
/// <remarks>An instrument has at most two tags, always the same ones. A measurement of a known series allocates nothing.</remarks>
internal sealed class MetricFamily(Instrument instrument)
{
    private readonly ConcurrentDictionary<(string?, string?), MetricSeries> _series = new();
    private readonly double[] _bounds = [.. (instrument as Histogram<double>)?.Advice?.HistogramBucketBoundaries ?? []];
    private MetricSeries? _recent;

    public Instrument Instrument => instrument;

    public string Type { get; } = TypeOf(instrument);

    /// <summary>The name behind the prefix, by OpenTelemetry's rules, so that it is the same through a collector.</summary>
    public string Name { get; } = instrument.Name[StatusMetrics.Prefix.Length..].Replace('.', '_')
        + instrument.Unit switch { "s" => "_seconds", "By" => "_bytes", _ => "" }
        + (TypeOf(instrument) == "counter" ? "_total" : "");

    public void Add(double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        (string?, string?) key = (tags.Length > 0 ? (string?)tags[0].Value : null, tags.Length > 1 ? (string?)tags[1].Value : null);
        // Calls come in runs of one kind, and comparing two references costs less than hashing two strings.
        MetricSeries? series = _recent;
        if (series is null || series.Key != key)
            _recent = series = _series.GetValueOrDefault(key) ?? _series.GetOrAdd(key, Create(key, tags));
        int bucket = 0;
        while (bucket < _bounds.Length && value > _bounds[bucket])
            bucket++;
        series.Add(value, bucket);
    }

    /// <summary>Prepares an observable instrument for a scrape. Series that aren't observed again are gone afterwards.</summary>
    /// <remarks>The others are reused: thousands of new ones for each scrape would outlive a collection, and grow the heap.</remarks>
    public void Reset()
    {
        foreach ((_, MetricSeries series) in _series)
            series.Reset();
    }

    /// <summary>Drops the series of other peers. Each member that was ever replaced would keep a histogram for every group.</summary>
    public void KeepPeers(IReadOnlySet<string> members)
    {
        foreach ((_, MetricSeries series) in _series)
        {
            if (series.Peer is { } peer && !members.Contains(peer))
                Remove(series);
        }
    }

    public void WriteTo(StringBuilder text, string prefix)
    {
        string name = $"{prefix}_{Name}";
        string[] bounds = [.. _bounds.Select(static bound => bound.ToString(CultureInfo.InvariantCulture)), "+Inf"];
        text.Append(CultureInfo.InvariantCulture, $"# HELP {name} {instrument.Description}\n# TYPE {name} {Type}\n");
        Span<long> counts = stackalloc long[bounds.Length];
        foreach (MetricSeries series in _series.Values.OrderBy(static series => series.Labels, StringComparer.Ordinal))
        {
            double sum = series.Read(counts);
            if (instrument.IsObservable && counts[0] == 0)
            {
                Remove(series);
                continue;
            }

            if (instrument is not Histogram<double>)
            {
                WriteSample(text, name, series.Labels, sum);
                continue;
            }

            long total = 0;
            string start = $"{name}_bucket{{{series.Labels}{(series.Labels.Length > 0 ? "," : "")}le=\"";
            for (int bucket = 0; bucket < counts.Length; bucket++)
                text.Append(start).Append(bounds[bucket]).Append("\"} ").Append(total += counts[bucket]).Append('\n');

            WriteSample(text, $"{name}_sum", series.Labels, sum);
            WriteSample(text, $"{name}_count", series.Labels, total);
        }
    }

    private MetricSeries Create((string?, string?) key, ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        new(key, LabelsOf(tags), _bounds.Length + 1) { Peer = tags is [.., { Key: "peer", Value: string peer }] ? peer : null };

    private void Remove(MetricSeries series)
    {
        _series.TryRemove(series.Key, out _);
        _recent = null;
    }

    private static void WriteSample(StringBuilder text, string name, string labels, double value)
    {
        text.Append(name);
        if (labels.Length > 0)
            text.Append('{').Append(labels).Append('}');
        text.Append(CultureInfo.InvariantCulture, $" {value}\n");
    }

    private static string TypeOf(Instrument instrument) => instrument switch
    {
        Histogram<double> => "histogram",
        Counter<long> or ObservableCounter<double> => "counter",
        _ => "gauge",
    };

    private static string LabelsOf(ReadOnlySpan<KeyValuePair<string, object?>> tags) =>
        string.Join(',', tags.ToArray().Select(static tag => $"{tag.Key}=\"{Escape((string?)tag.Value)}\""));

    private static StringBuilder Escape(string? value) =>
        new StringBuilder(value).Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\n", @"\n");
}
