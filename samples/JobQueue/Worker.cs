using ReplicatedState;
using ReplicatedState.AspNetCore;

namespace JobQueueSample;

/// <summary>Runs the due jobs, on the leader only. If a call to the cluster throws, the base class starts the loop again.</summary>
internal sealed partial class Worker(IJobsClient jobs, Mailer mailer, IConsensusService consensus, ILogger<Worker> logger)
    : LeaderElectedBackgroundService(consensus, logger)
{
    protected override async Task ExecuteAsync(long fencingNumber, CancellationToken leadership)
    {
        while (true)
        {
            await WaitForJobAsync(leadership);
            // The attempt's number fences the result: the machine ignores a former leader that reports late.
            if (await jobs.TakeAsync(leadership) is { } job)
                await jobs.FinishAsync(job.Id, job.Attempt, await AttemptAsync(job, leadership), leadership);
        }
    }

    /// <summary>The watch starts at the state that the query saw, so the worker misses no job and doesn't poll.</summary>
    private async Task WaitForJobAsync(CancellationToken leadership)
    {
        IJobsClient session = jobs.WithSession();
        if (!await session.HasDueAsync(cancellationToken: leadership))
            await jobs.WatchJobDueAsync(EventPosition.After(session.SessionToken), leadership).FirstAsync(leadership);
    }

    /// <summary>Returns the error; null after a success.</summary>
    private async Task<string?> AttemptAsync(Job job, CancellationToken leadership)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(leadership);
        attempt.CancelAfter(TimeSpan.FromSeconds(Jobs.AttemptSeconds));
        try
        {
            // Work that ignores its token must not stop the queue.
            await mailer.SendAsync(job.Id, job.Recipient, attempt.Token).WaitAsync(attempt.Token);
            return null;
        }
        catch (Exception error) when (!leadership.IsCancellationRequested)
        {
            LogFailed(logger, error, job.Id, job.Attempt);
            return error.Message;
        }
    }

    [LoggerMessage(LogLevel.Warning, "Job {JobId}: attempt {Attempt} has failed.")]
    private static partial void LogFailed(ILogger logger, Exception error, long jobId, int attempt);
}
