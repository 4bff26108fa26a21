using Grpc.Core;
using Polly;
using Polly.CircuitBreaker;
using Polly.Timeout;

namespace ReplicatedState.Client.Connections;

/// <summary>Decides when a client may open a stream to one node, and how long that may take.</summary>
internal sealed class OpeningPolicy
{
    /// <summary>The number of refusals in a row after which openings are spaced out.</summary>
    public const int RefusalsBeforePause = 4;

    /// <summary>Each opening costs the node a handshake, and the identity service a token.</summary>
    public static readonly TimeSpan IntervalWhileRefused = TimeSpan.FromMilliseconds(250);

    /// <summary>A node that fails for this long is dialled at that interval too. The failover from it is over by then.</summary>
    public static readonly TimeSpan OutageBeforePause = TimeSpan.FromSeconds(5);

    private const long NotFailing = long.MaxValue;
    private readonly CircuitBreakerManualControl _breakerControl = new();
    private readonly CircuitBreakerStateProvider _breakerState = new();
    private readonly TimeProvider _time;
    private long _refusals;
    private long _failingSince = NotFailing;
    private long _failedAt;
    private long _plannedAt;
    private TimeSpan _pause;

    public OpeningPolicy(ReplicatedStateClientOptions options)
    {
        _time = options.TimeProvider;
        var builder = new ResiliencePipelineBuilder { TimeProvider = _time };
        ResilienceOptions resilience = options.Resilience;
        if (resilience.EnableCircuitBreaker)
        {
            builder.AddCircuitBreaker(new CircuitBreakerStrategyOptions
            {
                ShouldHandle = new PredicateBuilder().Handle<RpcException>().Handle<TimeoutRejectedException>(),
                FailureRatio = 1.0,
                MinimumThroughput = resilience.CircuitBreakerThreshold,
                SamplingDuration = ConnectionSettings.AtMostADay(resilience.CircuitBreakerTimeout),
                BreakDuration = ConnectionSettings.AtMostADay(resilience.CircuitBreakerTimeout),
                ManualControl = _breakerControl,
                StateProvider = _breakerState,
            });
        }

        // The minimum timeout that Polly accepts is 10 ms.
        TimeSpan least = TimeSpan.FromMilliseconds(10);
        Pipeline = builder
            .AddTimeout(options.ConnectTimeout > least ? ConnectionSettings.AtMostADay(options.ConnectTimeout) : least)
            .Build();
    }

    /// <summary>Runs an opening behind the circuit breaker, with its time limit.</summary>
    public ResiliencePipeline Pipeline { get; }

    /// <summary>Whether the node is long down and has just failed again, so that calls get that failure without another opening.</summary>
    /// <remarks>
    /// The circuit breaker can't do this: while no node answers, each retry closes it. Nor may calls wait for the next opening: they would
    /// miss other nodes.
    /// </remarks>
    public bool RepeatsFailure => Volatile.Read(ref _failingSince) is not NotFailing and var since
        && _time.GetElapsedTime(since) >= OutageBeforePause
        && _time.GetElapsedTime(Volatile.Read(ref _failedAt)) < IntervalWhileRefused;

    /// <summary>Closes the circuit. Any thread.</summary>
    public void Encourage()
    {
        // CloseAsync completes synchronously. Check the state first, because closing a closed circuit would reset its failure count.
        if (_breakerState.CircuitState != CircuitState.Closed)
            _breakerControl.CloseAsync().GetAwaiter().GetResult();
    }

    /// <summary>An opening has failed. Any thread.</summary>
    public void OnFailed()
    {
        long now = _time.GetTimestamp();

        // Failures that are far apart show no outage, and a client that dials so seldom needs no limit.
        if (_time.GetElapsedTime(Interlocked.Exchange(ref _failedAt, now), now) > OutageBeforePause)
            Volatile.Write(ref _failingSince, now);
        else
            Interlocked.CompareExchange(ref _failingSince, now, NotFailing);
    }

    /// <summary>An opening has succeeded. Any thread.</summary>
    public void OnOpened() => Volatile.Write(ref _failingSince, NotFailing);

    /// <summary>Returns the pause before the next opening. One caller at a time.</summary>
    /// <remarks>Calls wait for that opening instead of getting the last refusal, so that new credentials count at once.</remarks>
    public TimeSpan NextPause(bool wasRefused)
    {
        _refusals = wasRefused ? _refusals + 1 : 0;
        if (_breakerState.CircuitState == CircuitState.Open)
            return TimeSpan.Zero; // the calls fail at once, and go on to another node

        TimeSpan rest = _refusals >= RefusalsBeforePause ? _pause + IntervalWhileRefused - _time.GetElapsedTime(_plannedAt) : TimeSpan.Zero;
        (_plannedAt, _pause) = (_time.GetTimestamp(), rest > TimeSpan.Zero ? rest : TimeSpan.Zero);
        return _pause;
    }
}
