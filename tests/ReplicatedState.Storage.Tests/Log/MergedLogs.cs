using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;
using ReplicatedState.Testing;
using static ReplicatedState.Storage.Tests.Log.Operations;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>A ZoneTree store at a thousandth of its default sizes, which remembers its entries and counts what its merges write.</summary>
internal sealed class MergedLogs : IDisposable
{
    public const int MergeBytes = 64 * 1024;
    private const string Directory = "/data/raft";

    private static readonly ZoneTreeLogStoreOptions Options = new()
    {
        SegmentBytes = MergeBytes / 8,
        FrozenBytesMax = MergeBytes,
        JournalFileBytes = 4 * MergeBytes,
        ZeroFillBytes = 4096,
        BlockBytes = 4096,
        MergeOnOwnThread = false,
    };

    private readonly SimulatedDisk _disk = new(1);
    private readonly Dictionary<uint, List<string>> _entries = [];
    private readonly Dictionary<string, long> _written = [];
    private ZoneTreeLogStore _store;
    private long _appendedBytes;

    public MergedLogs() => _store = ZoneTreeLogStore.Open(_disk, Directory, Options);

    /// <summary>The most parts that the merged segment has had.</summary>
    public int PartsMax { get; private set; }

    public long MergedBytes => Parts.Sum(LengthOf);

    private string[] Parts => [.. _disk.ListFiles(Directory).Where(static name => name.EndsWith(".data.z", StringComparison.Ordinal))];

    /// <summary>The bytes that merges write during some work, for each byte that it appends.</summary>
    public double RewritesOf(Action work)
    {
        (long written, long appended) = (_written.Values.Sum(), _appendedBytes);
        work();
        return (double)(_written.Values.Sum() - written) / (_appendedBytes - appended);
    }

    public int CountOf(uint group) => _entries.GetValueOrDefault(group)?.Count ?? 0;

    public void Add(uint group, int entries, int bytes)
    {
        if (_entries.TryAdd(group, []))
            _store.Write(new GroupId(group), HardState(1, 0, 0));
        for (int i = 0; i < entries; i++)
        {
            string text = $"{_appendedBytes}".PadRight(bytes);
            _store.Write(new GroupId(group), Append(Entry(LastOf(group) + 1, 1, text)));
            _entries[group].Add(text);
            _appendedBytes += text.Length + sizeof(long) + LogRecord.OverheadBytes;
            Maintain();
        }
    }

    public void CompactTo(uint group, int entries)
    {
        if (CountOf(group) <= entries)
            return;
        ulong newBase = LastOf(group) - (ulong)entries;
        _store.SetSnapshot(new GroupId(group), Snapshot(newBase, 1));
        _store.Compact(new GroupId(group), new LogPosition(newBase, 1));
        _entries[group].RemoveRange(0, CountOf(group) - entries);
        Maintain();
    }

    public void TruncateTo(uint group, int entries)
    {
        int removed = CountOf(group) - entries;
        if (removed <= 0)
            return;
        _store.Write(new GroupId(group), Truncate(LastOf(group) + 1 - (ulong)removed));
        _entries[group].RemoveRange(entries, removed);
    }

    /// <summary>Installs a snapshot above the log's base. It may lie within the log.</summary>
    public void Replace(uint group, int aboveBase)
    {
        ulong index = _store.Load(new GroupId(group)).Base.Index + (ulong)aboveBase;
        _store.Write(new GroupId(group), Install(Snapshot(index, 1)).With(new HardState(1, default, 0)));
        _entries[group] = [];
    }

    public void Reopen(bool merges = false)
    {
        _store.Dispose();
        _store = ZoneTreeLogStore.Open(_disk, Directory, Options with { MergeOnOpen = merges });
    }

    public void AssertWhole()
    {
        foreach ((uint group, List<string> expected) in _entries)
        {
            var entries = new Entry[expected.Count + 1];
            int count = _store.Read(new GroupId(group), _store.Load(new GroupId(group)).Base.Index + 1, entries, long.MaxValue);
            Assert.Equal(expected, entries[..count].Select(static entry => entry.Text()));
        }
    }

    public void Dispose() => _store.Dispose();

    private ulong LastOf(uint group) => _store.Load(new GroupId(group)).LastIndex;

    private void Maintain()
    {
        if (!_store.Maintain())
            return;
        string[] parts = Parts;
        PartsMax = Math.Max(PartsMax, parts.Length);
        foreach (string part in parts.Where(part => !_written.ContainsKey(part)))
            _written[part] = LengthOf(part);
    }

    private long LengthOf(string name)
    {
        using IStorageFile file = _disk.Open($"{Directory}/{name}", FileOpenMode.Existing);
        return file.Length;
    }
}
