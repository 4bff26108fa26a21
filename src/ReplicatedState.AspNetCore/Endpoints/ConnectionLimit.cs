using Microsoft.AspNetCore.Connections;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.AspNetCore.Endpoints;

/// <summary>
/// Divides the connections of the peer endpoint between clients and members, so that clients never take those that members need. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// Whether a connection belongs to a client or to a member is known only from its first call. When there are too many connections, a
/// refused client's is closed for a new one, or else an older one without a call. So a member that comes back can connect, however many
/// idle connections there are. Connections of members don't count towards the limit. Without credentials, a member's own client can only
/// claim to be one, so such clients get a few places of their own.
/// </remarks>
internal sealed class ConnectionLimit(int max, int peers, TimeProvider time)
{
    /// <summary>The connections that a peer keeps open: one for entries and heartbeats, and one for snapshots.</summary>
    private const int ConnectionsPerPeer = 2;

    /// <summary>How long a client waits for a connection by default.</summary>
    private static readonly TimeSpan HandshakeTimeMax = TimeSpan.FromSeconds(5);

    private readonly int _reserved = Math.Max(ConnectionsPerPeer * peers, max / 10);
    private readonly Lock _gate = new();
    private readonly LinkedList<PortConnection> _withoutCall = [];
    private int _clients;
    private int _ownClients;

    private int ClientsMax => max - _reserved;

    private bool IsCrowded
    {
        get
        {
            lock (_gate)
                return _clients + _withoutCall.Count > ClientsMax;
        }
    }

    /// <summary>Connection middleware that counts the open connections.</summary>
    public ConnectionDelegate Guard(ConnectionDelegate next) => async connection =>
    {
        var portConnection = new PortConnection(this, connection, time.GetTimestamp());
        connection.Features.Set<IPeerPortConnection>(portConnection);
        Add(portConnection)?.Abort(
            new ConnectionAbortedException($"More than {max} connections to the peer endpoint (transport.max_connections)."));
        try
        {
            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            SetUse(portConnection, ConnectionUse.Closed);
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
            LinkedListNode<PortConnection> surplus = ChooseSurplus();
            _withoutCall.Remove(surplus);
            surplus.Value.Use = ConnectionUse.Closed;
            return surplus.Value.Connection;
        }
    }

    /// <summary>
    /// Spares the older half while its handshakes can still succeed. In a burst, closing the oldest would end each one before it finishes.
    /// </summary>
    private LinkedListNode<PortConnection> ChooseSurplus()
    {
        LinkedListNode<PortConnection> chosen = _withoutCall.First!;
        if (chosen.Value.IsRefused || time.GetElapsedTime(chosen.Value.AcceptedAt) >= HandshakeTimeMax)
            return chosen;
        for (int spared = (_withoutCall.Count - 1) / 2; spared > 0; spared--)
            chosen = chosen.Next!;
        return chosen;
    }

    private bool TryServeClient(PortConnection portConnection, bool claimsMember)
    {
        lock (_gate)
        {
            if (portConnection.Use != ConnectionUse.Unknown)
                return portConnection.Use != ConnectionUse.Closed;
            if (claimsMember && _ownClients < _reserved)
            {
                SetUse(portConnection, ConnectionUse.OwnClient);
                return true;
            }

            if (_clients < ClientsMax)
            {
                SetUse(portConnection, ConnectionUse.Client);
                return true;
            }

            // Refused clients dial again and again. They are closed first, or they would push out a member during its handshake.
            portConnection.IsRefused = true;
            _withoutCall.Remove(portConnection);
            _withoutCall.AddFirst(portConnection);
            return false;
        }
    }

    private void SetUse(PortConnection portConnection, ConnectionUse use)
    {
        lock (_gate)
        {
            if (portConnection.Use == ConnectionUse.Closed)
                return;
            if (portConnection.Use == ConnectionUse.Unknown)
                _withoutCall.Remove(portConnection);
            Count(portConnection.Use, -1);
            Count(portConnection.Use = use, 1);
        }
    }

    private void Count(ConnectionUse use, int change)
    {
        if (use == ConnectionUse.Client)
            _clients += change;
        else if (use == ConnectionUse.OwnClient)
            _ownClients += change;
    }

    private enum ConnectionUse
    {
        Unknown,
        Client,
        OwnClient,
        Member,
        Closed,
    }

    private sealed class PortConnection(ConnectionLimit limit, ConnectionContext connection, long acceptedAt) : IPeerPortConnection
    {
        public ConnectionContext Connection => connection;

        public long AcceptedAt => acceptedAt;

        public ConnectionUse Use { get; set; }

        public bool IsRefused { get; set; }

        public bool IsCrowded => limit.IsCrowded;

        public bool TryServeClient(bool claimsMember) => limit.TryServeClient(this, claimsMember);

        public void ServeMember() => limit.SetUse(this, ConnectionUse.Member);
    }
}
