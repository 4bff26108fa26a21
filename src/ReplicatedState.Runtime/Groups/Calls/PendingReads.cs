using System.Runtime.InteropServices;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// A group's waiting queries. The leader confirms those of one turn together, and they wait until everything that they may see has been
/// applied (dissertation 6.4). Owned by the shard.
/// </summary>
/// <remarks>
/// Every query ends: it is answered, or refused because no leader can be asked, its deadline has passed, the machine has halted or the node
/// has stopped. A query of a session asks the leader too. The answer carries the commit index, which a follower would otherwise get with
/// the next heartbeat. It also shows whether a token is only ahead of this node, or was never given by this group.
/// </remarks>
internal sealed partial class PendingReads(NodeContext node, GroupId group, Completions completions)
{
    private const int SpareQueriesMax = 1024;

    /// <summary>In the order of their sequence numbers. While a machine pauses, each turn adds one, so there can be thousands.</summary>
    private readonly List<ReadBatch> _asked = [];
    private readonly Stack<ReadBatch> _spare = new();
    private ReadBatch? _byQuorum;
    private ReadBatch? _byLease;
    private ReadBatch? _bound;
    private ReadBatch? _ofSessions;
    private ReadBatch? _unasked;
    private ulong _sequence;

    /// <summary>True while queries wait.</summary>
    public bool HasPending => _asked.Count > 0 || (_byQuorum ?? _byLease ?? _bound ?? _ofSessions ?? _unasked) is not null;

    /// <summary>Adds a query that the leader must confirm. The leader is asked at the end of the turn.</summary>
    public void Add(NodeRequest query, ReadMode mode)
    {
        if (query.IsBoundToReplica || (!node.Options.Advanced.ReadIndex && AvoidsEntry(query)))
            Arriving(ref _bound).Add(query);
        else if (mode == ReadMode.Lease)
            Arriving(ref _byLease).Add(query);
        else
            Arriving(ref _byQuorum).Add(query);
    }

    /// <summary>Adds a query that waits until this node has applied what its session has seen.</summary>
    public void AddOfSession(NodeRequest query) => Arriving(ref _ofSessions).Add(query);

    /// <summary>Adds a query for which the state is recent enough. It waits only for the machine.</summary>
    public void AddRecent(NodeRequest query, bool needsWorker)
    {
        ReadBatch batch = Arriving(ref _unasked);
        batch.Add(query);
        batch.NeedsWorker |= needsWorker;
    }

    /// <summary>
    /// Asks a quorum about queries that a lease had confirmed but no longer covers. Like every read, this uses a new context.
    /// </summary>
    public void AskAgain(ReadBatch batch)
    {
        ReadBatch arriving = Arriving(ref _byQuorum);
        foreach (NodeRequest query in batch.Queries)
            arriving.Add(query);
        Recycle(batch);
    }

    /// <summary>Asks the leader about all queries that have arrived, with contexts that were never used before.</summary>
    /// <param name="core">The group's core.</param>
    /// <param name="lacksSpace">Whether no entry can be stored. A leader then confirms by heartbeats, whatever is configured.</param>
    public void Ask(RaftCore core, bool lacksSpace)
    {
        bool readIndex = node.Options.Advanced.ReadIndex;
        bool byEntry = !readIndex && !(lacksSpace && core.Role == RaftRole.Leader);
        Ask(core, ref _byQuorum, ReadMode.Linearizable, byEntry);
        Ask(core, ref _byLease, readIndex ? ReadMode.Lease : ReadMode.Linearizable, byEntry);

        // Only a leader can confirm a read by an entry, and followers have to answer these.
        Ask(core, ref _bound, ReadMode.Linearizable, byEntry: false);
        if (_ofSessions is { } sessions)
            sessions.IsOfSessions = true;
        Ask(core, ref _ofSessions, ReadMode.Linearizable, byEntry: false);
        if (_unasked is not { } recent)
            return;
        _unasked = null;
        recent.Sequence = ++_sequence;
        recent.Confirmed = default(ConfirmedRead);
        _asked.Add(recent);
    }

    /// <summary>Asks the leader for its commit index, without a query.</summary>
    public void AskForIndex(RaftCore core) =>
        core.RequestRead(new ReadContext(node.Identity.RaftId, node.BootId, ++_sequence), ReadMode.Linearizable);

    /// <summary>The leader has confirmed a read.</summary>
    public void OnConfirmed(in ConfirmedRead read)
    {
        if (Find(read.Context) is not { } batch)
            return;
        batch.Confirmed = read;
        if (!batch.IsOfSessions)
            return;
        for (int i = batch.Queries.Count - 1; i >= 0; i--)
        {
            NodeRequest query = batch.Queries[i];
            if (query.Consistency.Token.Index <= read.Index)
                continue;
            batch.Queries.RemoveAt(i);
            completions.Refuse(
                query,
                ReplyStatus.InvalidConsistency,
                $"The session token {query.Consistency.Token} says more than group {group} has committed ({read.Index}): "
                + "it is another cluster's, or the cluster was restored from an older state. Begin a new session.");
        }

        if (batch.Queries.Count == 0)
            Drop(batch);
    }

    /// <summary>Frees the spare batches if a burst has left many or large ones.</summary>
    public void TrimExcess()
    {
        int room = 0;
        foreach (ReadBatch spare in _spare)
            room += spare.Queries.Capacity;
        if (room <= SpareQueriesMax)
            return;
        _spare.Clear();
        _spare.TrimExcess();
        _asked.TrimExcess();
    }

    private ReadBatch Arriving(ref ReadBatch? batch) => batch ??= NewBatch();

    private ReadBatch NewBatch() => _spare.TryPop(out ReadBatch? spare) ? spare : new ReadBatch();

    private void Ask(RaftCore core, ref ReadBatch? arriving, ReadMode mode, bool byEntry)
    {
        if (arriving is not { } batch)
            return;
        arriving = null;
        batch.Sequence = ++_sequence;
        _asked.Add(batch);
        if (byEntry)
            ProposeFor(batch, core);
        else
            core.RequestRead(new ReadContext(node.Identity.RaftId, node.BootId, batch.Sequence), mode);
    }

    private void Recycle(ReadBatch batch)
    {
        batch.Clear();
        _spare.Push(batch);
    }

    private void Drop(ReadBatch batch)
    {
        _asked.RemoveAt(IndexOf(batch.Sequence));
        Recycle(batch);
    }

    private ReadBatch? Find(in ReadContext context) =>
        context.BootId == node.BootId && IndexOf(context.Sequence) is >= 0 and var at ? _asked[at] : null;

    private int IndexOf(ulong sequence) => CollectionsMarshal.AsSpan(_asked).BinarySearch(new SequenceKey(sequence));

    private readonly struct SequenceKey(ulong sequence) : IComparable<ReadBatch>
    {
        public int CompareTo(ReadBatch? other) => sequence.CompareTo(other!.Sequence);
    }
}
