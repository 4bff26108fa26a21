using ReplicatedState.Consensus;

namespace ReplicatedState.Runtime.Recovery;

/// <summary>Up to where a backup is restored. Without a time and an index, to its end.</summary>
/// <param name="TimeMs">The last log time that is kept, in Unix milliseconds.</param>
/// <param name="Index">The last entry of one machine that is kept. The other machines end at that entry's log time.</param>
/// <param name="Group">That machine; null for the only one.</param>
internal sealed record RestorePoint(long? TimeMs = null, ulong? Index = null, string? Group = null)
{
    private const string Incomplete = "lacks entries from before its date: the clock of its node may have been ahead";

    /// <summary>A backup may lack the entries that were under way when it began, without any clock being wrong.</summary>
    private const long UnderWayMsMax = 10_000;

    /// <summary>What a backup can restore instead, as the end of a sentence; null if it has this point.</summary>
    /// <exception cref="InvalidConfigurationException">It isn't clear which machine the index is of.</exception>
    public string? WhyOutside(BackupSummary backup)
    {
        if (TimeMs is not null && !backup.HasMoments)
            return "restores only as a whole";
        if (TimeMs < backup.FromMs || TimeMs > backup.UntilMs)
            return $"has the moments from {(backup.FromMs == 0 ? "the beginning" : BackupSummary.TimeOf(backup.FromMs))} "
                + $"to {BackupSummary.TimeOf(backup.UntilMs)}";
        if (Index is null)
            return null;
        if (RangeIn(backup) is not { } range)
            return $"has no machine '{Group}', but {string.Join(", ", backup.Groups.Select(static group => group.Name))}";
        return Index < range.FirstIndex || Index > range.LastIndex
            ? $"has the indexes {range.FirstIndex} to {range.LastIndex} of '{range.Name}'"
            : null;
    }

    /// <summary>What is kept of each machine.</summary>
    /// <exception cref="InvalidSnapshotException">The backup doesn't have this point.</exception>
    public IReadOnlyList<SavedRange> Cut(BackupFile backup)
    {
        if (WhyOutside(backup.Summary) is { } instead)
            throw new InvalidSnapshotException($"The backup can't restore {this}: it {instead}. Name its folder to use all backups.");
        SavedRange? named = Index is null
            ? null
            : backup.Groups.First(group => group.Name == RangeIn(backup.Summary)!.Name).ReadRange(entry => entry.Index <= Index);
        long lastMs = named?.LastMs ?? TimeMs ?? long.MaxValue;
        if (backup.Summary.Groups.FirstOrDefault(group => group.FirstMs > lastMs) is { } later)
            throw new InvalidSnapshotException(
                $"The backup can't restore {this}: that entry is of {BackupSummary.TimeOf(lastMs)}, and the snapshot of '{later.Name}' "
                + $"is of {BackupSummary.TimeOf(later.FirstMs)}. Name an earlier backup's file, or a later index.");
        SavedRange[] kept = [.. backup.Groups.Skip(1).Select(group => group.Name == named?.Name ? named : group.ReadRange(IsInTime))];

        // A mistyped date would otherwise give an empty cluster.
        if (TimeMs is not null && kept.All(static range => range.LastMs == 0) && backup.Summary.Groups.Any(static all => all.LastMs > 0))
            throw new InvalidSnapshotException($"The backup can't restore {this}: that is before the first entry of every machine.");
        return kept;

        bool IsInTime(Entry entry) => entry.LogTimeMs <= lastMs;
    }

    /// <summary>Chooses among readable backups, the oldest first. The result has two if the point lies between their snapshots.</summary>
    /// <exception cref="InvalidSnapshotException">None has the point, or those of several clusters have.</exception>
    /// <remarks>Where several have the point, those that <paramref name="canOpen"/> accepts come first.</remarks>
    public ListedBackup[] Choose(IReadOnlyList<ListedBackup> all, Func<ListedBackup, bool>? canOpen = null)
    {
        all = [.. all.Where(backup => !HasRetiredMachine(backup.Summary!, all.Last(newest => IsOfCluster(newest, backup)).Summary!))];
        ListedBackup[][] found =
            [.. all.GroupBy(static backup => backup.Summary!.Cluster, (_, own) => ChooseInCluster([.. own])).OfType<ListedBackup[]>()];
        if (found is [var only])
        {
            if (canOpen is null || only.All(canOpen) || (TimeMs is null && Index is null))
                return only;
            return ChooseInCluster([.. all.Where(backup => IsOfCluster(backup, only[0])).Where(canOpen)]) ?? only;
        }

        // After a loss of all disks, the newest backup may be that of nodes that have formed an empty cluster.
        if (found.Length > 1)
            throw new InvalidSnapshotException(
                $"The folder has backups of {found.Length} clusters: {string.Join(", ", found.Select(static each => each[^1].Name))}. "
                + "Name a file, or move those of the other clusters away.");
        ListedBackup?[] nearest = [all.LastOrDefault(IsAfter), all.FirstOrDefault(backup => !IsAfter(backup))];
        throw new InvalidSnapshotException(
            $"No backup can restore {this}. "
            + string.Join(' ', nearest.OfType<ListedBackup>().Select(near => $"{near.Name} {WhyOutside(near.Summary!) ?? Incomplete}.")));
    }

    public override string ToString() => TimeMs is { } time ? BackupSummary.TimeOf(time) : $"index {Index}";

    private static bool IsOfCluster(ListedBackup backup, ListedBackup other) => backup.Summary!.Cluster == other.Summary!.Cluster;

    /// <summary>Whether the index would be that of an earlier machine. Its successor counts from 1 again.</summary>
    private bool HasRetiredMachine(BackupSummary backup, BackupSummary newest) =>
        Index is not null && NumberIn(backup) is { } number && NumberIn(newest) is { } current && number != current;

    private uint? NumberIn(BackupSummary backup) =>
        backup.Groups.FirstOrDefault(group => Group is null ? backup.Groups.Count == 1 : group.Name == Group)?.Group;

    private ListedBackup[]? ChooseInCluster(ListedBackup[] backups)
    {
        if (TimeMs is null && Index is null)
        {
            BackupSummary newest = backups[^1].Summary!;
            if (backups.LastOrDefault(other => other.Summary!.Epoch > newest.Epoch) is { } recovered)
                throw new InvalidSnapshotException(
                    $"{recovered.Name} is from after a forced recovery. {backups[^1].Name} has a later date, but '{newest.Node}' had "
                    + "missed that recovery, or it was undone. Name one file.");

            // A forced recovery may have dropped the last entries of an earlier epoch.
            IEnumerable<ListedBackup> comparable = backups.Where(other => (other.Summary!.Epoch ?? 0) >= (newest.Epoch ?? 0));
            return comparable.LastOrDefault(other => other.Summary!.IsAheadOf(newest)) is { } ahead
                ? throw new InvalidSnapshotException(
                    $"{ahead.Name} has entries that {backups[^1].Name} lacks, although that has a later date. The clock of "
                    + $"'{newest.Node}' may have been ahead, or a forced recovery lies between them. Name one file.")
                : [backups[^1]];
        }

        // After a forced recovery an index may stand for two entries. The one that the cluster has kept comes first.
        uint epoch = backups.Max(static backup => backup.Summary!.Epoch ?? 0);
        ListedBackup[] current = Array.FindAll(backups, backup => (backup.Summary!.Epoch ?? 0) == epoch);
        return (Index is null ? null : ChooseOldest(current)) ?? ChooseOldest(backups);
    }

    /// <summary>The oldest backup with the point has the machines that the cluster had then.</summary>
    private ListedBackup[]? ChooseOldest(ListedBackup[] backups)
    {
        for (int i = 0; i < backups.Length; i++)
        {
            BackupSummary backup = backups[i].Summary!;
            // The time of an index isn't known yet, and the other machines' snapshots may be later.
            if (WhyOutside(backup) is null && (i == 0 || Index is null || RangeIn(backup)!.FirstMs == backup.FromMs))
            {
                if (i + 1 < backups.Length && Completes(backups[i + 1].Summary!, backup) && IsWhole(backups[i + 1].Summary!))
                    return backups[i..(i + 2)];
                if (IsWhole(backup))
                    return [backups[i]];
            }
            else if (i > 0 && WhyOutside(backup.After(backups[i - 1].Summary!)) is null && IsWhole(backup))
            {
                return [backups[i - 1], backups[i]];
            }
        }

        // A backup with a short log, or with none, may lie between two whose logs meet.
        int before = Array.FindLastIndex(backups, IsAfter);
        return before >= 0 && backups[(before + 1)..].FirstOrDefault(later => Meets(later.Summary!, backups[before].Summary!)) is { } met
            ? [backups[before], met]
            : null;

        // Only the later one's machines are restored. One that it lacks may have been retired after the point.
        bool Meets(BackupSummary later, BackupSummary earlier) =>
            later.Epoch == earlier.Epoch
            && earlier.Groups.All(group => later.Groups.Any(same => same.Group == group.Group))
            && WhyOutside(later.After(earlier)) is null
            && IsWhole(later);

        // A backup claims the moments up to its node's clock. If another one shows that this clock was ahead, it ends at its last entry.
        bool IsWhole(BackupSummary backup)
        {
            if (TimeMs is not { } time)
                return true;
            long claimedMs = backup.Groups.Any(group => time <= group.LastMs) ? time : Math.Max(time, backup.UntilMs - UnderWayMsMax);
            return !Array.Exists(backups, other => other.Summary!.KnowsEntryBeyond(backup, claimedMs));
        }
    }

    /// <summary>
    /// Whether the next backup may have entries up to the point that a backup lacks. The clock of the node that saved it may have been
    /// ahead, and it reads the logs of its machines one after the other.
    /// </summary>
    private bool Completes(BackupSummary next, BackupSummary backup) =>
        next.Epoch == backup.Epoch
        && next.Groups.Select(static group => group.Group).SequenceEqual(backup.Groups.Select(static group => group.Group))
        && (Index is null || RangeIn(backup)!.LastMs > backup.UntilMs)
        && backup.Groups.Zip(next.Groups).Any(same =>
            same.First.LastIndex < same.Second.LastIndex && same.First.LastMs < (TimeMs ?? RangeIn(backup)!.LastMs))
        && next.After(backup) is var both
        && both.FromMs <= backup.FromMs
        && WhyOutside(both) is null;

    private bool IsAfter(ListedBackup backup) =>
        Index is null ? TimeMs > backup.Summary!.UntilMs : Index > (RangeIn(backup.Summary!)?.LastIndex ?? 0);

    private SavedRange? RangeIn(BackupSummary backup) => Group is null && backup.Groups.Count > 1
        ? throw new InvalidConfigurationException(
            $"Each machine has indexes of its own, so --group must name one: {string.Join(", ", backup.Groups.Select(g => g.Name))}.")
        : backup.Groups.FirstOrDefault(group => Group is null || group.Name == Group);
}
