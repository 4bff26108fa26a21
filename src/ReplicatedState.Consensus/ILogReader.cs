namespace ReplicatedState.Consensus;

/// <summary>The log of a group as the core reads it: everything that the core has handed over to be persisted, durable or not.</summary>
/// <remarks>
/// The executor implements it. The log must show an operation's changes as soon as <see cref="RaftCore.TakeEffects"/> has returned the
/// operation, before the next call into the core.
/// </remarks>
public interface ILogReader
{
    /// <summary>The first index that can have an entry: one above the snapshot, or above what compaction removed.</summary>
    ulong FirstIndex { get; }

    /// <summary>The last index; <see cref="FirstIndex"/> − 1 where the log has no entries.</summary>
    ulong LastIndex { get; }

    /// <summary>The position just below <see cref="FirstIndex"/>. Its entry may be gone, but its term is known.</summary>
    LogPosition Base { get; }

    /// <summary>The metadata of the newest durable snapshot.</summary>
    SnapshotMeta Snapshot { get; }

    /// <summary>Returns the term at an index from <see cref="Base"/> to <see cref="LastIndex"/>.</summary>
    /// <exception cref="LogReadException">The index is out of range, or the entry can't be read.</exception>
    ulong TermAt(ulong index);

    /// <summary>
    /// Copies consecutive entries into <paramref name="into"/>, beginning with <paramref name="from"/>. Stops when <paramref name="into"/>
    /// is full, when the log ends, or when the sizes would add up to more than <paramref name="bytesMax"/>. The first entry is always
    /// copied.
    /// </summary>
    /// <remarks>Takes no references. The entries must stay valid until the core's call ends.</remarks>
    /// <returns>The number of copied entries.</returns>
    /// <exception cref="LogReadException">An entry can't be read.</exception>
    int Read(ulong from, Span<Entry> into, long bytesMax);

    /// <summary>
    /// Whether <see cref="Read"/> can return an entry without waiting. The leader asks before it sends entries. After returning false, the
    /// executor fetches the entry and calls <see cref="RaftCore.OnEntriesFetched"/>.
    /// </summary>
    bool Prefetch(ulong index) => true;
}
