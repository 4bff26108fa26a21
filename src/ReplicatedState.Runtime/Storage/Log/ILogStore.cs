using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Storage;

/// <summary>Stores the entries, the hard states and the snapshot metadata of all groups of a node.</summary>
/// <remarks>
/// Methods that write are called one at a time, but not always by the same thread. Meanwhile any thread may call <see cref="Read"/> and
/// <see cref="TermAt"/>, for indexes that were written before. After an exception from a write or a sync, the store is unusable: every
/// later call throws. So a store that can overcome a failure, such as a lost connection, does that inside the call. A read of entries that
/// are truncated or compacted at the same time may fail or return their replacements; the node drops its result.
/// </remarks>
public interface ILogStore : IDisposable
{
    /// <summary>The groups for which something was ever written.</summary>
    IReadOnlyList<GroupId> Groups { get; }

    /// <summary>What is stored of a group; <see cref="StoredGroup.Empty"/> for a group that was never written.</summary>
    /// <remarks>
    /// The node acknowledges what it finds after a start without writing it again. So a store makes all of that durable when it opens:
    /// writes that a killed process didn't sync may exist only in the operating system's cache.
    /// </remarks>
    /// <exception cref="StorageFailedException">
    /// The stored data is damaged or inconsistent; the message says where and what to do.
    /// </exception>
    StoredGroup Load(GroupId group);

    /// <summary>
    /// Writes an operation: hard state, truncation, snapshot, entries, in this order. Visible at once, durable after <see cref="Sync"/>.
    /// </summary>
    /// <remarks>
    /// Copies what it keeps of the payloads. A snapshot removes all entries that were stored before, and becomes the base that the
    /// operation's own entries follow. After a crash before the sync, any prefix of the writes may be found: the hard state without the
    /// entries, a truncated suffix in part, entries in part. The term comes first, so that a log never ends in a term that its hard state
    /// doesn't know. <see cref="Load"/> cuts the commit index to the entries that exist, and the core writes no commit index that reaches
    /// into what the same operation truncates or replaces.
    /// </remarks>
    void Write(GroupId group, Persist operation);

    /// <summary>Makes everything that was written so far durable, for all groups.</summary>
    void Sync();

    /// <summary>
    /// Makes everything that was written so far survive the end of this process, though not a power failure. Called in place of
    /// <see cref="Sync"/> where <c>storage.sync_writes</c> is false. A store that keeps no writes in the process needn't implement it.
    /// </summary>
    void Flush()
    {
    }

    /// <summary>
    /// Compacts the log up to and including the base, which a durable snapshot covers. The space on the disk is freed later.
    /// </summary>
    void Compact(GroupId group, LogPosition newBase);

    /// <summary>Records that a snapshot file is durable, without touching entries. Durable after <see cref="Sync"/>.</summary>
    void SetSnapshot(GroupId group, SnapshotMeta snapshot);

    /// <summary>Reads entries as <see cref="ILogReader.Read"/> does; payloads have memory of their own.</summary>
    /// <exception cref="LogReadException">An entry is missing or damaged; the message says where.</exception>
    int Read(GroupId group, ulong from, Span<Entry> into, long bytesMax);

    /// <summary>The term of a stored entry, or of the base.</summary>
    ulong TermAt(GroupId group, ulong index);

    /// <summary>
    /// Does maintenance between bursts of work: merging, rotation, spare files. Limited in time; false if there was nothing to do.
    /// </summary>
    bool Maintain();

    /// <summary>
    /// Called about every ten seconds, so that a store can free the memory that a burst has left. Returns true if <see cref="Maintain"/>
    /// has to follow. A store that keeps little in memory needn't implement it.
    /// </summary>
    bool TrimMemory() => false;

    /// <summary>
    /// Called before <see cref="Maintain"/> while the disk is nearly full. A store that postpones freeing compacted entries stops that.
    /// </summary>
    void OnSpaceLow()
    {
    }
}
