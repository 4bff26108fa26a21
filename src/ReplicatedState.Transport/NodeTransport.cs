using Microsoft.Extensions.Logging;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport;

/// <summary>A node's end of all streams, whichever transport carries them. Safe for concurrent use.</summary>
internal sealed class NodeTransport(TransportSettings settings, ILogger logger) : ITransport
{
    private readonly CancellationTokenSource _stopping = new();
    private ITransportReceiver? _receiver;

    public TransportSettings Settings => settings;

    /// <summary>Shared by the client streams of all transports.</summary>
    public ReplyBudget Replies { get; } = new(settings.AllReplyBytesMax, settings.Connections.Time, logger);

    /// <inheritdoc cref="Replies"/>
    public ArrivalBudget Arrivals { get; } = new(settings.ArrivingBytesMax, settings.Connections.Time);

    /// <summary>The receiver of the peers' streams; null before <see cref="Start"/>.</summary>
    public ITransportReceiver? Receiver => Volatile.Read(ref _receiver);

    /// <summary>Cancelled when the transport is disposed.</summary>
    public CancellationToken Stopping => _stopping.Token;

    /// <inheritdoc/>
    public void Start(ITransportReceiver receiver)
    {
        if (Interlocked.CompareExchange(ref _receiver, receiver, null) is not null)
            throw new InvalidOperationException("The transport was already started.");
    }

    /// <inheritdoc/>
    public IPeerLink Connect(string address, IPeerDialler dialler)
    {
        ObjectDisposedException.ThrowIf(_stopping.IsCancellationRequested, this);
        return new PeerLink(address, dialler, settings, logger);
    }

    /// <summary>Ends all received streams. The links that <see cref="Connect"/> returned are disposed by their owners.</summary>
    /// <remarks>The token source isn't disposed, because streams that are just being opened still use it.</remarks>
    public void Dispose() => _stopping.Cancel();
}
