using Npgsql;
using NpgsqlTypes;
using ReplicatedState.Consensus;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>The table with a row for each entry.</summary>
internal static class EntryTable
{
    public const string Definition = """
        CREATE TABLE entries (
            group_id bigint, index bigint, term bigint NOT NULL, log_time_ms bigint NOT NULL, kind int NOT NULL, checksum int NOT NULL,
            payload bytea NOT NULL, PRIMARY KEY (group_id, index))
        """;

    /// <summary>Deletes what was truncated, and some of what was compacted.</summary>
    public static void Delete(NpgsqlBatch batch, PostgresGroup group)
    {
        const string Range = "DELETE FROM entries WHERE group_id = $1 AND index BETWEEN $2 AND $3";
        if (group.DeleteFrom is { } from)
            batch.Add(Range, (long)group.Id.Value, from, long.MaxValue);
        if (group.PurgeThrough > group.Purged)
            batch.Add(Range, (long)group.Id.Value, group.Purged + 1, group.PurgeThrough);
    }

    /// <summary>Adds the unsynced entries of all groups.</summary>
    public static void Copy(NpgsqlConnection connection, IReadOnlyCollection<PostgresGroup> groups)
    {
        if (groups.All(static group => group.Unsynced.Count == 0))
            return;
        using NpgsqlBinaryImporter rows = connection.BeginBinaryImport("COPY entries FROM STDIN (FORMAT BINARY)");
        rows.Timeout = TimeSpan.FromSeconds(connection.CommandTimeout);
        foreach (PostgresGroup group in groups)
        {
            foreach (Entry entry in group.Unsynced)
            {
                rows.StartRow();
                rows.Write((long)group.Id.Value, NpgsqlDbType.Bigint);
                rows.Write((long)entry.Index, NpgsqlDbType.Bigint);
                rows.Write((long)entry.Term, NpgsqlDbType.Bigint);
                rows.Write(entry.LogTimeMs, NpgsqlDbType.Bigint);
                rows.Write((int)entry.Kind, NpgsqlDbType.Integer);
                rows.Write(ChecksumOf(group.Id, entry), NpgsqlDbType.Integer);
                rows.Write(entry.Payload.Memory, NpgsqlDbType.Bytea);
            }
        }

        rows.Complete();
    }

    /// <summary>Reads a range, up to and including the entry that exceeds the bytes.</summary>
    /// <exception cref="InvalidDataException">A row is damaged.</exception>
    public static List<Entry> Read(NpgsqlConnection connection, GroupId group, ulong from, ulong through, long bytesMax)
    {
        const string Select = """
            SELECT index, term, kind, log_time_ms, payload, checksum FROM (
                SELECT *, sum(octet_length(payload)) OVER (ORDER BY index) - octet_length(payload) AS bytes_before
                FROM entries WHERE group_id = $1 AND index BETWEEN $2 AND $3) AS wanted
            WHERE bytes_before <= $4 ORDER BY index
            """;
        return connection.Query(Select, row => Decode(group, row), (long)group.Value, from, through, Math.Max(0, bytesMax));
    }

    /// <summary>Finds a group's terms and its compacted rows, and makes the checks of storage rule 3.</summary>
    /// <exception cref="InvalidDataException">The entries contradict the group's row.</exception>
    public static void LoadTerms(NpgsqlConnection connection, PostgresGroup group)
    {
        LogPosition last = group.State.Base;
        List<(ulong, ulong, ulong, ulong)> runs = connection.Query(
            "SELECT term, min(index), max(index), count(*) FROM entries WHERE group_id = $1 GROUP BY term, index > $2 ORDER BY 2",
            static row => (row.GetUInt64(0), row.GetUInt64(1), row.GetUInt64(2), row.GetUInt64(3)),
            (long)group.Id.Value,
            last.Index);
        foreach ((ulong term, ulong from, ulong through, ulong count) in runs)
        {
            group.Purged = Math.Min(group.Purged, from - 1);
            if (from <= group.State.Base.Index)
                continue;
            if (from != last.Index + 1 || count != through - from + 1)
                throw new InvalidDataException($"group {group.Id} lacks entries between {last.Index + 1} and {through}");
            if (term < last.Term || term > group.State.HardState.Term)
                throw new InvalidDataException($"entry {from} of group {group.Id} has the impossible term {term}");
            group.Terms.Append(new LogPosition(from, term));
            last = new LogPosition(through, term);
        }

        if (last.Index != group.State.LastIndex)
            throw new InvalidDataException($"the entries of group {group.Id} end at {last.Index} instead of {group.State.LastIndex}");
    }

    private static Entry Decode(GroupId group, NpgsqlDataReader row)
    {
        var entry = new Entry(
            row.GetUInt64(0), row.GetUInt64(1), (EntryKind)row.GetInt32(2), row.GetInt64(3), Payload.Of(row.GetFieldValue<byte[]>(4)));
        return ChecksumOf(group, entry) == row.GetInt32(5)
            ? entry
            : throw new InvalidDataException($"entry {entry.Index} doesn't fit its checksum");
    }

    private static int ChecksumOf(GroupId group, in Entry entry) =>
        RowChecksum.Of([group.Value, entry.Index, entry.Term, (ulong)entry.Kind, (ulong)entry.LogTimeMs], entry.Payload.Span);
}
