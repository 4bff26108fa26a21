using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Faults;

/// <summary>A lowered memory limit hits all nodes alike, so a store must neither call its log damaged nor cut it.</summary>
public sealed class LackOfMemoryTests
{
    private const ulong Entries = 90;
    private static readonly GroupId Group = new(3);

    [Theory]
    [InlineData("zonetree")]
    [InlineData("journal")]
    public void A_store_that_runs_out_of_memory_in_any_read_of_its_start_says_so_and_keeps_its_log(string type)
    {
        SimulatedDisk killed = DiskOfKilledProcess(type);
        var counting = new ShortOfMemoryDisk(killed.Copy(1), failingRead: 0);
        Open(type, counting).Dispose();
        Assert.InRange(counting.Reads, 2, 1000);

        for (int read = 1; read <= counting.Reads; read++)
        {
            SimulatedDisk disk = killed.Copy(1);
            string refusal = Assert.Throws<StorageFailedException>(() => Open(type, new ShortOfMemoryDisk(disk, read))).Message;
            disk.KillProcess();

            Assert.Contains("Insufficient memory", refusal, StringComparison.Ordinal);
            Assert.DoesNotContain("damaged", refusal, StringComparison.Ordinal);
            using ILogStore store = Open(type, disk);
            Assert.Equal(Entries, store.Load(Group).LastIndex);
        }
    }

    private static SimulatedDisk DiskOfKilledProcess(string type)
    {
        var disk = new SimulatedDisk(1);
        using ILogStore store = Open(type, disk);
        store.Write(Group, HardState(1, 0, 0));
        for (ulong index = 1; index <= Entries; index++)
        {
            store.Write(Group, Append(Entry(index, 1, new string('x', 100))));
            store.Sync();
            if (index == Entries - 20)
                store.Maintain();
        }

        return disk.Copy(1);
    }

    private static ILogStore Open(string type, IDisk disk) => type == "journal"
        ? JournalLogStore.Open(disk, "/data/raft", new JournalLogStoreOptions { SegmentBytes = 4096 })
        : ZoneTreeLogStore.Open(disk, "/data/raft", new ZoneTreeLogStoreOptions
        {
            ZeroFillBytes = 8192,
            BlockBytes = 1024,
            SegmentBytes = 8192,
            FrozenBytesMax = 8192,
            MergeOnOwnThread = false,
        });

    /// <summary>A read stands for the allocation of its buffer, which a test can't make fail.</summary>
    private sealed class ShortOfMemoryDisk(IDisk disk, int failingRead) : IDisk
    {
        public int Reads { get; private set; }

        public IStorageFile Open(string path, FileOpenMode mode) => new File(this, disk.Open(path, mode));

        public bool FileExists(string path) => disk.FileExists(path);

        public bool DirectoryExists(string path) => disk.DirectoryExists(path);

        public void CreateDirectory(string path) => disk.CreateDirectory(path);

        public IReadOnlyList<string> ListFiles(string directory) => disk.ListFiles(directory);

        public IReadOnlyList<string> ListDirectories(string directory) => disk.ListDirectories(directory);

        public void Delete(string path) => disk.Delete(path);

        public void DeleteDirectory(string path) => disk.DeleteDirectory(path);

        public void Rename(string from, string to) => disk.Rename(from, to);

        public void SyncDirectory(string path) => disk.SyncDirectory(path);

        public long FreeBytes(string path) => disk.FreeBytes(path);

        public long TotalBytes(string path) => disk.TotalBytes(path);

        public IDisposable Lock(string path) => disk.Lock(path);

        private bool FailsNextRead() => ++Reads == failingRead;

        private sealed class File(ShortOfMemoryDisk owner, IStorageFile file) : IStorageFile
        {
            public string Path => file.Path;

            public long Length => file.Length;

            public int Read(long offset, Span<byte> into) =>
                owner.FailsNextRead() ? throw new InsufficientMemoryException() : file.Read(offset, into);

            public void Write(long offset, ReadOnlySpan<byte> bytes) => file.Write(offset, bytes);

            public void SetLength(long length) => file.SetLength(length);

            public IMappedFile Map(int length) => file.Map(length);

            public void SyncData() => file.SyncData();

            public void Dispose() => file.Dispose();
        }
    }
}
