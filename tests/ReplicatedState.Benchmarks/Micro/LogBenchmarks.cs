using BenchmarkDotNet.Attributes;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Benchmarks;

/// <summary>An entry of 256 bytes on its way into the default store, without the sync.</summary>
public class LogBenchmarks
{
    private const int Entries = 10_000;
    private readonly Persist _operation = Persist.OfFirstEntries(
        new HardState(1, RaftId.None, 0),
        [.. Enumerable.Range(1, Entries).Select(index => new Entry((ulong)index, 1, EntryKind.Command, 0, Payload.Of(new byte[256])))],
        null);

    private DirectoryInfo _directory = null!;
    private ZoneTreeLogStore _store = null!;

    [IterationSetup]
    public void Open()
    {
        _directory = Directory.CreateTempSubdirectory("append-");
        _store = ZoneTreeLogStore.Open(LocalDisk.ForThisSystem(), _directory.FullName);
    }

    [Benchmark(OperationsPerInvoke = Entries)]
    public void Append() => _store.Write(new GroupId(1), _operation);

    [IterationCleanup]
    public void Close()
    {
        _store.Dispose();
        _directory.Delete(recursive: true);
    }
}
