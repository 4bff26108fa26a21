using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Grpc;

namespace ReplicatedState.Transport.Tests.Hosts;

/// <summary>The base of tests that every transport must pass.</summary>
public abstract class EveryTransport(bool isTcp)
{
    private protected bool IsTcp => isTcp;

    private protected Task<NodeHost> StartAsync(
        IRequestSink? sink = null, Action<GrpcTransportOptions>? configure = null, int port = 0, TimeProvider? time = null) =>
        NodeHost.StartAsync(sink, configure, port, time: time, isTcp: isTcp);

    private protected Task<PeerPair> ConnectAsync(Action<GrpcTransportOptions>? configure = null) =>
        PeerPair.ConnectAsync(configure, isTcp);
}
