using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using ReplicatedState.Client.Connections;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Grpc;

/// <summary>
/// Carries frames between nodes over gRPC. It opens streams to peers itself, and receives the streams of peers through the services that
/// the host maps. A peer that announces TCP is dialled over TCP. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Disposing it also ends the streams of peers and clients that the services handle, so that the server can stop without waiting for them.
/// </remarks>
public sealed class GrpcTransport : ITransport
{
    /// <summary>
    /// Creates a transport. It receives frames after <see cref="Start"/>, and connects to peers with <see cref="Connect"/>.
    /// </summary>
    /// <exception cref="InvalidConfigurationException">An option is invalid.</exception>
    public GrpcTransport(IOptions<GrpcTransportOptions> options, ILogger<GrpcTransport> logger, TimeProvider? time = null)
    {
        options.Value.Validate();
        Options = options.Value;
        Shared = new NodeTransport(Options.ToSettings(time ?? TimeProvider.System), new TolerantLogger(logger));
    }

    /// <summary>The options.</summary>
    internal GrpcTransportOptions Options { get; }

    /// <summary>What all transports of the node share.</summary>
    internal NodeTransport Shared { get; }

    /// <inheritdoc/>
    public void Start(ITransportReceiver receiver) => Shared.Start(receiver);

    /// <inheritdoc/>
    public IPeerLink Connect(string address, IPeerDialler dialler) => Shared.Connect(address, dialler);

    /// <summary>Ends all received streams. The links that <see cref="Connect"/> returned are disposed by their owners.</summary>
    public void Dispose() => Shared.Dispose();
}
