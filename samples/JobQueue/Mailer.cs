namespace JobQueueSample;

/// <summary>Stands for your work. It sends nothing: it takes a second, and writes a log line.</summary>
internal sealed partial class Mailer(ILogger<Mailer> logger)
{
    /// <summary>A job can run twice. Pass its id to the receiving system as an idempotency key.</summary>
    public async Task SendAsync(long jobId, string recipient, CancellationToken cancellation)
    {
        if (!recipient.Contains('@', StringComparison.Ordinal))
            throw new InvalidOperationException("No such mailbox.");
        await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
        LogSent(jobId, recipient);
    }

    [LoggerMessage(LogLevel.Information, "Job {JobId}: sent a mail to {Recipient}.")]
    private partial void LogSent(long jobId, string recipient);
}
