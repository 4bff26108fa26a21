using Grpc.Net.Client;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Grpc;

/// <summary>An HTTP/2 connection to a node. It connects when a stream is opened, and again after it was lost. Any thread.</summary>
internal sealed class GrpcConnection : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Uri _address;
    private readonly ConnectionSettings _settings;
    private readonly NodeConnector _connector;
    private readonly HashSet<GrpcChannel> _streams = [];
    private SocketsHttpHandler? _handler;
    private bool _disposed;

    public GrpcConnection(string address, ConnectionSettings settings)
    {
        _address = new Uri($"{(settings.Tls is null ? "http" : "https")}://{address}");
        _settings = settings;
        _connector = settings.Connect();
        _handler = Open();
    }

    /// <inheritdoc cref="NodeConnector.CertificateNames"/>
    public IReadOnlyList<string>? CertificateNames => _connector.CertificateNames;

    /// <summary>Makes a channel for one stream. It uses the connection until <see cref="OnStreamEnded"/>.</summary>
    /// <exception cref="OperationCanceledException">The connection was disposed.</exception>
    public GrpcChannel BeginStream(out LongMessageHandler longMessages)
    {
        lock (_gate)
        {
            if (_disposed)
                throw new OperationCanceledException("The connection is closed.");
            longMessages = new LongMessageHandler(_handler ??= Open(), _settings.ReceivedBytesMax);
            var channel = GrpcChannel.ForAddress(_address, new GrpcChannelOptions
            {
                HttpHandler = longMessages,
                MaxReceiveMessageSize = _settings.ReceivedBytesMax,
                MaxSendMessageSize = null,
            });
            _streams.Add(channel);
            return channel;
        }
    }

    /// <summary>Disposes a stream's channel.</summary>
    public void OnStreamEnded(GrpcChannel channel)
    {
        channel.Dispose();
        lock (_gate)
            _streams.Remove(channel);
    }

    /// <summary>Closes the connection until the next stream, unless one uses it.</summary>
    public void CloseIfUnused()
    {
        lock (_gate)
        {
            if (_streams.Count > 0)
                return;
            _handler?.Dispose();
            _handler = null;
        }
    }

    /// <summary>Closes the connection, which cancels its streams.</summary>
    public void Dispose()
    {
        GrpcChannel[] streams;
        lock (_gate)
            (_disposed, streams) = (true, [.. _streams]);
        foreach (GrpcChannel stream in streams)
            stream.Dispose();
        _handler?.Dispose();
    }

    private SocketsHttpHandler Open()
    {
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = _settings.ConnectTimeout,
            ConnectCallback = (context, cancellation) =>
                _connector.ConnectAsync(context.DnsEndPoint, _settings.Choice, isHttp2: true, cancellation),
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            PooledConnectionIdleTimeout = _settings.IdleTimeout,
            // A renewed stream must find that its old connection takes no more streams.
            PooledConnectionLifetime = _settings.MaxAge == Timeout.InfiniteTimeSpan ? Timeout.InfiniteTimeSpan : _settings.MaxAge / 2,
            KeepAlivePingDelay = _settings.KeepAlive?.Interval ?? Timeout.InfiniteTimeSpan,
            KeepAlivePingTimeout = _settings.KeepAlive?.Timeout ?? Timeout.InfiniteTimeSpan,
            KeepAlivePingPolicy = HttpKeepAlivePingPolicy.WithActiveRequests,
        };
        if (_settings.Tls is not null)
            handler.SslOptions = _settings.Tls;
        return handler;
    }
}
