namespace ReplicatedState.Runtime.Storage;

/// <summary>
/// The types of journal records. The numbers are on disk: never reuse one. Zero is no type, so that a zero-filled file holds no record.
/// </summary>
internal enum JournalRecordType : byte
{
    /// <summary>
    /// The first record of a segment. Index and term are the number and the end of the segment before it (0: none), and the log time is
    /// the salt; see <see cref="SegmentStart"/>.
    /// </summary>
    SegmentStart = 1,

    /// <summary>
    /// Begins the records that one sync covers. Its existence proves that everything before it was synced. Term is the checksum of the
    /// record before it, and index is the segment's salt.
    /// </summary>
    Batch = 2,

    /// <summary>Follows a segment's start: the state of a group at that time. Index is the last entry, term the hard state's.</summary>
    Checkpoint = 3,

    /// <summary>Term, vote, and the commit index as index.</summary>
    HardState = 4,

    /// <summary>Index and term are the log's base; the snapshot's metadata follows.</summary>
    Anchor = 5,

    /// <summary>All entries are removed, and the snapshot is the base.</summary>
    Install = 6,

    /// <summary>The entries from the index on are removed.</summary>
    Truncate = 7,

    /// <summary>An entry behind the last one.</summary>
    Entry = 8,

    /// <summary>An existing entry, copied out of a segment that is about to be dropped.</summary>
    MovedEntry = 9,

    /// <summary>Index is the number of the oldest segment that is still needed.</summary>
    Oldest = 10,
}
