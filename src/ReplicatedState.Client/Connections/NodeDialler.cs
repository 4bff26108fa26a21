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
    /// <summary>One lost connection doesn't show that TCP can't pass.</summary>
    private const int OffersMax = 2;

    private readonly GrpcConnection _grpc = new(address, settings);
    private volatile bool _isTcpUnanswered;
    private bool _hasWarned;

    /// <summary>Whether the node has answered the newest attempt over gRPC, or the one that it falls back from.</summary>
    public bool HasAnswered { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>
    /// Opens a stream, sends the greeting if there is one, and waits for the node's headers. If the node refuses the stream, the first read
    /// tells why.
    /// </summary>
    /// <exception cref="RpcException">The node is unreachable.</exception>
    public async Task<IDialledStream> OpenAsync(
        StreamName name, Metadata headers, IOutgoingMessage? greeting, CancellationToken cancellation)
    {
        // An attempt that TCP used up is followed by one without it.
        int offers = _isTcpUnanswered ? 0 : OffersMax;
        _isTcpUnanswered = false;
        HasAnswered = offers == 0;
        for (Exception? failure = null; ;)
        {
            Metadata sent = offers > 0 ? [.. headers, TcpProtocol.Upgrade] : headers;
            GrpcDialledStream stream = await GrpcDialledStream.OpenAsync(_grpc, name, sent, greeting, cancellation).ConfigureAwait(false);
            HasAnswered = true;
            stream.IsFallback = offers == 0;
            if (stream.IsFallback && !Interlocked.Exchange(ref _hasWarned, true))
                LogNoTcp(logger, address, failure is null or OperationCanceledException ? "no answer" : ConnectionFailure.Reason(failure));
            if (stream.IsFallback || !TcpProtocol.HasUpgrade(stream.Headers))
                return stream;
            stream.Dispose();
            _grpc.CloseIfUnused();
            try
            {
                IDialledStream tcp = await OpenTcpAsync(name, headers, greeting, cancellation).ConfigureAwait(false);
                Volatile.Write(ref _hasWarned, false);
                return tcp;
            }
            catch (Exception e) when (ConnectionFailure.IsOne(e))
            {
                _isTcpUnanswered = cancellation.IsCancellationRequested;
                cancellation.ThrowIfCancellationRequested();
                (failure, offers) = (e, e is OperationCanceledException ? 0 : offers - 1);
            }
        }
    }

    /// <summary>Opens a stream to a node that is known to speak TCP.</summary>
    public Task<IDialledStream> OpenTcpAsync(
        StreamName name, Metadata headers, IOutgoingMessage? greeting, CancellationToken cancellation) =>
        TcpDialledStream.OpenAsync(address, settings, name, headers, greeting, cancellation);

    /// <summary>Makes the next stream resolve the name again, unless a stream still uses the connection.</summary>
    public void CloseIfUnused() => _grpc.CloseIfUnused();

    /// <inheritdoc/>
    public void Dispose() => _grpc.Dispose();

    [LoggerMessage(
        83,
        LogLevel.Warning,
        "The node at {Address} announces TCP and is reached only over gRPC, so this stream uses gRPC. "
            + "A busy node can cause this once. If it lasts, check for a proxy that passes only HTTP/2. Reason: {Reason}")]
    private static partial void LogNoTcp(ILogger logger, string address, string reason);
}
