using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Grpc;

// A stream that fell back to gRPC, perhaps only because the node was busy, is renewed when the announced transport passes.
// A probe finds that out, because calls wait while their stream opens, and a proxy may leave that attempt unanswered.
public sealed partial class GrpcEndpoint
{
    private const int ProbeDoublingsMax = 6;
    private static readonly TimeSpan FirstProbeDelay = TimeSpan.FromSeconds(30);

    /// <summary>Counts across streams, because a renewal can fall back again after its probe has passed.</summary>
    private int _probes;

    private Task<string> ServeOpenedAsync(CallStream stream, NodeDialler dialler)
    {
        if (stream.IsFallback)
            return ServeFallbackAsync(stream, dialler);
        Volatile.Write(ref _probes, 0);
        return stream.ServeAsync();
    }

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
            dialler.CloseIfUnused(); // it would take one of the node's places for clients
        }
    }

    private async Task RenewOnceUpgradePassesAsync(CallStream stream, NodeDialler dialler, CancellationToken ended)
    {
        do
        {
            TimeSpan delay = FirstProbeDelay * (1 << Math.Min(Volatile.Read(ref _probes), ProbeDoublingsMax));
            await Task.Delay(ConnectionAge.Draw(delay), _time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ended.IsCancellationRequested)
                return;
            Interlocked.Increment(ref _probes);
        }
        while (!await UpgradePassesAsync(stream, dialler, ended).ConfigureAwait(false));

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
            using var timeout = new CancellationTokenSource(_connections.ConnectTimeout, _time);
            using var probing = CancellationTokenSource.CreateLinkedTokenSource(ended, timeout.Token);
            return await stream.ProbeUpgradeAsync(dialler, _security, probing.Token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            LogNotOpened(_logger, Address, $"the probe of its announced transport failed: {ConnectionFailure.Reason(e)}");
            return false; // the present stream stays
        }
    }
}
