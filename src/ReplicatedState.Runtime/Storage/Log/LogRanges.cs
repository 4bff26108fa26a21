using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>Reads and writes parts of a log that may be larger than the memory.</summary>
internal static class LogRanges
{
    private const int BatchEntries = 256;
    private const long BatchBytes = 4 * 1024 * 1024;

    /// <summary>The entries above one index, up to and including another.</summary>
    /// <exception cref="LogReadException">An entry is missing or damaged.</exception>
    public static IEnumerable<Entry> Range(this ILogStore store, GroupId group, ulong above, ulong last)
    {
        var batch = new Entry[BatchEntries];
        while (above < last)
        {
            int count = store.Read(group, above + 1, batch.AsSpan(0, (int)Math.Min(BatchEntries, last - above)), BatchBytes);
            if (count == 0)
                throw new LogReadException($"The log of group {group} ends at {above}, before {last}.");
            for (int i = 0; i < count; i++)
                yield return batch[i];
            above += (ulong)count;
        }
    }

    /// <summary>Makes a group's log a snapshot and the entries after it, while no node runs. Durable after a sync.</summary>
    public static void Rewrite(this ILogStore store, GroupId group, HardState hardState, SnapshotMeta snapshot, IEnumerable<Entry> entries)
    {
        StoredGroup before = store.Load(group);
        bool isReplaced = before.Base.Index < snapshot.Index || before.LastIndex == before.Base.Index;
        if (isReplaced)
            store.Write(group, Persist.OfSnapshot(hardState with { Commit = snapshot.Index }, snapshot));
        ulong? truncateFrom = isReplaced ? null : snapshot.Index + 1;
        var batch = new List<Entry>();
        long bytes = 0;
        foreach (Entry entry in entries)
        {
            batch.Add(entry);
            if ((bytes += entry.SizeBytes) >= BatchBytes)
                WriteBatch();
        }

        if (batch.Count > 0)
            WriteBatch();

        void WriteBatch()
        {
            HardState reached = hardState with { Commit = Math.Min(hardState.Commit, batch[^1].Index) };
            store.Write(group, Persist.OfForcedEntries(reached, [.. batch], truncateFrom));
            // A store may keep in memory what it hasn't synced or merged.
            store.Sync();
            store.Maintain();
            batch.Clear();
            (truncateFrom, bytes) = (null, 0);
        }
    }
}
