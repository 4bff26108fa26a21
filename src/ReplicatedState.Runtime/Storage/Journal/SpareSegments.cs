namespace ReplicatedState.Runtime.Storage;

/// <summary>Keeps the files of dropped segments for later ones, which then need neither zeros nor new blocks of the file system.</summary>
/// <remarks>
/// A spare keeps its name and loses its start, so the next start of the store deletes it as a leftover. Its old records aren't valid in the
/// new segment, because checksums cover the segment's number. Its old commands can't pose as a batch: see <see cref="SegmentStart.Salt"/>.
/// </remarks>
internal sealed class SpareSegments(IDisk disk, string directory, JournalLogStoreOptions options)
{
    /// <summary>With a small state, a node takes a snapshot after at most two segments of log.</summary>
    private const int CountMax = 2;

    private readonly Queue<string> _paths = new();

    /// <summary>On a full disk, an operator expects a compaction to free all that it can.</summary>
    private bool HasRoom => disk.FreeBytes(directory) >= Math.Max(16 * options.SegmentBytes, disk.TotalBytes(directory) / 10);

    /// <summary>Closes a segment that the journal doesn't need, and keeps or deletes its file.</summary>
    public void Drop(JournalSegment segment, bool isOfThisRun)
    {
        // The salt is lost with a damaged start, so only the record of the newest segment shows that a reused file was synced.
        bool keeps = options.RecordsNewestSegment && isOfThisRun && _paths.Count < CountMax && HasRoom;
        string path = segment.File.Path;
        if (keeps)
        {
            // A segment with a start counts as damaged if it is cut. The cut ensures that no old command outlasts a whole use.
            segment.File.WriteZeros(0, JournalRecord.HeaderBytes);
            segment.File.SyncData();
            segment.File.SetLength(options.SegmentBytes);
        }

        segment.Dispose();
        if (keeps)
            _paths.Enqueue(path);
        else
            disk.Delete(path);
    }

    /// <summary>Deletes the spares if the disk has filled; false if there was nothing to do.</summary>
    public bool DeleteIfTight()
    {
        if (_paths.Count == 0 || HasRoom)
            return false;
        while (_paths.TryDequeue(out string? spare))
            disk.Delete(spare);
        disk.SyncDirectory(directory);
        return true;
    }

    /// <summary>Opens the file of a new segment: a spare, or else an empty one. The caller syncs the directory.</summary>
    public JournalSegment Create(ulong number)
    {
        string path = Path.Combine(directory, JournalSegment.NameOf(number));
        if (!_paths.TryDequeue(out string? spare))
            return new JournalSegment(number, disk.Open(path, FileOpenMode.New));
        disk.Rename(spare, path);
        return new JournalSegment(number, disk.Open(path, FileOpenMode.Existing));
    }
}
