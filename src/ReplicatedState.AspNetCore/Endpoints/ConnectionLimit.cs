using Microsoft.AspNetCore.Connections;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.AspNetCore.Endpoints;

/// <summary>
/// Divides the connections of the peer endpoint between clients and members, so that clients never take those that members need. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// Whether a connection belongs to a client or to a member is known only from its first call. When there are too many connections, a
/// refused client's is closed for a new one, or else the oldest one without a call. So a member that comes back can connect, however many
/// idle connections there are. Connections of members don't count towards the limit.
/// </remarks>
internal sealed class ConnectionLimit(int max, int peers)
{
    /// <summary>The connections that a peer keeps open: one for entries and heartbeats, and one for snapshots.</summary>
    private const int ConnectionsPerPeer = 2;

    private readonly int _clientsMax = max - Math.Max(ConnectionsPerPeer * peers, max / 10);
    private readonly Lock _gate = new();
    private readonly LinkedList<PortConnection> _withoutCall = [];
    private int _clients;

    /// <summary>Connection middleware that counts the open connections.</summary>
    public ConnectionDelegate Guard(ConnectionDelegate next) => async connection =>
    {
        var portConnection = new PortConnection(this, connection);
        connection.Features.Set<IPeerPortConnection>(portConnection);
        Add(portConnection)?.Abort(
            new ConnectionAbortedException($"More than {max} connections to the peer endpoint (transport.max_connections)."));
        try
        {
            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            TrySetUse(portConnection, ConnectionUse.Closed);
        }
    };

    /// <summary>Adds a connection. Returns the connection that must be closed for it, or null.</summary>
    private ConnectionContext? Add(PortConnection portConnection)
    {
        lock (_gate)
        {
            _withoutCall.AddLast(portConnection);
            if (_clients + _withoutCall.Count <= max)
                return null;
            PortConnection oldest = _withoutCall.First!.Value;
            _withoutCall.RemoveFirst();
            oldest.Use = ConnectionUse.Closed;
            return oldest.Connection;
        }
    }

    private bool TrySetUse(PortConnection portConnection, ConnectionUse use)
    {
        lock (_gate)
        {
            if (portConnection.Use == use || (portConnection.Use == ConnectionUse.Member && use == ConnectionUse.Client))
                return true;
            if (portConnection.Use == ConnectionUse.Closed)
                return false;
            if (use == ConnectionUse.Client && _clients >= _clientsMax)
            {
                // Refused clients dial again and again. They are closed first, or they would push out a member during its handshake.
                _withoutCall.Remove(portConnection);
                _withoutCall.AddFirst(portConnection);
                return false;
            }

            if (portConnection.Use == ConnectionUse.Unknown)
                _withoutCall.Remove(portConnection);
            else if (portConnection.Use == ConnectionUse.Client)
                _clients--;
            portConnection.Use = use;
            if (use == ConnectionUse.Client)
                _clients++;
            return true;
        }
    }

    private enum ConnectionUse
    {
        Unknown = 0,
        Client = 1,
        Member = 2,
        Closed = 3,
    }

    private sealed class PortConnection(ConnectionLimit limit, ConnectionContext connection) : IPeerPortConnection
    {
        public ConnectionContext Connection => connection;

        public ConnectionUse Use { get; set; }

        public bool TryServeClient() => limit.TrySetUse(this, ConnectionUse.Client);

        public void ServeMember() => limit.TrySetUse(this, ConnectionUse.Member);
    }
}
