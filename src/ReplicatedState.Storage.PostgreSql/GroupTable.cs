using System.Buffers;
using Npgsql;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>The table with a row for each group: hard state, bounds of the log, and snapshot metadata.</summary>
internal static class GroupTable
{
    public const string Definition = """
        CREATE TABLE groups (
            group_id bigint PRIMARY KEY, term bigint NOT NULL, vote bigint NOT NULL, commit_index bigint NOT NULL,
            base_index bigint NOT NULL, base_term bigint NOT NULL, last_index bigint NOT NULL,
            snapshot bytea NOT NULL, checksum int NOT NULL)
        """;

    private const string Columns = "term, vote, commit_index, base_index, base_term, last_index, snapshot, checksum";
    private const int Numbers = 7;

    private const string Upsert = $"""
        INSERT INTO groups SELECT * FROM unnest($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT (group_id) DO UPDATE SET ({Columns}) = (
            excluded.term, excluded.vote, excluded.commit_index, excluded.base_index, excluded.base_term, excluded.last_index,
            excluded.snapshot, excluded.checksum)
        """;

    /// <summary>Saves the rows with one statement, because planning one takes the server longer than writing a row.</summary>
    public static void Save(NpgsqlBatch batch, IReadOnlyCollection<PostgresGroup> groups)
    {
        if (groups.Count == 0)
            return;
        long[][] columns = [.. Enumerable.Range(0, Numbers).Select(_ => new long[groups.Count])];
        (byte[][] snapshots, int[] checksums) = (new byte[groups.Count][], new int[groups.Count]);
        foreach ((int row, PostgresGroup group) in groups.Index())
        {
            (HardState hard, LogPosition logBase, ulong last, SnapshotMeta meta) = group.State;
            ulong[] numbers = [group.Id.Value, hard.Term, hard.Vote.Value, hard.Commit, logBase.Index, logBase.Term, last];
            var snapshot = new ArrayBufferWriter<byte>();
            SnapshotMetaEncoding.Write(snapshot, meta);
            for (int column = 0; column < Numbers; column++)
                columns[column][row] = (long)numbers[column];
            (snapshots[row], checksums[row]) = (snapshot.WrittenSpan.ToArray(), RowChecksum.Of(numbers, snapshot.WrittenSpan));
        }

        batch.Add(Upsert, [.. columns, snapshots, checksums]);
    }

    /// <summary>Reads all groups, and checks them against their entries.</summary>
    /// <exception cref="InvalidDataException">Rows are damaged or missing.</exception>
    public static List<PostgresGroup> Load(NpgsqlConnection connection)
    {
        if (connection.Holds("EXISTS (SELECT FROM entries WHERE group_id NOT IN (SELECT group_id FROM groups))"))
            throw new InvalidDataException("there are entries of a group whose row is missing");
        List<PostgresGroup> groups = connection.Query($"SELECT group_id, {Columns} FROM groups", Decode);
        foreach (PostgresGroup group in groups)
            EntryTable.LoadTerms(connection, group);
        return groups;
    }

    private static PostgresGroup Decode(NpgsqlDataReader row)
    {
        ulong[] numbers = [.. Enumerable.Range(0, Numbers).Select(row.GetUInt64)];
        ReadOnlySpan<byte> snapshot = row.GetFieldValue<byte[]>(7);
        if (RowChecksum.Of(numbers, snapshot) != row.GetInt32(8))
            throw new InvalidDataException($"the row of group {numbers[0]} doesn't fit its checksum");
        var hardState = new HardState(numbers[1], new RaftId(numbers[2]), numbers[3]);
        return new PostgresGroup(
            new GroupId((uint)numbers[0]),
            new StoredGroup(hardState, new LogPosition(numbers[4], numbers[5]), numbers[6], SnapshotMetaEncoding.Read(ref snapshot)));
    }
}
