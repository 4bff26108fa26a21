using System.Buffers;
using ReplicatedState.Consensus;
using ReplicatedState.CrashSweep;
using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Testing;

namespace ReplicatedState.Storage.Tests.Encryption;

public sealed class EncryptedRecordTests
{
    private static readonly EncryptionKey Master = new(new byte[32]);
    private static readonly GroupId Group = new(1);
    private readonly SimulatedDisk _disk = new(1);

    public static TheoryData<string> Checks => [.. LogStoreConformance.Checks];

    [Theory]
    [MemberData(nameof(Checks))]
    public void The_encrypting_store_conforms(string check) => new LogStoreConformance(() => Open(_disk)).Run(check);

    [Fact]
    public void A_large_write_is_encrypted_into_the_buffer_of_the_one_before()
    {
        Persist operation = Log.Operations.Append(
            [.. Enumerable.Range(1, 32).Select(static i => new Entry((ulong)i, 1, EntryKind.Command, 0, Payload.Of(new byte[64 * 1024])))]);
        using var encrypted = new EncryptedLogStore(new MemoryLogStore(), KeysOn(_disk));
        using var plain = new MemoryLogStore();
        encrypted.Write(new GroupId(2), operation);

        Assert.InRange(BytesToWrite(encrypted) - BytesToWrite(plain), long.MinValue, 64 * 1024);

        long BytesToWrite(ILogStore store)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            store.Write(Group, operation);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void The_buffer_of_a_large_write_is_freed_after_a_whole_interval_without_one()
    {
        using var store = new EncryptedLogStore(new MemoryLogStore(), KeysOn(_disk));
        const int Bytes = 1_000_000;
        ulong index = 0;
        BytesToWrite();

        store.TrimMemory();
        Assert.InRange(BytesToWrite(), 0, (2 * Bytes) - 1);
        store.TrimMemory();
        store.TrimMemory();
        Assert.InRange(BytesToWrite(), 2 * Bytes, long.MaxValue);

        // The inner store makes one copy.
        long BytesToWrite()
        {
            var operation = new Persist { Entries = { new Entry(++index, 1, EntryKind.Command, 0, Payload.Of(new byte[Bytes])) } };
            long before = GC.GetAllocatedBytesForCurrentThread();
            store.Write(Group, operation);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Reading_a_file_allocates_no_blocks_and_a_damaged_block_spoils_no_other()
    {
        byte[] content = new byte[100 * FileEncryptor.BlockBytes];
        new Random(1).NextBytes(content);
        var encrypted = new EncryptedDisk(_disk, KeysOn(_disk));
        encrypted.Replace("/data/file", content);
        _disk.FlipBit("/data/file", FileEncryptor.HeaderBytes + (99 * FileEncryptor.RecordBytes) + 100, 0);
        using IStorageFile file = encrypted.Open("/data/file", FileOpenMode.Existing);
        byte[] read = new byte[99 * FileEncryptor.BlockBytes];

        long before = GC.GetAllocatedBytesForCurrentThread();
        file.Read(0, read);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, FileEncryptor.BlockBytes);

        Assert.Throws<InvalidSnapshotException>(() => file.Read(read.Length, new byte[1]));
        file.Read(read.Length - 100, read.AsSpan(^100..));
        Assert.True(content.AsSpan().StartsWith(read));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_large_snapshot_is_synced_in_parts_when_it_is_written_and_when_it_is_received(bool isEncrypted)
    {
        IDisk disk = isEncrypted ? new EncryptedDisk(_disk, KeysOn(_disk)) : _disk;
        (SnapshotStore own, SnapshotStore other) = (new(disk, "/data/own"), new(disk, "/data/other"));
        var header = new SnapshotHeader(Guid.Empty, Group, SnapshotMeta.None with { Index = 1, Term = 1 }, "machine", 1);
        StoredSnapshot written;
        using (SnapshotWriter writer = own.Create(header))
        {
            long before = _disk.Syncs;
            writer.Write(new byte[SnapshotOutput.UnsyncedBytesMax * 5 / 2]);
            Assert.Equal(2, _disk.Syncs - before);
            written = writer.Complete();
        }

        using IStorageFile file = own.OpenFile(written);
        using SnapshotReceiver receiver = other.Receive(Group, header.Meta.Position, file.Length, written.Sha256);
        long syncs = _disk.Syncs;
        foreach (ReadOnlyMemory<byte> piece in file.Pieces())
            receiver.Append(receiver.ReceivedBytes, piece.Span);

        Assert.Equal(2, _disk.Syncs - syncs);
        Assert.Equal<byte>(written.Sha256, receiver.Complete().Sha256);
    }

    [Fact]
    public void Each_entry_of_a_write_has_a_nonce_of_its_own()
    {
        var inner = new MemoryLogStore();
        using var encrypted = new EncryptedLogStore(inner, KeysOn(_disk));
        foreach (int first in (int[])[1, 151])
            encrypted.Write(Group, Log.Operations.Append([.. Enumerable.Range(first, 150).Select(Empty)]));
        encrypted.Sync();

        var stored = new Entry[300];
        Assert.Equal(300, inner.Read(Group, 1, stored, long.MaxValue));
        Assert.Distinct(stored.Select(static entry => Convert.ToHexString(entry.Payload.Span.Slice(sizeof(ulong), Cipher.NonceBytes))));

        static Entry Empty(int index) => new((ulong)index, 1, EntryKind.Command, 0, default);
    }

    [Fact]
    public void The_encrypting_store_passes_the_crash_sweep()
    {
        var output = new StringWriter();
        var sweep = new DiskSweep(static disk =>
        {
            // In the order of a node's start.
            KeyRing keys = KeysOn(disk);
            keys.Renew();
            return new EncryptedLogStore(DiskSweep.OpenJournal(disk), keys);
        });
        Assert.True(new Tally("encrypted", output).Run(sweep.Run, 1, 1000) == 0, output.ToString());
    }

    [Theory]
    [InlineData("payload")]
    [InlineData("plain")]
    [InlineData("index")]
    [InlineData("term")]
    [InlineData("kind")]
    [InlineData("time")]
    [InlineData("group")]
    public void An_entry_that_was_changed_below_the_encryption_is_refused(string part)
    {
        var inner = new MemoryLogStore();
        using var store = new EncryptedLogStore(inner, KeysOn(_disk));
        store.Rewrite(Group, default, SnapshotMeta.None, [Command(1), Command(2)]);
        Assert.Equal(2, store.Range(Group, 0, 2).Count());
        byte[] record = inner.Range(Group, 0, part == "index" ? 2UL : 1).Last().Payload.Span.ToArray();
        record[^1] ^= (byte)(part == "payload" ? 1 : 0);
        GroupId group = part == "group" ? new GroupId(2) : Group;
        var changed = new Entry(
            1, part == "term" ? 2UL : 1, part == "kind" ? EntryKind.NoOp : EntryKind.Command, part == "time" ? 1 : 0,
            part == "plain" ? Command(1).Payload : Payload.Of(record));
        inner.Rewrite(group, default, SnapshotMeta.None, [changed]);

        LogReadException refusal = Assert.Throws<LogReadException>(() => store.Range(group, 0, 1).First());
        Assert.Contains($"Entry 1 of group {group} was tampered with", refusal.Message);
    }

    [Fact]
    public void Each_opening_and_the_limit_of_records_begin_a_new_data_key_and_no_nonce_repeats()
    {
        var inner = new MemoryLogStore();
        for (ulong index = 1; index <= 6;)
        {
            var store = new EncryptedLogStore(inner, KeysOn(_disk), recordsMax: 2);
            for (int i = 0; i < 3; i++)
                store.Write(Group, new Persist { Entries = { Command(index++) } });
        }

        Entry[] stored = [.. inner.Range(Group, 0, 6)];
        Assert.Equal([2, 1, 2, 1], stored.CountBy(static entry => Cipher.KeyIdOf(entry.Payload.Span)).Select(static key => key.Value));
        Assert.Distinct(stored.Select(static entry => Convert.ToHexString(entry.Payload.Span[8..20])));
        StorageFailedException foreign =
            Assert.Throws<StorageFailedException>(() => KeyRing.Read(_disk, "/data/keys", new RaftId(2), [Master], new SystemEntropy()));
        Assert.Contains("another node", foreign.Message);
    }

    [Fact]
    public void Nothing_works_after_a_data_key_could_not_be_written()
    {
        using var store = new EncryptedLogStore(new MemoryLogStore(), KeysOn(_disk));
        _disk.FailSyncAt = _disk.Syncs + 1;

        Assert.Throws<StorageFailedException>(() => store.Write(Group, new Persist { Entries = { Command(1) } }));
        Assert.Throws<StorageFailedException>(store.Sync);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(FileEncryptor.BlockBytes - 1)]
    [InlineData(FileEncryptor.BlockBytes)]
    [InlineData((3 * FileEncryptor.BlockBytes) + 1)]
    public void A_file_is_read_as_it_was_written(int size)
    {
        byte[] content = new byte[size];
        new Random(1).NextBytes(content);
        var encrypted = new EncryptedDisk(_disk, KeysOn(_disk));
        encrypted.Replace("/data/file", content);

        Assert.Equal(content, Read(encrypted));
        Assert.Equal(FileEncryptor.SizeFor(size), Read(_disk).Length);
    }

    [Fact]
    public void A_file_that_was_cut_extended_reordered_mixed_or_replaced_is_refused()
    {
        var encrypted = new EncryptedDisk(_disk, KeysOn(_disk));
        byte[] content = new byte[(2 * FileEncryptor.BlockBytes) + 5];
        encrypted.Replace("/data/file", content);
        byte[] other = Read(_disk);
        encrypted.Replace("/data/file", content);
        byte[] file = Read(_disk);
        const int first = FileEncryptor.HeaderBytes, second = first + FileEncryptor.RecordBytes, last = second + FileEncryptor.RecordBytes;
        byte[][] changes =
        [
            file[..last], file[..^1], [.. file, 0], [.. file[..second], .. file[last..]], [.. file[..second], .. other[second..]],
            [.. file[..first], .. file[second..last], .. file[first..second], .. file[last..]], content,
        ];

        Assert.All(changes, changed =>
        {
            _disk.Replace("/data/file", changed);
            Assert.Contains("/data/file was tampered with", Assert.Throws<InvalidSnapshotException>(() => Read(encrypted)).Message);
        });
    }

    private static byte[] Read(IDisk disk)
    {
        using IStorageFile file = disk.Open("/data/file", FileOpenMode.Existing);
        return [.. file.Pieces().SelectMany(static piece => piece.ToArray())];
    }

    private static Entry Command(ulong index) => new(index, 1, EntryKind.Command, 0, Payload.Of(new byte[50]));

    private static KeyRing KeysOn(IDisk disk)
    {
        disk.CreateDirectory("/data");
        return KeyRing.Read(disk, "/data/keys", new RaftId(1), [Master], new SystemEntropy())
            ?? new KeyRing(disk, "/data/keys", new RaftId(1), Master, new SystemEntropy());
    }

    private static EncryptedLogStore Open(SimulatedDisk disk) =>
        new(JournalLogStore.Open(disk, "/data/raft", new JournalLogStoreOptions { ZeroFillBytes = 4096 }), KeysOn(disk));
}
