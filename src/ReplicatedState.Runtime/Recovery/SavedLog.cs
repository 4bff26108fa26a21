using System.Buffers;
using System.Buffers.Binary;
using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>The committed entries of a group in a backup. Those after its snapshot have their answers.</summary>
/// <remarks>It is stored in batches: a length u32, and the MessagePack values of some entries.</remarks>
/// <param name="Part">The bytes.</param>
/// <param name="StateHash">The hash that the running node's state had after the last entry.</param>
internal sealed record SavedLog(IStorageFile Part, UInt128 StateHash)
{
    private const int BatchBytes = 64 * 1024;

    public static IEnumerable<ReadOnlyMemory<byte>> Encode(IEnumerable<(Entry Entry, SavedAnswer Answer)> entries)
    {
        var batch = new ArrayBufferWriter<byte>();
        foreach ((Entry entry, SavedAnswer answer) in entries)
        {
            Write(batch, entry, answer);
            if (batch.WrittenCount >= BatchBytes)
                yield return Take(batch);
        }

        if (batch.WrittenCount > 0)
            yield return Take(batch);
    }

    public IEnumerable<(Entry Entry, SavedAnswer Answer)> Read()
    {
        for (long offset = 0; offset < Part.Length;)
        {
            byte[] batch = ReadBytes(offset + sizeof(int), BinaryPrimitives.ReadUInt32LittleEndian(ReadBytes(offset, sizeof(int))));
            offset += sizeof(int) + batch.Length;
            foreach ((Entry, SavedAnswer) entry in Decode(batch))
                yield return entry;
        }
    }

    private byte[] ReadBytes(long offset, uint count)
    {
        byte[] bytes = new byte[count <= Math.Min(Part.Length - offset, Array.MaxLength) ? count : 0];
        return count > 0 && Part.Read(offset, bytes) == count ? bytes : throw BackupFormat.Damaged(Part.Path, "its log is incomplete");
    }

    private static byte[] Take(ArrayBufferWriter<byte> batch)
    {
        byte[] bytes = [0, 0, 0, 0, .. batch.WrittenSpan];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, batch.WrittenCount);
        batch.ResetWrittenCount();
        return bytes;
    }

    private static void Write(ArrayBufferWriter<byte> batch, in Entry entry, SavedAnswer answer)
    {
        var writer = new MessagePackWriter(batch);
        writer.Write(entry.Index);
        writer.Write(entry.Term);
        writer.Write((byte)entry.Kind);
        writer.Write(entry.LogTimeMs);
        writer.Write(entry.Payload.Span);
        writer.Write(answer.ApplyHash);
        writer.Write((byte)answer.Status);
        writer.Write(answer.Reply);
        writer.Flush();
    }

    private static List<(Entry, SavedAnswer)> Decode(byte[] batch)
    {
        var entries = new List<(Entry, SavedAnswer)>();
        for (var reader = new MessagePackReader(batch); !reader.End;)
        {
            var entry = new Entry(
                reader.ReadUInt64(), reader.ReadUInt64(), (EntryKind)reader.ReadByte(), reader.ReadInt64(),
                Payload.Of(reader.ReadBytes()?.ToArray() ?? []));
            entries.Add((entry, new SavedAnswer(reader.ReadUInt64(), (ReplyStatus)reader.ReadByte(), reader.ReadBytes()?.ToArray())));
        }

        return entries;
    }
}

/// <summary>What an entry has led to.</summary>
/// <param name="ApplyHash">The lower half of the apply hash after it. This covers the whole reply, events and timers.</param>
/// <param name="Status">How its command ended.</param>
/// <param name="Reply">For people: the encoded result, or the text of a rejection or failure. Null if it is long.</param>
internal readonly record struct SavedAnswer(ulong ApplyHash, ReplyStatus Status, byte[]? Reply)
{
    public const int ReplyBytesMax = 256;
}
