using Grpc.Core;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

/// <summary>Opens streams to one node, over the transport that the node announces. Safe for concurrent use.</summary>
/// <remarks>
/// Every stream begins over gRPC, which all releases understand, and offers the other transports. No answer is remembered, so a node may
/// come back with another transport or an older release.
/// </remarks>
internal sealed partial class NodeDialler(string address, ConnectionSettings settings, ILogger logger) : IDisposable
{
    /// <summary>One lost connection doesn't show that a transport can't pass.</summary>
    private const int OffersMax = 2;

    private readonly GrpcConnection _grpc = new(address, settings);
    private TransportUpgrade? _unanswered;
    private bool _hasWarned;

    /// <summary>Whether the node has answered the newest attempt over gRPC, or the one that it falls back from.</summary>
    public bool HasAnswered { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>
    /// Opens a stream, sends the greeting if there is one, and waits for the node's headers. If the node refuses the stream, the first read
    /// tells why.
    /// </summary>
    /// <exception cref="RpcException">The node is unreachable.</exception>
    public Task<IDialledStream> OpenAsync(StreamName name, Metadata headers, IOutgoingMessage? greeting, CancellationToken cancellation) =>
        DialAsync(name, headers, greeting, mayFallBack: true, cancellation);

    /// <summary>Opens the successor of a working stream. If that one doesn't use gRPC, the node needn't be asked again.</summary>
    public Task<IDialledStream> RenewAsync(
        IDialledStream present,
        StreamName name,
        Metadata headers,
        IOutgoingMessage? greeting,
        bool mayFallBack,
        CancellationToken cancellation) =>
        settings.Upgrades.FirstOrDefault(upgrade => upgrade.Name == present.Transport) is { } known
            ? known.OpenAsync(address, settings, name, headers, greeting, cancellation)
            : DialAsync(name, headers, greeting, mayFallBack, cancellation);

    /// <summary>Opens a stream over gRPC without offers, because the announced transport doesn't pass.</summary>
    public async Task<IDialledStream> FallBackAsync(
        StreamName name, Metadata headers, IOutgoingMessage? greeting, CancellationToken cancellation)
    {
        Volatile.Write(ref _unanswered, null);
        GrpcDialledStream fallback = await GrpcDialledStream.OpenAsync(_grpc, name, headers, greeting, cancellation).ConfigureAwait(false);
        HasAnswered = fallback.IsFallback = true;
        return fallback;
    }

    /// <summary>Makes the next stream resolve the name again, unless a stream still uses the connection.</summary>
    public void CloseIfUnused() => _grpc.CloseIfUnused();

    /// <inheritdoc/>
    public void Dispose() => _grpc.Dispose();

    private async Task<IDialledStream> DialAsync(
        StreamName name, Metadata headers, IOutgoingMessage? greeting, bool mayFallBack, CancellationToken cancellation)
    {
        // An attempt that an upgrade used up is followed by one without offers. Attempts that only test the upgrade don't count.
        TransportUpgrade? upgrade = mayFallBack ? Interlocked.Exchange(ref _unanswered, null) : null;
        HasAnswered = upgrade is not null;
        Exception? failure = null;
        for (int offers = upgrade is null ? OffersMax : 0; offers > 0;)
        {
            Metadata offering = [.. headers, .. settings.Upgrades.Select(static offered => offered.Header)];
            GrpcDialledStream stream =
                await GrpcDialledStream.OpenAsync(_grpc, name, offering, greeting, cancellation).ConfigureAwait(false);
            HasAnswered = true;
            upgrade = settings.Upgrades.FirstOrDefault(offered => offered.IsIn(stream.Headers));
            if (upgrade is null)
                return stream;
            stream.Dispose();
            _grpc.CloseIfUnused();
            try
            {
                IDialledStream upgraded =
                    await upgrade.OpenAsync(address, settings, name, headers, greeting, cancellation).ConfigureAwait(false);
                Volatile.Write(ref _hasWarned, false);
                return upgraded;
            }
            catch (Exception e) when (ConnectionFailure.IsOne(e))
            {
                if (mayFallBack)
                    Volatile.Write(ref _unanswered, cancellation.IsCancellationRequested ? upgrade : null);
                cancellation.ThrowIfCancellationRequested();
                (failure, offers) = e is OperationCanceledException ? (null, 0) : (e, offers - 1);
            }
        }

        if (!mayFallBack)
            throw new RpcException(new Status(StatusCode.Unavailable, $"{upgrade!.Name} doesn't pass", failure));
        IDialledStream fallback = await FallBackAsync(name, headers, greeting, cancellation).ConfigureAwait(false);
        if (!Interlocked.Exchange(ref _hasWarned, true))
            LogFallback(logger, address, upgrade!.Name, failure is null ? "no answer" : ConnectionFailure.Reason(failure));
        return fallback;
    }

    [LoggerMessage(
        83,
        LogLevel.Warning,
        "The node at {Address} announces {Transport} and is reached only over gRPC, so this stream uses gRPC. "
            + "A busy node can cause this once. If it lasts, check for a proxy that passes only HTTP/2. Reason: {Reason}")]
    private static partial void LogFallback(ILogger logger, string address, string transport, string reason);
}
