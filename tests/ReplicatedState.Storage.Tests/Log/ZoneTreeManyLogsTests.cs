using System.Reflection;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>Dozens of busy logs in one store, at a quarter of its default sizes.</summary>
public sealed class ZoneTreeManyLogsTests : IDisposable
{
    private const int MergeBytes = 16 << 20;
    private const int EntryBytes = 900;
    private const uint Logs = 40;

    /// <summary>So many entries in each log fill a merge.</summary>
    private const int PerMerge = MergeBytes / (int)Logs / (EntryBytes + 100);

    private static readonly ZoneTreeLogStoreOptions Options =
        new() { SegmentBytes = MergeBytes / 8, FrozenBytesMax = MergeBytes, MergeOnOwnThread = false };

    private readonly TemporaryDirectory _directory = new();
    private readonly IDisk _disk = DispatchProxy.Create<IDisk, CountingDisk>();
    private ZoneTreeLogStore _store;
    private ulong _last;

    public ZoneTreeManyLogsTests() => _store = ZoneTreeLogStore.Open(_disk, _directory, Options);

    private CountingDisk Counted => (CountingDisk)_disk;

    private static IEnumerable<GroupId> Groups => Enumerable.Range(1, (int)Logs).Select(static id => new GroupId((uint)id));

    public void Dispose()
    {
        _store.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void Each_log_keeps_its_parts_and_only_some_of_their_files_are_open()
    {
        Write(4 * PerMerge);
        long before = Counted.MergedBytes;

        Write(4 * PerMerge);
        AssertWhole();
        _store.Dispose();
        _store = ZoneTreeLogStore.Open(_disk, _directory, Options);
        AssertWhole();

        Assert.InRange(Counted.MergedBytes - before, 3L * MergeBytes, 7L * MergeBytes);
        Assert.InRange(Directory.GetFiles(_directory, "*.data.z").Length, SegmentFiles.OpenFilesMax * 3 / 4, 256);
        Assert.InRange(Counted.OpenMax, SegmentFiles.OpenFilesMax, SegmentFiles.OpenFilesMax + 2);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Snapshots_cause_no_merge_until_it_frees_as_much_as_the_other_logs_would_take(bool areInstalled)
    {
        Write(PerMerge * 3 / 4);

        // The new parts of 39 other logs count as 39/64 of a merge, and each compaction frees 3/160.
        int compactions = Groups.TakeWhile(group =>
        {
            if (areInstalled)
                _store.Write(group, Install(Snapshot(_last + 1, 1)));
            else
                Compact(group);
            _store.Maintain();
            return Counted.MergedBytes == 0;
        }).Count();

        Assert.InRange(compactions, 30, 35);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_postponed_merge_frees_the_disk_once_writes_have_paused_or_space_is_low(bool isSpaceLow)
    {
        Write(PerMerge * 2);
        _store.Dispose();
        _store = ZoneTreeLogStore.Open(_disk, _directory, Options with { MergeOnOpen = true });
        Write(1);
        Compact(Groups.First());
        long before = StoredBytes();
        Assert.False(_store.Maintain() || _store.TrimMemory());

        if (isSpaceLow)
            ((ILogStore)_store).OnSpaceLow();
        else
            Assert.True(_store.TrimMemory());
        _store.Maintain();

        Assert.InRange(before - StoredBytes(), PerMerge * EntryBytes, long.MaxValue);
    }

    private static string TextOf(GroupId group, ulong index) => $"{group} {index}".PadRight(EntryBytes);

    private long StoredBytes() => Directory.GetFiles(_directory, "*.data.z").Sum(static file => new FileInfo(file).Length);

    private void Write(int entries)
    {
        for (int i = 0; i < entries; i++)
        {
            _last++;
            foreach (GroupId group in Groups)
                _store.Write(group, Append(Entry(_last, 1, TextOf(group, _last))).With(new HardState(1, default, 0)));
            _store.Maintain();
        }

        _store.Sync();
    }

    private void Compact(GroupId group)
    {
        _store.SetSnapshot(group, Snapshot(_last, 1));
        _store.Compact(group, new LogPosition(_last, 1));
        _store.Maintain();
    }

    private void AssertWhole()
    {
        var entries = new Entry[_last];
        foreach (GroupId group in Groups)
        {
            Assert.Equal(entries.Length, _store.Read(group, 1, entries, long.MaxValue));
            Assert.All(entries, entry => Assert.Equal(TextOf(group, entry.Index), entry.Text()));
        }
    }

    /// <summary>The local disk, which counts the open files of parts, and what is written to them.</summary>
    public class CountingDisk : DispatchProxy
    {
        private int _open;

        public int OpenMax { get; private set; }

        public long MergedBytes { get; private set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            object? result = targetMethod!.Invoke(LocalDisk.ForThisSystem(), args);
            if (result is not IStorageFile file || Path.GetExtension(file.Path) != ".z")
                return result;
            OpenMax = Math.Max(OpenMax, ++_open);
            return new CountedFile(file, this);
        }

        private sealed class CountedFile(IStorageFile file, CountingDisk disk) : IStorageFile
        {
            public string Path => file.Path;

            public long Length => file.Length;

            public int Read(long offset, Span<byte> into) => file.Read(offset, into);

            public void Write(long offset, ReadOnlySpan<byte> bytes)
            {
                disk.MergedBytes += bytes.Length;
                file.Write(offset, bytes);
            }

            public void SetLength(long length) => file.SetLength(length);

            public IMappedFile Map(int length) => file.Map(length);

            public void SyncData() => file.SyncData();

            public void Dispose()
            {
                disk._open--;
                file.Dispose();
            }
        }
    }
}
