using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Benchmarks.Storage;

/// <summary>Writes a log as a busy node does: it is compacted again and again, except for its trailing entries.</summary>
internal sealed class SteadyLog(ILogStore store, GroupId group, int payloadBytes)
{
    private const int TrailingEntries = 10_000;
    private const int CompactionBytes = 16 << 20;
    private readonly Payload _payload = Payload.Of(RandomNumberGenerator.GetBytes(payloadBytes));
    private readonly Entry[] _batch = new Entry[Math.Clamp((1 << 20) / payloadBytes, 1, 256)];
    private ulong _last;
    private ulong _snapshot;

    /// <summary>Brings the log to its steady length.</summary>
    public void Fill() => Write((long)TrailingEntries * payloadBytes);

    /// <summary>Replaces the whole log at least once. The ratios are per byte of payload.</summary>
    public (double MebibytesPerSecond, double Written, double Read) Measure()
    {
        long bytes = Math.Max(32L * CompactionBytes, (long)TrailingEntries * payloadBytes);
        (double written, double read) = (Counter("wchar"), Counter("rchar"));
        var time = Stopwatch.StartNew();
        Write(bytes);
        return ((bytes >> 20) / time.Elapsed.TotalSeconds, (Counter("wchar") - written) / bytes, (Counter("rchar") - read) / bytes);
    }

    private static long Counter(string name) => long.Parse(
        File.ReadLines("/proc/self/io").Select(line => line.Split(':')).First(line => line[0] == name)[1], CultureInfo.InvariantCulture);

    private void Write(long bytes)
    {
        for (; bytes > 0; bytes -= _batch.Length * payloadBytes)
        {
            var hardState = new HardState(1, default, _last);
            for (int i = 0; i < _batch.Length; i++)
                _batch[i] = new Entry(++_last, 1, EntryKind.Command, 0, _payload);
            store.Write(group, Persist.OfFirstEntries(hardState, _batch, replaceFrom: null));
            store.Sync();
            if (_last > TrailingEntries && (long)(_last - _snapshot) * payloadBytes >= CompactionBytes)
            {
                store.SetSnapshot(group, SnapshotMeta.None with { Index = _snapshot = _last, Term = 1 });
                store.Compact(group, new LogPosition(_last - TrailingEntries, 1));
            }

            store.Maintain();
        }
    }
}
