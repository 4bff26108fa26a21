using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

// Segments are dropped from the oldest on, as soon as they hold no live entry.
public sealed partial class JournalLogStore
{
    /// <summary>The bytes of entries that one turn of maintenance copies, unless more were written since the last one.</summary>
    private const long MovedBytesPerTurn = 256 * 1024;

    /// <summary>Writes wait for a turn, and the snapshot of a large state frees dozens of segments.</summary>
    private const int DroppedPerTurn = 2;

    private long _writtenSinceMove;

    /// <summary>Where this run's first segment ends while it holds nothing of its own; null if it began with copied records.</summary>
    private long? _unusedEnd;

    /// <inheritdoc/>
    public bool Maintain()
    {
        // Without storage.sync_writes, no other sync may come, and the segment would grow without end.
        if (_writer.IsSyncDue)
            Sync();
        bool dueToDrop;
        lock (_gate)
        {
            ThrowIfUnusable();
            try
            {
                dueToDrop = NeedlessSegments() > 0;
                if (!dueToDrop)
                    return _spares.DeleteIfTight() || MoveEntries() || Mark() || _writer.FillAhead();
                BeginBatch();
                _writer.Append(
                    new JournalRecord(JournalRecordType.Oldest, default, default, _segments[NeedlessSegments()].Number, 0, 0, 0), default);
            }
            catch (Exception error)
            {
                throw Record(error);
            }
        }

        // The records that make the segments superfluous must be durable before the segments are dropped.
        Sync();
        lock (_gate)
        {
            try
            {
                DropSegments(NeedlessSegments());
            }
            catch (Exception error)
            {
                throw Record(error);
            }
        }

        return true;
    }

    /// <inheritdoc/>
    bool ILogStore.TrimMemory()
    {
        lock (_gate)
            _writer.Trim();
        return false;
    }

    /// <summary>
    /// Begins the next batch while nothing is under way. Once that has reached the disk, damage of the last batch can be distinguished from
    /// a torn end.
    /// </summary>
    private bool Mark()
    {
        // A write that needs no sync, such as a commit index, has begun the batch already, but only in memory.
        if (!_writer.HasUnsynced)
            BeginBatch();
        return _writer.WriteOut();
    }

    private int NeedlessSegments()
    {
        int count = 0;
        while (count < Math.Min(DroppedPerTurn, _segments.Count - 1) && _segments[count].LiveBytes == 0)
            count++;
        return count;
    }

    private void DropSegments(int count)
    {
        for (int i = 0; i < count; i++)
            _spares.Drop(_segments[i], isOfThisRun: _segments[i].Number >= _firstOfRun);
        _segments.RemoveRange(0, count);
        _disk.SyncDirectory(_directory);
    }

    /// <summary>Whether at least half of the sealed segments is garbage, and waiting for the next compaction doesn't pay.</summary>
    private bool IsCopyDue()
    {
        int sealedCount = _segments.Count - 1;
        long sealedBytes = 0;
        long liveBytes = 0;
        for (int i = 0; i < sealedCount; i++)
        {
            sealedBytes += Math.Max(_segments[i].End, _segments[i].FoundBytes);
            liveBytes += _segments[i].LiveBytes;

            // A few old entries mustn't hold whole segments of garbage behind them, however much of the later log is live.
            if (liveBytes * 16 <= sealedBytes && (i > 0 || sealedCount == 1))
                return true;
        }

        // A single sealed segment usually ends with the log since the last snapshot, which the next snapshot frees without a copy.
        return sealedCount > 1 && liveBytes * 2 <= sealedBytes;
    }

    /// <summary>
    /// Copies the live entries of the oldest segment forward. Otherwise a group that writes little would hold everything that the others
    /// have written since.
    /// </summary>
    private bool MoveEntries()
    {
        // No later segment is dropped before the oldest, so the copy has to keep pace with the writes.
        long movedMax = Math.Max(MovedBytesPerTurn, _writtenSinceMove);
        _writtenSinceMove = 0;

        // A write to a full disk would stop the node.
        if (!IsCopyDue() || !_writer.HasRoomFor(_segments[0].LiveBytes))
            return false;
        BeginBatch();
        JournalSegment oldest = _segments[0];
        long moved = 0;
        foreach (JournalGroup log in _groups.Values)
        {
            // Writes wait meanwhile, so the search ends as soon as it can: a log may have millions of later entries.
            ulong index = log.Base.Index;
            while (moved < movedMax && oldest.LiveBytes > 0 && (index = log.NextIn(oldest, after: index)) != 0)
            {
                Entry entry = ReadEntry(log, index);
                ReadOnlySpan<byte> payload = entry.Payload.Span;
                EntryPlace place = _writer.Append(
                    new JournalRecord(JournalRecordType.MovedEntry, log.Id, entry.Kind, index, entry.Term, entry.LogTimeMs, payload.Length),
                    payload);
                log.Move(index, place);
                moved += place.SizeBytes;
            }
        }

        return true;
    }

    private void EndInOrder()
    {
        Sync();
        lock (_gate)
        {
            try
            {
                // The next start replaces a segment of one batch. A refused start never gets to the maintenance that would drop it.
                bool isUnused = _writer.Active.Number == _firstOfRun && _writer.Active.End == _unusedEnd;
                if (!isUnused && BeginBatch())
                    _writer.WriteOut();
            }
            catch (Exception error)
            {
                throw Record(error);
            }
        }
    }
}
