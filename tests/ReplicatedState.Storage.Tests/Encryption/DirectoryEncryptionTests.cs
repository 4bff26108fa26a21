using System.Buffers;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Testing;

namespace ReplicatedState.Storage.Tests.Encryption;

public sealed class DirectoryEncryptionTests
{
    private static readonly EncryptionKey First = new(new byte[32]);
    private static readonly EncryptionKey Second = new([.. Enumerable.Repeat((byte)2, 32)]);
    private static readonly NodeIdentity Identity = new(Guid.AllBitsSet, 0, new RaftId(7), "n1");
    private static readonly ZoneTreeLogStoreOptions Small = new() { ZeroFillBytes = 4096, BlockBytes = 1024, MergeOnOwnThread = false };

    [Theory]
    [InlineData("zonetree", "power")]
    [InlineData("journal", "power")]
    [InlineData("elsewhere", "power")]
    [InlineData("zonetree", "sync")]
    [InlineData("journal", "sync")]
    [InlineData("journal", "write")]
    public void After_a_fault_at_any_operation_the_next_start_has_all_data_and_no_plain_text(string store, string fault)
    {
        SimulatedDisk plain = Filled(store);
        string expected = Start(plain, store);
        Assert.True(HasSecret(plain, "/data/snap") && HasSecret(plain, store == "elsewhere" ? "/server" : "/data/raft"));

        int at = 1;
        for (; ; at++)
        {
            SimulatedDisk disk = plain.Copy((ulong)at);
            disk.CutPowerAt = fault == "power" ? disk.Operations + at : null;
            disk.FailSyncAt = fault == "sync" ? disk.Syncs + at : null;
            disk.FailWriteAt = fault == "write" ? disk.Writes + at : null;
            Exception? failure = Record.Exception(() => Start(disk, store, First) + Start(disk, store, Second, First));
            if (!disk.IsOff && disk.FailedSyncs + disk.FailedWrites == 0)
            {
                Assert.Null(failure);
                break;
            }

            (disk.CutPowerAt, disk.FailSyncAt, disk.FailWriteAt) = (null, null, null);
            if (disk.IsOff)
                disk.PowerOn();
            else
                disk.KillProcess();
            Assert.Equal(expected, Start(disk, store, Second, First));
            disk.CutPower();
            disk.PowerOn();
            Assert.Equal(expected, Start(disk, store, Second));
            Assert.False(HasSecret(disk, "/data"), $"plain text after a fault at {at}");
            Assert.Equal(store == "elsewhere", disk.FileExists("/data/raft/link"));
        }

        Assert.True(at > 20);
    }

    [Fact]
    public void An_interrupted_copy_that_has_filled_the_disk_does_not_block_the_next_start()
    {
        SimulatedDisk disk = Filled("journal");
        string expected = Start(disk, "journal");
        for (int write = 1; !disk.FileExists("/data/keys"); write++)
        {
            disk.FailWriteAt = disk.Writes + write;
            Assert.Throws<StorageFailedException>(() => Start(disk, "journal", First));
            disk.KillProcess();
        }

        disk.FailWriteAt = null;
        disk.Replace("/data/snap/2/2-8.snap.new", new byte[1024 * 1024]);
        disk.CapacityBytes = disk.UsedBytes;

        Assert.Equal(expected, Start(disk, "journal", First));
    }

    [Fact]
    public void An_interrupted_encryption_waits_for_snapshots_whose_volume_is_missing()
    {
        SimulatedDisk disk = Filled("journal");
        string expected = Start(disk, "journal");
        new KeyRing(disk, "/data/keys", Identity.RaftId, First, new SeededRandom(1)).Renew();
        disk.Rename("/data/snap/1/2-4.snap", "/data/snap/unmounted");

        Assert.Contains("is missing in /data/snap", Assert.Throws<StorageFailedException>(() => Start(disk, "journal", First)).Message);

        disk.Rename("/data/snap/unmounted", "/data/snap/1/2-4.snap");
        Assert.Equal(expected, Start(disk, "journal", First));
    }

    [Theory]
    [InlineData("journal", "/data/raft", "as if its volume wasn't mounted")]
    [InlineData("zonetree", "/data/raft", "as if its volume wasn't mounted")]
    [InlineData("journal", "/data/raft.copy", "its copy of the log is missing")]
    public void An_interrupted_write_back_waits_for_a_missing_directory(string store, string folder, string cause)
    {
        (SimulatedDisk disk, string expected) = InterruptedInWriteBack(store);
        MoveFiles(disk, folder, "/unmounted");

        Assert.Contains(cause, Assert.Throws<StorageFailedException>(() => Start(disk, store, First)).Message);

        MoveFiles(disk, "/unmounted", folder);
        Assert.Equal(expected, Start(disk, store, First));
        Assert.False(disk.FileExists($"/data/raft/{LogStoreType.PlaceholderFile}"));
    }

    [Theory]
    [InlineData(false, "is missing or its start is damaged")]
    [InlineData(true, "its copy of the log is empty")]
    public void An_interrupted_write_back_refuses_a_copy_whose_segment_was_emptied(bool isAlone, string cause)
    {
        (SimulatedDisk disk, _) = InterruptedInWriteBack("journal");
        string segment = $"/data/raft.copy/{disk.ListFiles("/data/raft.copy").Single(static name => name.EndsWith(".journal"))}";
        IReadOnlyList<string> log = disk.ListFiles("/data/raft");
        disk.Replace(segment, []);
        if (isAlone)
            disk.Delete($"/data/raft.copy/{NewestSegment.FileName}");

        Assert.Contains(cause, Assert.Throws<StorageFailedException>(() => Start(disk, "journal", First)).Message);
        Assert.Equal(log, disk.ListFiles("/data/raft"));
    }

    [Fact]
    public void What_a_check_of_the_snapshots_volume_has_found_is_left_alone()
    {
        SimulatedDisk disk = Filled("journal");
        disk.CreateDirectory("/data/snap/lost+found");
        disk.Replace("/data/snap/lost+found/#12", "found"u8);

        Start(disk, "journal", First);

        Assert.True(disk.FileExists("/data/snap/lost+found/#12"));
    }

    [Fact]
    public void With_a_damaged_snapshot_the_log_that_can_replace_it_is_kept()
    {
        SimulatedDisk disk = Filled("journal");
        string expected = Start(disk, "journal");
        disk.FlipBit("/data/snap/1/2-4.snap", 30, 0);

        Assert.Contains("can't be encrypted", Assert.Throws<StorageFailedException>(() => Start(disk, "journal", First)).Message);
        disk.FlipBit("/data/snap/1/2-4.snap", 30, 0);
        Assert.Equal(expected, Start(disk, "journal"));
    }

    [Theory]
    [InlineData("zonetree", 0, 20_000)]
    [InlineData("zonetree", 100_000, 200)]
    [InlineData("journal", 0, 20_000)]
    [InlineData("journal", 100_000, 200)]
    public void Too_little_space_is_refused_before_any_change_and_the_space_that_the_refusal_names_is_enough(
        string store, int bytes, int entries)
    {
        SimulatedDisk disk = Filled(store);
        var (group, random) = (new GroupId(4), new Random(1));
        using (ILogStore log = Open(disk, store))
        {
            log.Rewrite(group, new HardState(3, new RaftId(9), 0), SnapshotMeta.None, Enumerable.Range(1, entries).Select(Random));
            log.Sync();
        }

        string expected = Start(disk, store);
        disk.CapacityBytes = disk.UsedBytes + (17 * 1024 * 1024); // enough for the snapshots
        string refusal = Assert.Throws<StorageFailedException>(() => Start(disk, store, First)).Message;
        Assert.False(disk.FileExists("/data/keys"));
        long[] named = [.. Regex.Matches(refusal, "[0-9]+").Select(static number => long.Parse(number.Value, provider: null))];

        disk.CapacityBytes += named[0] - named[1] + (16 * 1024); // each opening of a journal begins a segment
        Assert.True(expected == Start(disk, store, First));

        Entry Random(int index)
        {
            byte[] payload = new byte[bytes];
            random.NextBytes(payload);
            return new Entry((ulong)index, 2, EntryKind.Command, index, Payload.Of(payload));
        }
    }

    /// <summary>The power fails just after the copy of the log is complete.</summary>
    private static (SimulatedDisk Disk, string Expected) InterruptedInWriteBack(string store)
    {
        SimulatedDisk plain = Filled(store);
        string expected = Start(plain, store);
        for (int at = 1; ; at++)
        {
            SimulatedDisk disk = plain.Copy((ulong)at);
            disk.CutPowerAt = disk.Operations + at;
            Assert.NotNull(Record.Exception(() => Start(disk, store, First)));
            disk.CutPowerAt = null;
            disk.PowerOn();
            if (KeyRing.Read(disk, "/data/keys", Identity.RaftId, [First], new SeededRandom(1))?.Stage == EncryptionStage.CopiedFromFiles)
                return (disk, expected);
        }
    }

    private static void MoveFiles(SimulatedDisk disk, string from, string to)
    {
        disk.CreateDirectory(to);
        foreach (string name in disk.ListFiles(from))
        {
            using (IStorageFile file = disk.Open($"{from}/{name}", FileOpenMode.Existing))
                disk.Replace($"{to}/{name}", [.. file.Pieces().SelectMany(static piece => piece.ToArray())]);
            disk.Delete($"{from}/{name}");
        }
    }

    /// <summary>The store "elsewhere" stands for a database: its content outlasts the files in the data directory.</summary>
    private static ILogStore Open(IDisk disk, string store) => store == "zonetree"
        ? ZoneTreeLogStore.Open(disk, "/data/raft", Small)
        : JournalLogStore.Open(disk, store == "journal" ? "/data/raft" : "/server", new JournalLogStoreOptions { ZeroFillBytes = 4096 });

    /// <summary>Groups without a snapshot, with entries on both sides of one, with none after it, and with nothing but a vote.</summary>
    private static SimulatedDisk Filled(string kind)
    {
        var disk = new SimulatedDisk(1);
        using var directory = DataDirectory.Open(disk, "/data");
        directory.WriteIdentity(Identity);
        using ILogStore store = Open(disk, kind);
        foreach (uint number in (uint[])[0, 1, 2])
        {
            var group = new GroupId(number);
            Entry[] entries = [.. Enumerable.Range(1, 8).Select(i => new Entry((ulong)i, 2, EntryKind.Command, i, Payload.Of(Secret(i))))];
            store.Write(group, Persist.OfFirstEntries(new HardState(3, new RaftId(9), 6 + number), entries, null));
            if (number == 0)
                continue;
            var meta = new SnapshotMeta(4 * number, 2, Configuration.Of([Identity.RaftId]), 1, 4);
            using SnapshotWriter writer = new SnapshotStore(disk, "/data/snap").Create(new SnapshotHeader(default, group, meta, "m", 1));
            writer.Write(Secret(0));
            writer.Complete();
            store.SetSnapshot(group, meta);
            store.Compact(group, new LogPosition(2, 2));
        }

        store.Write(new GroupId(3), new Persist { HardState = new HardState(5, new RaftId(9), 0) });
        store.Sync();
        disk.Replace("/data/snap/1/2-9.snap.00.part", Secret(9));
        disk.CreateDirectory("/data/raft");
        if (kind == "elsewhere")
            disk.Replace("/data/raft/link", "/server"u8);
        return disk;

        static byte[] Secret(int number) => Encoding.ASCII.GetBytes($"secret {number}");
    }

    /// <summary>Opens the directory as a node does, and describes all that a node needs of it.</summary>
    private static string Start(SimulatedDisk disk, string kind, params EncryptionKey[] keys)
    {
        using var directory = DataDirectory.Open(disk, "/data");
        var protection = DataProtection.Start(
            directory, directory.ReadIdentity()!, keys, _ => Open(disk, kind), RefuseEmpty, new SeededRandom((ulong)disk.Operations),
            new EncryptionLog(NullLogger.Instance));
        using ILogStore store = protection.Over(Open(disk, kind));
        var snapshots = new SnapshotStore(protection.SnapshotDisk, directory.SnapshotPath);
        return string.Join('\n', store.Groups.Select(group =>
        {
            (HardState hardState, _, ulong last, SnapshotMeta meta) = store.Load(group);
            string file = Convert.ToHexString([.. snapshots.Find(group, meta.Position)?.Sha256 ?? []]);
            return $"{group} {hardState} {meta} {file} " + string.Concat(store.Range(group, meta.Index, last)
                .Select(static entry => $"{entry} {entry.LogTimeMs} {Encoding.ASCII.GetString(entry.Payload.Span)}"));
        }));
    }

    private static void RefuseEmpty(ILogStore store)
    {
        if (store.Groups.Count == 0)
            throw new StorageFailedException("The log is missing.");
    }

    private static bool HasSecret(SimulatedDisk disk, string folder) =>
        disk.ListDirectories(folder).Any(name => HasSecret(disk, $"{folder}/{name}")) || disk.ListFiles(folder).Any(name =>
        {
            using IStorageFile file = disk.Open($"{folder}/{name}", FileOpenMode.Existing);
            return file.Pieces().Any(static piece => piece.Span.IndexOf("secret"u8) >= 0);
        });
}
