using System.Diagnostics;
using System.Security.Cryptography;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Benchmarks.Storage;

/// <summary>Appends durable batches to a store's logs or, without one, their payloads to a growing file, and counts the time.</summary>
internal sealed class Appender(DataDirectory directory, ILogStore? store, int batch, int payloadBytes, int logs = 1) : IDisposable
{
    private const ulong CompactionEntries = 100_000;
    private readonly IStorageFile _raw = directory.Disk.Open(Path.Combine(directory.Path, "raw"), FileOpenMode.New);
    private readonly byte[] _payloads = RandomNumberGenerator.GetBytes(batch * payloadBytes);
    private readonly Entry[] _entries = new Entry[batch];
    private ulong _last;
    private ulong _compacted;

    /// <summary>The milliseconds of each batch, with the maintenance that followed it.</summary>
    public List<double> BatchMs { get; } = [];

    public double EntriesPerSecond => 1000.0 * batch * logs / BatchMs.Average();

    public double PercentileMs(int percent) => BatchMs.Order().ElementAt(BatchMs.Count * percent / 100);

    public void RunFor(TimeSpan time)
    {
        long start = Stopwatch.GetTimestamp();
        do
        {
            long began = Stopwatch.GetTimestamp();
            if (store is null)
                AppendRaw();
            else
                AppendTo(store);
            BatchMs.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }
        while (Stopwatch.GetElapsedTime(start) < time);
    }

    public void Dispose()
    {
        store?.Dispose();
        _raw.Dispose();
        directory.Dispose();
        Directory.Delete(directory.Path, recursive: true);
    }

    private void AppendRaw()
    {
        for (int log = 0; log < logs; log++)
            _raw.Write((((long)_last * logs) + (log * batch)) * payloadBytes, _payloads);
        _raw.SyncData();
        _last += (ulong)batch;
    }

    private void AppendTo(ILogStore log)
    {
        var hardState = new HardState(1, default, _last);
        var slab = new PayloadSlab(_payloads);
        for (int i = 0; i < batch; i++)
            _entries[i] = new Entry(++_last, 1, EntryKind.Command, 0, new Payload(slab, i * payloadBytes, payloadBytes));
        for (uint group = 0; group < logs; group++)
            log.Write(new GroupId(group), Persist.OfFirstEntries(hardState, _entries, replaceFrom: null));
        log.Sync();
        if ((_last - _compacted) * (ulong)logs >= CompactionEntries)
        {
            _compacted = _last;
            for (uint group = 0; group < logs; group++)
            {
                log.SetSnapshot(new GroupId(group), SnapshotMeta.None with { Index = _last, Term = 1 });
                log.Compact(new GroupId(group), new LogPosition(_last, 1));
            }
        }

        log.Maintain();
    }
}
