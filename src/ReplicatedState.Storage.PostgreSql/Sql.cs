using Npgsql;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>Short forms of statements. Values are always parameters: $1, $2 and so on.</summary>
internal static class Sql
{
    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    public static void Execute(this NpgsqlConnection connection, string sql, params ReadOnlySpan<object> values) =>
        connection.Query(sql, static _ => 0, values);

    public static List<T> Query<T>(
        this NpgsqlConnection connection, string sql, Func<NpgsqlDataReader, T> read, params ReadOnlySpan<object> values)
    {
        using var command = new NpgsqlCommand(sql, connection);
        Bind(command.Parameters, values);
        using NpgsqlDataReader reader = command.ExecuteReader();
        var rows = new List<T>();
        while (reader.Read())
            rows.Add(read(reader));
        reader.Close(); // unlike Dispose, it reports every failure
        return rows;
    }

    public static bool Holds(this NpgsqlConnection connection, string condition, params ReadOnlySpan<object> values) =>
        connection.Query($"SELECT {condition}", static row => row.GetBoolean(0), values)[0];

    public static NpgsqlBatchCommand Add(this NpgsqlBatch batch, string sql, params ReadOnlySpan<object> values)
    {
        var command = new NpgsqlBatchCommand(sql);
        Bind(command.Parameters, values);
        batch.BatchCommands.Add(command);
        return command;
    }

    /// <summary>PostgreSQL has no unsigned numbers, so a bigint holds their bits.</summary>
    public static ulong GetUInt64(this NpgsqlDataReader row, int column) => (ulong)row.GetInt64(column);

    private static void Bind(NpgsqlParameterCollection parameters, ReadOnlySpan<object> values)
    {
        foreach (object value in values)
            parameters.Add(new NpgsqlParameter { Value = value is ulong bits ? (long)bits : value });
    }
}
