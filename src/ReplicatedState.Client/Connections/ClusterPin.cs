using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

/// <summary>Keeps a client with one cluster: a node's address may be given to a node of another. Safe for concurrent use.</summary>
/// <remarks>
/// Another <c>cluster_id</c> is always refused. With the same one, the client moves when its own cluster seems gone for good, as after a
/// restore, or when it was deleted and formed again. A mere outage must not move it, because nothing would bring it back.
/// </remarks>
internal sealed class ClusterPin(ReplicatedStateClientOptions options)
{
    /// <summary>Why calls weren't sent that were meant for the former cluster. It says nothing against their node.</summary>
    public const string JustMoved = "the call wasn't sent, because the client has just moved to another cluster";

    /// <summary>How long the members may be down while another cluster answers.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();

    /// <summary>One address for each endpoint. Clients that share a factory have their own endpoints.</summary>
    private readonly List<string> _known = [];

    /// <summary>The addresses that haven't led to the cluster since the last contact with it: when, and to which other one.</summary>
    private readonly Dictionary<string, (long At, ClusterIdentity Found)> _missed = new(StringComparer.OrdinalIgnoreCase);

    private string[] _members = [];
    private int _membersBehindGateway;
    private long? _foundOtherAt;
    private string? _clusterId = options.ClusterId;
    private ClusterIdentity _identity;
    private volatile int _moves;
    private volatile bool _staysForGood;

    /// <summary>Raised before any call can reach the next cluster. Clients that share an endpoint factory move together.</summary>
    public event Action? Moving;

    /// <summary>Changes when a move to another cluster begins, and when it ends. Streams from before a change take no more calls.</summary>
    public int Moves => _moves;

    /// <summary>Notes a session or a watch whose client wouldn't hear of a move. Its index is another's in the next cluster.</summary>
    public void StayForGood() => _staysForGood = true;

    /// <summary>Notes an address that the client will try.</summary>
    public void Add(string address)
    {
        lock (_gate)
            _known.Add(address);
    }

    /// <summary>Notes that the client won't try an address again.</summary>
    public void Remove(string address)
    {
        lock (_gate)
            _known.Remove(address);
    }

    /// <summary>Notes that no stream to an address could be opened.</summary>
    public void OnMissed(string address)
    {
        lock (_gate)
            _missed[address] = (options.TimeProvider.GetTimestamp(), _missed.GetValueOrDefault(address).Found);
    }

    /// <summary>Notes the members that a node of the cluster has named.</summary>
    public void OnMembers(NamedMembers named)
    {
        lock (_gate)
            _members = named.Update(_members);
    }

    /// <summary>Notes that a stream to the cluster has ended. The other nodes may have come back while it was open.</summary>
    public void OnEnded()
    {
        lock (_gate)
            NoteContact();
    }

    /// <summary>Why a stream's node gets no calls; null if it may. A node of an earlier release names no cluster, and gets them.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="onMove">Called with the former and the new cluster, if this stream causes a move.</param>
    public string? Refusal(CallStream stream, Action<ClusterIdentity, ClusterIdentity> onMove)
    {
        lock (_gate)
        {
            if (stream.ClusterId is { } label && (_clusterId ??= label) != label)
                return $"the node belongs to the cluster '{label}', and this client to '{_clusterId}' (cluster_id)";
            if (options.OwnNode is { } own)
                _identity = own.Cluster;
            if (stream.Identity is { } named && !Accepts(named))
            {
                _missed[stream.Address!] = (options.TimeProvider.GetTimestamp(), named);
                if (named.IsNone)
                    return "the node hasn't joined a cluster yet";

                // Members from before a recovery may come back while the recovered node restarts. Writes to them would be lost.
                if (named.Guid == _identity.Guid && named.Epoch < _identity.Epoch)
                    return $"the node belongs to the cluster {named} (GUID/epoch), which a forced recovery has replaced by {_identity}; "
                        + "if that was undone, restart this client";
                if (!MayMoveTo(named, stream.Address!))
                    return $"the node belongs to the cluster {named}, and this client to {_identity} (GUID/epoch) of the same cluster_id";
                if (_staysForGood)
                    return $"the node belongs to the cluster {named} (GUID/epoch), which has replaced {_identity}; "
                        + "restart this client, because it can't move with endpoints that the application has wrapped";

                // No stream takes calls between the two changes, or a new session could come from the former cluster.
                _moves++;
                Moving?.Invoke();
                onMove(_identity, named);
                (_identity, _members) = (named, []);
                _moves++;
            }

            _membersBehindGateway = stream.MembersBehindGateway;
            NoteContact();
            return null;
        }
    }

    private bool Accepts(ClusterIdentity named)
    {
        if (_identity.IsNone && options.OwnNode is null)
            _identity = named;
        return _identity.IsNone || _identity == named;
    }

    private bool MayMoveTo(ClusterIdentity named, string foundAt)
    {
        if (options.OwnNode is not null)
            return false;
        if (named.Epoch > _identity.Epoch)
            return true;

        // Members behind a load balancer share one address, and one stray node there says nothing about them.
        int size = Math.Max(_members.Length, _membersBehindGateway);
        bool isSurelyGone = size <= 1 || _members.Count(member => _missed.GetValueOrDefault(member).Found == named) > size / 2;

        // Each address is tried first: the cluster may have grown, or have been recovered on one member. Only attempts since the other
        // cluster was found count, and after the wait, because the members may have come back meanwhile.
        long since = _foundOtherAt ??= _missed[foundAt].At;
        TimeSpan wait = isSurelyGone ? TimeSpan.Zero : Patience;
        return _known.Where(address => !IsFormerMember(address)).Append(foundAt).All(address => _missed.TryGetValue(address, out var miss)
            && options.TimeProvider.GetElapsedTime(since, miss.At) >= wait);
    }

    private bool IsFormerMember(string address) =>
        _members.Length > 0 && !_members.Concat(options.Endpoints).Contains(address, StringComparer.OrdinalIgnoreCase);

    private void NoteContact()
    {
        _missed.Clear();
        _foundOtherAt = null;
    }
}
