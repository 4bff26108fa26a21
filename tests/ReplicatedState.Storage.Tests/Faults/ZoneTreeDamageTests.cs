using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Faults;

/// <summary>At its start a store checks that its files are consistent. A refusal says what is wrong and what to do.</summary>
public sealed class ZoneTreeDamageTests
{
    private const string Directory = "/data/raft";
    private static readonly GroupId Group = new(3);
    private static readonly ZoneTreeLogStoreOptions Options = new() { ZeroFillBytes = 8192, BlockBytes = 1024, MergeOnOwnThread = false };
    private readonly SimulatedDisk _disk = new(21);

    [Fact]
    public void A_damaged_synced_byte_is_refused_with_a_message_that_says_what_to_do()
    {
        Fill(60);
        _disk.FlipBit(JournalFile(), offset: 700, bit: 3);
        StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => ZoneTreeLogStore.Open(_disk, Directory, Options));
        Assert.Contains($"{JournalFile()} at offset ", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(Advice.ReplaceNode, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Damage_in_a_merged_segment_is_refused()
    {
        using (ZoneTreeLogStore store = ZoneTreeLogStore.Open(
            _disk, Directory, Options with { SegmentBytes = 4096, FrozenBytesMax = 4096 }))
        {
            Fill(store, 60);
            Assert.True(store.Maintain());
        }

        // The first part has only the store's own rows.
        string segment = _disk.ListFiles(Directory).Where(name => name.EndsWith(".data.z", StringComparison.Ordinal)).ElementAt(1);
        _disk.FlipBit($"{Directory}/{segment}", offset: 900, bit: 1);
        StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => ZoneTreeLogStore.Open(_disk, Directory, Options));
        Assert.Contains(segment, refusal.Message, StringComparison.Ordinal);

        _disk.Delete($"{Directory}/{segment}.sum"); // as an earlier release leaves it
        refusal = Assert.Throws<StorageFailedException>(() => ZoneTreeLogStore.Open(_disk, Directory, Options));
        Assert.Contains("group 3", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Damage_in_a_merged_segment_is_refused_although_the_store_was_never_closed()
    {
        using ZoneTreeLogStore store = ZoneTreeLogStore.Open(_disk, Directory, Options with { SegmentBytes = 4096, FrozenBytesMax = 4096 });
        Fill(store, 60);
        store.Maintain();
        string[] files = [.. _disk.ListFiles(Directory).Where(SegmentFiles.Includes)];

        Assert.NotEmpty(files);
        Assert.All(files, file =>
        {
            SimulatedDisk killed = _disk.Copy(1);
            killed.FlipBit($"{Directory}/{file}", offset: 20, bit: 1);
            StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => ZoneTreeLogStore.Open(killed, Directory, Options));
            Assert.Contains($"{file} doesn't fit its checksum", refusal.Message, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void A_directory_of_another_format_is_refused()
    {
        _disk.CreateDirectory(Directory);
        _disk.Open($"{Directory}/data.mdb", FileOpenMode.New).Dispose();
        StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => ZoneTreeLogStore.Open(_disk, Directory, Options));
        Assert.Contains("was not written by this store", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_log_may_be_the_root_of_a_volume()
    {
        _disk.CreateDirectory($"{Directory}/lost+found");
        using var store = ZoneTreeLogStore.Open(_disk, Directory, Options);
        Assert.Empty(store.Groups);
    }

    [Fact]
    public void A_different_journal_mode_is_refused()
    {
        const int modeOffset = 12;
        Fill(3);
        _disk.FlipBit($"{Directory}/seg/shared/manifest", modeOffset, bit: 0);
        StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => ZoneTreeLogStore.Open(_disk, Directory, Options));
        Assert.Contains("manifest", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_log_whose_last_term_is_above_the_hard_states_term_is_refused()
    {
        using (ZoneTreeLogStore store = ZoneTreeLogStore.Open(_disk, Directory, Options))
        {
            store.Write(Group, Append(Entry(1, 5)).With(new HardState(4, default, 0)));
            store.Sync();
        }

        StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => ZoneTreeLogStore.Open(_disk, Directory, Options));
        Assert.Contains("the log ends in term 5, and the hard state says term 4", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_log_with_decreasing_terms_is_refused()
    {
        using (ZoneTreeLogStore store = ZoneTreeLogStore.Open(_disk, Directory, Options))
        {
            store.Write(Group, Append(Entry(1, 5), Entry(2, 3)).With(new HardState(5, default, 0)));
            store.Sync();
        }

        StorageFailedException refusal = Assert.Throws<StorageFailedException>(() => ZoneTreeLogStore.Open(_disk, Directory, Options));
        Assert.Contains("entry 2 is of term 3, after one of term 5", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Maintenance_frees_the_disk_space_of_compacted_entries()
    {
        using ZoneTreeLogStore store = ZoneTreeLogStore.Open(
            _disk, Directory, Options with { SegmentBytes = 16 * 1024, JournalFileBytes = 32 * 1024 });
        store.Write(Group, HardState(1, 0, 0));
        for (ulong index = 1; index <= 1000; index++)
            store.Write(Group, Append(Entry(index, 1, new string('x', 500))));
        store.Sync();
        long full = BytesOnDisk();
        store.SetSnapshot(Group, Snapshot(1000, 1));
        store.Compact(Group, new LogPosition(990, 1));
        store.Sync();
        while (store.Maintain())
        {
        }

        Assert.InRange(BytesOnDisk(), 1, full / 4);
        Assert.Equal(10, store.Read(Group, 991, new Entry[20], long.MaxValue));
        Assert.Equal(1UL, store.TermAt(Group, 990));
    }

    [Fact]
    public void Unsynced_writes_survive_a_killed_process()
    {
        ZoneTreeLogStore store = ZoneTreeLogStore.Open(_disk, Directory, Options);
        Fill(store, 50);
        store.Write(Group, Append(Entry(51, 1, "only in the mapped tail")));
        _disk.KillProcess();

        using ZoneTreeLogStore reopened = ZoneTreeLogStore.Open(_disk, Directory, Options);
        Assert.Equal(51UL, reopened.Load(Group).LastIndex);
    }

    [Fact]
    public void Entries_that_were_loaded_at_a_start_survive_a_power_cut_right_after_it()
    {
        for (ulong seed = 1; seed <= 20; seed++)
        {
            var disk = new SimulatedDisk(seed);
            ZoneTreeLogStore store = ZoneTreeLogStore.Open(disk, Directory, Options);
            Fill(store, 5);
            store.Write(Group, Append(Entry(6, 1, "never synced by the process that wrote it")));
            disk.KillProcess();
            ZoneTreeLogStore reopened = ZoneTreeLogStore.Open(disk, Directory, Options);
            Assert.Equal(6UL, reopened.Load(Group).LastIndex);
            disk.CutPower();
            disk.PowerOn();
            using ZoneTreeLogStore again = ZoneTreeLogStore.Open(disk, Directory, Options);
            Assert.Equal(6UL, again.Load(Group).LastIndex);
        }
    }

    [Fact]
    public void The_preallocated_journal_files_match_those_of_ZoneTree()
    {
        using var directory = new TemporaryDirectory();
        using (var tree = new global::ZoneTree.ZoneTreeFactory<long, byte[]>()
            .SetDataDirectory(directory)
            .ConfigureWriteAheadLogOptions(options =>
            {
                options.WriteAheadLogMode = global::ZoneTree.Options.WriteAheadLogMode.Shared;
                options.CompressionMethod = global::ZoneTree.Options.CompressionMethod.None;
                options.CompressionLevel = 0;
                options.CompressionBlockSize = 1024;
            }).OpenOrCreate())
        {
            tree.Upsert(1, [1, 2, 3]);
        }

        Fill(1);
        IDisk real = LocalDisk.ForThisSystem();
        string shared = Path.Combine(directory, "seg", "shared");
        string file = real.ListFiles(shared).Single(name => name.EndsWith(".wal", StringComparison.Ordinal));
        Assert.Equal(ReadAll(real, Path.Combine(shared, file))[0], ReadAll(_disk, JournalFile())[0]);
        byte[] theirs = ReadAll(real, Path.Combine(shared, file + ".tail"));
        byte[] ours = ReadAll(_disk, JournalFile() + ".tail");
        Assert.Equal(theirs.Length, ours.Length);
        Assert.Equal(theirs[^16..], ours[^16..]);
    }

    private void Fill(int entries)
    {
        using ZoneTreeLogStore store = ZoneTreeLogStore.Open(_disk, Directory, Options);
        Fill(store, entries);
    }

    private static void Fill(ZoneTreeLogStore store, int entries)
    {
        store.Write(Group, HardState(1, 0, 0));
        for (int i = 1; i <= entries; i++)
        {
            store.Write(Group, Append(Entry((ulong)i, 1, $"entry {i} {new string('x', 50)}")));
            store.Sync();
        }
    }

    private string JournalFile() =>
        $"{Directory}/seg/shared/"
        + $"{_disk.ListFiles($"{Directory}/seg/shared").First(name => name.EndsWith(".wal", StringComparison.Ordinal))}";

    private long BytesOnDisk()
    {
        string[] directories = [Directory, $"{Directory}/seg/shared"];
        return directories.Sum(directory => _disk.ListFiles(directory).Sum(name => (long)ReadAll(_disk, $"{directory}/{name}").Length));
    }

    private static byte[] ReadAll(IDisk disk, string path)
    {
        using IStorageFile file = disk.Open(path, FileOpenMode.Existing);
        byte[] bytes = new byte[file.Length];
        Assert.Equal(bytes.Length, file.Read(0, bytes));
        return bytes;
    }
}
