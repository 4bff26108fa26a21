using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Backups;

/// <summary>Takes a backup when the newest one in the target is older than <c>backup.interval</c>, and deletes expired ones.</summary>
/// <remarks>The target is the only state, so restarts neither postpone nor repeat a backup.</remarks>
internal sealed partial class BackupSchedule(
    NodeConfiguration configuration,
    ReplicatedNode node,
    ClusterChanges cluster,
    IClock clock,
    ILogger<BackupSchedule> logger,
    IBackupTarget? registered = null) : BackgroundService
{
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PatienceMin = TimeSpan.FromMinutes(30);

    private readonly BackupSection _options = configuration.Options.Backup;
    private readonly IBackupTarget? _target = TargetOf(configuration.Options.Backup, registered);

    /// <summary>This node's backups that weren't read back intact. The target may have refused to delete them.</summary>
    private readonly HashSet<string> _unverified = [];

    private volatile BackupSummary? _newest;
    private volatile bool _isFailing;
    private volatile string _step = "";
    private BackupCatalog? _catalog;
    private long? _dueSinceMs;
    private long _listAtMs;
    private long _retryAtMs;
    private long _saveAtMs;
    private int _saves;

    /// <summary>The age of the cluster's newest backup; null if none is known. Any thread.</summary>
    public long? AgeMs => _newest is { } newest ? clock.WallMs - newest.SavedAtMs : null;

    /// <summary>Whether the last attempt failed, and no backup has appeared since. Any thread.</summary>
    public bool IsFailing => _isFailing;

    /// <summary>How long an attempt may take. It doubles when that wasn't enough, so that a slow target succeeds in the end.</summary>
    internal TimeSpan Patience { get; set; } = PatienceMin;

    /// <summary>The pause after a failure, unless the interval is shorter.</summary>
    internal long RepeatMs { get; set; } = 60_000;

    /// <summary>How often a long attempt is logged.</summary>
    internal TimeSpan ProgressInterval { get; set; } = TimeSpan.FromSeconds(30);

    private long IntervalMs => (long)_options.Interval.TotalMilliseconds;

    private long PauseMs => Math.Min(IntervalMs, RepeatMs);

    private long RepeatAtMs => clock.MonotonicMs + PauseMs;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var looks = new BackupLooks();
        while (_target is not null && !stoppingToken.IsCancellationRequested)
        {
            try
            {
                await Task.Delay(looks.NextDelay(IntervalMs - AgeMs, PauseMs), TimeProvider.System, stoppingToken).ConfigureAwait(false);
                if (clock.MonotonicMs >= _retryAtMs && IsDue())
                    await AttemptAsync(_target, stoppingToken).ConfigureAwait(false);
            }
            catch (Exception) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception failure)
            {
                // A target may throw anything, and no backup is worth the end of the application.
                (_isFailing, _retryAtMs) = (true, RepeatAtMs);
                LogFailed(failure.Message.TrimEnd().TrimEnd('.'));
            }
        }
    }

    private static IBackupTarget? TargetOf(BackupSection options, IBackupTarget? registered) => options.Interval == TimeSpan.Zero
        ? null
        : registered ?? new FolderBackupTarget(options.Folder.Length > 0
            ? options.Folder
            : throw new InvalidConfigurationException("Invalid configuration: backup.interval is set, and backup.folder is missing."));

    /// <summary>
    /// Reports and cancels an attempt that takes too long. If the target ignores that, as a hung mount does, no second attempt begins: each
    /// would hold a thread and the snapshots.
    /// </summary>
    private async Task AttemptAsync(IBackupTarget target, CancellationToken stoppingToken)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        CancellationToken token = attempt.Token;
        Task look = Task.Run(() => LookAsync(target, token), CancellationToken.None);
        await look.WaitAsync(Patience, TimeProvider.System, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!look.IsCompleted && !stoppingToken.IsCancellationRequested)
        {
            _isFailing = true;
            LogFailed($"It hasn't ended within {Patience.TotalMinutes:0.#} minutes, and is cancelled. The target may hang");
            Patience = Doubled(Patience);
        }

        if (!look.IsCompleted)
            await attempt.CancelAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await look.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // At a shutdown, the attempt may remove its partial file. A hung mount must not hold the stop.
        await look.WaitAsync(CleanUpTimeout, TimeProvider.System, CancellationToken.None).ConfigureAwait(false);
    }

    private static TimeSpan Doubled(TimeSpan time) => TimeSpan.FromTicks(Math.Min(2 * time.Ticks, TimeSpan.TicksPerDay));

    private async Task LookAsync(IBackupTarget target, CancellationToken cancellationToken)
    {
        long beganMs = clock.MonotonicMs;
        if (node.Status is not { Identity.ClusterGuid: { } guid, Groups.Count: > 1 } status || !GetsWrites(status))
            return;
        _dueSinceMs ??= clock.MonotonicMs;
        bool hasTurn = clock.MonotonicMs >= _saveAtMs
            && BackupTurn.HasCome(BackupTurn.DelayOf(status), IntervalMs, clock.MonotonicMs - _dueSinceMs.Value, AgeMs);
        if (!hasTurn && clock.MonotonicMs < _listAtMs)
            return;
        (_listAtMs, _step) = (RepeatAtMs, "listing the backups");
        using ITimer progress = TimeProvider.System.CreateTimer(
            _ => LogUnderWay(_step, (clock.MonotonicMs - beganMs) / 1000), null, ProgressInterval, ProgressInterval);
        BackupCatalog catalog = _catalog ??= new BackupCatalog(target);
        List<ListedBackup> own =
            [.. (await catalog.ListAsync(cancellationToken).ConfigureAwait(false)).Where(backup => backup.Summary?.Cluster == guid)];
        BackupSummary? newest = NewestOf(own, status.Identity.Epoch);
        if (newest?.SavedAtMs > (_newest?.SavedAtMs ?? 0))
        {
            OnNewest(newest);
        }
        else if (hasTurn)
        {
            // Each attempt pauses the machines and replays their logs, also if the target then refuses the file.
            _saveAtMs = clock.MonotonicMs + Math.Min(IntervalMs, RepeatMs << Math.Min(_saves++, 6));
            own.Add(await SaveAsync(target, catalog, cancellationToken).ConfigureAwait(false));
            OnNewest(own[^1].Summary!);
            string? leftOver = await PruneAsync(target, catalog, own, cancellationToken).ConfigureAwait(false);
            TimeSpan ample = Doubled(TimeSpan.FromMilliseconds(clock.MonotonicMs - beganMs));
            Patience = ample > PatienceMin ? ample : PatienceMin;
            if (leftOver is not null)
                throw new IOException($"It is saved, but {leftOver}");
        }
    }

    /// <summary>A backup by a clock that was far ahead must not suspend the schedule, also not when its date comes.</summary>
    /// <remarks>Nor may one by a node that has missed a forced recovery.</remarks>
    private BackupSummary? NewestOf(List<ListedBackup> own, uint epoch)
    {
        List<BackupSummary> past = [.. own.Where(backup => !_unverified.Contains(backup.Name))
            .Select(static backup => backup.Summary!)
            .Where(backup => backup.SavedAtMs < clock.WallMs + IntervalMs && (backup.Epoch ?? epoch) >= epoch)];
        return past.FindLast(backup => past.FindLast(other => other.SharesHistoryWith(backup) && other.IsAheadOf(backup)) is null);
    }

    /// <summary>A restored node that has met an old member isn't ready, but it leads, and its own clients go on writing.</summary>
    private static bool GetsWrites(NodeStatus status) => status.WaitReason is null
        ? status.Groups.All(GroupSelection.HasLeader)
        : !status.IsSuperseded && status.Groups.All(static group => group.Role == RaftRole.Leader);

    private bool IsDue()
    {
        if (AgeMs <= -IntervalMs)
            _newest = null; // this node's clock was set back
        return !(AgeMs < IntervalMs);
    }

    private void OnNewest(BackupSummary backup) => (_newest, _dueSinceMs, _isFailing, _saveAtMs, _saves) = (backup, null, false, 0, 0);

    private async Task<ListedBackup> SaveAsync(IBackupTarget target, BackupCatalog catalog, CancellationToken cancellationToken)
    {
        long beganMs = clock.MonotonicMs;
        _step = "reading the snapshots and the log";
        string name;
        using (Backup backup = await cluster.Within(ClusterChanges.SnapshotTimeout)
            .OpenBackupWithLogAsync(allowStale: false, cancellationToken).ConfigureAwait(false))
        {
            // A target that hangs ignores the token, and the log would grow until it answers.
            using CancellationTokenRegistration release = cancellationToken.Register(backup.ReleaseLog);
            (name, _step) = (backup.Summary.FileName, $"writing {backup.Length} bytes");
            _unverified.Add(name);
            await target.WriteAsync(name, file => backup.WriteToAsync(file, cancellationToken), cancellationToken).ConfigureAwait(false);
        }

        _step = "reading it back";
        ListedBackup saved = await catalog.ReadAsync(name, checksAll: true, cancellationToken).ConfigureAwait(false);
        if (saved.Problem is { } problem)
        {
            // The other nodes would take it for a good one.
            await target.DeleteAsync(name, cancellationToken).ConfigureAwait(false);
            throw new InvalidSnapshotException(problem);
        }

        _unverified.Clear(); // the others are older
        long tookMs = clock.MonotonicMs - beganMs;
        LogSaved(name, saved.Size, tookMs);
        return saved;
    }

    /// <summary>Deletes the expired backups, and returns why one is left; null if none is.</summary>
    private async Task<string?> PruneAsync(
        IBackupTarget target, BackupCatalog catalog, List<ListedBackup> own, CancellationToken cancellationToken)
    {
        if (_options.Retention == TimeSpan.Zero)
            return null;
        _step = "deleting expired backups";
        long retentionMs = (long)_options.Retention.TotalMilliseconds;
        BackupSummary newest = own[^1].Summary!;
        // This node's clock may be far ahead. Log time is the median of the voters' clocks, but stands still without commands.
        long logMs = node.Status.Members.Count > 1 ? newest.Groups.Max(static group => group.LastMs) : clock.WallMs;
        string? leftOver = null;
        foreach (ListedBackup expired in
            await catalog.FindExpiredAsync(own, clock.WallMs - retentionMs, keep: 1, cancellationToken).ConfigureAwait(false))
        {
            if (expired.Summary!.SavedAtMs >= logMs - retentionMs && newest.IsAheadOf(expired.Summary))
                continue;
            try
            {
                await target.DeleteAsync(expired.Name, cancellationToken).ConfigureAwait(false);
                LogDeleted(expired.Name);
            }
            catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
            {
                // One file that is on hold must not keep all later ones.
                leftOver ??= $"the expired {expired.Name} can't be deleted: {failure.Message}";
            }
        }

        return leftOver;
    }

    [LoggerMessage(210, LogLevel.Information, "Saved the backup {Name}: {Bytes} bytes in {Milliseconds} ms")]
    private partial void LogSaved(string name, long bytes, long milliseconds);

    [LoggerMessage(211, LogLevel.Information, "A backup is under way: {Step} ({Seconds} s since the attempt began)")]
    private partial void LogUnderWay(string step, long seconds);

    [LoggerMessage(212, LogLevel.Information, "Deleted the backup {Name}, which is older than backup.retention")]
    private partial void LogDeleted(string name);

    [LoggerMessage(213, LogLevel.Error, "A scheduled backup failed: {Reason}. Remove the cause; the node tries again by itself")]
    private partial void LogFailed(string reason);
}
