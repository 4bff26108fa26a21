using System.Reflection;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>When the store merges, and what it keeps in memory meanwhile.</summary>
public sealed class ZoneTreeMergeTests : IDisposable
{
    private const int EntryBytes = 4096;
    private static readonly GroupId Group = new(7);
    private readonly TemporaryDirectory _directory = new();
    private ulong _written;

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Writes_wait_for_a_merge_that_they_have_outrun(bool syncs)
    {
        using var disk = new ManualResetEventSlim();
        using ZoneTreeLogStore store = Open(new() { FrozenBytesMax = 4 * EntryBytes }, onMerge: disk.Wait);
        Task writing = Task.Factory.StartNew(() => Write(store, 30, syncs), TaskCreationOptions.LongRunning);

        SpinWait.SpinUntil(() => Volatile.Read(ref _written) >= 8, TimeSpan.FromSeconds(60));
        await Task.Delay(500);
        ulong held = Volatile.Read(ref _written);
        disk.Set();
        await writing;

        Assert.Equal((8UL, 30), (held, store.Read(Group, 1, new Entry[40], long.MaxValue)));
    }

    [Fact]
    public void The_progress_of_a_merge_counts_only_the_rows_that_it_writes()
    {
        var log = new GroupLog(Group, slot: 1);
        for (ulong index = 1; index <= 1097; index++)
            log.OnAppended(index, EntryBytes);
        log.OnFrozen();
        var rows = new LiveRows(ownRows: 3, [log]);
        var kept = new StoredPart(LogKey.Entry(1, 1), LogKey.Entry(1, 1000), Rows: 1000, Bytes: 1000 * EntryBytes, OuterBytes: 0);
        var cutter = new PartCutter(rows, new MergePlan(rows, [kept], mergeBytes: 1 << 20, freesAll: false), new(), static _ => { });

        for (ulong index = 1001; index <= 1025; index++)
            cutter.Keep(LogKey.Entry(1, index), []);

        Assert.Equal(0.25, cutter.Progress);
    }

    [Fact]
    public void Compaction_causes_a_merge_once_it_frees_half_of_the_entries()
    {
        bool hasMerged = false;
        using ZoneTreeLogStore store = Open(new() { MergeOnOwnThread = false }, onMerge: () => hasMerged = true);
        Write(store, 10);
        store.SetSnapshot(Group, Snapshot(10, 1));

        for (ulong index = 1; index <= 5; index++)
        {
            store.Compact(Group, new LogPosition(index, 1));
            store.Sync();
            store.Maintain();
            Assert.Equal(index == 5, hasMerged);
        }
    }

    [Fact]
    public void Frozen_segments_leave_the_memory_once_writes_have_paused_between_two_trims()
    {
        bool hasMerged = false;
        using ZoneTreeLogStore store = Open(new() { MergeOnOwnThread = false }, onMerge: () => hasMerged = true);
        Write(store, 10);
        Assert.False(store.TrimMemory());

        Assert.True(store.TrimMemory());
        store.Maintain();

        Assert.Equal((true, false, 10), (hasMerged, store.TrimMemory(), store.Read(Group, 1, new Entry[40], long.MaxValue)));
    }

    [Fact]
    public void Compaction_frees_the_disk_of_segments_that_were_merged_in_a_pause()
    {
        using ZoneTreeLogStore store = Open(new() { MergeOnOwnThread = false }, onMerge: static () => { });
        Write(store, 100);
        store.TrimMemory();
        store.TrimMemory();
        store.Maintain();
        long merged = MergedBytes();

        store.SetSnapshot(Group, Snapshot(100, 1));
        store.Compact(Group, new LogPosition(100, 1));
        store.Maintain();

        Assert.InRange(MergedBytes(), 0, (merged / 2) - 1);
    }

    [Fact]
    public void Compaction_causes_a_merge_although_no_sync_follows_it()
    {
        bool hasMerged = false;
        using ZoneTreeLogStore store = Open(new() { MergeOnOwnThread = false }, onMerge: () => hasMerged = true);
        Write(store, 10);
        store.SetSnapshot(Group, Snapshot(10, 1));

        store.Compact(Group, new LogPosition(8, 1));
        store.Maintain();

        Assert.True(hasMerged);
    }

    [Fact]
    public void A_running_merge_skips_entries_that_were_compacted_since_it_began()
    {
        using var began = new ManualResetEventSlim();
        using var disk = new ManualResetEventSlim();
        using ZoneTreeLogStore store = Open(new() { FrozenBytesMax = 50 * EntryBytes }, onMerge: () =>
        {
            began.Set();
            disk.Wait();
        });
        Write(store, 50);
        Assert.True(began.Wait(TimeSpan.FromSeconds(60)));

        store.SetSnapshot(Group, Snapshot(50, 1));
        store.Compact(Group, new LogPosition(48, 1));
        while (store.Maintain())
        {
        }

        disk.Set();
        Assert.True(SpinWait.SpinUntil(store.Maintain, TimeSpan.FromSeconds(60)), "the merge ends");
        store.Dispose();

        Assert.InRange(MergedBytes(), 1, 10 * EntryBytes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Compaction_frees_the_disk_segment_although_no_write_follows_it(bool restarts)
    {
        var options = new ZoneTreeLogStoreOptions { MergeOnOwnThread = false, FrozenBytesMax = 50 * EntryBytes };
        using (ZoneTreeLogStore writer = Open(options, onMerge: () => { }))
            Write(writer, 100);
        using ZoneTreeLogStore first = Open(options with { MergeOnOpen = true }, onMerge: () => { }); // leaves no frozen segment
        Assert.InRange(MergedBytes(), 100 * EntryBytes, long.MaxValue);

        first.SetSnapshot(Group, Snapshot(100, 1));
        first.Compact(Group, new LogPosition(98, 1));
        if (restarts)
            first.Dispose();
        using ZoneTreeLogStore store = restarts ? Open(options, onMerge: () => { }) : first;
        while (store.Maintain())
        {
        }

        Assert.InRange(MergedBytes(), 2 * EntryBytes, 4 * EntryBytes);
        Assert.Equal(2, store.Read(Group, 99, new Entry[4], long.MaxValue));
    }

    [Fact]
    public void Compacted_entries_leave_the_disk_although_no_run_fills_a_segment()
    {
        const ulong PerRun = 10;
        var options = new ZoneTreeLogStoreOptions
        {
            MergeOnOwnThread = false,
            SegmentBytes = 32 * EntryBytes,
            JournalFileBytes = 16 * EntryBytes,
            ZeroFillBytes = 4 * EntryBytes,
        };
        for (ulong last = PerRun; last <= 40 * PerRun; last += PerRun)
        {
            using var store = ZoneTreeLogStore.Open(LocalDisk.ForThisSystem(), _directory, options);
            store.Write(Group, HardState(1, 0, 0));
            for (ulong index = last - PerRun + 1; index <= last; index++)
                store.Write(Group, Append(Entry(index, 1, new string('x', EntryBytes))));
            store.SetSnapshot(Group, Snapshot(last, 1));
            store.Compact(Group, new LogPosition(last - 2, 1));
            store.Sync();
            while (store.Maintain())
            {
            }
        }

        long bytes = Directory.GetFiles(_directory, "*.wal", SearchOption.AllDirectories).Sum(static file => new FileInfo(file).Length);
        Assert.InRange(bytes + MergedBytes(), 2 * EntryBytes, 100 * EntryBytes);
    }

    [Fact]
    public void A_start_does_not_merge_a_log_that_is_merged_already()
    {
        var options = new ZoneTreeLogStoreOptions { MergeOnOwnThread = false, FrozenBytesMax = 50 * EntryBytes };
        using (ZoneTreeLogStore writer = Open(options, onMerge: static () => { }))
            Write(writer, 100);
        Open(options with { MergeOnOpen = true }, onMerge: static () => { }).Dispose();
        bool hasMerged = false;
        using ZoneTreeLogStore store = Open(options, onMerge: () => hasMerged = true);
        hasMerged = false; // opening reads the merged files

        store.Write(Group, HardState(2, 0, 0));
        store.Sync();
        store.Maintain();

        Assert.False(hasMerged);
    }

    private long MergedBytes() => Directory.GetFiles(_directory, "*.z").Sum(static file => new FileInfo(file).Length);

    private ZoneTreeLogStore Open(ZoneTreeLogStoreOptions options, Action onMerge)
    {
        IDisk disk = DispatchProxy.Create<IDisk, WatchedDisk>();
        ((WatchedDisk)disk).OnSegment = onMerge;
        return ZoneTreeLogStore.Open(disk, _directory, options with { SegmentBytes = EntryBytes, ZeroFillBytes = 16 * 1024 });
    }

    private void Write(ZoneTreeLogStore store, ulong entries, bool syncs = true)
    {
        store.Write(Group, HardState(1, 0, 0));
        for (ulong index = 1; index <= entries; index++)
        {
            store.Write(Group, Append(Entry(index, 1, new string('x', EntryBytes))));
            if (syncs)
                store.Sync();
            store.Maintain();
            Volatile.Write(ref _written, index);
        }
    }

    /// <summary>The local disk, which tells when a file of a merged segment is opened.</summary>
    public class WatchedDisk : DispatchProxy
    {
        public Action OnSegment { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (args is [string path, FileOpenMode] && Path.GetExtension(path) == ".z")
                OnSegment();
            return targetMethod!.Invoke(LocalDisk.ForThisSystem(), args);
        }
    }
}
