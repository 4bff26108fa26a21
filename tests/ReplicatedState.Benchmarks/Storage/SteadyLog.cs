using System.Security.Cryptography;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Benchmarks.Storage;

/// <summary>Writes a log as a busy node does: it is compacted again and again, except for its trailing entries.</summary>
internal sealed class SteadyLog(ILogStore store, GroupId group, int payloadBytes, int batchEntries)
{
    public const int TrailingEntries = 10_000;
    public const int CompactionBytes = 16 << 20;
    private readonly Payload _payload = Payload.Of(RandomNumberGenerator.GetBytes(payloadBytes));
    private readonly Entry[] _batch = new Entry[batchEntries];
    private ulong _last;

    /// <summary>The bytes since the last compaction. Logs that begin with different values are compacted at different times.</summary>
    public long BacklogBytes { get; set; }

    public void WriteBatch()
    {
        var hardState = new HardState(1, default, _last);
        for (int i = 0; i < _batch.Length; i++)
            _batch[i] = new Entry(++_last, 1, EntryKind.Command, 0, _payload);
        store.Write(group, Persist.OfFirstEntries(hardState, _batch, replaceFrom: null));
        BacklogBytes += _batch.Length * payloadBytes;
    }

    public void CompactIfDue()
    {
        if (_last <= TrailingEntries || BacklogBytes < CompactionBytes)
            return;
        BacklogBytes = 0;
        store.SetSnapshot(group, SnapshotMeta.None with { Index = _last, Term = 1 });
        store.Compact(group, new LogPosition(_last - TrailingEntries, 1));
    }
}
