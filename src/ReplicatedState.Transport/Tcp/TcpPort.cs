using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;

namespace ReplicatedState.Transport.Tcp;

/// <summary>Listens in place of Kestrel's sockets, whose connections can be read only through the thread pool.</summary>
/// <remarks>Use it within a <see cref="SteadyPort"/>, which goes on after a connection has failed.</remarks>
internal sealed class TcpPort : IConnectionListenerFactory
{
    /// <summary>Two lanes for each peer, and room for connections that are still opening. The pool reads any further ones.</summary>
    public const int ReadingThreadsMax = 64;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new(new Listener(endpoint));

    private sealed class Listener(EndPoint endpoint) : SocketListener(endpoint)
    {
        private int _readingThreads;

        protected override ConnectionContext Open(Socket socket)
        {
            var connection = new TcpPortConnection(socket);
            if (Volatile.Read(ref _readingThreads) < ReadingThreadsMax
                && connection.TryReadOnOwnThread(onEnd: () => Interlocked.Decrement(ref _readingThreads)))
                Interlocked.Increment(ref _readingThreads);
            return connection;
        }
    }
}
