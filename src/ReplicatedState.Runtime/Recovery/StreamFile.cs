using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>A stream that can seek, as a file. Its owner closes it. Used by one thread at a time.</summary>
internal sealed class StreamFile(Stream stream, string path) : ReadOnlyFile(path)
{
    public override long Length => stream.Length;

    public override int Read(long offset, Span<byte> into)
    {
        stream.Position = offset;
        return stream.ReadAtLeast(into, into.Length, throwOnEndOfStream: false);
    }
}
