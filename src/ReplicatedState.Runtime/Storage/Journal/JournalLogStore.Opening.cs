using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

// The checks before any stored data is used. A refusal says what is wrong and what to do; nothing is repaired silently.
public sealed partial class JournalLogStore
{
    /// <summary>The largest size of a segment, because earlier releases read it in one piece.</summary>
    private const long SegmentBytesMax = 1024 * 1024 * 1024;

    private JournalLogStore(IDisk disk, string directory, JournalLogStoreOptions options)
    {
        _disk = disk;
        _directory = directory;
        _writer = new JournalWriter(disk, directory, options);
        _spares = new SpareSegments(disk, directory, options);
    }

    /// <summary>Opens the log in a directory, or creates it, and checks all of it.</summary>
    /// <param name="disk">The file system.</param>
    /// <param name="directory">An absolute path; the caller holds a lock on the data directory that it lies in.</param>
    /// <param name="options">Sizes; null for the defaults.</param>
    /// <exception cref="StorageFailedException">
    /// The directory is of another format, damaged or inconsistent, or the disk failed.
    /// </exception>
    /// <exception cref="ArgumentOutOfRangeException">The segment size is below 1 byte or above 1 GiB.</exception>
    public static JournalLogStore Open(IDisk disk, string directory, JournalLogStoreOptions? options = null)
    {
        options ??= new JournalLogStoreOptions();
        ArgumentOutOfRangeException.ThrowIfLessThan(options.SegmentBytes, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(options.SegmentBytes, SegmentBytesMax);
        directory = Path.GetFullPath(directory);

        // Recovery trusts that file, so it must not fall behind.
        if (disk.FileExists(Path.Combine(directory, NewestSegment.FileName)))
            options = options with { RecordsNewestSegment = true };
        var store = new JournalLogStore(disk, directory, options);
        try
        {
            store.Recover();
            return store;
        }
        catch (Exception error)
        {
            StorageFailedException refusal = store.Record(error);
            store.Dispose();
            throw refusal;
        }
    }

    private void Recover()
    {
        var files = new JournalFiles(_disk, _directory);
        var recovery = new JournalRecovery(_directory, files, _groups);
        try
        {
            recovery.Read();
        }
        finally
        {
            _segments.AddRange(recovery.Segments);
        }

        // On a full disk, the new segment needs their space.
        files.DeleteSparesBefore(recovery.Oldest);
        files.EmptyUnbegun();

        // Everything that the store returns from now on counts as durable: the node relies on it without writing it again. It isn't known
        // whether the last batch was synced, so that batch is written again.
        ulong number = _firstOfRun = files.Highest + 1;
        // The oldest segment may be the one that this new one replaces.
        ulong oldest = _segments.Find(segment => segment.Number >= recovery.Oldest)?.Number ?? number;
        BeginSegment(number, recovery.GoOn with { Oldest = oldest, Records = _groups.Count + recovery.LastBatchRecords });
        recovery.CopyLastBatch(_writer);
        foreach (JournalGroup log in _groups.Values)
        {
            if (log.Contradiction() is { } contradiction)
                throw JournalFiles.Refusal(_directory, $"group {log.Id}: {contradiction}");
        }

        Sync();
        RemoveLeftovers(files, oldest);
        _unusedEnd = recovery.LastBatchRecords == 0 ? _writer.Active.End : null;
    }

    /// <summary>Deletes segments that were being dropped when the power failed, and those whose start is incomplete.</summary>
    private void RemoveLeftovers(JournalFiles files, ulong oldest)
    {
        int dropped = _segments.FindIndex(segment => segment.Number >= oldest);
        HashSet<ulong> kept = [.. _segments.Skip(dropped).Select(segment => segment.Number)];
        foreach (JournalSegment segment in _segments.Take(dropped))
        {
            Invariant.Holds(segment.LiveBytes == 0, "no entry lives in a segment that was dropped");
            segment.Dispose();
        }

        _segments.RemoveRange(0, dropped);

        // Beside an empty journal, other segments may be those of the real one, which somebody has put back.
        IEnumerable<ulong> own = _groups.Count > 0 ? files.Numbers : files.Chain.Select(static link => link.Number);
        List<ulong> leftovers = [.. own.Where(number => !kept.Contains(number))];
        foreach (ulong number in leftovers)
            _disk.Delete(files.PathOf(number));
        if (leftovers.Count > 0)
            _disk.SyncDirectory(_directory);
    }
}
