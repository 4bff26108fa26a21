namespace ReplicatedState.Runtime.Storage;

/// <summary>Reads a segment through a window, so that opening a log takes little more memory than its largest record.</summary>
/// <param name="file">The segment's file, which the caller closes.</param>
/// <param name="number">The segment's number.</param>
/// <param name="end">Nothing is read from this offset on.</param>
internal sealed class SegmentReader(IStorageFile file, ulong number, long end = long.MaxValue)
{
    /// <summary>The window grows in these steps. One is below the large object heap, which only a full collection frees.</summary>
    private const int StepBytes = 64 * 1024;

    private readonly long _end = Math.Min(end, file.Length);
    private byte[] _window = [];
    private long _from;
    private int _count;

    /// <summary>Reads the record at an offset; false if there is none that is valid there.</summary>
    public bool TryRead(long offset, uint batch, out JournalRecord record, out uint checksum)
    {
        long size = JournalRecord.StatedSize(Bytes(offset, JournalRecord.HeaderBytes));
        ReadOnlySpan<byte> bytes = size <= Math.Min(_end - offset, Array.MaxLength) ? Bytes(offset, (int)size) : default;
        return JournalRecord.TryRead(bytes, number, offset, batch, out record, out checksum);
    }

    /// <summary>The payload of the record that was just read; valid until the next read.</summary>
    public ReadOnlySpan<byte> PayloadOf(in JournalRecord record, long offset) => record.PayloadIn(Bytes(offset, record.SizeBytes));

    /// <summary>
    /// The offset at which a batch begins, at or after that of a record; −1 if there is none. A batch is recognised without what is before
    /// it, and has no payload.
    /// </summary>
    public long FindBatch(long from)
    {
        for (long offset = from; offset + JournalRecord.HeaderBytes <= _end; offset += JournalRecord.Alignment)
        {
            if (JournalRecord.TryRead(Bytes(offset, JournalRecord.HeaderBytes), number, offset, 0, out JournalRecord record, out _)
                && record.Type == JournalRecordType.Batch)
                return offset;
        }

        return -1;
    }

    /// <summary>Returns fewer bytes at the end.</summary>
    private ReadOnlySpan<byte> Bytes(long offset, int count)
    {
        count = (int)Math.Clamp(_end - offset, 0, count);
        if (count == 0)
            return default;
        if (offset < _from || offset + count > _from + _count)
        {
            int wanted = (int)Math.Min(_end - offset, Math.Min(Array.MaxLength, ((long)count + StepBytes - 1) & -StepBytes));
            if (_window.Length < wanted)
                _window = GC.AllocateUninitializedArray<byte>(wanted);
            (_from, _count) = (offset, file.Read(offset, _window.AsSpan(0, wanted)));
        }

        int at = (int)(offset - _from);
        return _window.AsSpan(at, Math.Min(count, _count - at));
    }
}
