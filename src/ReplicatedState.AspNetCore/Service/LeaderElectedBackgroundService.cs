using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Service;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.AspNetCore;

/// <summary>Work that runs on one node of the cluster only: on the leader. Register the derived class by <c>AddHostedService</c>.</summary>
/// <remarks>
/// The work begins when this node becomes the leader, and ends when it isn't the leader any more. When the application stops, the work ends
/// before the node transfers its leadership. <c>AddHostedService</c> keeps one service of a class: register one for each of several groups
/// by <c>AddSingleton&lt;IHostedService&gt;</c>.
/// <para>
/// Leadership is a lease, and a lease can't promise that the work never runs twice: a process that was suspended, or whose clock stood
/// still, continues for a moment although another node leads. An outside system has to refuse what comes late, and recognises it by the
/// fencing number, which is higher for each later leader. Send the number with every change, and let the system refuse one that is lower
/// than the highest it has seen, for example by <c>UPDATE … WHERE fence &lt;= @fence</c>. Commands of the cluster's own machines can take
/// it as an argument and compare it with the highest one in their state.
/// </para>
/// </remarks>
public abstract partial class LeaderElectedBackgroundService : BackgroundService
{
    private static readonly TimeSpan StallLookInterval = TimeSpan.FromMilliseconds(100);

    private readonly IConsensusService _consensus;
    private readonly ILogger _logger;

    /// <summary>Creates the service.</summary>
    /// <param name="consensus">The node; <see cref="IConsensusService.ForGroup"/> chooses the group whose leader does the work.</param>
    /// <param name="logger">Receives the exceptions of the work.</param>
    protected LeaderElectedBackgroundService(IConsensusService consensus, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(consensus);
        ArgumentNullException.ThrowIfNull(logger);
        _consensus = consensus;
        _logger = new TolerantLogger(logger);
    }

    /// <summary>How long to wait after an exception before the work is begun again; 5 s unless it is overridden.</summary>
    protected virtual TimeSpan RetryDelay => TimeSpan.FromSeconds(5);

    /// <summary>
    /// Does the work. It is called once for each leadership of this node, and again after an exception or a stall of the node. It never
    /// runs twice at the same time in this process: if it ignores the token, the next leadership waits for it.
    /// </summary>
    /// <param name="fencingNumber">The term of the leadership. It is higher than that of every earlier leader.</param>
    /// <param name="leadership">Ends with the leadership, and when the application stops.</param>
    protected abstract Task ExecuteAsync(long fencingNumber, CancellationToken leadership);

    /// <inheritdoc/>
    protected sealed override Task ExecuteAsync(CancellationToken stoppingToken) =>
        _consensus is ConsensusService node ? node.LeaderWork.RunAsync(FollowAsync, stoppingToken) : FollowAsync(stoppingToken);

    private async Task FollowAsync(CancellationToken stoppingToken)
    {
        Leadership? current = null;
        try
        {
            await foreach (LeadershipInfo state in _consensus.WatchLeadershipAsync(stoppingToken).ConfigureAwait(false))
            {
                if (current is not null && !(state.IsLeader && state.Term == current.Term))
                {
                    await current.DisposeAsync().ConfigureAwait(false);
                    current = null;
                }

                // If the work took long to end, the next leadership may be over already.
                if (current is null && state.IsLeader && await StillLeadsAsync(state.Term, stoppingToken).ConfigureAwait(false))
                    current = new Leadership(this, state.Term);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The application stops.
        }
        finally
        {
            if (current is not null)
                await current.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Waits while the Raft loop stalls: the watch doesn't report a stall that ends before the next health check.</summary>
    private async Task<bool> StillLeadsAsync(ulong term, CancellationToken stoppingToken)
    {
        while (!_consensus.IsLeader)
        {
            if (_consensus.Role != "leader" || _consensus.Term != term)
                return false;
            await Task.Delay(StallLookInterval, TimeProvider.System, stoppingToken).ConfigureAwait(false);
        }

        return _consensus.Term == term;
    }

    private async Task RunAsync(ulong term, CancellationToken leadership)
    {
        await Task.Yield(); // the work may begin with something that blocks
        while (!leadership.IsCancellationRequested)
        {
            try
            {
                await ExecuteAsync((long)term, leadership).ConfigureAwait(false);
                return;
            }
            catch (OperationCanceledException)
                when (leadership.IsCancellationRequested || _consensus is ConsensusService { IsStopping: true })
            {
                return;
            }
            catch (Exception failure)
            {
                LogFailed(failure, GetType().Name, term, RetryDelay.TotalSeconds);
            }

            await Task.Delay(ForTimer(RetryDelay), TimeProvider.System, leadership).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Timers refuse 50 days, which mean "not in this leadership", and a time that has passed.</summary>
    private static TimeSpan ForTimer(TimeSpan delay) => delay.TotalDays > 49 || delay == Timeout.InfiniteTimeSpan
        ? Timeout.InfiniteTimeSpan
        : new TimeSpan(Math.Max(delay.Ticks, TimeSpan.TicksPerMillisecond));

    [LoggerMessage(
        110,
        LogLevel.Error,
        "{Service} failed as the leader of term {Term}. If this node still leads in {Seconds} s, the service begins again.")]
    private partial void LogFailed(Exception failure, string service, ulong term, double seconds);

    /// <summary>The work of one leadership.</summary>
    private sealed class Leadership : IAsyncDisposable
    {
        private readonly LeaderElectedBackgroundService _service;
        private readonly CancellationTokenSource _end = new();
        private readonly Task _work;

        public Leadership(LeaderElectedBackgroundService service, ulong term)
        {
            _service = service;
            Term = term;
            _work = service.RunAsync(term, _end.Token);
        }

        public ulong Term { get; }

        /// <summary>Cancels the work, and waits for its end.</summary>
        public async ValueTask DisposeAsync()
        {
            try
            {
                await _end.CancelAsync().ConfigureAwait(false);
            }
            catch (AggregateException callbacks)
            {
                _service.LogFailed(callbacks, _service.GetType().Name, Term, _service.RetryDelay.TotalSeconds);
            }

            await _work.ConfigureAwait(false);
            _end.Dispose();
        }
    }
}
