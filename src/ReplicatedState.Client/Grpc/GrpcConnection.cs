using Grpc.Core;
using Grpc.Net.Client;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Grpc;

/// <summary>An HTTP/2 connection to a node. It connects when a stream is opened, and again after it was lost. Any thread.</summary>
internal sealed class GrpcConnection : IDisposable
{
    private readonly Lock _gate = new();
    private readonly string _address;
    private readonly ConnectionSettings _settings;
    private readonly NodeConnector _connector;
    private GrpcChannel? _channel;
    private int _streams;
    private bool _disposed;

    public GrpcConnection(string address, ConnectionSettings settings)
    {
        _address = address;
        _settings = settings;
        _connector = settings.Connect();
        _channel = Open();
    }

    /// <inheritdoc cref="NodeConnector.CertificateNames"/>
    public IReadOnlyList<string>? CertificateNames => _connector.CertificateNames;

    /// <summary>Starts a stream. It uses the connection until <see cref="OnStreamEnded"/>.</summary>
    /// <exception cref="OperationCanceledException">The connection was disposed.</exception>
    public AsyncDuplexStreamingCall<TSent, TReceived> Start<TSent, TReceived>(Method<TSent, TReceived> method, Metadata headers)
        where TSent : class
        where TReceived : class
    {
        lock (_gate)
        {
            if (_disposed)
                throw new OperationCanceledException("The connection is closed.");
            Interlocked.Increment(ref _streams);
            return (_channel ??= Open()).CreateCallInvoker().AsyncDuplexStreamingCall(method, null, new CallOptions(headers));
        }
    }

    public void OnStreamEnded() => Interlocked.Decrement(ref _streams);

    /// <summary>Closes the connection until the next stream, unless one uses it.</summary>
    public void CloseIfUnused()
    {
        lock (_gate)
        {
            if (Volatile.Read(ref _streams) > 0)
                return;
            _channel?.Dispose();
            _channel = null;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
            _disposed = true;
        _channel?.Dispose();
    }

    private GrpcChannel Open()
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
        return GrpcChannel.ForAddress($"{(_settings.Tls is null ? "http" : "https")}://{_address}", new GrpcChannelOptions
        {
            HttpHandler = handler,
            DisposeHttpClient = true,
            MaxReceiveMessageSize = _settings.ReceivedBytesMax,
            MaxSendMessageSize = null,
        });
    }
}
