namespace ReplicatedState.Runtime.Storage;

/// <summary>Writes a snapshot file, and syncs it in parts. One sync of a large file would hold up the log's syncs for seconds.</summary>
internal sealed class SnapshotOutput(IStorageFile file)
{
    /// <summary>The most bytes that a sync has to write, unless a single piece is larger.</summary>
    public const long UnsyncedBytesMax = 8 * 1024 * 1024;

    private long _unsyncedBytes;

    /// <inheritdoc cref="IStorageFile.Write"/>
    public void Write(long offset, ReadOnlySpan<byte> bytes)
    {
        if (_unsyncedBytes > 0 && _unsyncedBytes + bytes.Length > UnsyncedBytesMax)
        {
            (file is IEndsWithSync layered ? layered.Below : file).SyncData();
            _unsyncedBytes = 0;
        }

        file.Write(offset, bytes);
        _unsyncedBytes += bytes.Length;
    }
}
