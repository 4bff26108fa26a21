namespace ReplicatedState.AspNetCore;

/// <summary>What the node measures: keys <c>observability.metrics.*</c>.</summary>
public sealed class MetricsSection
{
    /// <summary>Whether the node measures, and answers <c>GET /consensus/metrics</c>. Default: true.</summary>
    public bool Enabled { get; set; } = true;

    /// <summary>How old the sizes of files and the free space may be. Other values are those of the moment. Default: 15 s.</summary>
    public TimeSpan CollectionInterval { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>The prefix of the names in the Prometheus format. Default: "replicatedstate".</summary>
    public string Namespace { get; set; } = "replicatedstate";

    /// <summary>Whether there are histograms, and series for each peer. Default: true.</summary>
    public bool EnableDetailedMetrics { get; set; } = true;
}
