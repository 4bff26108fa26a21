namespace ReplicatedState.Runtime.Recovery;

/// <summary>Finds the backups in a target, and those that have expired. It needs no key.</summary>
internal sealed class BackupCatalog(IBackupTarget target)
{
    /// <summary>All backups by their summaries, the oldest first; before them those that can't be read.</summary>
    public async Task<IReadOnlyList<ListedBackup>> ListAsync(CancellationToken cancellationToken)
    {
        var found = new List<ListedBackup>();
        foreach (string name in await target.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (name.EndsWith(BackupSummary.Extension, StringComparison.OrdinalIgnoreCase))
                found.Add(await ReadAsync(name, checksAll: false, cancellationToken).ConfigureAwait(false));
        }

        return [.. found.OrderBy(static backup => backup.Summary?.SavedAtMs).ThenBy(static backup => backup.Name, StringComparer.Ordinal)];
    }

    public async Task<ListedBackup> ReadAsync(string name, bool checksAll, CancellationToken cancellationToken)
    {
        try
        {
            using Stream stream = await target.OpenReadAsync(name, cancellationToken).ConfigureAwait(false);
            return new ListedBackup(name, stream.Length, BackupSummary.Read(stream, name, checksAll), null);
        }
        catch (Exception error) when (error is InvalidSnapshotException or IOException or UnauthorizedAccessException)
        {
            return new ListedBackup(name, 0, null, error.Message);
        }
    }

    /// <summary>
    /// The backups from before a time, except for the newest <paramref name="keep"/> of each cluster. Those are read in full, so that a
    /// damaged backup never displaces a good one. A file without a readable summary never expires: it may be of a later release.
    /// </summary>
    public async Task<IReadOnlyList<ListedBackup>> FindExpiredAsync(
        IEnumerable<ListedBackup> backups, long beforeMs, int keep, CancellationToken cancellationToken)
    {
        var expired = new List<ListedBackup>();
        foreach (IGrouping<Guid?, ListedBackup> cluster in backups.GroupBy(static backup => backup.Summary?.Cluster))
        {
            if (!cluster.Any(IsOld))
                continue;
            var left = new Stack<ListedBackup>(cluster);
            for (int intact = 0; intact < keep && left.TryPop(out ListedBackup? newest);)
                intact += (await ReadAsync(newest.Name, checksAll: true, cancellationToken).ConfigureAwait(false)).Problem is null ? 1 : 0;
            expired.AddRange(left.Where(IsOld).Reverse());
        }

        return expired;

        bool IsOld(ListedBackup backup) => backup.Summary?.SavedAtMs < beforeMs;
    }
}

/// <summary>A file in a target, with its summary or with the reason why it can't be read.</summary>
internal sealed record ListedBackup(string Name, long Size, BackupSummary? Summary, string? Problem);
