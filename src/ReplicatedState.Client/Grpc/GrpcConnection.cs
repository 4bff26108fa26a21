using System.Text;
using Grpc.Core;
using Grpc.Net.Client;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Grpc;

/// <summary>An HTTP/2 connection to a node. It connects when a stream is opened, and again after it was lost. Any thread.</summary>
/// <remarks>
/// A renewed stream needs a new connection. HttpClient stops pinging a connection after its <c>PooledConnectionLifetime</c>, even while
/// streams use it (dotnet/runtime#120179). So an old handler is replaced instead, and is disposed after its last stream.
/// </remarks>
internal sealed class GrpcConnection : IDisposable
{
    /// <summary>.NET would begin with 64 KiB, and needs many round trips to widen that. Only unread bytes take memory.</summary>
    private const int ReceiveWindowBytes = 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly string _url;
    private readonly ConnectionSettings _settings;
    private readonly NodeConnector _connector;
    private readonly Dictionary<GrpcChannel, SocketsHttpHandler> _streams = [];
    private SocketsHttpHandler? _handler;
    private long _openedAt;
    private bool _disposed;

    public GrpcConnection(string address, ConnectionSettings settings)
    {
        _url = $"{(settings.Tls is null ? "http" : "https")}://{address}";
        _settings = settings;
        _connector = settings.Connect();
        _handler = Open();
    }

    /// <inheritdoc cref="NodeConnector.CertificateNames"/>
    public IReadOnlyList<string>? CertificateNames => _connector.CertificateNames;

    /// <summary>Makes a channel for one stream. It uses the connection until <see cref="OnStreamEnded"/>.</summary>
    /// <exception cref="OperationCanceledException">The connection was disposed.</exception>
    /// <exception cref="RpcException">The address is malformed.</exception>
    public GrpcChannel BeginStream(out LongMessageHandler longMessages)
    {
        // An operator or a peer may have named the address. It must fail like any other wrong one, and not stop the node.
        if (!Uri.TryCreate(_url, UriKind.Absolute, out Uri? address))
            throw new RpcException(new Status(StatusCode.Unavailable, "the address has no valid host name"));
        lock (_gate)
        {
            if (_disposed)
                throw new OperationCanceledException("The connection is closed.");
            if (_settings.MaxAge != Timeout.InfiniteTimeSpan && _settings.Time.GetElapsedTime(_openedAt) >= _settings.MaxAge / 2)
                DisposeIfUnused(Interlocked.Exchange(ref _handler, null));
            longMessages = new LongMessageHandler(_handler ??= Open(), _settings.ReceivedBytesMax);
            var channel = GrpcChannel.ForAddress(address, new GrpcChannelOptions
            {
                HttpHandler = longMessages,
                MaxReceiveMessageSize = _settings.ReceivedBytesMax,
                MaxSendMessageSize = null,
            });
            _streams.Add(channel, _handler);
            return channel;
        }
    }

    /// <summary>Disposes a stream's channel.</summary>
    public void OnStreamEnded(GrpcChannel channel)
    {
        channel.Dispose();
        lock (_gate)
        {
            if (_streams.Remove(channel, out SocketsHttpHandler? handler) && handler != _handler)
                DisposeIfUnused(handler);
        }
    }

    /// <summary>Closes the connection until the next stream, unless one uses it.</summary>
    public void CloseIfUnused()
    {
        lock (_gate)
        {
            if (DisposeIfUnused(_handler))
                _handler = null;
        }
    }

    /// <summary>Closes the connection, which cancels its streams.</summary>
    public void Dispose()
    {
        KeyValuePair<GrpcChannel, SocketsHttpHandler>[] streams;
        lock (_gate)
            (_disposed, streams) = (true, [.. _streams]);
        foreach ((GrpcChannel stream, _) in streams)
            stream.Dispose();
        foreach ((_, SocketsHttpHandler handler) in streams)
            handler.Dispose();
        _handler?.Dispose();
    }

    /// <summary>
    /// A handler makes its pool on another thread, at its first request. If it is disposed meanwhile, that pool still connects, and nothing
    /// would close the connection.
    /// </summary>
    private bool IsInUse(SocketsHttpHandler handler)
    {
        lock (_gate)
            return !_disposed && (handler == _handler || _streams.ContainsValue(handler));
    }

    private bool DisposeIfUnused(SocketsHttpHandler? handler)
    {
        if (handler is null || _streams.ContainsValue(handler))
            return false;
        handler.Dispose();
        return true;
    }

    /// <summary>The handler only sends the pings. A <see cref="SilenceWatch"/> decides when the connection is dead.</summary>
    private void KeepAlive(SocketsHttpHandler handler, TimeSpan interval, TimeSpan timeout)
    {
        // The handler refuses less than a second, and looks whether a ping is due four times in its delay, at most once a second.
        handler.KeepAlivePingDelay = AtLeastASecond(interval);
        handler.KeepAlivePingTimeout = TimeSpan.FromDays(2);
        handler.KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always;
        TimeSpan silenceMax = handler.KeepAlivePingDelay + AtLeastASecond(interval / 4) + AtLeastASecond(timeout);

        // The pings follow the system's clock, whatever the settings say.
        handler.PlaintextStreamFilter = (context, _) =>
            new(new SilenceWatch(context.PlaintextStream, _connector.Socket, silenceMax, TimeProvider.System));

        static TimeSpan AtLeastASecond(TimeSpan time) => new(Math.Max(time.Ticks, TimeSpan.TicksPerSecond));
    }

    private SocketsHttpHandler Open()
    {
        _openedAt = _settings.Time.GetTimestamp();
        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = _settings.ConnectTimeout,
            InitialHttp2StreamWindowSize = ReceiveWindowBytes,
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            MeterFactory = NoMetrics.Instance,
            RequestHeaderEncodingSelector = static (_, _) => Encoding.UTF8, // an API key may have any letters
            PooledConnectionIdleTimeout = _settings.IdleTimeout,
        };
        handler.ConnectCallback = (context, cancellation) => IsInUse(handler)
            ? _connector.ConnectAsync(context.DnsEndPoint, _settings, isHttp2: true, cancellation)
            : throw new OperationCanceledException("The connection is closed.");
        if (_settings.KeepAlive is var (interval, timeout))
            KeepAlive(handler, interval, timeout);
        if (_settings.Tls is not null)
            handler.SslOptions = _settings.Tls;
        return handler;
    }
}
