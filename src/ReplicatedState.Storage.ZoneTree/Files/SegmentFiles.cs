using System.IO.Hashing;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.ZoneTree;

/// <summary>The files of merged segments. Each is written once, and gets a checksum in a file beside it.</summary>
/// <remarks>
/// ZoneTree doesn't check its indexes and lists of parts. A flipped bit in them hides entries, or overflows the stack. A file without a
/// checksum is from an earlier release, and is accepted.
/// </remarks>
internal sealed class SegmentFiles(IDisk disk)
{
    private const string Suffix = ".sum";

    public static bool Includes(string path) => Path.GetExtension(path) is ".multi" or ".z";

    /// <summary>
    /// After a crash in a merge, ZoneTree uses the same segment numbers again. It would append to the files that were left, and take a new
    /// part for an old list of parts.
    /// </summary>
    public IStorageFile Create(string path)
    {
        Delete(Path.Combine(Path.GetDirectoryName(path)!, Path.GetFileName(path).Split('.')[0] + ".multi"));
        Delete(path);
        return disk.Open(path, FileOpenMode.New);
    }

    public void Seal(string path) => disk.Replace(path + Suffix, ChecksumOf(path));

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public void Check(string path)
    {
        if (!disk.FileExists(path + Suffix))
            return;
        using IStorageFile file = disk.Open(path + Suffix, FileOpenMode.Existing);
        Span<byte> expected = stackalloc byte[sizeof(ulong)];
        if (!expected[..file.Read(0, expected)].SequenceEqual(ChecksumOf(path)))
            throw new InvalidDataException($"{path} doesn't fit its checksum");
    }

    public void Delete(string path)
    {
        foreach (string file in new[] { path + Suffix, path }.Where(disk.FileExists))
            disk.Delete(file);
    }

    private byte[] ChecksumOf(string path)
    {
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        var hash = new XxHash3();
        byte[] piece = new byte[Math.Min(file.Length, 64 * 1024)];
        for (long at = 0, end = file.Length; at < end; at += piece.Length)
            hash.Append(piece.AsSpan(0, file.Read(at, piece)));
        return hash.GetCurrentHash();
    }
}
