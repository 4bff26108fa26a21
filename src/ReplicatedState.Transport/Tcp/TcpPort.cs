using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace ReplicatedState.Transport.Tcp;

/// <summary>Listens in place of Kestrel's sockets, whose connections can be read only through the thread pool.</summary>
/// <remarks>Use it within a <see cref="SteadyPort"/>, which goes on after a connection has failed.</remarks>
internal sealed class TcpPort : IConnectionListenerFactory
{
    /// <summary>Two lanes for each peer, and room for connections that are still opening. The pool reads any further ones.</summary>
    public const int ReadingThreadsMax = 64;

    private const int Backlog = 512;

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        Socket? socket = null;
        try
        {
            socket = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            socket.Listen(Backlog);
            return ValueTask.FromResult<IConnectionListener>(new Listener(socket));
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            socket?.Dispose();
            throw new AddressInUseException(taken.Message, taken);
        }
    }

    private sealed class Listener(Socket listening) : IConnectionListener
    {
        private int _readingThreads;

        public EndPoint EndPoint { get; } = listening.LocalEndPoint!;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            Socket? accepted = null;
            try
            {
                accepted = await listening.AcceptAsync(cancellationToken).ConfigureAwait(false);
                return Open(accepted);
            }
            catch (Exception e) when (e is ObjectDisposedException or SocketException { SocketErrorCode: SocketError.OperationAborted })
            {
                return null;
            }
            catch
            {
                accepted?.Dispose();
                throw;
            }
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) => DisposeAsync();

        public ValueTask DisposeAsync()
        {
            listening.Dispose();
            return ValueTask.CompletedTask;
        }

        private TcpPortConnection Open(Socket socket)
        {
            var connection = new TcpPortConnection(socket);
            if (Volatile.Read(ref _readingThreads) < ReadingThreadsMax
                && connection.TryReadOnOwnThread(onEnd: () => Interlocked.Decrement(ref _readingThreads)))
                Interlocked.Increment(ref _readingThreads);
            return connection;
        }
    }
}
