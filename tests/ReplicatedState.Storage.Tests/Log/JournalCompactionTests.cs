using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>The journal frees its segments without writing a busy group's log twice.</summary>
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

            Assert.InRange(_disk.ListFiles(Directory).Count(IsSegment), 1, 4);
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

        Assert.InRange(_disk.ListFiles(Directory).Count(IsSegment), 1, 4);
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

            Assert.InRange(_disk.ListFiles(Directory).Count(IsSegment), 1, 4 * IdleSegments);
        }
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
