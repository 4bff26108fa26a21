using System.Diagnostics;
using System.Globalization;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Benchmarks.Storage;

/// <summary>Equally busy logs in one store. They take turns, and share their syncs.</summary>
internal sealed class SteadyLoad
{
    private const long MeasuredBytesMin = 512L << 20;
    private const long LogBytesMax = 2560L << 20;
    private readonly ILogStore _store;
    private readonly SteadyLog[] _logs;
    private readonly int _batchBytes;
    private readonly int _batchesPerSync;
    private readonly long _trailingBytes;
    private long _batches;

    public SteadyLoad(ILogStore store, uint firstGroup, int logs, int payloadBytes)
    {
        int entriesPerSync = Math.Clamp((1 << 20) / payloadBytes, 1, 256);
        int batchEntries = Math.Max(1, entriesPerSync / logs);
        (_store, _batchBytes, _batchesPerSync) = (store, batchEntries * payloadBytes, entriesPerSync / batchEntries);
        _trailingBytes = Math.Min(LogBytesMax, (long)logs * SteadyLog.TrailingEntries * payloadBytes);
        _logs = [.. Enumerable.Range(0, logs).Select(i => new SteadyLog(store, new(firstGroup + (uint)i), payloadBytes, batchEntries)
        {
            BacklogBytes = (long)SteadyLog.CompactionBytes * i / logs,
        })];
    }

    /// <summary>Brings the logs to their trailing entries, or to 2.5 GiB.</summary>
    public void Fill() => Write(_trailingBytes);

    /// <summary>Writes as much again, and at least 512 MiB. The ratios are per byte of payload.</summary>
    public (double MebibytesPerSecond, double Written, double Read, TimeSpan LongestWait) Measure()
    {
        long bytes = Math.Max(MeasuredBytesMin, _trailingBytes);
        (double written, double read) = (Counter("wchar"), Counter("rchar"));
        var time = Stopwatch.StartNew();
        TimeSpan longest = Write(bytes);
        double rate = (bytes >> 20) / time.Elapsed.TotalSeconds;
        return (rate, (Counter("wchar") - written) / bytes, (Counter("rchar") - read) / bytes, longest);
    }

    private static long Counter(string name) => long.Parse(
        File.ReadLines("/proc/self/io").Select(line => line.Split(':')).First(line => line[0] == name)[1], CultureInfo.InvariantCulture);

    /// <summary>Returns the longest time from one sync to the next.</summary>
    private TimeSpan Write(long bytes)
    {
        TimeSpan longest = TimeSpan.Zero;
        for (; bytes > 0; bytes -= _batchesPerSync * _batchBytes)
        {
            long began = Stopwatch.GetTimestamp();
            for (int i = 0; i < _batchesPerSync; i++)
                _logs[_batches++ % _logs.Length].WriteBatch();
            _store.Sync();
            Array.ForEach(_logs, static log => log.CompactIfDue());
            _store.Maintain();
            longest = TimeSpan.FromTicks(Math.Max(longest.Ticks, Stopwatch.GetElapsedTime(began).Ticks));
        }

        return longest;
    }
}
