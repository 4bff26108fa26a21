using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Connections;

/// <summary>Keeps a client with one cluster: a node's address may be given to a node of another. Safe for concurrent use.</summary>
/// <remarks>
/// Another <c>cluster_id</c> is always refused. With the same one, the client moves to a later epoch at once, as after a restore. It moves
/// to any other cluster only if no known address leads to its own, as when the cluster was deleted and formed again.
/// </remarks>
internal sealed class ClusterPin(ReplicatedStateClientOptions options)
{
    private readonly Lock _gate = new();
    private readonly HashSet<string> _known = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The addresses that haven't led to the cluster since the last contact with it.</summary>
    private readonly HashSet<string> _missed = new(StringComparer.OrdinalIgnoreCase);

    private string? _clusterId = options.ClusterId;
    private ClusterIdentity _identity;
    private volatile int _moves;

    /// <summary>How often the client has moved to another cluster. Streams that were dialled before a move take no more calls.</summary>
    public int Moves => _moves;

    /// <summary>Notes an address that the client will try.</summary>
    public void Add(string address)
    {
        lock (_gate)
            _known.Add(address);
    }

    /// <summary>Notes that no stream to an address could be opened.</summary>
    public void OnMissed(string address)
    {
        lock (_gate)
            _missed.Add(address);
    }

    /// <summary>Notes that a stream to the cluster has ended. The other nodes may have come back while it was open.</summary>
    public void OnEnded()
    {
        lock (_gate)
            _missed.Clear();
    }

    /// <summary>Why an opened stream gets no calls; null if it may. A node of an earlier release names no cluster, and gets them.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="onMove">Called with the former and the new cluster before any call can reach the new one.</param>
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
                _missed.Add(stream.Address!);
                if (named.IsNone)
                    return "the node hasn't joined a cluster yet";
                if (!MayMoveTo(named))
                    return $"the node belongs to the cluster {named}, and this client to {_identity} (GUID/epoch) of the same cluster_id";
                onMove(_identity, named);
                _identity = named;
                _moves++;
            }

            _missed.Clear();

            // The stream's queued commands may carry sessions of the former cluster.
            return stream.Moves == _moves ? null : $"the client has moved to the cluster {_identity} (GUID/epoch)";
        }
    }

    private bool Accepts(ClusterIdentity named)
    {
        if (_identity.IsNone && options.OwnNode is null)
            _identity = named;
        return _identity.IsNone || _identity == named;
    }

    private bool MayMoveTo(ClusterIdentity named) => options.OwnNode is null
        && (named.Epoch > _identity.Epoch || _missed.Count >= Math.Min(_known.Count, EndpointDirectory.EndpointsMax));
}
