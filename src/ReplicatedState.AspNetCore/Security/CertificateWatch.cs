using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>Warns once a day when one of the node's certificates expires within 30 days.</summary>
internal sealed partial class CertificateWatch(NodeSecurity security, TimeProvider time, ILogger<CertificateWatch> logger)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromDays(1);
    private static readonly TimeSpan Notice = TimeSpan.FromDays(30);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (security.Certificates is null)
            return;
        using var timer = new PeriodicTimer(Interval, time);

        // A host that is disposed without being stopped would log a cancellation as a failure.
        using CancellationTokenRegistration stop = stoppingToken.Register(timer.Dispose);
        do
        {
            foreach ((string key, string subject, DateTimeOffset at) in security.Expiries())
                Check(key, subject, at - time.GetUtcNow());
        }
        while (await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false));
    }

    private void Check(string key, string subject, TimeSpan left)
    {
        if (left < TimeSpan.Zero)
            LogExpired(logger, subject, key);
        else if (left < Notice)
            LogExpires(logger, subject, key, (int)left.TotalDays);
    }

    [LoggerMessage(
        124,
        LogLevel.Warning,
        "The certificate '{Subject}' ({Key}) expires in {Days} days. Renew it; the node reads the changed file by itself.")]
    private static partial void LogExpires(ILogger logger, string subject, string key, int days);

    [LoggerMessage(
        125,
        LogLevel.Error,
        "The certificate '{Subject}' ({Key}) has expired, so others refuse this node. "
        + "Renew it; the node reads the changed file by itself.")]
    private static partial void LogExpired(ILogger logger, string subject, string key);
}
