using Grpc.Core;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

/// <summary>Opens streams to one node, over the transport that the node announces. Safe for concurrent use.</summary>
/// <remarks>
/// Every stream begins over gRPC, which all releases understand, and offers TCP. No answer is remembered, so a node may come back with
/// another transport or an older release.
/// </remarks>
internal sealed partial class NodeDialler(string address, ConnectionSettings settings, ILogger logger) : IDisposable
{
    private readonly GrpcConnection _grpc = new(address, settings);
    private volatile bool _isTcpUnanswered;

    /// <summary>
    /// Opens a stream, sends the greeting if there is one, and waits for the node's headers. If the node refuses the stream, the first read
    /// tells why.
    /// </summary>
    /// <exception cref="RpcException">The node is unreachable.</exception>
    public async Task<IDialledStream> OpenAsync(
        StreamName name, Metadata headers, IOutgoingMessage? greeting, CancellationToken cancellation)
    {
        // An attempt that TCP used up is followed by one without it.
        Metadata offer = _isTcpUnanswered ? headers : [.. headers, TcpProtocol.Upgrade];
        _isTcpUnanswered = false;
        IDialledStream stream = await GrpcDialledStream.OpenAsync(_grpc, name, offer, greeting, cancellation).ConfigureAwait(false);
        if (!TcpProtocol.HasUpgrade(stream.Headers))
            return stream;
        stream.Dispose();
        _grpc.CloseIfUnused();
        try
        {
            return await TcpDialledStream.OpenAsync(address, settings, name, headers, greeting, cancellation).ConfigureAwait(false);
        }
        catch (Exception e) when (ConnectionFailure.IsOne(e))
        {
            _isTcpUnanswered = cancellation.IsCancellationRequested;
            cancellation.ThrowIfCancellationRequested();
            stream = await GrpcDialledStream.OpenAsync(_grpc, name, headers, greeting, cancellation).ConfigureAwait(false);
            LogNoTcp(logger, address, ConnectionFailure.Reason(e));
            return stream;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _grpc.Dispose();

    [LoggerMessage(
        83,
        LogLevel.Warning,
        "The node at {Address} announces TCP and is reached only over gRPC, so this stream uses gRPC. "
            + "Check for a proxy that passes only HTTP/2. Reason: {Reason}")]
    private static partial void LogNoTcp(ILogger logger, string address, string reason);
}
