using System.Buffers.Binary;
using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>The fixed part of a record of the journal; the payload follows it.</summary>
/// <remarks>
/// <code>
/// 0   CRC32C u32 over place, batch and everything that follows
/// 4   payload length u32
/// 8   version u8 = 1, type u8, entry kind u8, 0
/// 12  group u32
/// 16  index u64
/// 24  term u64
/// 32  log time i64
/// 40  payload, and zeros up to a multiple of 8
/// </code>
/// Numbers are little-endian. The checksum covers the record's position (segment and offset) and the checksum of the batch that it belongs
/// to. So a record that was written to the wrong position, or is left over from earlier content, isn't valid. Zeros aren't valid either,
/// because the version isn't zero.
/// </remarks>
internal readonly record struct JournalRecord(
    JournalRecordType Type, GroupId Group, EntryKind Kind, ulong Index, ulong Term, long LogTimeMs, int PayloadBytes)
{
    public const int HeaderBytes = 40;
    public const int Alignment = 8;
    private const byte Version = 1;
    private const int SeedBytes = 24;

    /// <summary>The size of the record in the file.</summary>
    public int SizeBytes => SizeOf(PayloadBytes);

    /// <summary>True for records that are recognised without the records before them.</summary>
    private static bool StandsAlone(byte type) => type is (byte)JournalRecordType.SegmentStart or (byte)JournalRecordType.Batch;

    public static int SizeOf(int payloadBytes) => (HeaderBytes + payloadBytes + Alignment - 1) & -Alignment;

    /// <summary>The size that a header states for its record, before anything is checked; 0 if the bytes are no header.</summary>
    public static long StatedSize(ReadOnlySpan<byte> header) => header.Length < HeaderBytes || header[8] != Version
        ? 0
        : (HeaderBytes + (long)BinaryPrimitives.ReadUInt32LittleEndian(header[4..]) + Alignment - 1) & -Alignment;

    /// <summary>Writes header, payload and checksum.</summary>
    /// <returns>The checksum.</returns>
    public uint Write(Span<byte> into, ReadOnlySpan<byte> payload, ulong segment, long offset, uint batch)
    {
        Span<byte> record = into[..SizeBytes];
        record[(HeaderBytes + payload.Length)..].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(record[4..], (uint)PayloadBytes);
        record[8] = Version;
        record[9] = (byte)Type;
        record[10] = (byte)Kind;
        record[11] = 0;
        BinaryPrimitives.WriteUInt32LittleEndian(record[12..], Group.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(record[16..], Index);
        BinaryPrimitives.WriteUInt64LittleEndian(record[24..], Term);
        BinaryPrimitives.WriteInt64LittleEndian(record[32..], LogTimeMs);
        payload.CopyTo(record[HeaderBytes..]);
        uint checksum = Checksum(record, segment, offset, batch);
        BinaryPrimitives.WriteUInt32LittleEndian(record, checksum);
        return checksum;
    }

    /// <summary>Reads the record at the beginning of some bytes; false if there is none that is valid at this position.</summary>
    public static bool TryRead(ReadOnlySpan<byte> from, ulong segment, long offset, uint batch, out JournalRecord record, out uint checksum)
    {
        record = default;
        checksum = 0;
        long size = StatedSize(from);
        if (size == 0 || size > from.Length)
            return false;
        checksum = BinaryPrimitives.ReadUInt32LittleEndian(from);
        if (checksum != Checksum(from[..(int)size], segment, offset, batch))
            return false;
        record = new JournalRecord(
            (JournalRecordType)from[9],
            new GroupId(BinaryPrimitives.ReadUInt32LittleEndian(from[12..])),
            (EntryKind)from[10],
            BinaryPrimitives.ReadUInt64LittleEndian(from[16..]),
            BinaryPrimitives.ReadUInt64LittleEndian(from[24..]),
            BinaryPrimitives.ReadInt64LittleEndian(from[32..]),
            BinaryPrimitives.ReadInt32LittleEndian(from[4..]));
        return true;
    }

    /// <summary>The payload of the record at the beginning of some bytes.</summary>
    public ReadOnlySpan<byte> PayloadIn(ReadOnlySpan<byte> from) => from.Slice(HeaderBytes, PayloadBytes);

    /// <summary>The state of the checksum before the record's own bytes.</summary>
    public static uint BeginChecksum(ReadOnlySpan<byte> header, ulong segment, long offset, uint batch)
    {
        Span<byte> seed = stackalloc byte[SeedBytes];
        BinaryPrimitives.WriteUInt64LittleEndian(seed, segment);
        BinaryPrimitives.WriteInt64LittleEndian(seed[8..], offset);
        BinaryPrimitives.WriteUInt64LittleEndian(seed[16..], StandsAlone(header[9]) ? 0 : batch);
        return Crc32C.Continue(uint.MaxValue, seed);
    }

    private static uint Checksum(ReadOnlySpan<byte> record, ulong segment, long offset, uint batch) =>
        ~Crc32C.Continue(BeginChecksum(record, segment, offset, batch), record[sizeof(uint)..]);
}
