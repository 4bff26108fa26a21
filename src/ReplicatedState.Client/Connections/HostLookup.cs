using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.Client.Connections;

/// <summary>Resolves host names, and falls back on a name's last answer while name servers are slow or down. Any thread.</summary>
/// <remarks>
/// Resolvers wait 5 s for a silent name server before they ask the next, which is the whole connection timeout. So a look-up goes on after
/// its caller has given up, and its answer serves the next attempt. An outdated address does no harm: each node names itself.
/// </remarks>
/// <param name="resolve">Returns a name's addresses.</param>
/// <param name="time">The clock.</param>
internal sealed class HostLookup(Func<string, CancellationToken, Task<IPAddress[]>> resolve, TimeProvider time)
{
    /// <summary>How long a look-up may take before the last answer is used.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (Task<IPAddress[]> Answer, long BeganAt)> _newest = [];
    private readonly Dictionary<string, IPAddress[]> _known = [];

    /// <summary>Returns a name's addresses. Gives up shortly before the connection timeout, which would blame the node.</summary>
    /// <exception cref="SocketException">The name is unknown, or no name server has answered.</exception>
    public async Task<IPAddress[]> ResolveAsync(string host, TimeSpan connectTimeout, CancellationToken cancellation)
    {
        (Task<IPAddress[]> answer, long beganAt) = Begin(host);
        TimeSpan patience = connectTimeout < 4 * Patience ? connectTimeout / 4 : Patience; // a stream over TCP connects twice
        TimeSpan wait = Known(host) is null ? connectTimeout * 0.9 : patience - time.GetElapsedTime(beganAt);
        if (wait > TimeSpan.Zero)
            await ((Task)answer.WaitAsync(wait, time, cancellation)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        if (!answer.IsCompletedSuccessfully && Known(host) is { } known)
            return known;
        return answer.IsCompleted ? await answer.ConfigureAwait(false) : throw new SocketException((int)SocketError.TryAgain);
    }

    /// <summary>Callers share a look-up that is under way: on Unix, each one blocks a thread of the pool.</summary>
    private (Task<IPAddress[]> Answer, long BeganAt) Begin(string host)
    {
        lock (_gate)
        {
            if (_newest.TryGetValue(host, out (Task<IPAddress[]> Answer, long BeganAt) lookup) && !lookup.Answer.IsCompleted)
                return lookup;
            Task<IPAddress[]> answer = LookUpAsync(host);

            // A failure that comes after all callers have left isn't one for the application's handler of unobserved exceptions.
            _ = answer.ContinueWith(
                static failed => failed.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
            return _newest[host] = (answer, time.GetTimestamp());
        }
    }

    private async Task<IPAddress[]> LookUpAsync(string host)
    {
        try
        {
            IPAddress[] addresses = await resolve(host, CancellationToken.None).ConfigureAwait(false);
            lock (_gate)
                return _known[host] = addresses;
        }
        catch (SocketException unknown) when (unknown.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData)
        {
            lock (_gate)
                _known.Remove(host);
            throw;
        }
    }

    private IPAddress[]? Known(string host)
    {
        lock (_gate)
            return _known.GetValueOrDefault(host);
    }
}
