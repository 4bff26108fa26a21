using System.Globalization;

namespace ReplicatedState.Runtime.Storage;

/// <summary>The segments in a directory, and those of them that make up the journal.</summary>
internal sealed class JournalFiles
{
    private readonly IDisk _disk;
    private readonly string _directory;
    private readonly SortedDictionary<ulong, SegmentStart?> _starts = [];

    /// <exception cref="StorageFailedException">Something else wrote the directory, or it is damaged.</exception>
    public JournalFiles(IDisk disk, string directory)
    {
        _disk = disk;
        _directory = directory;
        disk.CreateDirectory(directory);
        if (disk.ListDirectories(directory).FirstOrDefault(static name => name != "lost+found") is { } stray)
            throw Foreign(stray);
        foreach (string name in disk.ListFiles(directory))
        {
            if (name.StartsWith(NewestSegment.FileName, StringComparison.Ordinal)
                || name == LogStoreType.PlaceholderFile
                || LogOwner.IsFile(name))
                continue;
            if (!JournalSegment.TryParseName(name, out ulong number))
                throw Foreign(name);
            using IStorageFile file = Open(number);
            _starts.Add(number, SegmentStart.TryRead(new SegmentReader(file, number), out SegmentStart start) ? start : null);
        }

        ulong newest = NewestSegment.Read(disk, directory);
        FindChain(isNewestRecorded: newest > 0);
        if (newest > Chain.LastOrDefault().Number)
            throw Refusal(directory, $"{PathOf(newest)} is missing or its start is damaged, although the segment was synced");
    }

    /// <summary>The segments of the journal in their order, each with its start.</summary>
    public List<(ulong Number, SegmentStart Start)> Chain { get; } = [];

    /// <summary>The highest segment number that was ever used here, as far as the directory shows.</summary>
    public ulong Highest => _starts.Keys.LastOrDefault();

    public IEnumerable<ulong> Numbers => _starts.Keys;

    /// <summary>Deletes the files before a segment that have no start.</summary>
    public void DeleteSparesBefore(ulong oldest)
    {
        // The highest number stays in the directory, so that it is never used again.
        ulong[] spares = [.. Numbers.Where(number => number < Math.Min(oldest, Highest) && _starts[number] is null)];
        foreach (ulong number in spares)
        {
            _disk.Delete(PathOf(number));
            _starts.Remove(number);
        }
    }

    /// <summary>Empties the segments that earlier runs failed to begin. Their names stay, so that no number is used again.</summary>
    public void EmptyUnbegun()
    {
        foreach (ulong number in Numbers.Where(number => number > Chain.LastOrDefault().Number))
        {
            using IStorageFile file = Open(number);
            file.SetLength(0);
        }
    }

    public string PathOf(ulong number) => Path.Combine(_directory, JournalSegment.NameOf(number));

    public IStorageFile Open(ulong number) => _disk.Open(PathOf(number), FileOpenMode.Existing);

    public StorageFailedException Damaged(ulong number, long offset, string what) => Refusal(
        _directory, string.Create(CultureInfo.InvariantCulture, $"{PathOf(number)} at offset {offset}: {what}"));

    public static StorageFailedException Refusal(string directory, string what) => new(Advice.ForDamagedLog(directory, what));

    /// <summary>
    /// Follows the chain backwards from the newest segment with a complete start. Newer segments, whose start isn't complete, are the torn
    /// end of the journal, unless something was synced in them. Without a record of the newest segment, only a batch shows that.
    /// </summary>
    private void FindChain(bool isNewestRecorded)
    {
        ulong next = 0;
        foreach ((ulong number, SegmentStart? start) in _starts.Reverse())
        {
            if (start is not null)
            {
                next = number;
                break;
            }

            if (isNewestRecorded)
                continue;
            using IStorageFile file = Open(number);
            if (new SegmentReader(file, number).FindBatch(0, salt: 0) is var batch and >= 0)
                throw Damaged(number, 0, $"the segment's start isn't whole, although a batch at offset {batch} follows it");
        }

        while (next != 0 && _starts.TryGetValue(next, out SegmentStart? start) && start is { } whole)
        {
            Chain.Insert(0, (next, whole));
            next = whole.Previous;
        }
    }

    private StorageFailedException Foreign(string name) => new(
        $"The log directory {_directory} was not written by this store: it holds {name}. "
        + "Move that away if it is no part of the log. Otherwise start the version that wrote it, or replace the member.");
}
