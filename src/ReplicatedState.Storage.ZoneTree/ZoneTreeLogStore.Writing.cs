using ReplicatedState.Consensus;

namespace ReplicatedState.Storage.ZoneTree;

// Converts operations to rows. The journal contains the rows in the order in which they are written, and a crash leaves a prefix of them.
public sealed partial class ZoneTreeLogStore
{
    /// <summary>Roughly the bytes that a row takes in the journal and in memory in addition to its key and value.</summary>
    private const int RowOverheadBytes = 72;

    private GroupLog FindOrAdd(GroupId group)
    {
        if (_groups.TryGetValue(group, out GroupLog? log))
            return log;
        int slot = _slotsUsed + 1;
        if (slot >= LogKey.SlotsMax)
            throw new StorageFailedException(
                $"The log store in {_directory} has the maximum of {LogKey.SlotsMax - 1} groups, so it can't add group {group}.");
        WriteSlot(slot, group);
        _slotsUsed = slot;
        log = new GroupLog(group, slot);
        _groups[group] = log;
        return log;
    }

    private void WriteSlot(int slot, GroupId group)
    {
        long key = LogKey.Row(slot, RecordType.Slot);
        Put(key, LogRecord.OfSlot(key, group));
    }

    private void WriteHardState(GroupLog log, HardState state)
    {
        long key = LogKey.Row(log.Slot, RecordType.HardState);
        Put(key, LogRecord.OfHardState(key, state));
        log.HardState = state;
    }

    private void Append(GroupLog log, in Entry entry)
    {
        Invariant.Holds(entry.Index == log.LastIndex + 1, "entries are written without gaps");
        long key = LogKey.Entry(log.Slot, entry.Index);
        byte[] record = LogRecord.OfEntry(key, entry);
        Put(key, record);
        log.OnAppended(entry.Index, record.Length + RowOverheadBytes);
        log.HasUnmergedRows = true;
    }

    private void Truncate(GroupLog log, ulong from)
    {
        Invariant.Holds(from > log.Base.Index, "compacted entries are not truncated");
        ulong last = log.LastIndex;
        log.LastIndex = Math.Min(last, from - 1);
        for (ulong index = last; index >= from; index--)
            Put(LogKey.Entry(log.Slot, index), LogRecord.Deleted);
    }

    /// <summary>
    /// Replaces the log with a snapshot. The rows above the snapshot are deleted first: they belong to another history, and must never
    /// appear above the new base. After a crash before the base has moved, the old log lacks this suffix. That is safe: a snapshot that
    /// conflicts with the suffix was committed without it, so the suffix was never committed.
    /// </summary>
    private void Replace(GroupLog log, SnapshotMeta snapshot)
    {
        Invariant.Holds(
            snapshot.Index > log.Base.Index || log.LastIndex == log.Base.Index, "a snapshot that replaces the log is above the log's base");
        RequestMerge(log, log.CompactedEntries + log.LastIndex - log.Base.Index);
        if (log.LastIndex > snapshot.Index)
            Truncate(log, snapshot.Index + 1);
        MoveBase(log, snapshot.Position, snapshot);
        log.LastIndex = snapshot.Index;
    }

    private void MoveBase(GroupLog log, LogPosition newBase, SnapshotMeta snapshot)
    {
        log.Base = newBase;
        log.Snapshot = snapshot;
        WriteAnchor(log);
        _unpublished.Add(log);
    }

    private void WriteAnchor(GroupLog log)
    {
        long key = LogKey.Row(log.Slot, RecordType.Anchor);
        Put(key, LogRecord.OfAnchor(key, log.Base, log.Snapshot));
    }

    private void Put(long key, byte[] record)
    {
        _tree.Upsert(key, record);
        CountRow(record);
    }

    private void CountRow(byte[] record)
    {
        _segmentBytes += record.Length + RowOverheadBytes;
        _bytesSinceTrim += record.Length + RowOverheadBytes;
    }
}
