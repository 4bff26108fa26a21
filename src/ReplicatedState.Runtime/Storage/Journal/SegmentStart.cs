using System.Buffers.Binary;

namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// The first record of a segment: how the journal continues from the segment before it, and which segments are still needed.
/// </summary>
/// <param name="Previous">The number of the segment before it; 0 for none.</param>
/// <param name="PreviousEnd">Where that segment ends. What follows there is the torn end of an earlier run, and is ignored.</param>
/// <param name="PreviousChecksum">The checksum of its last record.</param>
/// <param name="Oldest">The oldest segment that was needed when this one was begun.</param>
/// <param name="Records">
/// How many records belong to the start: the checkpoints of all groups, and the records that are copied from an earlier run. If one of them
/// is missing, the segment was never begun.
/// </param>
internal readonly record struct SegmentStart(ulong Previous, long PreviousEnd, uint PreviousChecksum, ulong Oldest, int Records)
{
    public const int PayloadBytes = 16;

    /// <summary>
    /// The number that every batch of the segment repeats; 0 in a new file. In a reused one, old commands follow the end, and one of their
    /// millions of offsets may match a checksum of 32 bits. No client knows the salt: it is a digest of all records that the run has
    /// written, with their times.
    /// </summary>
    public ulong Salt { get; init; }

    public JournalRecord ToRecord(Span<byte> payload)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(payload, Oldest);
        BinaryPrimitives.WriteUInt32LittleEndian(payload[8..], PreviousChecksum);
        BinaryPrimitives.WriteInt32LittleEndian(payload[12..], Records);
        return new JournalRecord(JournalRecordType.SegmentStart, default, default, Previous, (ulong)PreviousEnd, (long)Salt, PayloadBytes);
    }

    /// <summary>Reads the start of a segment; false if it, or a record that belongs to it, isn't intact.</summary>
    public static bool TryRead(SegmentReader segment, out SegmentStart start)
    {
        start = default;
        if (!segment.TryRead(0, 0, out JournalRecord record, out uint batch) || record.Type != JournalRecordType.SegmentStart)
            return false;
        ReadOnlySpan<byte> payload = segment.PayloadOf(record, 0);
        start = new SegmentStart(
            record.Index,
            (long)record.Term,
            BinaryPrimitives.ReadUInt32LittleEndian(payload[8..]),
            BinaryPrimitives.ReadUInt64LittleEndian(payload),
            BinaryPrimitives.ReadInt32LittleEndian(payload[12..]))
        {
            Salt = (ulong)record.LogTimeMs,
        };
        long offset = record.SizeBytes;
        for (int i = 0; i < start.Records; i++)
        {
            if (!segment.TryRead(offset, batch, out record, out _))
                return false;
            offset += record.SizeBytes;
        }

        return true;
    }
}
