using System.Diagnostics.Metrics;

namespace ReplicatedState.Client.Grpc;

/// <summary>Gives HTTP handlers a disposed meter, which keeps no instruments.</summary>
/// <remarks>
/// Each handler adds observable instruments to its meter, and never removes them (dotnet/runtime#131275). A node makes a handler for each
/// attempt to reach a peer, so the process's own meter would grow while that peer is down.
/// </remarks>
internal sealed class NoMetrics : IMeterFactory
{
    private readonly Meter _meter = new("ReplicatedState.Unobserved");

    private NoMetrics() => Dispose();

    public static NoMetrics Instance { get; } = new();

    public Meter Create(MeterOptions options) => _meter;

    public void Dispose() => _meter.Dispose();
}
