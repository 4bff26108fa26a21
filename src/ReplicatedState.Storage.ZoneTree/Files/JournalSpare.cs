using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>
/// The next file of the journal and its tail, created and synced before ZoneTree needs them. Starting a new file then takes only a rename,
/// without a sync that delays other writes.
/// </summary>
/// <remarks>
/// A file gets its final name only when it is complete. ZoneTree would create an empty file and write its first bytes without a sync. If a
/// power failure damaged these bytes, that would look like damage to durable data. The bytes are those of ZoneTree 2.1.3, which a test
/// compares: one byte for "framed blocks without compression", and the descriptor at the end of a tail.
/// </remarks>
internal sealed class JournalSpare(IDisk disk, string directory, int zeroFillBytes, int blockBytes)
{
    private const byte FramedBlocksWithoutCompression = 0x84;
    private const int SectorBytes = 512;
    private const int CheckpointBytes = 2 * SectorBytes;
    private readonly string _file = Path.Combine(directory, "spare.file");
    private readonly string _tail = Path.Combine(directory, "spare.tail");
    private bool _fileReady;
    private bool _tailReady;

    /// <summary>"ZWALTAIL", version 1, and a checksum.</summary>
    public static ReadOnlySpan<byte> TailDescriptor => [0x5A, 0x57, 0x41, 0x4C, 0x54, 0x41, 0x49, 0x4C, 1, 0, 0, 0, 0xED, 0x48, 0x60, 0xB9];

    /// <summary>Whether ZoneTree has recorded a sync in a tail: a new one has zeros there.</summary>
    public static bool RecordsSync(ReadOnlySpan<byte> tail) =>
        tail.Length >= CheckpointBytes && tail[^CheckpointBytes..^TailDescriptor.Length].ContainsAnyExcept((byte)0);

    /// <summary>Creates the missing files. Returns false if none was missing.</summary>
    public bool Prepare()
    {
        if (_fileReady && _tailReady)
            return false;
        PrepareFile();
        PrepareTail();
        return true;
    }

    public void TakeFile(string path)
    {
        PrepareFile();
        disk.Rename(_file, path);
        _fileReady = false;
    }

    public void TakeTail(string path)
    {
        PrepareTail();
        disk.Rename(_tail, path);
        _tailReady = false;
    }

    private void PrepareFile()
    {
        if (_fileReady)
            return;
        byte[] content = new byte[zeroFillBytes];
        content[0] = FramedBlocksWithoutCompression;
        content[1] = JournalFileStream.Marker;
        Write(_file, content);
        _fileReady = true;
    }

    private void PrepareTail()
    {
        if (_tailReady)
            return;
        const int headerBytes = 8;
        byte[] content = new byte[(headerBytes + blockBytes + SectorBytes - 1) / SectorBytes * SectorBytes + CheckpointBytes];
        TailDescriptor.CopyTo(content.AsSpan(content.Length - TailDescriptor.Length));
        Write(_tail, content);
        _tailReady = true;
    }

    /// <summary>
    /// Writes a file from its start. A file that an earlier process left under this name may be incomplete, so it isn't reused.
    /// </summary>
    private void Write(string path, byte[] content)
    {
        using IStorageFile file = disk.Open(path, FileOpenMode.ExistingOrNew);
        file.SetLength(0);
        file.Write(0, content);
        file.SyncData();
    }
}
