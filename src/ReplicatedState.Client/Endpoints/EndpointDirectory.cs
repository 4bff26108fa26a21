namespace ReplicatedState.Client;

/// <summary>All nodes that a client knows: the configured ones, and those that other nodes named as the leader or as members.</summary>
internal sealed class EndpointDirectory : IAsyncDisposable
{
    public const int EndpointsMax = 64;
    private readonly Lock _gate = new();
    private readonly IClientEndpointFactory _factory;
    private readonly Action<IRemoteEndpoint> _onSilence;
    private readonly int _configured;
    private volatile IClientEndpoint[] _endpoints;
    private string[] _members = [];
    private Task _removals = Task.CompletedTask;
    private int _moves;

    public EndpointDirectory(IEnumerable<string> addresses, IClientEndpointFactory factory, Action<IRemoteEndpoint> onSilence)
    {
        _factory = factory;
        _onSilence = onSilence;
        _endpoints = [.. addresses.Distinct(StringComparer.OrdinalIgnoreCase).Select(Create)];
        _configured = _endpoints.Length;
    }

    /// <summary>Raised once or more when the client moves to another cluster, before a call can reach it.</summary>
    public event Action? Moving;

    /// <summary>A number that changes whenever the client moves to another cluster.</summary>
    public int Moves => Volatile.Read(ref _moves);

    /// <summary>The number of known nodes.</summary>
    public int Count => _endpoints.Length;

    /// <summary>The first configured node.</summary>
    public IClientEndpoint First => _endpoints[0];

    /// <summary>Returns the node after another one. The first follows after the last.</summary>
    public IClientEndpoint After(IClientEndpoint endpoint, bool skipsFormerMembers)
    {
        IClientEndpoint[] endpoints = _endpoints;
        return (skipsFormerMembers ? Besides(endpoint).FirstOrDefault() : null)
            ?? endpoints[(Array.IndexOf(endpoints, endpoint) + 1) % endpoints.Length];
    }

    /// <summary>Returns the other nodes, from the one after this on. Former members come last, because they may never answer.</summary>
    public IEnumerable<IClientEndpoint> Besides(IClientEndpoint endpoint)
    {
        IClientEndpoint[] endpoints = _endpoints;
        int at = Array.IndexOf(endpoints, endpoint);
        string[] members = Volatile.Read(ref _members);
        return endpoints.Skip(at + 1).Concat(endpoints.Take(at)).OrderBy(other =>
            Array.IndexOf(endpoints, other) >= _configured && !members.Contains(other.Address, StringComparer.OrdinalIgnoreCase));
    }

    /// <summary>Returns the node at an address that another node named. Null if the address is invalid or the directory is full.</summary>
    public IClientEndpoint? Find(string address)
    {
        if (Known(address) is { } known)
            return known;
        lock (_gate)
        {
            if (Known(address) is { } meanwhile)
                return meanwhile;
            if (_endpoints.Length >= EndpointsMax)
                RemoveFormerMember();
            if (_endpoints.Length >= EndpointsMax || !Uri.TryCreate($"http://{address}", UriKind.Absolute, out _))
                return null;
            IClientEndpoint learnt = Create(address);
            _endpoints = [.. _endpoints, learnt];
            return learnt;
        }
    }

    /// <summary>
    /// Adds the members of the cluster that a node reported, so that later calls can reach nodes that were added or moved after the client
    /// was created.
    /// </summary>
    public void Learn(string members)
    {
        string[] addresses = members.Split(',', StringSplitOptions.RemoveEmptyEntries);
        lock (_gate)
            _members = addresses;
        foreach (string address in addresses)
            Find(address);
    }

    /// <summary>Makes room for a new address: closes the oldest learned node that isn't a member. Its calls are retried.</summary>
    private void RemoveFormerMember()
    {
        int gone = Array.FindIndex(_endpoints, _configured, endpoint =>
            _members.Length > 0 && !_members.Contains(endpoint.Address, StringComparer.OrdinalIgnoreCase));
        if (gone < 0)
            return;
        _removals = Task.WhenAll(_removals, CloseAsync(_endpoints[gone]));
        _endpoints = [.. _endpoints[..gone], .. _endpoints[(gone + 1)..]];
    }

    private static async Task CloseAsync(IClientEndpoint endpoint)
    {
        // Leaves the lock first. The caller may also be reading this endpoint's stream.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        await endpoint.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Allows connection attempts to all nodes again, because none replied.</summary>
    public void ResetBackoffs()
    {
        foreach (IClientEndpoint endpoint in _endpoints)
            endpoint.Encourage();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (IClientEndpoint endpoint in _endpoints)
            await endpoint.DisposeAsync().ConfigureAwait(false);
        await _removals.ConfigureAwait(false);
    }

    private IClientEndpoint Create(string address)
    {
        IClientEndpoint endpoint = _factory.Create(address);
        if (endpoint is IRemoteEndpoint remote)
            (remote.OnSilence, remote.OnMembers, remote.OnMove) = (() => _onSilence(remote), Learn, OnMove);
        return endpoint;
    }

    private void OnMove()
    {
        Interlocked.Increment(ref _moves);
        Moving?.Invoke();
    }

    private IClientEndpoint? Known(string address)
    {
        foreach (IClientEndpoint endpoint in _endpoints)
        {
            if (string.Equals(endpoint.Address, address, StringComparison.OrdinalIgnoreCase))
                return endpoint;
        }

        return null;
    }
}
