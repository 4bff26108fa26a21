using Grpc.Core;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

/// <summary>A transport other than gRPC. A dialler offers it by a header, and a node asks for it by returning that header.</summary>
/// <param name="Name">The <see cref="IDialledStream.Transport"/> of its streams.</param>
/// <param name="Header">The header. Each transport needs a name of its own, because nodes compare the whole value.</param>
/// <param name="OpenAsync">Opens a stream to a node that has asked for this transport.</param>
internal sealed record TransportUpgrade(string Name, Metadata.Entry Header, TransportUpgrade.Opener OpenAsync)
{
    /// <inheritdoc cref="NodeDialler.OpenAsync"/>
    public delegate Task<IDialledStream> Opener(
        string address,
        ConnectionSettings settings,
        StreamName name,
        Metadata headers,
        IOutgoingMessage? greeting,
        CancellationToken cancellation);

    public bool IsIn(Metadata headers) => headers.GetValue(Header.Key) == Header.Value;
}
