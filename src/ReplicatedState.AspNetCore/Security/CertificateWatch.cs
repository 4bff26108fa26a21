using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Warns once a day when one of the node's certificates expires within 30 days, and at once when it expires.</summary>
internal sealed partial class CertificateWatch(NodeSecurity security, TimeProvider time, ILogger<CertificateWatch> logger)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Notice = TimeSpan.FromDays(30);
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (security.Certificates is not { } files)
            return;
        TimeSpan untilDaily = TimeSpan.Zero;
        while (!stoppingToken.IsCancellationRequested)
        {
            // Otherwise only the next connection would read renewed files, and that may take a day.
            CertificateSet known = files.Current;
            var renewed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            using ITimer look = time.CreateTimer(Look, null, LookInterval, LookInterval);
            bool isDaily = untilDaily <= TimeSpan.Zero;
            untilDaily = isDaily ? Interval : untilDaily;
            TimeSpan pause = untilDaily;
            DateTimeOffset now = time.GetUtcNow();
            foreach (CertificateExpiry expiry in security.Expiries())
            {
                TimeSpan left = expiry.At - now;
                if (left < TimeSpan.Zero)
                    LogExpired(logger, expiry.Subject, expiry.Key, expiry.Consequence);
                else if (isDaily && left < Notice)
                    LogExpires(logger, expiry.Subject, expiry.Key, (int)left.TotalDays);
                if (left >= TimeSpan.Zero && left + Margin < pause)
                    pause = left + Margin;
            }

            // A host that is disposed without being stopped would log a cancellation as a failure.
            await renewed.Task.WaitAsync(pause, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            untilDaily = renewed.Task.IsCompleted ? TimeSpan.Zero : untilDaily - pause;

            void Look(object? state)
            {
                if (!ReferenceEquals(files.Current, known))
                    renewed.TrySetResult();
            }
        }
    }

    [LoggerMessage(
        124,
        LogLevel.Warning,
        "The certificate '{Subject}' ({Key}) expires in {Days} days. Renew it; the node reads the changed file by itself.")]
    private static partial void LogExpires(ILogger logger, string subject, string key, int days);

    [LoggerMessage(
        125,
        LogLevel.Error,
        "The certificate '{Subject}' ({Key}) has expired, so {Consequence}; the node reads the changed file by itself.")]
    private static partial void LogExpired(ILogger logger, string subject, string key, string consequence);
}
