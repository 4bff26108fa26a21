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
    private const string Values = "$2, $3, $4, $5, $6, $7, $8, $9";

    public static void Save(NpgsqlBatch batch, PostgresGroup group)
    {
        (HardState hard, LogPosition logBase, ulong last, SnapshotMeta meta) = group.State;
        ulong[] numbers = [group.Id.Value, hard.Term, hard.Vote.Value, hard.Commit, logBase.Index, logBase.Term, last];
        var snapshot = new ArrayBufferWriter<byte>();
        SnapshotMetaEncoding.Write(snapshot, meta);
        batch.Add(
            $"INSERT INTO groups VALUES ($1, {Values}) ON CONFLICT (group_id) DO UPDATE SET ({Columns}) = ({Values})",
            [.. numbers, snapshot.WrittenSpan.ToArray(), RowChecksum.Of(numbers, snapshot.WrittenSpan)]);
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
        ulong[] numbers = [.. Enumerable.Range(0, 7).Select(row.GetUInt64)];
        ReadOnlySpan<byte> snapshot = row.GetFieldValue<byte[]>(7);
        if (RowChecksum.Of(numbers, snapshot) != row.GetInt32(8))
            throw new InvalidDataException($"the row of group {numbers[0]} doesn't fit its checksum");
        var hardState = new HardState(numbers[1], new RaftId(numbers[2]), numbers[3]);
        return new PostgresGroup(
            new GroupId((uint)numbers[0]),
            new StoredGroup(hardState, new LogPosition(numbers[4], numbers[5]), numbers[6], SnapshotMetaEncoding.Read(ref snapshot)));
    }
}
