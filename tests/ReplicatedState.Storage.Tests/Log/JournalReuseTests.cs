using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>The journal writes new segments over the files of dropped ones.</summary>
public sealed class JournalReuseTests
{
    private const string Directory = "/data/raft";
    private const int SegmentBytes = 64 * 1024;
    private const int PageBytes = 4096;
    private static readonly GroupId Group = new(1);
    private static readonly byte[] Old = [.. Enumerable.Repeat((byte)'o', SegmentBytes)];
    private SimulatedDisk _disk = new(21);
    private ulong _last;

    [Fact]
    public void A_reused_file_gets_zeros_only_to_the_end_of_the_written_page()
    {
        using JournalLogStore store = Open();
        ReuseFirstSegment(store, Old);

        byte[] bytes = Contents(Files()[^1]);

        Assert.Equal((SegmentBytes, 0), (bytes.Length, bytes[PageBytes - 1]));
        Assert.Equal(Old[PageBytes..], bytes[PageBytes..]);
    }

    [Fact]
    public void A_record_in_an_old_command_is_not_taken_for_damage()
    {
        int payloadAt;
        using (JournalLogStore rehearsal = Open())
        {
            Write(rehearsal, Old);
            payloadAt = Contents(Files()[0]).AsSpan().IndexOf(Old);
        }

        // Batch records that would be valid at their offsets, if the next segments were numbered by counting.
        byte[] forged = new byte[SegmentBytes];
        var batch = new JournalRecord(JournalRecordType.Batch, default, default, 0, 0, 0, 0);
        for (int guess = 0, at = 2 * PageBytes; guess < 16; guess++, at += batch.SizeBytes)
            batch.Write(forged.AsSpan(at), default, (ulong)(guess / 2) << (guess % 2 * 32), payloadAt + at, batch: 0);
        (_disk, _last) = (new SimulatedDisk(22), 0);
        using (JournalLogStore store = Open())
            ReuseFirstSegment(store, forged);
        Assert.Equal(payloadAt + (2 * PageBytes), Contents(Files()[^1]).AsSpan().IndexOf(forged.AsSpan(2 * PageBytes, PageBytes)));

        using JournalLogStore again = Open();

        Assert.Equal(_last, again.Load(Group).LastIndex);
    }

    [Theory]
    [InlineData(long.MaxValue, 2)]
    [InlineData(12 * SegmentBytes, 0)]
    public void Two_spares_are_kept_unless_the_disk_is_nearly_full(long capacityBytes, int spares)
    {
        using JournalLogStore store = Open();
        DropSegments(store, 4, Old);
        _disk.CapacityBytes = capacityBytes;

        DropSegments(store, 1, Old);

        Assert.Equal(1 + spares, Files().Count);
    }

    [Fact]
    public void A_start_deletes_the_spares_without_reading_them()
    {
        using (JournalLogStore store = Open())
            DropSegments(store, 2, Old);
        List<string> spares = Files()[..2];
        spares.ForEach(spare => _disk.FlipBit(spare, SegmentBytes / 2, bit: 0));

        using JournalLogStore again = Open();

        Assert.Empty(Files().Intersect(spares));
    }

    [Fact]
    public void A_file_of_an_earlier_run_is_not_reused()
    {
        using (JournalLogStore earlier = Open())
            Write(earlier, Old);
        List<string> before = Files();
        using JournalLogStore store = Open();

        DropSegments(store, 0, Old);

        Assert.Empty(Files().Intersect(before));
    }

    private JournalLogStore Open()
    {
        var store = JournalLogStore.Open(_disk, Directory, new() { SegmentBytes = SegmentBytes, ZeroFillBytes = 4 * PageBytes });
        store.Write(Group, HardState(1, 0, 0));
        return store;
    }

    private void ReuseFirstSegment(JournalLogStore store, byte[] firstCommand)
    {
        DropSegments(store, 1, firstCommand);
        Write(store, Old);
        Write(store, [1]);
    }

    /// <summary>Fills segments with one command each, and compacts the whole log.</summary>
    private void DropSegments(JournalLogStore store, int count, byte[] command)
    {
        for (int i = 0; i < count; i++)
            Write(store, command);
        store.SetSnapshot(Group, Snapshot(_last, 1));
        store.Compact(Group, new LogPosition(_last, 1));
        SyncAndMaintain(store);
    }

    private void Write(JournalLogStore store, byte[] command)
    {
        store.Write(Group, Append(new Entry(++_last, 1, EntryKind.Command, 0, Payload.Of(command))));
        SyncAndMaintain(store);
    }

    private static void SyncAndMaintain(JournalLogStore store)
    {
        store.Sync();
        while (store.Maintain())
        {
        }
    }

    private List<string> Files() => [.. _disk.ListFiles(Directory).Select(static name => $"{Directory}/{name}")];

    private byte[] Contents(string path)
    {
        using IStorageFile file = _disk.Open(path, FileOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }
}
