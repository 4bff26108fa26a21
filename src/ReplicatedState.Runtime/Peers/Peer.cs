using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Peers;

/// <summary>The sending side of the connection to one other node. Frames come from the shards and from the storage thread.</summary>
internal sealed class Peer : IDisposable
{
    private const int SilenceMs = 2000;

    private readonly Lock[] _gates = [new(), new(), new()];
    private IPeerLink? _link;
    private Greeting? _greeting;
    private string? _trouble;
    private string? _refusal;
    private ulong _id;
    private long _downSinceMs;
    private long _entryLaneBrokeAtMs = long.MinValue;
    private long _connects;
    private bool _disposed;

    public Peer(string name, string address, RaftId id, long nowMs)
    {
        Name = name;
        Address = address;
        _id = id.Value;
        _downSinceMs = nowMs;
    }

    /// <summary>The node's name.</summary>
    public string Name { get; }

    /// <summary>The address at which the node is dialled.</summary>
    public string Address { get; }

    /// <summary>Limits the entries that all groups have under way to the node.</summary>
    public SharedWindow Window { get; } = new();

    /// <summary>The node's id; none until the cluster's records or its greeting name it.</summary>
    public RaftId Id
    {
        get => new(Volatile.Read(ref _id));
        set => Volatile.Write(ref _id, value.Value);
    }

    /// <summary>True once the link is closed for good.</summary>
    public bool IsDisposed => Volatile.Read(ref _disposed);

    /// <summary>The node's greeting from the opening of the control stream; null while the stream is down.</summary>
    public Greeting? Greeting
    {
        get => Volatile.Read(ref _greeting);
        set => Volatile.Write(ref _greeting, value);
    }

    /// <summary>True while the control stream is open.</summary>
    public bool IsConnected => Greeting is not null;

    /// <summary>Why the control stream isn't open, as a message; null while it is, and before the first attempt.</summary>
    public string? Trouble => Refusal ?? Volatile.Read(ref _trouble);

    /// <summary>Why the node refuses this one, in its own words; null if it doesn't refuse.</summary>
    public string? Refusal
    {
        get => Volatile.Read(ref _refusal);
        set => Volatile.Write(ref _refusal, value);
    }

    /// <summary>Whether its last answer said that this node was removed from the cluster. Any thread.</summary>
    public bool SaysRemoved
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether its last answer showed a forced recovery that this node has missed. Any thread.</summary>
    public bool IsOfLaterEpoch
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether the node has been dialled for this long without an answer.</summary>
    public bool IsSilent(long nowMs, long forMs = SilenceMs) => !IsConnected && nowMs - Volatile.Read(ref _downSinceMs) >= forMs;

    /// <summary>How often the control stream was opened after the first time.</summary>
    public long Reconnects => Math.Max(0, Volatile.Read(ref _connects) - 1);

    /// <summary>
    /// When the bulk stream last broke or failed to open since the control stream was opened; <see cref="long.MinValue"/> for never.
    /// </summary>
    public long EntryLaneBrokeAtMs
    {
        get => Volatile.Read(ref _entryLaneBrokeAtMs);
        set => Volatile.Write(ref _entryLaneBrokeAtMs, value);
    }

    /// <summary>Records that the control stream is open.</summary>
    public void IsUp(Greeting greeting)
    {
        // A renewed stream takes over from one that is still open.
        if (Greeting is null)
        {
            Interlocked.Increment(ref _connects);
            EntryLaneBrokeAtMs = long.MinValue;
        }

        Greeting = greeting;
        Volatile.Write(ref _trouble, null);
    }

    /// <summary>Records why the control stream can't be opened.</summary>
    public void IsMissed(string why) => Volatile.Write(ref _trouble, why);

    /// <summary>Records that the control stream is down.</summary>
    public void IsDown(long nowMs)
    {
        Volatile.Write(ref _downSinceMs, nowMs);
        Greeting = null;
    }

    /// <summary>Records that the node has joined the cluster since its greeting, which named none.</summary>
    public void HasJoined(Guid cluster)
    {
        if (Greeting is { Cluster: null } before)
            Greeting = before with { Cluster = cluster };
    }

    /// <summary>Sets the link. The constructor can't, because the link's dialler needs the peer.</summary>
    public void Attach(IPeerLink link) => _link = link;

    /// <summary>Resets the backoff of dialling: the node has dialled this one, so it can be dialled too.</summary>
    public void Encourage()
    {
        lock (_gates[(int)Lane.Control])
        {
            if (!_disposed)
                _link?.Encourage();
        }
    }

    /// <summary>Sends a frame and takes ownership of it; false if it wasn't sent.</summary>
    public bool TrySend(Lane lane, FrameBuffer frame)
    {
        // A link may encrypt and write on the sender's thread, and heartbeats shouldn't wait for that in another lane.
        IPeerLink? link = _link;
        lock (_gates[(int)(link is IIndependentLanes ? lane : Lane.Control)])
        {
            if (!_disposed && link is not null)
                return link.TrySend(lane, frame);
        }

        frame.Dispose();
        return false;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _disposed, true))
            return;

        // Waits for the sends that are under way.
        foreach (Lock gate in _gates)
        {
            gate.Enter();
            gate.Exit();
        }

        _link?.Dispose();
    }
}
