namespace ReplicatedState.Runtime.Storage;

/// <summary>Reads files that may be larger than the memory.</summary>
internal static class FilePieces
{
    /// <summary>All bytes of a file, in order. A piece is valid until the next one is read.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> Pieces(this IStorageFile file)
    {
        byte[] buffer = new byte[Math.Min(file.Length, 256 * 1024)];
        for (long offset = 0; file.Read(offset, buffer) is var read and > 0; offset += read)
            yield return buffer.AsMemory(0, read);
    }
}
