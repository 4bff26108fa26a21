using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Connections;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Peers;

/// <summary>
/// The three lanes to one peer. Over gRPC, control and bulk share a connection by default. Snapshots always have a separate one, so that
/// they don't delay heartbeats.
/// </summary>
internal sealed class PeerLink : IIndependentLanes
{
    private readonly NodeDialler[] _nodes;
    private readonly LaneSender[] _lanes;

    public PeerLink(string address, IPeerDialler dialler, TransportSettings options, ILogger logger)
    {
        Address = address;
        NodeDialler control = Node();
        _nodes = [control, options.EnableMultiplexing ? control : Node(), Node()];
        _lanes = [.. _nodes.Select((node, lane) => new LaneSender((Lane)lane, address, node, dialler, options, logger))];
        foreach (LaneSender lane in dialler.IsProbe ? [_lanes[(int)Lane.Control]] : _lanes)
            lane.Start(_lanes[(int)Lane.Control]);

        NodeDialler Node() => new(address, options.Connections, logger);
    }

    public string Address { get; }

    public bool TrySend(Lane lane, FrameBuffer frame) => _lanes[(int)lane].TrySend(frame);

    public void Encourage()
    {
        foreach (LaneSender lane in _lanes)
            lane.ResetBackoff();
    }

    public void Dispose()
    {
        foreach (LaneSender lane in _lanes)
            lane.Dispose();
        foreach (NodeDialler node in _nodes)
            node.Dispose();
    }
}
