using System.Buffers;
using System.Runtime.InteropServices;
using MessagePack;
using ReplicatedState.Runtime.Memory;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>MessagePack asks for the room of a whole value in one piece, and for three bytes for each character of a string.</summary>
public sealed class SnapshotBufferTests
{
    public static MatrixTheoryData<int, bool> Values =>
        new([100, 1300, 4000, 16 << 10, 32 << 10, 64 << 10, 1 << 20, 3 << 20], [false, true]);

    [Theory]
    [MemberData(nameof(Values))]
    public void A_state_takes_little_more_memory_than_its_encoding_whatever_the_size_of_its_values(int valueBytes, bool isText)
    {
        using var buffer = new SnapshotBuffer();
        var expected = new ArrayBufferWriter<byte>();

        WriteValues(buffer, valueBytes, isText);
        WriteValues(expected, valueBytes, isText);

        long heldBytes = 0;
        foreach (ReadOnlyMemory<byte> piece in buffer.AsSequence())
            heldBytes += MemoryMarshal.TryGetArray(piece, out ArraySegment<byte> array) ? array.Array!.Length : 0;
        Assert.InRange(heldBytes, buffer.Length, buffer.Length * 11 / 10);
        Assert.True(expected.WrittenSpan.SequenceEqual(buffer.AsSequence().ToArray()));
    }

    [Fact]
    public void A_state_of_one_large_array_is_not_copied_twice()
    {
        byte[] value = new byte[20 << 20];
        using var buffer = new SnapshotBuffer();
        long before = GC.GetAllocatedBytesForCurrentThread();

        var writer = new MessagePackWriter(buffer);
        writer.Write(value);
        writer.Flush();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, value.Length * 11L / 10);
    }

    [Fact]
    public void What_a_failed_writer_has_left_is_followed_by_zeros_and_not_by_an_earlier_value()
    {
        using var buffer = new SnapshotBuffer();
        for (int value = 0; value < 20; value++)
        {
            buffer.GetSpan(100_000)[..100_000].Fill(1);
            buffer.Advance(100_000);
        }

        buffer.GetSpan(100_000)[..3].Fill(2);

        byte[] rest = buffer.AsUnfinishedSequence().Slice(buffer.Length).ToArray();
        Assert.Equal([2, 2, 2], rest[..3]);
        Assert.Equal(-1, rest.AsSpan(3).IndexOfAnyExcept((byte)0));
    }

    private static void WriteValues(IBufferWriter<byte> into, int valueBytes, bool isText)
    {
        var writer = new MessagePackWriter(into);
        for (int key = 0; key < (8 << 20) / valueBytes; key++)
        {
            writer.Write(key);
            if (isText)
                writer.Write(new string((char)('a' + (key % 26)), valueBytes));
            else
                writer.Write(Enumerable.Repeat((byte)key, valueBytes).ToArray());
        }

        writer.Flush();
    }
}
