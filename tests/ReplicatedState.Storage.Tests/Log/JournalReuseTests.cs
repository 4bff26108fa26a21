using System.Buffers.Binary;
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
    private static readonly JournalLogStoreOptions Options =
        new() { SegmentBytes = SegmentBytes, ZeroFillBytes = 4 * PageBytes, RecordsNewestSegment = true };
    private readonly SimulatedDisk _disk = new(21);
    private ulong _last;

    [Fact]
    public void A_reused_file_gets_zeros_only_to_the_end_of_the_written_page()
    {
        using JournalLogStore store = Open();
        ReuseFirstSegment(store);

        byte[] bytes = Contents(Files()[^1]);

        Assert.Equal((SegmentBytes, 0), (bytes.Length, bytes[PageBytes - 1]));
        Assert.Equal(Old[PageBytes..], bytes[PageBytes..]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_batch_in_an_old_command_is_not_taken_for_damage(bool isKilledBeforeFirstWrite)
    {
        JournalLogStore store = Open();
        DropSegments(store, 1);
        byte[] forged = new byte[JournalRecord.HeaderBytes];
        new JournalRecord(JournalRecordType.Batch, default, default, 0, 0, 0, 0).Write(forged, default, 3, 2 * PageBytes, batch: 0);
        Overwrite(Files()[0], 2 * PageBytes, forged);
        store.Write(Group, Append(new Entry(++_last, 1, EntryKind.Command, 0, Payload.Of(Old))));
        store.Sync();
        store.Write(Group, HardState(1, 0, 0));
        if (!isKilledBeforeFirstWrite)
            store.Sync();
        _disk.KillProcess();
        Assert.Equal(2 * PageBytes, Contents($"{Directory}/{JournalSegment.NameOf(3)}").AsSpan().IndexOf(forged));

        using JournalLogStore again = Open();

        Assert.Equal(_last, again.Load(Group).LastIndex);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(PageBytes)]
    public void Damage_in_a_reused_file_is_refused(int offset)
    {
        using (JournalLogStore store = Open())
        {
            ReuseFirstSegment(store);
            Write(store, Old[..PageBytes]);
        }

        _disk.FlipBit(Files()[^1], offset, bit: 0);

        Assert.Contains(Files()[^1], Assert.Throws<StorageFailedException>(() => Open()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_size_that_old_bytes_state_is_not_allocated()
    {
        byte[] header = new byte[JournalRecord.HeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(4), 32 * SegmentBytes);
        header[8] = 1;
        _disk.CreateDirectory(Directory);
        using IStorageFile file = _disk.Open($"{Directory}/old", FileOpenMode.New);
        file.Write(0, header);
        file.SetLength(33 * SegmentBytes);
        new SegmentReader(file, 1).TryRead(0, 0, out _, out _); // the first read of a process also builds the checksum's tables
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.False(new SegmentReader(file, 1).TryRead(0, 0, out _, out _));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2 * SegmentBytes);
    }

    [Theory]
    [InlineData(long.MaxValue, 2)]
    [InlineData(12 * SegmentBytes, 0)]
    public void Two_spares_are_kept_unless_the_disk_is_nearly_full(long capacityBytes, int spares)
    {
        using JournalLogStore store = Open();
        DropSegments(store, 4);
        _disk.CapacityBytes = capacityBytes;

        DropSegments(store, 1);

        Assert.Equal(1 + spares, Files().Count);
    }

    [Fact]
    public void The_spares_are_deleted_when_the_disk_fills_later()
    {
        using JournalLogStore store = Open();
        DropSegments(store, 4);
        Assert.Equal(3, Files().Count);

        _disk.CapacityBytes = 12 * SegmentBytes;
        SyncAndMaintain(store);

        Assert.Single(Files());
    }

    [Fact]
    public void A_start_on_a_full_disk_uses_the_space_of_the_spares()
    {
        DropSegments(Open(), 2);
        _disk.KillProcess();
        _disk.CapacityBytes = 100 * SegmentBytes;
        _disk.CapacityBytes -= _disk.FreeBytes(Directory);

        using JournalLogStore again = Open();

        Assert.Equal(_last, again.Load(Group).LastIndex);
    }

    [Fact]
    public void A_start_deletes_the_spares_without_reading_them()
    {
        using (JournalLogStore store = Open())
            DropSegments(store, 2);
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

        DropSegments(store, 0);

        Assert.Empty(Files().Intersect(before));
    }

    private JournalLogStore Open()
    {
        var store = JournalLogStore.Open(_disk, Directory, Options);
        store.Write(Group, HardState(1, 0, 0));
        return store;
    }

    private void ReuseFirstSegment(JournalLogStore store)
    {
        DropSegments(store, 1);
        Write(store, Old);
        Write(store, [1]);
    }

    /// <summary>Fills segments with one command each, and compacts the whole log.</summary>
    private void DropSegments(JournalLogStore store, int count)
    {
        for (int i = 0; i < count; i++)
            Write(store, Old);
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

    private List<string> Files() =>
        [.. _disk.ListFiles(Directory).Where(static name => name != NewestSegment.FileName).Select(static name => $"{Directory}/{name}")];

    private void Overwrite(string path, long offset, byte[] bytes)
    {
        using IStorageFile file = _disk.Open(path, FileOpenMode.Existing);
        file.Write(offset, bytes);
    }

    private byte[] Contents(string path)
    {
        using IStorageFile file = _disk.Open(path, FileOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }
}
