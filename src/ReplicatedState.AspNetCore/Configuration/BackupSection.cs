namespace ReplicatedState.AspNetCore;

/// <summary>Backups on a schedule: keys <c>backup.*</c>.</summary>
public sealed class BackupSection
{
    /// <summary>The time between two backups; at least 1 s. Zero, the default: no backups.</summary>
    public TimeSpan Interval { get; set; }

    /// <summary>
    /// The folder for backups, best one that all nodes share. A relative path starts at the content root. Not used if the application
    /// registers an <see cref="Runtime.Recovery.IBackupTarget"/>.
    /// </summary>
    public string Folder { get; set; } = "";

    /// <summary>The age at which a backup is deleted, unless it is the newest intact one. Zero: never. Default: 7 days.</summary>
    public TimeSpan Retention { get; set; } = TimeSpan.FromDays(7);
}
