using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Runtime.Space;

/// <summary>
/// A file that reserves space on the device. When space gets low, it is deleted to make room for the writes that a node still needs: votes,
/// snapshots, and the compaction of the log.
/// </summary>
/// <remarks>
/// The file is filled with random bytes, which no file system can compress or omit: setting its length would reserve nothing. It grows in
/// steps, each of them synced, so that it delays the syncs of the log only slightly. Its content has no meaning. A crash can leave it
/// shorter.
/// </remarks>
internal sealed class SpaceReserve(IDisk disk, IEntropy entropy, string path)
{
    /// <summary>How much the file grows in one step, in bytes.</summary>
    public const int StepBytes = 4 * 1024 * 1024;

    private const int WriteBytes = 256 * 1024;
    private const int TrialBytes = 1024 * 1024;
    private long? _bytes;

    /// <summary>The size of the file in bytes.</summary>
    public long Bytes => _bytes ??= Measure();

    /// <summary>
    /// Deletes the reserve at a start where space is low, before anything else is written. So a node that stopped because of a full device
    /// can start again.
    /// </summary>
    /// <returns>Null, or the error of the device where it has no room although it reports free space, as with a quota.</returns>
    public static string? GiveUpWhereLow(DataDirectory directory, StorageOptions options, IEntropy entropy)
    {
        SpaceMarks marks = SpaceMarks.Of(options, directory.Disk.TotalBytes(directory.Path));
        var reserve = new SpaceReserve(directory.Disk, entropy, directory.ReservePath);
        try
        {
            if (directory.Disk.FreeBytes(directory.Path) < marks.LowBytes)
                reserve.GiveUp();
            else if (marks.ReserveBytes > 0)
                reserve.TryWriting(marks.ReserveBytes);
            return null;
        }
        catch (StorageFailedException refusal) when (refusal.IsOutOfSpace)
        {
            reserve.GiveUp();
            return refusal.Message;
        }
    }

    /// <summary>Grows the file by one step towards a size, or truncates it to that size.</summary>
    /// <exception cref="StorageFailedException">A write or the sync failed.</exception>
    public void Approach(long sizeBytes)
    {
        if (Bytes == sizeBytes)
            return;
        if (sizeBytes == 0)
        {
            GiveUp();
            return;
        }

        if (Bytes < sizeBytes)
        {
            Grow(Math.Min(sizeBytes, Bytes + StepBytes));
            return;
        }

        using IStorageFile file = disk.Open(path, FileOpenMode.ExistingOrNew);
        file.SetLength(sizeBytes);
        _bytes = sizeBytes;
    }

    /// <summary>Deletes the file. Returns the number of bytes that this freed.</summary>
    public long GiveUp()
    {
        long freed = Bytes;
        if (disk.FileExists(path))
        {
            disk.Delete(path);
            disk.SyncDirectory(Path.GetDirectoryName(path)!);
        }

        _bytes = 0;
        return freed;
    }

    /// <summary>Only a write shows a quota. What exceeds the size is cut off, because a refused start may be repeated for days.</summary>
    private void TryWriting(long sizeBytes)
    {
        Grow(Bytes + Math.Min(TrialBytes, sizeBytes));
        Approach(Math.Min(Bytes, sizeBytes));
    }

    private void Grow(long until)
    {
        using IStorageFile file = disk.Open(path, FileOpenMode.ExistingOrNew);
        byte[] piece = new byte[WriteBytes];
        for (long at = Bytes; at < until;)
        {
            Span<byte> next = piece.AsSpan(0, (int)Math.Min(piece.Length, until - at));
            entropy.Fill(next);
            file.Write(at, next);
            at += next.Length;
            _bytes = at;
        }

        file.SyncData();
    }

    private long Measure()
    {
        if (!disk.FileExists(path))
            return 0;
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        return file.Length;
    }
}
