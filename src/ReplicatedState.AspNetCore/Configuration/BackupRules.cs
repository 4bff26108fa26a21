namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Checks the keys <c>backup.*</c>.</summary>
internal static class BackupRules
{
    public static void Validate(BackupSection backup, ConfigurationReport report)
    {
        if (backup.Interval != TimeSpan.Zero && backup.Interval < TimeSpan.FromSeconds(1))
            report.Refuse($"backup.interval: {Duration.Format(backup.Interval)} is less than 1s");
        if (backup.Retention < TimeSpan.Zero)
            report.Refuse("backup.retention must not be negative");
        ConsensusOptionsValidator.WarnOfShellSyntax("backup.folder", backup.Folder, report);
        if (backup.Interval == TimeSpan.Zero && backup.Folder.Length > 0)
            report.Warn("backup.folder is set, and no backups are taken: set backup.interval");
    }

    /// <summary>Makes the folder a full path, after that of the data directory.</summary>
    public static void ResolveFolder(ConsensusOptions options, string contentRoot, ConfigurationReport report)
    {
        if (options.Backup.Folder.Length == 0 || options.Storage.Path.Length == 0)
            return;
        options.Backup.Folder = Path.GetFullPath(options.Backup.Folder, Path.GetFullPath(contentRoot));
        string relative = Path.GetRelativePath(options.Storage.Path, options.Backup.Folder);
        if (!relative.StartsWith("..", StringComparison.Ordinal) && !Path.IsPathRooted(relative))
            report.Refuse("backup.folder is within storage.path, so the backups would be lost together with the data");
    }
}
