using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>The end of the journal: gathers records, writes them in one piece, and syncs them together.</summary>
/// <remarks>Not safe for concurrent use: the store's lock is held around everything except <see cref="SyncData"/>.</remarks>
internal sealed class JournalWriter(IDisk disk, string directory, JournalLogStoreOptions options)
{
    private const int PageBytes = 4096;

    /// <summary>Odd, so that the digest of the checksums loses none of them.</summary>
    private const ulong DigestFactor = 0x9E3779B97F4A7C15;

    private byte[] _gathered = new byte[2 * PageBytes];
    private int _gatheredBytes;
    private long _filledTo;
    private long _unsyncedBytes;
    private long _lastSyncedBytes;
    private ulong _newestSynced;
    private ulong _digest;
    private ulong _salt;
    private uint _batch;
    private bool _isBatchOpen;
    private bool _hasGatheredMuch;

    /// <summary>The segment that is being written.</summary>
    public JournalSegment Active { get; private set; } = null!;

    /// <summary>True while there are writes that a sync would make durable.</summary>
    public bool HasUnsynced { get; private set; }

    /// <summary>Whether the next batch belongs in a new segment.</summary>
    public bool IsSegmentDue => !_isBatchOpen && Active.End >= options.SegmentBytes;

    /// <summary>Whether only a sync is missing for a new segment.</summary>
    public bool IsSyncDue => HasUnsynced && Active.End >= options.SegmentBytes;

    /// <summary>Zeros double the bytes that are written. That costs a large batch more than a change of the file's size does.</summary>
    private bool AreBatchesLarge => Math.Max(_unsyncedBytes, _lastSyncedBytes) >= options.GatheredBytesMax / 4;

    /// <summary>Continues in a new segment. Its first record begins a batch, and proves that everything before it was synced.</summary>
    public void Begin(JournalSegment segment, in SegmentStart start)
    {
        Invariant.Holds(_gatheredBytes == 0 && !HasUnsynced, "a segment begins after a sync");
        Active = segment;
        _filledTo = segment.File.Length;
        _salt = _filledTo == 0 ? 0 : _digest;
        Span<byte> payload = stackalloc byte[SegmentStart.PayloadBytes];
        JournalRecord record = (start with { Salt = _salt }).ToRecord(payload);
        _batch = 0;
        _isBatchOpen = true;
        Append(record, payload);
        _batch = segment.LastChecksum;
    }

    /// <summary>Begins a batch, unless one is open. It needn't get records at once.</summary>
    public bool BeginBatch()
    {
        if (_isBatchOpen)
            return false;
        var record = new JournalRecord(JournalRecordType.Batch, default, default, _salt, Active.LastChecksum, 0, 0);
        _isBatchOpen = true;
        Gather(record, default);
        _batch = Active.LastChecksum;
        return true;
    }

    /// <summary>Adds a record to the batch.</summary>
    /// <returns>The record's position.</returns>
    public EntryPlace Append(in JournalRecord record, ReadOnlySpan<byte> payload)
    {
        HasUnsynced = true;
        _unsyncedBytes += record.SizeBytes;
        return Gather(record, payload);
    }

    /// <summary>Writes the gathered records, and zeros behind them; false if there were none.</summary>
    public bool WriteOut()
    {
        if (_gatheredBytes == 0)
            return false;
        long end = Active.End;

        // A write that ends within a page of the file has to read that page first, unless it is cached.
        int padding = (int)Math.Clamp(_filledTo - end, 0, -end & (PageBytes - 1));
        _gathered.AsSpan(_gatheredBytes, padding).Clear();
        Active.File.Write(end - _gatheredBytes, _gathered.AsSpan(0, _gatheredBytes + padding));
        _gatheredBytes = 0;
        if (end <= _filledTo)
            return true;
        _filledTo = end;
        if (!AreBatchesLarge)
            Fill();
        return true;
    }

    /// <summary>Whether more records fit into the file as it is, or the disk has space for them and the zeros behind them.</summary>
    public bool HasRoomFor(long bytes) =>
        Active.End + JournalRecord.HeaderBytes + bytes <= _filledTo
        || disk.FreeBytes(directory) >= _gatheredBytes + bytes + options.ZeroFillBytes;

    /// <summary>Writes more zeros when few are left, so that this needn't happen within a sync; false if it wasn't due.</summary>
    public bool FillAhead()
    {
        if (AreBatchesLarge || _filledTo >= options.SegmentBytes || _filledTo - Active.End >= options.ZeroFillBytes / 2)
            return false;
        Fill();
        return true;
    }

    /// <summary>Makes everything that was written out durable. The lock isn't held, so readers continue.</summary>
    public void SyncData()
    {
        Active.File.SyncData();
        if (options.RecordsNewestSegment && _newestSynced != Active.Number)
            NewestSegment.Write(disk, directory, _newestSynced = Active.Number);
    }

    /// <summary>Ends the batch, because the sync has returned.</summary>
    public void OnSynced()
    {
        HasUnsynced = false;
        (_lastSyncedBytes, _unsyncedBytes) = (_unsyncedBytes, 0);
        _isBatchOpen = false;
    }

    /// <summary>Gives up a buffer that large entries have grown, unless they have needed it since the last call.</summary>
    public void Trim()
    {
        if (!_hasGatheredMuch && _gathered.Length > options.GatheredBytesMax + (2L * PageBytes))
            Array.Resize(ref _gathered, _gatheredBytes + (2 * PageBytes));
        _hasGatheredMuch = false;
    }

    /// <summary>Copies a record that is still in memory; false if it is in the file already.</summary>
    public bool TryCopy(in EntryPlace place, Span<byte> into)
    {
        long gatheredFrom = Active.End - _gatheredBytes;
        if (!ReferenceEquals(place.Segment, Active) || place.Offset < gatheredFrom)
            return false;
        _gathered.AsSpan((int)(place.Offset - gatheredFrom), place.SizeBytes).CopyTo(into);
        return true;
    }

    private EntryPlace Gather(in JournalRecord record, ReadOnlySpan<byte> payload)
    {
        if (_gatheredBytes >= options.GatheredBytesMax)
            WriteOut();
        int size = record.SizeBytes;
        if (_gathered.Length - _gatheredBytes < size + PageBytes)
            Array.Resize(ref _gathered, Math.Max(_gathered.Length * 2, _gatheredBytes + size + PageBytes));
        long offset = Active.End;
        Active.LastChecksum = record.Write(_gathered.AsSpan(_gatheredBytes), payload, Active.Number, offset, _batch);
        _digest = (_digest + Active.LastChecksum) * DigestFactor;
        _gatheredBytes += size;
        _hasGatheredMuch |= _gatheredBytes > options.GatheredBytesMax;
        Active.End += size;
        return new EntryPlace(Active, offset, size, _batch, record.Term);
    }

    private void Fill()
    {
        long offset = _filledTo;
        _filledTo = Math.Max(offset, Math.Min(options.SegmentBytes, offset + options.ZeroFillBytes));
        Active.File.WriteZeros(offset, _filledTo);
    }
}
