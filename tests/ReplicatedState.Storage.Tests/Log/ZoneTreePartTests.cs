using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>Long logs, whose merged segment has many parts.</summary>
public sealed class ZoneTreePartTests
{
    private const string Directory = "/data/raft";
    private const ulong Batch = 1000;
    private static readonly GroupId[] Groups = [new(1), new(2)];

    /// <summary>Each batch fills a segment, and so causes a merge.</summary>
    private static readonly ZoneTreeLogStoreOptions Options = new()
    {
        SegmentBytes = 64 * 1024,
        FrozenBytesMax = 64 * 1024,
        ZeroFillBytes = 16 * 1024,
        MergeOnOwnThread = false,
    };

    [Fact]
    public void A_merge_keeps_most_of_a_long_log_where_it_is()
    {
        var disk = new SimulatedDisk(1);
        using ZoneTreeLogStore store = ZoneTreeLogStore.Open(disk, Directory, Options);
        Fill(store, Groups[0], 20 * Batch);
        Dictionary<string, long> before = SegmentFiles(disk);

        Write(store, Groups[0], (20 * Batch) + 1);

        Dictionary<string, long> after = SegmentFiles(disk);
        Assert.InRange(after.ExceptBy(before.Keys, file => file.Key).Sum(file => file.Value), 1, after.Values.Sum() / 3);
        AssertHolds(store, Groups[0], first: 1, last: 21 * Batch, termOf: _ => 1);
    }

    [Fact]
    public void Compaction_frees_the_parts_that_merges_have_kept()
    {
        var disk = new SimulatedDisk(1);
        using ZoneTreeLogStore store = ZoneTreeLogStore.Open(disk, Directory, Options);
        Fill(store, Groups[0], 20 * Batch);
        long before = SegmentFiles(disk).Values.Sum();

        Compact(store, Groups[0], 18 * Batch);
        Write(store, Groups[0], (20 * Batch) + 1);

        Assert.InRange(SegmentFiles(disk).Values.Sum(), 1, before / 5);
        AssertHolds(store, Groups[0], first: (18 * Batch) + 1, last: 21 * Batch, termOf: _ => 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_failure_at_any_step_of_a_merge_loses_no_entry_and_leaves_no_files(bool cutsPower)
    {
        const ulong Last = 6 * Batch, Overwritten = 4 * Batch, Compacted = 2500;
        var filled = new SimulatedDisk(1);
        using (ZoneTreeLogStore store = ZoneTreeLogStore.Open(filled, Directory, Options))
        {
            Array.ForEach(Groups, group => Fill(store, group, Last));
            Compact(store, Groups[1], Compacted);
            store.Write(Groups[0], Truncate(Overwritten + 1, EntryOf(Overwritten + 1, term: 2)));
            store.Sync();
        }

        int step = 0;
        for (bool hasFailed = true; hasFailed;)
        {
            SimulatedDisk disk = filled.Copy((ulong)++step);
            hasFailed = !TryMerge(disk, step, cutsPower);

            // What the first start has deleted must not be needed after a power cut.
            for (int start = 0; start < 2; start++)
            {
                using ZoneTreeLogStore store = ZoneTreeLogStore.Open(disk, Directory, Options);
                AssertHolds(store, Groups[0], first: 1, last: Overwritten + 1, termOf: index => index > Overwritten ? 2UL : 1);
                AssertHolds(store, Groups[1], first: Compacted + 1, last: Last, termOf: _ => 1);
                Assert.Single(SegmentFiles(disk).Keys, name => name.EndsWith(".multi", StringComparison.Ordinal));
                Assert.InRange(SegmentFiles(disk).Values.Sum(), 1, SegmentFiles(filled).Values.Sum());
                store.Dispose();
                disk.CutPower();
                disk.PowerOn();
            }
        }

        Assert.InRange(step, 10, int.MaxValue);
    }

    private static bool TryMerge(SimulatedDisk disk, int failsAtStep, bool cutsPower)
    {
        bool hasMerged = false;
        try
        {
            using ZoneTreeLogStore store = ZoneTreeLogStore.Open(disk, Directory, Options);
            if (cutsPower)
                disk.CutPowerAt = disk.Operations + failsAtStep;
            else
                disk.FailSyncAt = disk.Syncs + failsAtStep;
            store.Maintain();
            hasMerged = true;
            (disk.CutPowerAt, disk.FailSyncAt) = (null, null);
        }
        catch (StorageFailedException) when (!hasMerged)
        {
            if (cutsPower)
                disk.PowerOn();
            else
                disk.KillProcess();
        }

        return hasMerged;
    }

    private static Entry EntryOf(ulong index, ulong term) => Entry(index, term, $"{index} of {term}");

    private static void Fill(ZoneTreeLogStore store, GroupId group, ulong entries)
    {
        store.Write(group, HardState(2, 0, 0));
        for (ulong first = 1; first <= entries; first += Batch)
            Write(store, group, first);
    }

    private static void Write(ZoneTreeLogStore store, GroupId group, ulong first)
    {
        store.Write(group, Append([.. Enumerable.Range((int)first, (int)Batch).Select(index => EntryOf((ulong)index, term: 1))]));
        store.Sync();
        store.Maintain();
    }

    private static void Compact(ZoneTreeLogStore store, GroupId group, ulong through)
    {
        store.SetSnapshot(group, Snapshot(through, 1));
        store.Compact(group, new LogPosition(through, 1));
    }

    private static void AssertHolds(ZoneTreeLogStore store, GroupId group, ulong first, ulong last, Func<ulong, ulong> termOf)
    {
        Assert.Equal((first - 1, last), (store.Load(group).Base.Index, store.Load(group).LastIndex));
        var entries = new Entry[last - first + 1];
        Assert.Equal(entries.Length, store.Read(group, first, entries, long.MaxValue));
        for (ulong index = first; index <= last; index++)
            Assert.Equal($"{index} of {termOf(index)}", entries[index - first].Text());
    }

    private static Dictionary<string, long> SegmentFiles(SimulatedDisk disk) => disk.ListFiles(Directory)
        .Where(name => Path.GetExtension(name) is ".z" or ".multi")
        .ToDictionary(name => name, name =>
        {
            using IStorageFile file = disk.Open($"{Directory}/{name}", FileOpenMode.Existing);
            return file.Length;
        });
}
