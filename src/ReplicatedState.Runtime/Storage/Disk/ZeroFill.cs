namespace ReplicatedState.Runtime.Storage;

/// <summary>Writes the zeros that a log later overwrites.</summary>
internal static class ZeroFill
{
    /// <summary>
    /// Linux caches a write in folios as large as the write, and each later write and sync walks all blocks of its folio. So the writes
    /// are small.
    /// </summary>
    private static readonly byte[] Zeros = new byte[32 * 1024];

    /// <summary>Writes zeros from one offset up to another.</summary>
    public static void WriteZeros(this IStorageFile file, long from, long to)
    {
        for (long at = from; at < to; at += Zeros.Length)
            file.Write(at, Zeros.AsSpan(0, (int)Math.Min(Zeros.Length, to - at)));
    }
}
