using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>The journal frees its segments without writing a busy group's log twice, and what else its maintenance does.</summary>
public sealed class JournalCompactionTests
{
    private const string Directory = "/data/raft";
    private const int SegmentBytes = 64 * 1024;
    private const int EntryBytes = 256;
    private const ulong EntriesPerSegment = SegmentBytes / EntryBytes;
    private const ulong Segments = 100;
    private const ulong Trailing = 10;
    private static readonly GroupId Busy = new(1);
    private readonly SimulatedDisk _disk = new(21);

    private int SegmentCount => _disk.ListFiles(Directory).Count(IsSegment);

    /// <summary>With the defaults, a node takes a snapshot after one to two segments of log.</summary>
    [Theory]
    [InlineData(1.03)]
    [InlineData(1.17)]
    [InlineData(1.33)]
    [InlineData(1.9)]
    public void Entries_that_the_next_snapshot_covers_are_not_copied(double segmentsPerSnapshot)
    {
        ulong period = (ulong)(segmentsPerSnapshot * EntriesPerSegment);
        string payload = new('a', EntryBytes - JournalRecord.HeaderBytes);
        using var store = JournalLogStore.Open(_disk, Directory, new() { SegmentBytes = SegmentBytes, ZeroFillBytes = 4096 });
        store.Write(GroupId.System, Append(Entry(1, 1, "in every oldest segment")).With(new HardState(1, default, 0)));
        store.Write(Busy, HardState(1, 0, 0));
        for (ulong index = 1; index <= Segments * EntriesPerSegment; index++)
        {
            store.Write(Busy, Append(Entry(index, 1, payload)));
            if (index % period == 0)
            {
                store.SetSnapshot(Busy, Snapshot(index, 1));
                store.Compact(Busy, new LogPosition(index - Trailing, 1));
            }

            if (index % 16 != 0)
                continue;
            store.Sync();
            while (store.Maintain())
            {
            }

            Assert.InRange(SegmentCount, 1, 4);
        }

        Assert.True(JournalSegment.TryParseName(_disk.ListFiles(Directory).Where(IsSegment).Max()!, out ulong written));
        Assert.InRange(written, Segments * 9 / 10, Segments * 103 / 100);
    }

    [Fact]
    public void Restarts_of_a_quiet_node_do_not_pile_up_segments_of_zeros()
    {
        var options = new JournalLogStoreOptions { SegmentBytes = SegmentBytes, ZeroFillBytes = SegmentBytes / 4 };
        for (int start = 0; start < 50; start++)
        {
            using var store = JournalLogStore.Open(_disk, Directory, options);
            if (start == 0)
                Fill(store, Busy, first: 1, EntriesPerSegment / 4);
            while (store.Maintain())
            {
            }

            Assert.Equal(EntriesPerSegment / 4, store.Load(Busy).LastIndex);
        }

        Assert.InRange(SegmentCount, 1, 4);
    }

    /// <summary>Under load, the store gets one turn of maintenance for each batch of writes.</summary>
    [Fact]
    public void An_idle_groups_entries_are_copied_forward_as_fast_as_a_busy_group_writes()
    {
        const ulong PerSegment = 32 * EntriesPerSegment;
        const int IdleSegments = 4;
        using var store = JournalLogStore.Open(_disk, Directory, new() { SegmentBytes = 32 * SegmentBytes, ZeroFillBytes = 4096 });
        for (ulong first = 1; first <= IdleSegments * PerSegment; first += PerSegment)
            Fill(store, new GroupId(2), first, PerSegment);

        for (ulong last = PerSegment; last <= 24 * PerSegment; last += PerSegment)
        {
            Fill(store, Busy, last - PerSegment + 1, PerSegment);
            store.SetSnapshot(Busy, Snapshot(last, 1));
            store.Compact(Busy, new LogPosition(last, 1));
            store.Sync();
            store.Maintain();

            Assert.InRange(SegmentCount, 1, 4 * IdleSegments);
        }
    }

    /// <summary>Writes wait for a turn, and deleting a large file takes milliseconds.</summary>
    [Fact]
    public void A_turn_deletes_at_most_two_segments()
    {
        using JournalLogStore store = Open();
        FillSegments(store, 20);
        Compact(store, 20 * EntriesPerSegment);

        for (int before = SegmentCount; store.Maintain(); before = SegmentCount)
            Assert.InRange(before - SegmentCount, -1, 2);

        Assert.InRange(SegmentCount, 1, 2);
    }

    [Fact]
    public void A_few_old_entries_do_not_hold_garbage_behind_them_while_most_of_the_log_is_live()
    {
        using JournalLogStore store = Open();
        Fill(store, GroupId.System, first: 1, count: 3);
        FillSegments(store, 30);

        Compact(store, 10 * EntriesPerSegment);
        while (store.Maintain())
        {
        }

        Assert.InRange(SegmentCount, 20, 22);
        Assert.Equal(3, store.Read(GroupId.System, 1, new Entry[4], long.MaxValue));
    }

    [Fact]
    public void Entries_are_copied_forward_only_when_the_disk_has_room_for_them()
    {
        using JournalLogStore store = Open();
        Fill(store, GroupId.System, first: 1, EntriesPerSegment / 2);
        FillSegments(store, 4);
        Compact(store, 4 * EntriesPerSegment);
        int segments = SegmentCount;

        Free(SegmentBytes / 4);
        while (store.Maintain())
        {
        }

        Assert.InRange(SegmentCount, segments, segments + 1);
        Free(SegmentBytes);
        while (store.Maintain())
        {
        }

        Assert.InRange(SegmentCount, 1, 2);
    }

    [Fact]
    public void A_start_that_fails_for_lack_of_space_does_not_keep_that_space_from_the_next()
    {
        using JournalLogStore killed = Open();
        Fill(killed, Busy, first: 1, EntriesPerSegment / 2); // the last batch, which a start copies
        Free(SegmentBytes * 3 / 8);
        Assert.Throws<StorageFailedException>(Open);

        _disk.CapacityBytes += SegmentBytes * 3 / 8;

        using JournalLogStore store = Open();
        Assert.Equal(EntriesPerSegment / 2, store.Load(Busy).LastIndex);
    }

    [Fact]
    public void Damage_of_the_last_batch_is_refused_although_only_an_unsynced_commit_index_followed_it()
    {
        JournalLogStore killed = Open();
        Fill(killed, Busy, first: 1, count: 4);
        killed.Write(Busy, HardState(1, 0, 4));
        while (killed.Maintain())
        {
        }

        _disk.KillProcess();
        _disk.FlipBit($"{Directory}/{JournalSegment.NameOf(1)}", 3 * EntryBytes, bit: 0);

        Assert.Throws<StorageFailedException>(Open);
    }

    private JournalLogStore Open() =>
        JournalLogStore.Open(_disk, Directory, new() { SegmentBytes = SegmentBytes, ZeroFillBytes = 4096, GatheredBytesMax = 4096 });

    /// <summary>Leaves this much free space.</summary>
    private void Free(long bytes) => _disk.CapacityBytes += bytes - _disk.FreeBytes(Directory);

    private static void FillSegments(JournalLogStore store, ulong count)
    {
        for (ulong segment = 0; segment < count; segment++)
            Fill(store, Busy, (segment * EntriesPerSegment) + 1, EntriesPerSegment);
    }

    private static void Compact(JournalLogStore store, ulong index)
    {
        store.SetSnapshot(Busy, Snapshot(index, 1));
        store.Compact(Busy, new LogPosition(index, 1));
        store.Sync();
    }

    private static void Fill(JournalLogStore store, GroupId group, ulong first, ulong count)
    {
        string payload = new('a', EntryBytes - JournalRecord.HeaderBytes);
        store.Write(group, HardState(1, 0, 0));
        for (ulong index = first; index < first + count; index++)
            store.Write(group, Append(Entry(index, 1, payload)));
        store.Sync();
    }

    private static bool IsSegment(string name) => JournalSegment.TryParseName(name, out _);
}
