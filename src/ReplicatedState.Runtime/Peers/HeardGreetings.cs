using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>What other nodes have said in their greetings since this node started. Any thread.</summary>
internal sealed class HeardGreetings(NodeContext node, ClusterView view)
{
    private const int OthersMax = 64;
    private const int KeptMax = 64;
    private const int WipedFreshMs = 10_000;
    private readonly Lock _gate = new();
    private readonly SortedDictionary<RaftId, Greeting> _heard = [];

    /// <summary>Each node's record at the time of its latest greeting.</summary>
    private readonly Dictionary<RaftId, Member?> _recordsThen = [];

    private readonly Dictionary<RaftId, PeerClaim> _claims = [];
    private readonly Dictionary<RaftId, string> _movedTo = [];
    private readonly SortedDictionary<RaftId, NodePlace> _hearsay = [];
    private readonly Dictionary<string, (Greeting Greeting, long AtMs)> _wiped = new(StringComparer.Ordinal);
    private readonly Dictionary<string, RaftId> _newcomers = new(StringComparer.Ordinal);

    /// <summary>The keys of <see cref="_heard"/>, the oldest first.</summary>
    private readonly List<RaftId> _arrivals = [];

    private int _changes;

    /// <summary>A counter that changes with every greeting that is remembered.</summary>
    public int Changes => Volatile.Read(ref _changes);

    /// <summary>The latest greeting of every accepted node, except those that are long gone, in the order of their ids.</summary>
    public IReadOnlyList<Greeting> Latest
    {
        get
        {
            lock (_gate)
                return [.. _heard.Values];
        }
    }

    /// <summary>
    /// <see cref="Latest"/> without the greetings that may be older than the records: the node is gone, and its record has changed since.
    /// </summary>
    public List<Greeting> NewerThan(SystemState cluster)
    {
        lock (_gate)
            return [.. _heard.Values.Where(heard =>
                _claims[heard.Node].HasStreams || Equals(_recordsThen[heard.Node], cluster.Members.GetValueOrDefault(heard.Node)))];
    }

    /// <summary>The addresses that nodes named when they last connected, including new addresses that aren't accepted yet.</summary>
    public Dictionary<RaftId, string> Addresses
    {
        get
        {
            lock (_gate)
            {
                var addresses = _heard.Values.ToDictionary(static heard => heard.Node, static heard => heard.PeerAddress);
                foreach ((RaftId moved, string address) in _movedTo)
                    addresses[moved] = address;
                return addresses;
            }
        }
    }

    /// <summary>The addresses of further nodes, as members of a cluster have reported them.</summary>
    public List<NodePlace> Hearsay
    {
        get
        {
            lock (_gate)
                return [.. _hearsay.Values];
        }
    }

    /// <summary>
    /// Members that this node knows only from their own greetings. They have the cluster's identity, which only recorded nodes get, so this
    /// node's records are behind. The leader may be among them, and then no other node can bring the records up to date.
    /// </summary>
    public List<Greeting> NotRecordedYet(SystemState cluster)
    {
        var members = new List<Greeting>();
        if (node.Identity.ClusterGuid is not { } own)
            return members;
        lock (_gate)
        {
            foreach (Greeting heard in _heard.Values)
            {
                if (heard.Cluster == own && !cluster.Members.ContainsKey(heard.Node) && !cluster.Removed.Contains(heard.Node))
                    members.Add(heard);
            }
        }

        return members;
    }

    /// <summary>The last node that connected under a name without a cluster. Earlier ids may be of its former directories.</summary>
    public Greeting? NewcomerNamed(string name)
    {
        lock (_gate)
            return _newcomers.TryGetValue(name, out RaftId id) && _heard[id] is { Cluster: null } last && last.Name == name ? last : null;
    }

    /// <summary>Whether a node has a stream open to this one. Its greeting stays after it has stopped.</summary>
    public bool HasStreamFrom(RaftId other)
    {
        lock (_gate)
            return _claims.GetValueOrDefault(other) is { HasStreams: true };
    }

    /// <summary>
    /// The last node that connected under a member's name with another id, and was refused for it; null if there was none.
    /// </summary>
    public Greeting? WipedNamed(string name)
    {
        lock (_gate)
            return _wiped.GetValueOrDefault(name).Greeting;
    }

    /// <summary>Whether that node connected a moment ago: it dials again and again as long as it runs.</summary>
    public bool IsWipedThere(string name)
    {
        lock (_gate)
            return _wiped.TryGetValue(name, out (Greeting, long AtMs) wiped) && node.Clock.MonotonicMs - wiped.AtMs < WipedFreshMs;
    }

    /// <summary>The addresses of members, which this node passes on in its own greeting.</summary>
    public List<NodePlace> Places()
    {
        lock (_gate)
            return [.. _heard.Values
                .Where(heard => heard.Cluster is not null || view.MemberOf(heard.Node) is not null)
                .Where(heard => !view.State.Removed.Contains(heard.Node))
                .Take(OthersMax)
                .Select(heard => new NodePlace(heard.Node, heard.Name, _movedTo.GetValueOrDefault(heard.Node, heard.PeerAddress)))];
    }

    /// <summary>Remembers the greeting of an accepted node.</summary>
    public PeerClaim Remember(Greeting other)
    {
        PeerClaim? claim;
        lock (_gate)
        {
            if (!_heard.ContainsKey(other.Node))
            {
                if (_arrivals.Count >= KeptMax)
                    ForgetOldestGone();
                _arrivals.Add(other.Node);
            }

            (_heard[other.Node], _recordsThen[other.Node]) = (other, view.MemberOf(other.Node));
            if (other.Cluster is null)
                _newcomers[other.Name] = other.Node;
            _movedTo.Remove(other.Node);
            _wiped.Remove(other.Name); // the refused node of that name is gone
            NoteHearsay(other);
            if (!_claims.TryGetValue(other.Node, out claim) || claim.Address != other.PeerAddress)
            {
                claim?.IsOver = true;
                _claims[other.Node] = claim = new PeerClaim(other.PeerAddress);
            }
        }

        Interlocked.Increment(ref _changes);
        return claim;
    }

    /// <summary>Remembers only the addresses that a member reports of others.</summary>
    public void RememberHearsay(Greeting other)
    {
        lock (_gate)
            NoteHearsay(other);
        Interlocked.Increment(ref _changes);
    }

    /// <summary>Records that a node has joined the cluster since its greeting, so that it is dialled even if the records lag.</summary>
    public void HasJoined(RaftId other, Guid cluster)
    {
        lock (_gate)
        {
            if (_heard.GetValueOrDefault(other) is not { Cluster: null } before)
                return;
            _heard[other] = before with { Cluster = cluster };
        }

        Interlocked.Increment(ref _changes);
    }

    /// <summary>Remembers a member's new address, which isn't accepted yet.</summary>
    public void RememberMove(Greeting other)
    {
        lock (_gate)
            _movedTo[other.Node] = other.PeerAddress;
        Interlocked.Increment(ref _changes);
    }

    /// <summary>Remembers a node that was refused as wiped, for its readmission.</summary>
    public void RememberWiped(Greeting other)
    {
        lock (_gate)
            _wiped[other.Name] = (other, node.Clock.MonotonicMs);
    }

    /// <summary>Each replaced member has another id, and so has each start of a newcomer on an empty volume.</summary>
    private void ForgetOldestGone()
    {
        int at = _arrivals.FindIndex(IsGone);
        if (at < 0)
            return;
        RaftId gone = _arrivals[at];
        _arrivals.RemoveAt(at);
        _heard.Remove(gone);
        _recordsThen.Remove(gone);
        _claims.Remove(gone);
        _movedTo.Remove(gone);
        _hearsay.Remove(gone);
        foreach (string name in _newcomers.Keys.Where(name => _newcomers[name] == gone))
            _newcomers.Remove(name);
    }

    /// <summary>A node with a cluster that isn't recorded as removed may be a member that this node's records lack.</summary>
    private bool IsGone(RaftId other) =>
        !_claims[other].HasStreams && view.MemberOf(other) is null && (_heard[other].Cluster is null || view.State.Removed.Contains(other));

    private void NoteHearsay(Greeting other)
    {
        foreach (NodePlace third in other.Others)
        {
            if (other.Cluster is not null && third.Node != node.Identity.RaftId)
                _hearsay[third.Node] = third;
        }
    }
}
