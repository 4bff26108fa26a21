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
    private readonly FruitlessGreetings _greetings;

    public PeerLink(string address, IPeerDialler dialler, TransportSettings options, ILogger logger)
    {
        Address = address;
        NodeDialler first = Node();
        _nodes = [first, options.EnableMultiplexing ? first : Node(), Node()];
        _greetings = new FruitlessGreetings(options.ReconnectDelayMax, options.Connections.Time);
        LaneSender control = Sender(Lane.Control, null);
        control.Opened += _greetings.Clear;
        _lanes = [control, Sender(Lane.Bulk, control), Sender(Lane.Snapshot, control)];
        foreach (LaneSender lane in dialler.IsProbe ? [control] : _lanes)
            lane.Start();

        NodeDialler Node() => new(address, options.Connections, logger);

        LaneSender Sender(Lane lane, LaneSender? after) => new(lane, after, address, _nodes[(int)lane], dialler, options, logger);
    }

    public string Address { get; }

    public bool TrySend(Lane lane, FrameBuffer frame) => _lanes[(int)lane].TrySend(frame);

    public void Encourage()
    {
        if (!_greetings.TryAdd())
            return;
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
