using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;

namespace ReplicatedState.Transport;

/// <summary>Accepts sockets for Kestrel, and leaves each failure to a <see cref="SteadyPort"/>.</summary>
internal abstract class SocketListener : IConnectionListener
{
    private const int Backlog = 512;

    private readonly Socket _listening;

    /// <exception cref="AddressInUseException">Another socket has the endpoint.</exception>
    protected SocketListener(EndPoint endpoint)
    {
        try
        {
            _listening = SocketTransportOptions.CreateDefaultBoundListenSocket(endpoint);
            _listening.Listen(Backlog);
        }
        catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            _listening?.Dispose();
            throw new AddressInUseException(taken.Message, taken);
        }

        EndPoint = _listening.LocalEndPoint!;
    }

    public EndPoint EndPoint { get; }

    public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
    {
        Socket? accepted = null;
        try
        {
            accepted = await _listening.AcceptAsync(cancellationToken).ConfigureAwait(false);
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

    public ValueTask UnbindAsync(CancellationToken cancellationToken = default)
    {
        _listening.Dispose();
        return ValueTask.CompletedTask;
    }

    public virtual ValueTask DisposeAsync() => UnbindAsync();

    protected abstract ConnectionContext Open(Socket socket);
}
