namespace ReplicatedState.Runtime.Storage;

/// <summary>Leaves out what file managers and file systems put into directories, so that it isn't taken for foreign data.</summary>
internal static class DirectoryListing
{
    private static readonly HashSet<string> SystemNames = new(StringComparer.OrdinalIgnoreCase)
    {
        ".DS_Store", ".fseventsd", ".Spotlight-V100", ".TemporaryItems", ".Trashes",
        "desktop.ini", "Thumbs.db", "$RECYCLE.BIN", "System Volume Information",
    };

    /// <summary>The names, sorted by ordinal. On other file systems, macOS keeps a file's attributes in <c>._NAME</c>.</summary>
    public static IReadOnlyList<string> NamesOf(string[] paths) =>
    [
        .. paths.Select(static path => Path.GetFileName(path))
            .Where(static name => !SystemNames.Contains(name) && !name.StartsWith("._", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
    ];
}
