using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>The files of merged segments. Each is written once, and gets a checksum in a file beside it when it is synced.</summary>
/// <remarks>
/// ZoneTree doesn't check its indexes and lists of parts. A flipped bit in them hides entries, or overflows the stack. A file without a
/// checksum is from an earlier release, and is accepted.
/// </remarks>
internal sealed class SegmentFiles(IDisk disk)
{
    /// <summary>ZoneTree uses two files of each part. The host's check of the process's limit leaves room for these.</summary>
    public const int OpenFilesMax = 192;

    private const string Suffix = ".sum";
    private readonly OpenFileLimit _open = new(OpenFilesMax);

    public static bool Includes(string path) => Path.GetExtension(path) is ".multi" or ".z";

    /// <summary>
    /// After a crash in a merge, ZoneTree uses the same segment numbers again. It would append to the files that were left, and take a new
    /// part for an old list of parts.
    /// </summary>
    public IStorageFile Create(string path)
    {
        Delete(Path.Combine(Path.GetDirectoryName(path)!, Path.GetFileName(path).Split('.')[0] + ".multi"));
        Delete(path);
        return new HashedFile(new ClosableFile(disk, _open, path, FileOpenMode.New), checksum => WriteChecksum(path, checksum));
    }

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public IStorageFile Open(string path)
    {
        Check(path);
        return new ClosableFile(disk, _open, path, FileOpenMode.Existing);
    }

    public void Delete(string path)
    {
        foreach (string file in new[] { path + Suffix, path }.Where(disk.FileExists))
            disk.Delete(file);
    }

    private void Check(string path)
    {
        if (!disk.FileExists(path + Suffix))
            return;
        using IStorageFile file = disk.Open(path + Suffix, FileOpenMode.Existing);
        using var content = new HashedFile(disk.Open(path, FileOpenMode.Existing));
        Span<byte> expected = stackalloc byte[sizeof(ulong)];
        if (!expected[..file.Read(0, expected)].SequenceEqual(content.Checksum()))
            throw new InvalidDataException($"{path} doesn't fit its checksum");
    }

    /// <summary>A torn checksum does no harm: ZoneTree uses a new segment only after this call and a sync of the directory.</summary>
    private void WriteChecksum(string path, byte[] checksum)
    {
        using IStorageFile file = disk.Open(path + Suffix, FileOpenMode.ExistingOrNew);
        file.Write(0, checksum);
        file.SyncData();
    }
}
