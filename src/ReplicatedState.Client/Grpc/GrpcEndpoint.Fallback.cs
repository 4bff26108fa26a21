using ReplicatedState.Client.Calls;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Grpc;

// A stream that fell back to gRPC, perhaps only because the node was busy, is renewed when the announced transport passes.
// A probe finds that out, because calls wait while their stream opens, and a proxy may leave that attempt unanswered.
public sealed partial class GrpcEndpoint
{
    private static readonly TimeSpan FirstProbeDelay = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ProbeDelayMax = TimeSpan.FromMinutes(30);

    private async Task<string> ServeFallbackAsync(CallStream stream, NodeDialler dialler)
    {
        using var ended = new CancellationTokenSource();
        _ = RenewOnceUpgradePassesAsync(stream, dialler, ended.Token);
        try
        {
            return await stream.ServeAsync().ConfigureAwait(false);
        }
        finally
        {
            await ended.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task RenewOnceUpgradePassesAsync(CallStream stream, NodeDialler dialler, CancellationToken ended)
    {
        for (TimeSpan delay = FirstProbeDelay; ; delay = RetriedCall.Min(2 * delay, ProbeDelayMax))
        {
            await Task.Delay(delay, _time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCancellationRequested)
                return;
            if (await UpgradePassesAsync(stream, dialler, ended).ConfigureAwait(false))
                break;
        }

        lock (_gate)
        {
            if (_stream == stream)
                _renewAt = long.MinValue;
        }
    }

    private async Task<bool> UpgradePassesAsync(CallStream stream, NodeDialler dialler, CancellationToken ended)
    {
        try
        {
            // Longer than the upgrade's own timeout. The dialler skips an upgrade next time if it has used up a whole attempt.
            using var timeout = new CancellationTokenSource(2 * _connections.ConnectTimeout, _time);
            using var probing = CancellationTokenSource.CreateLinkedTokenSource(ended, timeout.Token);
            return await stream.ProbeUpgradeAsync(dialler, _security, probing.Token).ConfigureAwait(false);
        }
        catch (Exception)
        {
            return false; // the present stream works, and its fallback was logged
        }
    }
}
