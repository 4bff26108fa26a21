using System.Runtime.CompilerServices;

namespace ReplicatedState.Client;

/// <summary>All nodes that a client knows: the configured ones, and those that other nodes named as the leader or as members.</summary>
/// <remarks>
/// Where nodes restart at new addresses, each roll-out leaves former members behind, and each may cost a whole connect timeout. They are
/// kept only because the last list of members may have come from an outdated node.
/// </remarks>
internal sealed class EndpointDirectory : IAsyncDisposable
{
    private const int EndpointsMax = 64;
    private readonly Lock _gate = new();
    private readonly IClientEndpointFactory _factory;
    private readonly Action<IRemoteEndpoint, Silence> _onSilence;
    private readonly int _configured;

    /// <summary>The address for which each endpoint was created. A factory may translate it, as for a tunnel or a port mapping.</summary>
    private readonly ConditionalWeakTable<IClientEndpoint, string> _requested = [];

    private volatile IClientEndpoint[] _endpoints;

    /// <summary>The endpoints without the former members.</summary>
    private volatile IClientEndpoint[] _present;

    private string[] _members = [];
    private int _formerMembersTried;
    private Task _removals = Task.CompletedTask;
    private int _moves;
    private bool _isDisposed;

    public EndpointDirectory(IEnumerable<string> addresses, IClientEndpointFactory factory, Action<IRemoteEndpoint, Silence> onSilence)
    {
        _factory = factory;
        _onSilence = onSilence;
        _present = _endpoints = [.. addresses.Distinct(StringComparer.OrdinalIgnoreCase).Select(Create)];
        _configured = _endpoints.Length;
    }

    /// <summary>Raised once or more when the client moves to another cluster, before a call can reach it.</summary>
    public event Action? Moving;

    /// <summary>A number that changes whenever the client moves to another cluster.</summary>
    public int Moves => Volatile.Read(ref _moves);

    /// <summary>The number of known nodes, without former members.</summary>
    public int Count => _present.Length;

    /// <summary>The first configured node.</summary>
    public IClientEndpoint First => _endpoints[0];

    /// <summary>Returns the node after another one. The first follows after the last.</summary>
    /// <remarks>One former member comes between them if that is wanted, or if the first is the only node.</remarks>
    public IClientEndpoint After(IClientEndpoint endpoint, bool triesFormerMember)
    {
        IClientEndpoint[] present = _present;
        int next = Array.IndexOf(present, endpoint) + 1;
        if (next < present.Length)
            return present[next];
        return (triesFormerMember || present.Length == 1 ? NextFormerMember() : null) ?? present[0];
    }

    /// <summary>Returns the other nodes, from the one after this on, without former members.</summary>
    public IEnumerable<IClientEndpoint> Besides(IClientEndpoint endpoint)
    {
        IClientEndpoint[] present = _present;
        int at = Array.IndexOf(present, endpoint);
        return present.Skip(at + 1).Concat(present.Take(at));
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
            if (_isDisposed)
                return null; // a late reply may name a new node, whose connection nobody would close
            if (_endpoints.Length >= EndpointsMax)
                RemoveFormerMember();
            if (_endpoints.Length >= EndpointsMax || !Uri.TryCreate($"http://{address}", UriKind.Absolute, out _))
                return null;
            IClientEndpoint learnt = Create(address);
            Replace([.. _endpoints, learnt]);
            return learnt;
        }
    }

    /// <summary>
    /// Adds the members of the cluster that a node reported, so that later calls can reach nodes that were added or moved after the client
    /// was created.
    /// </summary>
    public void Learn(NamedMembers named)
    {
        string[] members;
        lock (_gate)
        {
            members = named.Update(_members);
            if (!members.AsSpan().SequenceEqual(_members))
            {
                (_members, _formerMembersTried) = (members, 0);
                Replace(_endpoints);
            }
        }

        foreach (string address in members)
            Find(address);
    }

    private void Replace(IClientEndpoint[] endpoints) =>
        (_endpoints, _present) = (endpoints, [.. endpoints.Where((endpoint, at) => at < _configured || !IsFormerMember(endpoint))]);

    /// <summary>For a learned node. Nodes of the first release name no members.</summary>
    private bool IsFormerMember(IClientEndpoint endpoint) =>
        _members.Length > 0 && !Array.Exists(_members, member => IsAt(endpoint, member));

    /// <summary>Returns the former members in turn, the most recently learned first.</summary>
    private IClientEndpoint? NextFormerMember()
    {
        lock (_gate)
        {
            IClientEndpoint[] former = [.. _endpoints.Except(_present)];
            if (former.Length == 0)
                return null;
            _formerMembersTried = (_formerMembersTried % former.Length) + 1;
            return former[^_formerMembersTried];
        }
    }

    /// <summary>Makes room for a new address: closes the oldest former member. Its calls are retried.</summary>
    private void RemoveFormerMember()
    {
        int gone = Array.FindIndex(_endpoints, _configured, IsFormerMember);
        if (gone < 0)
            return;
        _removals = Task.WhenAll(_removals, CloseAsync(_endpoints[gone]));
        Replace([.. _endpoints[..gone], .. _endpoints[(gone + 1)..]]);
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
        lock (_gate)
            _isDisposed = true;
        foreach (IClientEndpoint endpoint in _endpoints)
            await endpoint.DisposeAsync().ConfigureAwait(false);
        await _removals.ConfigureAwait(false);
    }

    private IClientEndpoint Create(string address)
    {
        IClientEndpoint endpoint = _factory.Create(address);
        _requested.AddOrUpdate(endpoint, address);
        if (endpoint is IRemoteEndpoint remote)
            (remote.OnSilence, remote.OnMembers, remote.OnMove) = (silence => _onSilence(remote, silence), Learn, OnMove);
        return endpoint;
    }

    private void OnMove()
    {
        Interlocked.Increment(ref _moves);
        Moving?.Invoke();
    }

    private bool IsAt(IClientEndpoint endpoint, string address) =>
        string.Equals(endpoint.Address, address, StringComparison.OrdinalIgnoreCase)
        || (_requested.TryGetValue(endpoint, out string? requested) && requested.Equals(address, StringComparison.OrdinalIgnoreCase));

    private IClientEndpoint? Known(string address)
    {
        foreach (IClientEndpoint endpoint in _endpoints)
        {
            if (IsAt(endpoint, address))
                return endpoint;
        }

        return null;
    }
}
