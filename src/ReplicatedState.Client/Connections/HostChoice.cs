using System.Net;

namespace ReplicatedState.Client.Connections;

/// <summary>Chooses among the addresses of one name, which may be those of several nodes. Safe for concurrent use.</summary>
internal sealed class HostChoice
{
    private readonly Lock _gate = new();
    private readonly List<IPAddress> _avoided = [];
    private IPAddress? _connected;
    private volatile bool _hasSeveral;

    /// <summary>Whether the name had more than one address at the last connection.</summary>
    public bool HasSeveral => _hasSeveral;

    /// <summary>The addresses to try: first the one in use, last the one that was left most recently.</summary>
    public IPAddress[] Order(IPAddress[] addresses)
    {
        _hasSeveral = addresses.Length > 1;
        lock (_gate)
        {
            _avoided.RemoveAll(address => !addresses.Contains(address));
            return [.. addresses.OrderBy(address => address.Equals(_connected) ? int.MinValue : _avoided.IndexOf(address))];
        }
    }

    /// <summary>Records the address that has answered.</summary>
    public void OnConnected(IPAddress address)
    {
        lock (_gate)
        {
            _connected = address;
            _avoided.Remove(address);
        }
    }

    /// <summary>Makes the next connection try all other addresses before the present one.</summary>
    public void Leave()
    {
        lock (_gate)
        {
            if (_connected is not null)
                _avoided.Add(_connected);
            _connected = null;
        }
    }
}
