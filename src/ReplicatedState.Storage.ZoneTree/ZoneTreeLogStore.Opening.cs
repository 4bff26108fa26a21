using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ZoneTree;
using ZoneTree.Comparers;
using ZoneTree.Core;
using ZoneTree.Options;
using ZoneTree.Serializers;

namespace ReplicatedState.Storage.ZoneTree;

// These checks run before the store uses any data. An error message says what is wrong and what to do; no damage is repaired silently.
public sealed partial class ZoneTreeLogStore
{
    private ZoneTreeLogStore(IDisk disk, string directory, ZoneTreeLogStoreOptions options, StoreLogger logger, StoreFailure failure)
    {
        _directory = directory;
        _options = options;
        _failure = failure;
        _prefixes = new Prefixes();
        _disk = disk;
        _files = new DiskFileStreamProvider(disk, directory, failure, options);
        _parts = new MergedParts(_files);
        _files.RewriteJournal();
        ZoneTreeFactory<long, byte[]> factory = new ZoneTreeFactory<long, byte[]>(_files)
            .SetLogger(logger)
            .SetComparer(new Int64ComparerAscending())
            .SetKeySerializer(new LogKeySerializer())
            .SetValueSerializer(new BytesSerializer())
            .SetIsDeletedDelegate(IsDeleted)
            .SetIsRangeDeletedDelegate(_prefixes.IsRangeDeleted)
            .SetMarkValueDeletedDelegate((ref byte[] value) => value = LogRecord.Deleted)
            .SetDataDirectory(directory)
            .Configure(tree => Configure(tree, options))
            .Configure(tree => tree.MergeFilterFactory = _ => _cutter);
        _tree = factory.OpenOrCreate();
        _readBuffers = new ReadBuffers(_tree.Maintenance, options.SegmentBytes);
        _merged = factory.Options.DiskSegmentOptions;
        _tree.Maintenance.OnMergeOperationEnded += OnMergeEnded;
    }

    /// <summary>Opens the log in a directory, or creates it, and checks all entries.</summary>
    /// <param name="disk">The file system.</param>
    /// <param name="directory">The directory. The caller holds a lock on the data directory that contains it.</param>
    /// <param name="options">The sizes; null for the defaults.</param>
    /// <param name="logger">Receives warnings about torn ends that the recovery removed. They are normal after a crash.</param>
    /// <exception cref="StorageFailedException">
    /// The directory has another format, is damaged or inconsistent, or the disk failed.
    /// </exception>
    public static ZoneTreeLogStore Open(IDisk disk, string directory, ZoneTreeLogStoreOptions? options = null, ILogger? logger = null)
    {
        string full = Path.GetFullPath(directory);
        var failure = new StoreFailure();
        ZoneTreeLogStore? store = null;
        try
        {
            DirectoryFormat.Ensure(disk, full);
            store = new ZoneTreeLogStore(
                disk, full, options ?? new ZoneTreeLogStoreOptions(), new StoreLogger(failure, logger ?? NullLogger.Instance), failure);
            failure.ThrowIfFailed();
            store._parts.Read(store._tree.Maintenance.DiskSegment);
            store.LoadRows();
            foreach (GroupLog log in store._groups.Values)
                store.CheckEntries(log);

            // From now on, the node relies on this data without writing it again, so it must be durable. A part of it may exist only in the
            // mapped tail, or in the operating system's cache if the last process was killed.
            store.Sync();

            // An empty store has never merged. Segments beside it are those of the real one, which somebody has put back.
            if (!store._groups.IsEmpty)
                store._files.DeleteSegmentsExcept(MergedParts.FilesOf(store._tree.Maintenance.DiskSegment));

            // The last process may have ended between a compaction and its merge.
            long liveBytes = store._segmentBytes; // the check has counted the merged rows too
            store._segmentBytes = store.CountReplayedRows();
            store._compactedSinceMerge = Math.Max(store._parts.Bytes, store._segmentBytes) > 2 * liveBytes;
            if (store._options.MergeOnOpen)
                store.MergeAll();
            return store;
        }
        catch (Exception error)
        {
            StorageFailedException refusal = error as StorageFailedException ?? (failure.HasFailed || IsOfTheProcess(error)
                ? failure.Record(error)
                : Refusal(full, JournalDamage.Find(disk, full) ?? error.Message, error));
            failure.Record(refusal);
            store?.Dispose();
            throw refusal;
        }
    }

    private static void Configure(ZoneTreeOptions<long, byte[]> tree, ZoneTreeLogStoreOptions options)
    {
        // Segments are frozen at a size in bytes instead of a number of rows. They are merged into a single disk segment, because ZoneTree
        // keeps deleted rows as long as there is an older segment.
        tree.AllowUnsafeOptionValues = true;
        tree.MutableSegmentMaxItemCount = int.MaxValue;
        tree.MutableSegmentBloomFilterBitsPerItem = 0;
        tree.DiskSegmentMaxItemCount = int.MaxValue;
        tree.WriteAheadLogOptions.WriteAheadLogMode = WriteAheadLogMode.Shared;
        tree.WriteAheadLogOptions.CompressionMethod = CompressionMethod.None;
        tree.WriteAheadLogOptions.CompressionLevel = 0;
        tree.WriteAheadLogOptions.CompressionBlockSize = options.BlockBytes;
        tree.WriteAheadLogOptions.SharedModeOptions.MaximumChunkSize = options.JournalFileBytes;
        // This job would sync on its own thread.
        tree.WriteAheadLogOptions.SyncCompressedModeOptions.EnableTailWriterJob = false;
        tree.DiskSegmentOptions.CompressionMethod = CompressionMethod.None;
        tree.DiskSegmentOptions.CompressionLevel = 0;
        tree.DiskSegmentOptions.CompressionBlockSize = PartBudget.BlockBytesMin;
        // These caches count values, not bytes, and an entry is seldom read twice.
        tree.DiskSegmentOptions.ValueCacheSize = 0;
        tree.DiskSegmentOptions.MaterializedEntryCacheSize = 0;
        // So does the read-ahead. With one value, a reader in sequence still needs no search.
        tree.DiskSegmentOptions.SearchHintPrefetchSize = 1;
    }

    /// <summary>
    /// Notes which logs have rows in memory, and returns their bytes. Compacted rows count too: without those, short runs would never fill
    /// a segment, and so never free any.
    /// </summary>
    private long CountReplayedRows()
    {
        long bytes = 0;
        var slots = new HashSet<int>();
        using IZoneTreeIterator<long, byte[]> rows =
            ((ZoneTree<long, byte[]>)_tree).CreateInMemorySegmentsIterator(autoRefresh: false, includeDeletedRecords: true);
        while (rows.Next())
        {
            bytes += rows.CurrentValue.Length + RowOverheadBytes;
            slots.Add(LogKey.SlotOf(rows.CurrentKey));
        }

        foreach (GroupLog log in _groups.Values)
            log.HasUnmergedRows = slots.Contains(log.Slot);
        return bytes;
    }

    /// <summary>Reads the store's own rows: the groups, and where their logs begin.</summary>
    private void LoadRows()
    {
        var slots = new Dictionary<int, GroupLog>();
        var rows = new List<(int Slot, RecordType Row, byte[] Record)>();
        using (IZoneTreeIterator<long, byte[]> iterator = _tree.CreateIterator(IteratorType.NoRefresh, false, false))
        {
            while (iterator.Next() && iterator.CurrentKey < LogKey.FirstEntry)
            {
                (int slot, RecordType row) = LogKey.RowOf(iterator.CurrentKey);
                if (!LogRecord.TryRead(iterator.CurrentKey, iterator.CurrentValue, row, out string? damage))
                    throw Refusal(_directory, $"the row {row} of slot {slot} is damaged: {damage}", null);
                if (row == RecordType.Slot)
                    slots.Add(slot, new GroupLog(LogRecord.ToSlot(iterator.CurrentValue), slot));
                else
                    rows.Add((slot, row, iterator.CurrentValue));
            }
        }

        foreach ((int slot, RecordType row, byte[] record) in rows)
        {
            if (!slots.TryGetValue(slot, out GroupLog? log))
                throw Refusal(_directory, $"there is a row {row} of slot {slot}, which belongs to no group", null);
            if (row == RecordType.HardState)
                log.HardState = LogRecord.ToHardState(record);
            else
                (log.Base, log.Snapshot) = LogRecord.ToAnchor(record);
        }

        foreach (GroupLog log in slots.Values)
        {
            _prefixes.Publish(log.Slot, log.Base.Index + 1);
            log.LastIndex = log.Base.Index;
            if (!_groups.TryAdd(log.Group, log))
                throw Refusal(_directory, $"group {log.Group} has two slots", null);
            _slotsUsed = Math.Max(_slotsUsed, log.Slot);
        }
    }

    /// <summary>
    /// Reads and checks every entry of a group. The entries must be contiguous from the base on and reach at least the snapshot. Their
    /// terms must never decrease, nor exceed the term of the hard state.
    /// </summary>
    private void CheckEntries(GroupLog log)
    {
        ulong term = log.Base.Term;
        long end = LogKey.Entry(log.Slot, LogKey.IndexMax);
        using IZoneTreeIterator<long, byte[]> iterator = _tree.CreateIterator(IteratorType.NoRefresh, false, false, _parts.ReadAheadRows);
        iterator.Seek(LogKey.Entry(log.Slot, log.Base.Index + 1));
        while (iterator.Next() && iterator.CurrentKey <= end)
        {
            ulong index = LogKey.IndexOf(iterator.CurrentKey);
            if (index != log.LastIndex + 1)
                throw Contradiction(log, $"entry {index} follows entry {log.LastIndex}");
            if (!LogRecord.TryRead(iterator.CurrentKey, iterator.CurrentValue, RecordType.Entry, out string? damage))
                throw Contradiction(log, $"entry {index} is damaged: {damage}");
            ulong entryTerm = LogRecord.Term(iterator.CurrentValue);
            if (entryTerm < term)
                throw Contradiction(log, $"entry {index} is of term {entryTerm}, after one of term {term}");
            term = entryTerm;
            log.OnAppended(index, iterator.CurrentValue.Length + RowOverheadBytes);
            CountRow(iterator.CurrentValue);
            _readBuffers.OnRead(iterator.CurrentValue.Length);
        }

        if (log.HardState.Term < term)
            throw Contradiction(log, $"the log ends in term {term}, and the hard state says term {log.HardState.Term}");
        if (log.LastIndex < log.Snapshot.Index)
            throw Contradiction(log, $"the log ends at {log.LastIndex}, and the snapshot covers {log.Snapshot.Index}");
        if (log.Snapshot.Index < log.Base.Index)
            throw Contradiction(log, $"the log begins above {log.Base.Index}, and the snapshot covers only {log.Snapshot.Index}");
    }

    private StorageFailedException Contradiction(GroupLog log, string what) =>
        Refusal(_directory, string.Create(CultureInfo.InvariantCulture, $"group {log.Group} (slot {log.Slot}): {what}"), null);

    private static StorageFailedException Refusal(string directory, string what, Exception? inner) =>
        new(Advice.ForDamagedLog(directory, what), inner);

    /// <summary>A lack of memory, or a wrong assembly, says nothing about the log.</summary>
    private static bool IsOfTheProcess(Exception error) => error.GetBaseException() is OutOfMemoryException
        or TypeLoadException or MissingMemberException or FileLoadException or BadImageFormatException;
}
