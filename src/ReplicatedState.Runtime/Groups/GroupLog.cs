using System.Numerics;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Groups;

/// <summary>One group's log as its shard sees it: the newest entries in a ring in memory, the older ones in the store.</summary>
/// <remarks>
/// An operation is visible as soon as it was taken, durable or not: entries that aren't written yet are always in the ring. Owned by the
/// shard's thread; only the store is shared with other threads. Replication and the apply loop call <see cref="Prefetch"/> first, so they
/// never wait for the store. The core reads it directly when the group opens, and for one entry after a truncation below the ring.
/// </remarks>
internal sealed class GroupLog : ILogReader
{
    /// <summary>Unapplied entries are read again soon, so this many times more of them stay. The byte limit holds for all.</summary>
    private const int UnappliedTimesMax = 8;

    private readonly GroupId _group;
    private readonly ILogStore _store;
    private readonly int _entriesMax;
    private readonly long _bytesMax;
    private readonly FetchedEntries _fetched;
    private TermRuns _terms;
    private Entry[] _ring = new Entry[BurstEnd.KeptItems];
    private ulong _cachedFirst;
    private long _cachedBytes;
    private ulong _written;
    private ulong _rewriteToken;
    private ulong _oldThrough;
    private (ulong Applied, long NextMs) _aging;

    public GroupLog(GroupId group, ILogStore store, StoredGroup stored, int entriesMax, long bytesMax, Action<LogFetch> fetch)
    {
        _group = group;
        _store = store;
        _entriesMax = entriesMax;
        _bytesMax = bytesMax;
        _fetched = new FetchedEntries(group, fetch);
        _terms = TermRuns.Read(store, group, stored);
        Base = stored.Base;
        LastIndex = stored.LastIndex;
        Snapshot = stored.Snapshot;
        _cachedFirst = LastIndex + 1;
        _written = LastIndex;
    }

    public ulong FirstIndex => Base.Index + 1;

    public ulong LastIndex { get; private set; }

    public LogPosition Base { get; private set; }

    public SnapshotMeta Snapshot { get; private set; }

    /// <summary>Entries in memory now.</summary>
    public int CachedEntries => (int)(LastIndex + 1 - _cachedFirst);

    /// <summary>The size of the entries in memory, as the byte limits count it.</summary>
    public long CachedBytes => _cachedBytes;

    public ulong TermAt(ulong index) => index >= Base.Index && index <= LastIndex ? _terms.TermAt(index) : throw OutOfRange(index);

    public bool Prefetch(ulong index) => index >= _cachedFirst || index < FirstIndex || _fetched.Prefetch(index, _cachedFirst - 1);

    /// <summary>A fetch that <see cref="Prefetch"/> began has ended.</summary>
    /// <exception cref="LogReadException">The store can't read entries that the log still holds.</exception>
    public void OnFetched(LogFetch fetch) => _fetched.Take(fetch, FirstIndex);

    public int Read(ulong from, Span<Entry> into, long bytesMax)
    {
        if (from < FirstIndex || from > LastIndex + 1)
            throw OutOfRange(from);
        int count = 0;
        if (from < _cachedFirst)
        {
            // Entries in the ring are never read from the store, because the store may still hold a suffix that a pending truncation will
            // remove.
            int stored = (int)Math.Min((ulong)into.Length, _cachedFirst - from);
            if (!_fetched.TryRead(from, into[..stored], bytesMax, out count))
                count = _store.Read(_group, from, into[..stored], bytesMax);
            if (count < stored)
                return count;
            foreach (ref readonly Entry entry in into[..count])
                bytesMax -= entry.SizeBytes;
        }

        for (ulong index = from + (ulong)count; index <= LastIndex && count < into.Length; index++)
        {
            ref readonly Entry entry = ref Slot(index);
            bytesMax -= entry.SizeBytes;
            if (bytesMax < 0 && count > 0)
                break;
            into[count++] = entry;
        }

        return count;
    }

    /// <summary>Applies an operation to the log. The log holds its own reference to each entry that it keeps.</summary>
    public void Take(Persist operation)
    {
        if (operation.TruncateFrom is { } from)
            Truncate(from, operation.Token);
        if (operation.Snapshot is { } snapshot)
            Replace(snapshot, operation.Token);
        foreach (Entry entry in operation.Entries)
            Append(entry);
    }

    /// <summary>The operation with this token, which left the log ending at <paramref name="last"/>, is in the store.</summary>
    public void OnWritten(ulong token, ulong last)
    {
        // An operation from before the last truncation or installed snapshot doesn't say what the store holds after it.
        if (token < _rewriteToken)
            return;
        _written = Math.Min(last, LastIndex);
    }

    /// <summary>Records a durable snapshot of the own state.</summary>
    public void SetSnapshot(SnapshotMeta snapshot)
    {
        Snapshot = snapshot;
        // The snapshot's record was queued behind the entries that it covers, so these are written too. This matters for a group's first
        // entry, whose write is reported to no one.
        _written = Math.Max(_written, Math.Min(snapshot.Index, LastIndex));
    }

    /// <summary>Compacts the log up to and including a position.</summary>
    public void Compact(LogPosition newBase)
    {
        Invariant.Holds(newBase.Index <= Snapshot.Index, "only entries that a snapshot covers are compacted");
        Invariant.Holds(newBase.Index >= Base.Index && newBase.Index <= _written, "only written entries are compacted, and only once");
        Base = newBase;
        _terms.Compact(newBase.Index);
    }

    /// <summary>
    /// Removes the oldest entries beyond the limits from memory, if the store has them. Called when no message refers to the log's entries.
    /// </summary>
    /// <param name="applied">The last applied index.</param>
    /// <param name="isTight">Whether the node lacks memory. Then all entries are removed that the store has.</param>
    public void Trim(ulong applied, bool isTight)
    {
        while (_cachedFirst <= LastIndex && (_cachedFirst <= Base.Index || ((isTight || IsOverLimit(applied)) && _cachedFirst <= _written)))
            DropFirst();
        _fetched.Trim(FirstIndex, applied, isTight);
    }

    /// <summary>Marks entries applied an interval ago for <see cref="Trim"/>. Only a member that was away needs them.</summary>
    public void OnTick(ulong applied, long nowMs)
    {
        if (nowMs < _aging.NextMs)
            return;
        _oldThrough = _aging.Applied;
        _aging = (applied, nowMs + MemoryBudget.TrimIntervalMs);
    }

    /// <summary>Marks entries for <see cref="Trim"/> before their time.</summary>
    public void Expire(ulong through) => _oldThrough = Math.Max(_oldThrough, through);

    /// <summary>Shrinks a ring that is mostly empty, and drops fetched entries: their follower may have left.</summary>
    public void TrimExcess()
    {
        int fitting = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(BurstEnd.KeptItems, 2 * CachedEntries));
        if (fitting < _ring.Length)
            Resize(fitting);
        _fetched.DropKept();
    }

    /// <summary>Releases all entries.</summary>
    public void Close()
    {
        _fetched.Clear();
        while (_cachedFirst <= LastIndex)
            DropFirst();
    }

    private bool IsOverLimit(ulong applied) =>
        _cachedBytes > _bytesMax
        || _cachedFirst <= _oldThrough
        || CachedEntries > (long)_entriesMax * (_cachedFirst > applied ? UnappliedTimesMax : 1);

    private void Append(in Entry entry)
    {
        Invariant.Holds(entry.Index == LastIndex + 1, "entries are appended without gaps");
        if (CachedEntries == _ring.Length)
            Resize(2 * _ring.Length);
        entry.Retain();
        LastIndex++;
        Slot(LastIndex) = entry;
        _terms.Append(entry.Position);
        _cachedBytes += entry.SizeBytes;
    }

    private void Truncate(ulong from, ulong token)
    {
        Invariant.Holds(from > Base.Index, "compacted entries are not truncated");
        while (LastIndex >= from && LastIndex >= _cachedFirst)
            DropLast();
        if (LastIndex >= from)
        {
            LastIndex = from - 1;
            _cachedFirst = from;
        }

        _terms.Truncate(from);
        _fetched.Clear();
        _written = Math.Min(_written, from - 1);
        _rewriteToken = token;
    }

    private void Replace(SnapshotMeta snapshot, ulong token)
    {
        Close();
        Base = snapshot.Position;
        _terms = new TermRuns(Base);
        Snapshot = snapshot;
        LastIndex = snapshot.Index;
        _cachedFirst = LastIndex + 1;
        _written = LastIndex;
        _rewriteToken = token;
    }

    private void DropFirst()
    {
        ref Entry slot = ref Slot(_cachedFirst++);
        Drop(ref slot);
    }

    private void DropLast()
    {
        ref Entry slot = ref Slot(LastIndex--);
        Drop(ref slot);
    }

    private void Drop(ref Entry slot)
    {
        _cachedBytes -= slot.SizeBytes;
        slot.Release();
        slot = default;
    }

    private void Resize(int length)
    {
        var resized = new Entry[length];
        for (ulong index = _cachedFirst; index <= LastIndex; index++)
            resized[index & ((ulong)length - 1)] = Slot(index);
        _ring = resized;
    }

    private ref Entry Slot(ulong index) => ref _ring[index & ((ulong)_ring.Length - 1)];

    private LogReadException OutOfRange(ulong index) =>
        new($"Group {_group} holds no entry {index}: its entries are {FirstIndex} to {LastIndex}.");
}
