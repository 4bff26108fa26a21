using Microsoft.Extensions.Hosting;

namespace ReplicatedState.AspNetCore.Security;

/// <summary>
/// Reads the issuer's keys without waiting for a token. A follower may see none until a failover, when the issuer may be away, and its keys
/// would be as old as its last token.
/// </summary>
internal sealed class TokenKeyRefresh(CallerAuthentication callers, TimeProvider time) : BackgroundService
{
    /// <summary>Keys that aren't due cause no request.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!callers.IsRequired || callers.Tokens is not { HasIssuer: true } tokens)
            return;
        using var timer = new PeriodicTimer(Interval, time);

        // A host that is disposed without being stopped would log a cancellation as a failure.
        using CancellationTokenRegistration stop = stoppingToken.Register(timer.Dispose);
        do
        {
            Task reading = tokens.ReadKeysAsync().AsTask();
            await reading.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false));
    }
}
