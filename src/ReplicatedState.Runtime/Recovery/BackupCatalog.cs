namespace ReplicatedState.Runtime.Recovery;

/// <summary>Finds the backups in a target, and those that have expired. It needs no key.</summary>
internal sealed class BackupCatalog(IBackupTarget target)
{
    /// <summary>The backups of the last listing that have their own names. Another name may be a link, whose content changes.</summary>
    private Dictionary<string, ListedBackup> _known = [];

    /// <summary>All backups by their summaries, the oldest first; before them those that can't be read.</summary>
    public async Task<IReadOnlyList<ListedBackup>> ListAsync(CancellationToken cancellationToken)
    {
        var found = new List<ListedBackup>();
        foreach (string name in await target.ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (name.EndsWith(BackupSummary.Extension, StringComparison.OrdinalIgnoreCase))
            {
                found.Add(
                    _known.GetValueOrDefault(name) ?? await ReadAsync(name, checksAll: false, cancellationToken).ConfigureAwait(false));
            }
        }

        _known = found.Where(static backup => backup.Summary?.FileName == backup.Name)
            .DistinctBy(static backup => backup.Name)
            .ToDictionary(static backup => backup.Name);
        return [.. found
            .OrderBy(static backup => (backup.Summary?.AsOfMs, backup.Summary?.SavedAtMs))
            .ThenBy(static backup => backup.Name, StringComparer.Ordinal)];
    }

    public async Task<ListedBackup> ReadAsync(string name, bool checksAll, CancellationToken cancellationToken)
    {
        try
        {
            using Stream stream = await target.OpenReadAsync(name, cancellationToken).ConfigureAwait(false);
            if (!stream.CanSeek)
                throw new NotSupportedException($"{name} can't be read: IBackupTarget.OpenReadAsync must return a stream that can seek.");
            return new ListedBackup(name, stream.Length, BackupSummary.Read(stream, name, checksAll), null);
        }
        catch (Exception error) when (error is InvalidSnapshotException or IOException or UnauthorizedAccessException
            || (!checksAll && !cancellationToken.IsCancellationRequested))
        {
            // A cloud's library has exceptions of its own. One archived file must not end a listing; in a check, they show no damage.
            return new ListedBackup(name, 0, null, error.Message);
        }
    }

    /// <summary>
    /// The backups from before a time, except for the newest <paramref name="keep"/> of each cluster. Those are read in full, so that a
    /// damaged backup never displaces a good one. A file without a readable summary never expires: it may be of a later release.
    /// Nor does one with later entries or a later epoch than those that stay, or another name of one that stays, to which a link may lead.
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
            var kept = new List<BackupSummary>();

            // A wrong clock can make an early backup look the newest. Then the one with the latest entries is kept too.
            while (left.TryPeek(out ListedBackup? newest) && (kept.Count < keep || kept.All(newest.Summary!.IsAheadOf)))
            {
                left.Pop();
                if (!IsKept(newest)
                    && await ReadAsync(newest.Name, checksAll: true, cancellationToken).ConfigureAwait(false) is { Summary: { } intact })
                    kept.Add(intact);
            }

            expired.AddRange(left.Where(backup => IsOld(backup) && !IsKept(backup) && !IsLater(backup.Summary!)).Reverse());

            bool IsLater(BackupSummary backup) => kept.All(backup.IsAheadOf) || kept.All(other => backup.Epoch > other.Epoch);

            bool IsKept(ListedBackup backup) =>
                kept.Exists(same => same.Node == backup.Summary!.Node && same.SavedAtMs == backup.Summary.SavedAtMs);
        }

        return expired;

        bool IsOld(ListedBackup backup) => backup.Summary?.SavedAtMs < beforeMs;
    }
}

/// <summary>A file in a target, with its summary or with the reason why it can't be read.</summary>
internal sealed record ListedBackup(string Name, long Size, BackupSummary? Summary, string? Problem);
