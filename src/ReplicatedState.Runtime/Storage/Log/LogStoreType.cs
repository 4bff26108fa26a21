namespace ReplicatedState.Runtime.Storage;

/// <summary>Tells which store has written the log of a data directory.</summary>
public static class LogStoreType
{
    /// <summary>The file that stands for a log in PostgreSQL.</summary>
    internal const string PostgresFile = "POSTGRES";

    /// <summary>
    /// Stays in the log directory while an encryption replaces the other files, so that an empty directory always means a lost log. The
    /// stores ignore it.
    /// </summary>
    internal const string PlaceholderFile = "ENCRYPTING";

    /// <summary>Returns <c>zonetree</c>, <c>journal</c> or <c>postgres</c>; null if the directory has no log of theirs.</summary>
    public static string? Of(DataDirectory directory)
    {
        IReadOnlyList<string> files = directory.Disk.DirectoryExists(directory.LogPath) ? directory.Disk.ListFiles(directory.LogPath) : [];
        return files.Contains("FORMAT") ? "zonetree"
            : files.Contains(PostgresFile) ? "postgres"
            : files.Any(static name => JournalSegment.TryParseName(name, out _)) ? "journal"
            : null;
    }

    /// <summary>Refuses a directory with the log of another store. With an empty log, its node could vote twice in a term.</summary>
    /// <exception cref="StorageFailedException">Another store has written the log.</exception>
    public static void Require(DataDirectory directory, string type)
    {
        if (Of(directory) is { } found && found != type)
        {
            throw new StorageFailedException(
                $"The log of the data directory {directory.Path} was written by the store '{found}', and '{type}' can't read it. "
                + $"Set storage.type to '{found}'. To change the store, replace the member with one that has an empty data directory, "
                + "or restore a backup.");
        }
    }
}
