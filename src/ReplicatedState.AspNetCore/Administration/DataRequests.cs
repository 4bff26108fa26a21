using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Recovery;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>Answers requests about the replicated data as a whole: a backup, the log, and a comparison of the states.</summary>
internal sealed partial class DataRequests(ClusterChanges cluster, IHostApplicationLifetime lifetime, ILogger<DataRequests> logger)
{
    private const ulong DefaultEntries = 100;
    private static readonly TimeSpan ElectionWait = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    public async Task BackupAsync(HttpContext context)
    {
        await AdministrationBody.ReadAsync(context).ConfigureAwait(false);
        TimeSpan timeout = context.Request.Timeout(ClusterChanges.SnapshotTimeout);

        // A long snapshot, or a caller that doesn't read, would keep the host from stopping.
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lifetime.ApplicationStopping);
        using Backup backup = await OpenBackupAsync(context, timeout, end.Token).ConfigureAwait(false);
        context.Response.ContentType = "application/octet-stream";
        context.Response.ContentLength = backup.Length;
        context.Response.Headers.CacheControl = "no-store";
        try
        {
            await backup.WriteToAsync(context.Response.Body, timeout, end.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            LogBackupEnded(logger, lifetime.ApplicationStopping.IsCancellationRequested ? "the node stops" : "the caller stopped reading");
            BrokenAnswer.BreakOff(context);
        }
        catch (StorageFailedException failure)
        {
            LogBackupFailed(logger, failure.Message);
            BrokenAnswer.BreakOff(context);
        }
    }

    public Task LogAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        LogPage page = cluster.Within(ClusterChanges.DefaultTimeout).ReadLog(
            cluster.NameOf(request.Group()),
            request.Number("from", min: 0),
            int.CreateSaturating(request.Number("limit", min: 1) ?? DefaultEntries),
            request.Flag("arguments", otherwise: false));
        context.Response.Headers.CacheControl = "no-store";
        return JsonAnswer.WriteAsync(context, page, StatusJson.Readable.LogPage);
    }

    public async Task CompareAsync(HttpContext context)
    {
        await AdministrationBody.ReadAsync(context).ConfigureAwait(false);
        ulong index = await cluster.Within(context.Request.Timeout(ClusterChanges.DefaultTimeout))
            .CompareStatesAsync(cluster.NameOf(context.Request.Group()), context.RequestAborted).ConfigureAwait(false);
        await JsonAnswer.WriteAsync(
            context, new ComparisonReport("all states are equal", index), StatusJson.Readable.ComparisonReport).ConfigureAwait(false);
    }

    /// <summary>Backups run unattended, so an election must not make one fail.</summary>
    private async Task<Backup> OpenBackupAsync(HttpContext context, TimeSpan timeout, CancellationToken end)
    {
        bool allowStale = context.Request.Flag("allow_stale", otherwise: false);
        bool withLog = context.Request.Flag("log", otherwise: false);
        long start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                return withLog
                    ? await cluster.Within(timeout).OpenBackupWithLogAsync(allowStale, end).ConfigureAwait(false)
                    : await cluster.Within(timeout).OpenBackupAsync(allowStale, end).ConfigureAwait(false);
            }
            catch (NoLeaderException) when (TimeProvider.System.GetElapsedTime(start) < (timeout < ElectionWait ? timeout : ElectionWait))
            {
                await Task.Delay(RetryInterval, TimeProvider.System, context.RequestAborted).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (lifetime.ApplicationStopping.IsCancellationRequested)
            {
                throw new NodeStoppedException("The node stops. Save the backup from another node.");
            }
        }
    }

    [LoggerMessage(142, LogLevel.Error, "A backup was broken off: {Reason} Check this node's disk, and save from another node")]
    private static partial void LogBackupFailed(ILogger logger, string reason);

    [LoggerMessage(143, LogLevel.Warning, "The download of a backup was broken off, because {Reason}")]
    private static partial void LogBackupEnded(ILogger logger, string reason);
}
