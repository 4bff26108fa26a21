using System.Runtime.CompilerServices;
using ReplicatedState.Runtime.Storage;
using ZoneTree;
using ZoneTree.Core;
using ZoneTree.Options;

namespace ReplicatedState.Storage.ZoneTree;

// Segments are frozen at a size in bytes. They are merged after a compaction, when most of their rows are deleted. This takes a fifth of
// the work of ZoneTree's own maintainer, and happens only at times that the store chooses.
public sealed partial class ZoneTreeLogStore
{
    /// <summary>The store is quiet if less than this part of a segment is written between two trims.</summary>
    private const int QuietDivisor = 64;

    private readonly IDisk _disk;
    private readonly DiskSegmentOptions _merged;
    private readonly MergedParts _parts;
    private int _frozenOwnRows;
    private long _segmentBytes;
    private long _frozenBytes;
    private long _mergingBytes;
    private long _bytesSinceTrim;
    private bool _mergesAtRest;
    private bool _compactedSinceMerge;
    private long _postponedBytes;
    private Thread? _merge;
    private WritePace? _pace;
    private volatile PartCutter? _cutter;
    private MergeResult _mergeResult;

    /// <inheritdoc/>
    /// <remarks>Doesn't wait for a merge that runs on its own thread.</remarks>
    public bool Maintain()
    {
        ThrowIfUnusable();
        bool worked;
        try
        {
            worked = EndMerge() | _files.PrepareSpare();
            if (_segmentBytes >= _options.SegmentBytes || IsCleanUpDue)
            {
                Freeze();
                worked = true;
            }

            // A merge skips only entries whose compaction is durable. At rest, or without storage.sync_writes, no other sync comes.
            if (_unpublished.Count > 0 && (_merge is not null || IsMergeDue))
                Sync();
            if (_merge is null && IsMergeDue)
            {
                BeginMerge();
                worked = true;
            }
        }
        catch (Exception error)
        {
            throw _failure.Record(error);
        }

        ThrowIfUnusable();
        return worked;
    }

    /// <inheritdoc/>
    /// <remarks>Frozen segments wait in memory for a compaction. If hardly anything is written, that may be far away.</remarks>
    public bool TrimMemory()
    {
        ThrowIfUnusable();
        _readBuffers.Release();
        bool isQuiet = _bytesSinceTrim < _options.SegmentBytes / QuietDivisor;
        _bytesSinceTrim = 0;
        _compactedSinceMerge |= isQuiet && _postponedBytes > 0;
        _mergesAtRest = isQuiet && _frozenBytes > 0 && HasRoomForMerge();
        return _merge is not null || IsMergeDue || IsCleanUpDue;
    }

    /// <inheritdoc/>
    void ILogStore.OnSpaceLow() => _compactedSinceMerge |= _postponedBytes > 0;

    private bool IsMergeDue => _frozenBytes > 0 && (_compactedSinceMerge || _mergesAtRest || _frozenBytes >= _options.FrozenBytesMax);

    /// <summary>
    /// Only a merge frees a disk segment or a journal file. It needs a frozen segment: at rest none fills up, and a very large one may not
    /// fit on the disk.
    /// </summary>
    private bool IsCleanUpDue => _compactedSinceMerge && _frozenBytes == 0 && _segmentBytes > 0
        && Math.Max(_parts.Bytes, _segmentBytes) >= Math.Min(_options.SegmentBytes, _options.JournalFileBytes);

    /// <summary>A merge at rest frees only memory. If it filled the disk, it would stop a node that could still answer queries.</summary>
    private bool HasRoomForMerge()
    {
        try
        {
            return _disk.FreeBytes(_directory) >= 2 * _frozenBytes; // it may also rewrite parts that are on the disk
        }
        catch (StorageFailedException)
        {
            return true; // some file systems don't report their space
        }
    }

    /// <summary>A merge may write the remaining entries of the log again, so it has to free at least as many.</summary>
    private void OnCompacted(GroupLog log)
    {
        if (log.CompactedEntries >= log.LastIndex - log.Base.Index)
            RequestMerge(log, log.CompactedEntries);
    }

    /// <summary>A merge also makes a part for each other log with new entries. It waits until it frees as much, or writes pause.</summary>
    private void RequestMerge(GroupLog log, ulong freedEntries)
    {
        _postponedBytes += (long)(freedEntries * log.RowBytes);
        log.CompactedEntries = 0;
        int newParts = _groups.Values.Count(other => other.HasUnmergedRows && other != log);
        long mergeBytes = _options.FrozenBytesMax;
        _compactedSinceMerge |= _postponedBytes >= Math.Min(2 * newParts * PartBudget.PartBytesMin(mergeBytes), mergeBytes);
    }

    /// <summary>
    /// Starts a new writable segment. ZoneTree then prepares the next one on a pool thread, which includes syncs. The store waits for that,
    /// so that no work of its own runs between two calls.
    /// </summary>
    private void Freeze()
    {
        _tree.Maintenance.MoveMutableSegmentForward();
        Internals<long, byte[]>.WaitForNextMutableSegment((ZoneTree<long, byte[]>)_tree);
        _failure.ThrowIfFailed();
        _mergesAtRest = false;
        _frozenBytes += _segmentBytes;
        _segmentBytes = 0;
        _frozenOwnRows = 0;
        foreach (GroupLog log in _groups.Values)
        {
            log.OnFrozen();
            _frozenOwnRows += log.OwnRows;
        }
    }

    /// <summary>Writes that outrun a merge stay in memory. So entries are slowed down, and all writes wait at the limit.</summary>
    private void WaitForMerge(bool hasEntries)
    {
        long frozenAhead = _frozenBytes - _mergingBytes;
        if (frozenAhead >= _options.FrozenBytesMax)
            _merge?.Join();
        else if (hasEntries)
            _pace?.Wait(frozenAhead + _segmentBytes);
    }

    private void BeginMerge(bool freesAll = false)
    {
        (_compactedSinceMerge, _postponedBytes) = (false, 0);
        _mergingBytes = _frozenBytes;
        var rows = new LiveRows(_frozenOwnRows, _groups.Values);
        var plan = new MergePlan(rows, _parts.All, _options.FrozenBytesMax, freesAll);
        PartCutter cutter = _cutter = new PartCutter(rows, plan, _merged, _readBuffers.OnRead);
        foreach (GroupLog log in _groups.Values)
        {
            log.CompactedEntries = 0;
            log.HasUnmergedRows &= log.LastIndex > log.FrozenThrough;
        }

        _mergeResult = MergeResult.FAILURE;
        _merge = _tree.Maintenance.StartMergeOperation();
        _pace = _merge is null ? null : new WritePace(_options.FrozenBytesMax, () => cutter.Progress, _merge.Join, TimeProvider.System);
        if (!_options.MergeOnOwnThread)
        {
            _merge?.Join();
            EndMerge();
        }
    }

    /// <summary>
    /// ZoneTree rewrites a part whose first row is deleted. So the first row of a kept part counts as live, even if it is compacted. Nobody
    /// reads below the base of a log.
    /// </summary>
    private bool IsDeleted(in long key, in byte[] value) =>
        value.Length == 0 || (_prefixes.IsBelow(key) && _cutter?.CanSkipPart(key) != true);

    /// <summary>Merges all segments into one on disk, and waits for the result.</summary>
    private void MergeAll()
    {
        try
        {
            // ZoneTree merges nothing without a new row, and the last merge may have kept compacted entries.
            if (_segmentBytes == 0 && _groups.Values.MinBy(static log => log.Slot) is { } first)
                WriteSlot(first.Slot, first.Group);
            if (_segmentBytes > 0)
                Freeze();
            BeginMerge(freesAll: true);
            _merge?.Join();
            EndMerge();
        }
        catch (Exception error)
        {
            throw _failure.Record(error);
        }
    }

    private bool EndMerge()
    {
        if (_merge is not { IsAlive: false })
            return false;
        // The thread has ended. Join makes all its writes visible to this thread.
        _merge.Join();
        (_merge, _cutter, _pace) = (null, null, null);
        _failure.ThrowIfFailed();
        if (_mergeResult is not (MergeResult.SUCCESS or MergeResult.NOTHING_TO_MERGE))
            throw new StorageFailedException(
                $"A merge of the log's segments ended with {_mergeResult}: {_directory}. Check the disk, then restart the node.");
        _frozenBytes -= _mergingBytes;
        _parts.Read(_tree.Maintenance.DiskSegment);
        _readBuffers.Release();
        return true;
    }

    private void OnMergeEnded(IZoneTreeMaintenance<long, byte[]> tree, MergeResult result) => _mergeResult = result;

    /// <summary>
    /// The only member of ZoneTree that the store needs and that isn't public. A version of ZoneTree without it fails at the first freeze,
    /// before any data is lost.
    /// </summary>
    private static class Internals<TKey, TValue>
    {
        [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "WaitForNextMutableSegment")]
        public static extern void WaitForNextMutableSegment(ZoneTree<TKey, TValue> tree);
    }
}
