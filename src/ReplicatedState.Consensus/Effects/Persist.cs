namespace ReplicatedState.Consensus;

/// <summary>One operation of a group's persist queue. Operations become durable in the order in which they were taken.</summary>
/// <remarks>
/// The executor writes truncation, entries, hard state and snapshot metadata as one unit. It syncs if <see cref="MustSync"/> is set, sends
/// <see cref="AfterDurable"/>, and calls <see cref="RaftCore.OnPersisted"/>.
/// </remarks>
public sealed class Persist
{
    /// <summary>Identifies the operation in <see cref="RaftCore.OnPersisted"/>. Tokens increase.</summary>
    public ulong Token { get; internal set; }

    /// <summary>Term, vote and commit index to write; null where none of them changed.</summary>
    public HardState? HardState { get; internal set; }

    /// <summary>Remove all entries from this index up before writing <see cref="Entries"/>; null where none are removed.</summary>
    public ulong? TruncateFrom { get; internal set; }

    /// <summary>
    /// Contiguous entries to write. The operation holds a reference to each, which the executor releases when the operation has ended.
    /// </summary>
    public List<Entry> Entries { get; } = [];

    /// <summary>A snapshot that replaces the whole log: all entries are dropped, also those above its index.</summary>
    public SnapshotMeta? Snapshot { get; internal set; }

    /// <summary>
    /// Whether the operation must be synced before <see cref="AfterDurable"/> is sent: the term or vote changed, or there are entries, a
    /// truncation or a snapshot. With <see cref="CoreConfig.StoresCommit"/>, also if the commit index rose.
    /// </summary>
    public bool MustSync { get; internal set; }

    /// <summary>
    /// The end of the log when the operation was taken. The acknowledgement counts only as far as the log still has these entries.
    /// </summary>
    public LogPosition Attested { get; internal set; }

    /// <summary>Messages to send only when the operation is durable.</summary>
    public List<Message> AfterDurable { get; } = [];

    /// <summary>Creates the operation that writes the first entries of a new group. Takes a reference to each entry.</summary>
    /// <param name="hardState">
    /// The term of the entries, no vote, and the commit index: that many entries are committed by definition.
    /// </param>
    /// <param name="entries">The entries from index 1 on.</param>
    /// <param name="replaceFrom">1 where an interrupted attempt may have left entries; otherwise null.</param>
    public static Persist OfFirstEntries(HardState hardState, ReadOnlySpan<Entry> entries, ulong? replaceFrom)
    {
        var operation = new Persist { HardState = hardState, TruncateFrom = replaceFrom, MustSync = true, Attested = entries[^1].Position };
        foreach (ref readonly Entry entry in entries)
        {
            entry.Retain();
            operation.Entries.Add(entry);
        }

        return operation;
    }

    /// <summary>
    /// Creates the operation with which an operator's tool appends entries to a log while no core runs. No leader proposed these entries,
    /// and no quorum agreed to them: the tool is responsible for their meaning. Takes a reference to each entry.
    /// </summary>
    /// <param name="hardState">The term of the entries, no vote, and the commit index as it was.</param>
    /// <param name="entries">The entries. They follow the log, or what the truncation leaves of it.</param>
    /// <param name="replaceFrom">The first index that an interrupted attempt may have written; otherwise null.</param>
    public static Persist OfForcedEntries(HardState hardState, ReadOnlySpan<Entry> entries, ulong? replaceFrom) =>
        OfFirstEntries(hardState, entries, replaceFrom);

    /// <summary>An operation that begins an empty log at a snapshot, for a restore while no node runs.</summary>
    public static Persist OfSnapshot(HardState hardState, SnapshotMeta snapshot) =>
        new() { HardState = hardState, Snapshot = snapshot, MustSync = true, Attested = snapshot.Position };

    internal void Clear()
    {
        Token = 0;
        HardState = null;
        TruncateFrom = null;
        Entries.Clear();
        Snapshot = null;
        MustSync = false;
        Attested = default;
        AfterDurable.Clear();
    }
}
