using System.Buffers.Binary;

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
        bool isRead = size <= Math.Min(_end - offset, Array.MaxLength) && (size <= _window.Length || HasChecksum(offset, size, batch));
        return JournalRecord.TryRead(isRead ? Bytes(offset, (int)size) : default, number, offset, batch, out record, out checksum);
    }

    /// <summary>The payload of the record that was just read; valid until the next read.</summary>
    public ReadOnlySpan<byte> PayloadOf(in JournalRecord record, long offset) => record.PayloadIn(Bytes(offset, record.SizeBytes));

    /// <summary>
    /// The offset at which a batch begins, at or after that of a record; −1 if there is none. A batch is recognised without what is before
    /// it, and has no payload.
    /// </summary>
    public long FindBatch(long from, ulong salt)
    {
        for (long offset = from; offset + JournalRecord.HeaderBytes <= _end; offset += JournalRecord.Alignment)
        {
            if (JournalRecord.TryRead(Bytes(offset, JournalRecord.HeaderBytes), number, offset, 0, out JournalRecord record, out _)
                && record.Type == JournalRecordType.Batch
                && record.Index == salt)
                return offset;
        }

        return -1;
    }

    /// <summary>Checks a record before the window grows for it: an old command in a reused file can state any size.</summary>
    private bool HasChecksum(long offset, long size, uint batch)
    {
        ReadOnlySpan<byte> header = Bytes(offset, JournalRecord.HeaderBytes);
        uint stated = BinaryPrimitives.ReadUInt32LittleEndian(header);
        uint crc = JournalRecord.BeginChecksum(header, number, offset, batch);
        for (long at = sizeof(uint); at < size; at += StepBytes)
            crc = Crc32C.Continue(crc, Bytes(offset + at, (int)Math.Min(StepBytes, size - at)));
        return ~crc == stated;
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
