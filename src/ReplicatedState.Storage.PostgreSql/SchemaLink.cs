using System.Globalization;
using System.Text;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Storage.PostgreSql;

/// <summary>The file that ties a data directory to its schema, so that a node never starts with a foreign, empty or older log.</summary>
/// <param name="LogId">A random number that the schema holds too.</param>
/// <param name="Transactions">
/// The schema has committed at least so many. Written before the store's first change, after a snapshot, and when it reconnects or closes.
/// </param>
/// <param name="Schema">The schema's name.</param>
internal sealed record SchemaLink(long LogId, long Transactions, string Schema)
{
    private const string Title = "ReplicatedState log, format 1: PostgreSQL";

    /// <summary>Returns null if the directory has no log yet.</summary>
    public static SchemaLink? Read(DataDirectory directory)
    {
        if (!directory.Disk.FileExists(PathIn(directory)))
            return null;
        using IStorageFile file = directory.Disk.Open(PathIn(directory), FileOpenMode.Existing);
        byte[] bytes = new byte[1024];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes)).Split('\n', 4) is [Title, var id, var count, var schema]
            && long.TryParse(id, CultureInfo.InvariantCulture, out long logId)
            && long.TryParse(count, CultureInfo.InvariantCulture, out long transactions)
            ? new SchemaLink(logId, transactions, schema)
            : throw new StorageFailedException($"{file.Path} is damaged, or a newer release has written it. {Database.WayOut}");
    }

    public void Write(DataDirectory directory)
    {
        directory.Disk.CreateDirectory(directory.LogPath);
        string content = string.Create(CultureInfo.InvariantCulture, $"{Title}\n{LogId}\n{Transactions}\n{Schema}");
        directory.Disk.Replace(PathIn(directory), Encoding.UTF8.GetBytes(content));
    }

    private static string PathIn(DataDirectory directory) => Path.Combine(directory.LogPath, LogStoreType.PostgresFile);
}
