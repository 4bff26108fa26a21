using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.Transport;

/// <summary>Kestrel's connections without its listener. Use it within a <see cref="SteadyPort"/>.</summary>
/// <remarks>
/// Without a free file descriptor, Kestrel's listener retries in a busy loop. The starved pool then starts a thread, which needs
/// descriptors too, and the process aborts.
/// </remarks>
internal sealed class KestrelPort(SocketTransportOptions options, ILoggerFactory loggers) : IConnectionListenerFactory
{
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(new Listener(endpoint, ConnectionOptions(), loggers.CreateLogger(typeof(SocketTransportOptions).Namespace!)));

    /// <summary>Only this constructor passes on Kestrel's memory pool. The default one allocates an object for each buffer.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Constructor)]
    private static extern SocketConnectionFactoryOptions CopyOf(SocketTransportOptions options);

    private SocketConnectionFactoryOptions ConnectionOptions()
    {
        try
        {
            return CopyOf(options);
        }
        catch (MissingMethodException)
        {
            return new SocketConnectionFactoryOptions(); // a later release of Kestrel: slower, but the node runs
        }
    }

    private sealed class Listener : SocketListener
    {
        private readonly SocketConnectionContextFactory _connections;

        public Listener(EndPoint endpoint, SocketConnectionFactoryOptions options, ILogger logger)
            : base(endpoint) => _connections = new SocketConnectionContextFactory(options, logger);

        public override async ValueTask DisposeAsync()
        {
            await base.DisposeAsync().ConfigureAwait(false);
            _connections.Dispose();
        }

        protected override ConnectionContext Open(Socket socket)
        {
            if (socket.LocalEndPoint is IPEndPoint)
                socket.NoDelay = true;
            return _connections.Create(socket);
        }
    }
}
