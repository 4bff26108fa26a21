using System.Buffers;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Transport.Tests.Hosts;

/// <summary>Makes frames.</summary>
internal static class Frame
{
    public static FrameBuffer Of(ReadOnlySpan<byte> bytes)
    {
        FrameBuffer frame = FrameBuffer.Rent();
        frame.Write(bytes);
        return frame;
    }

    /// <summary>Bytes that depend on their position and on the frame's number, so that a mix-up is detected.</summary>
    public static byte[] Content(int number, int size)
    {
        byte[] bytes = new byte[size];
        for (int i = 0; i < size; i++)
            bytes[i] = (byte)((i * 31) + (i >> 8) + number);
        return bytes;
    }

    /// <summary>Compares as spans: xUnit takes seconds for nested collections of megabytes.</summary>
    public static void AssertContents(int[] sizes, IEnumerable<byte[]> frames)
    {
        Assert.Equal(sizes, frames.Select(static frame => frame.Length));
        foreach ((int number, byte[] frame) in frames.Index())
            Assert.Equal(frame.Length, frame.AsSpan().CommonPrefixLength(Content(number, frame.Length)));
    }
}
