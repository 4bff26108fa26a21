using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep.Workload;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Faults;

/// <summary>
/// Damage to synced data is refused with its file, its offset and what to do. It never changes the log silently (persistence rule P11).
/// </summary>
public sealed class JournalDamageTests
{
    private const string Directory = "/data/raft";
    private static readonly GroupId Group = new(3);
    private static readonly JournalLogStoreOptions Options =
        new() { SegmentBytes = 4 * 1024, ZeroFillBytes = 2 * 1024, RecordsNewestSegment = true };
    private readonly SimulatedDisk _disk = new(21);

    [Fact]
    public void A_flipped_bit_anywhere_is_refused_or_changes_nothing()
    {
        var model = new LogModel();
        using (JournalLogStore store = Open())
            new LogWorkload(store, model, seed: 5).Run(syncs: 30);
        int refused = 0;
        foreach (string name in _disk.ListFiles(Directory))
        {
            string path = $"{Directory}/{name}";
            for (long offset = 0; offset < LengthOf(path); offset += 3)
            {
                int bit = (int)(offset % 8);
                _disk.FlipBit(path, offset, bit);
                refused += RefusesOrShowsAll(model) ? 1 : 0;
                _disk.FlipBit(path, offset, bit);
            }
        }

        Assert.True(refused > 1_000, $"{refused} flipped bits were refused");
    }

    [Fact]
    public void A_refusal_names_the_file_and_the_offset_and_says_what_to_do()
    {
        Fill(10);
        string newest = FileNames()[^1];
        _disk.FlipBit(newest, offset: 500, bit: 3);
        StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => Open());
        Assert.Matches($"{newest} at offset [0-9]+:", refusal.Message);
        Assert.Contains(Advice.ReplaceNode, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_misdirected_write_is_refused()
    {
        Fill(12);
        byte[] bytes = Contents(FileNames()[^1]);
        using (IStorageFile file = _disk.Open(FileNames()[^1], FileOpenMode.Existing))
        {
            // Every sector is intact but in the wrong place, so none may be accepted.
            file.Write(512, bytes.AsSpan(1024, 512));
            file.SyncData();
        }

        Assert.Throws<StorageFailedException>(() => Open());
    }

    [Fact]
    public void A_segment_restored_from_a_backup_is_refused()
    {
        byte[] backup;
        string path;
        using (JournalLogStore store = Open())
        {
            Append(store, 1, 6);
            path = FileNames()[^1];
            backup = Contents(path);
            Append(store, 7, 12);
        }

        using (JournalLogStore store = Open())
            Append(store, 13, 13);
        using (IStorageFile file = _disk.Open(path, FileOpenMode.Existing))
        {
            file.SetLength(backup.Length);
            file.Write(0, backup);
            file.SyncData();
        }

        Assert.Throws<StorageFailedException>(() => Open());
    }

    [Fact]
    public void The_log_may_be_the_root_of_a_volume()
    {
        _disk.CreateDirectory($"{Directory}/lost+found");
        using JournalLogStore store = Open();
        Assert.Empty(store.Groups);
    }

    [Fact]
    public void A_missing_segment_is_refused()
    {
        Fill(200);
        Assert.True(FileNames().Count > 3);
        _disk.Delete(FileNames()[1]);
        StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => Open());
        Assert.Contains("is missing", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_newest_segment_that_is_missing_or_empty_is_refused(bool isEmpty)
    {
        Fill(200);
        Open().Dispose();
        string newest = FileNames()[^1];
        _disk.Delete(newest);
        if (isEmpty)
            _disk.Replace(newest, []);
        Assert.Contains($"{newest} is missing", Assert.Throws<StorageFailedException>(() => Open()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_without_the_option_keeps_the_record_of_the_newest_segment_current()
    {
        Fill(10);
        using (JournalLogStore store = JournalLogStore.Open(_disk, Directory, Options with { RecordsNewestSegment = false }))
            Append(store, 11, 12);
        string newest = FileNames()[^1];
        _disk.FlipBit(newest, offset: 0, bit: 0);
        Assert.Contains(newest, Assert.Throws<StorageFailedException>(() => Open()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Damage_of_the_last_batch_looks_like_a_torn_end_until_maintenance()
    {
        JournalLogStore store = Open();
        Append(store, 1, 2);
        string newest = FileNames()[^1];
        long end = Contents(newest).AsSpan().LastIndexOfAnyExcept((byte)0);
        _disk.KillProcess();
        _disk.FlipBit(newest, end - 10, bit: 1);
        using (JournalLogStore torn = Open())
            Assert.Equal(1UL, torn.Load(Group).LastIndex);

        var disk = new SimulatedDisk(22);
        store = JournalLogStore.Open(disk, Directory, Options);
        Append(store, 1, 2);
        Assert.True(store.Maintain());
        disk.KillProcess();
        disk.FlipBit($"{Directory}/{disk.ListFiles(Directory).Last(IsSegment)}", end - 10, bit: 1);
        Assert.Throws<StorageFailedException>(() => JournalLogStore.Open(disk, Directory, Options));
    }

    [Fact]
    public void Reading_a_damaged_entry_fails()
    {
        using JournalLogStore store = Open();
        Append(store, 1, 3);
        byte[] bytes = Contents(FileNames()[^1]);
        _disk.FlipBit(FileNames()[^1], bytes.AsSpan().IndexOf("entry 2 "u8), bit: 0);
        LogReadException error = Assert.Throws<LogReadException>(() => store.Read(Group, 1, new Entry[3], long.MaxValue));
        Assert.Contains("Entry 2 of group 3 is damaged", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_directory_of_another_format_is_refused()
    {
        _disk.CreateDirectory(Directory);
        _disk.Open($"{Directory}/FORMAT", FileOpenMode.New).Dispose();
        Assert.Contains(
            "was not written by this store", Assert.Throws<StorageFailedException>(() => Open()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_log_whose_last_term_is_above_the_hard_states_term_is_refused()
    {
        using (JournalLogStore store = Open())
        {
            store.Write(Group, Log.Operations.Append(Entry(1, 5)).With(new HardState(4, default, 0)));
            store.Sync();
        }

        Assert.Contains(
            "the hard state says term 4", Assert.Throws<StorageFailedException>(() => Open()).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_quiet_group_does_not_keep_the_segments_of_the_others()
    {
        var quiet = new GroupId(0);
        using JournalLogStore store = Open();
        store.Write(quiet, Log.Operations.Append(Entry(1, 1, "kept")).With(new HardState(1, default, 0)));
        for (ulong index = 1; index < 1_000; index += 10)
        {
            Append(store, index, index + 9);
            store.SetSnapshot(Group, Snapshot(index + 5, 1));
            store.Compact(Group, new LogPosition(index + 5, 1));
            store.Sync();
            while (store.Maintain())
            {
            }
        }

        Assert.InRange(FileNames().Count, 1, 4);
        store.Dispose();
        using JournalLogStore reopened = Open();
        var entry = new Entry[1];
        Assert.Equal(1, reopened.Read(quiet, 1, entry, long.MaxValue));
        Assert.Equal("kept", entry[0].Text());
    }

    private JournalLogStore Open() => JournalLogStore.Open(_disk, Directory, Options);

    private bool RefusesOrShowsAll(LogModel model)
    {
        SimulatedDisk copy = _disk.Copy(seed: 1);
        JournalLogStore store;
        try
        {
            store = JournalLogStore.Open(copy, Directory, Options);
        }
        catch (StorageFailedException)
        {
            return true;
        }

        using (store)
            model.Verify(store);
        return false;
    }

    private void Fill(ulong entries)
    {
        using JournalLogStore store = Open();
        Append(store, 1, entries);
    }

    private static void Append(JournalLogStore store, ulong first, ulong last)
    {
        store.Write(Group, HardState(1, 0, 0));
        for (ulong index = first; index <= last; index++)
        {
            store.Write(Group, Log.Operations.Append(Entry(index, 1, $"entry {index} {new string('x', 60)}")));
            store.Sync();
        }
    }

    private List<string> FileNames() => [.. _disk.ListFiles(Directory).Where(IsSegment).Select(name => $"{Directory}/{name}")];

    private static bool IsSegment(string name) => name.EndsWith(".journal", StringComparison.Ordinal);

    private long LengthOf(string path)
    {
        using IStorageFile file = _disk.Open(path, FileOpenMode.Existing);
        return file.Length;
    }

    private byte[] Contents(string path)
    {
        using IStorageFile file = _disk.Open(path, FileOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }
}
