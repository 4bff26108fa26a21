using System.Security.Cryptography;

namespace ReplicatedState.Client;

/// <summary>Settings for when and how often a client retries a call, and when it stops contacting an unreachable node.</summary>
/// <remarks>The client retries only calls that can't be executed twice: queries, and commands with a session and sequence number.</remarks>
public sealed class ResilienceOptions
{
    /// <summary>
    /// Whether calls are retried (<c>resilience.enable_retry</c>). Redirection to the leader doesn't count as a retry. The default is true.
    /// </summary>
    public bool EnableRetry { get; set; } = true;

    /// <summary>
    /// The maximum number of retries per call (<c>resilience.max_retries</c>). Null, the default, means retries until the call's timeout,
    /// which is long enough for an election.
    /// </summary>
    public int? MaxRetries { get; set; }

    /// <summary>
    /// The delay before the first retry (<c>resilience.retry_delay</c>). Jitter shortens it by up to half. The default is 100 ms.
    /// </summary>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The factor by which each delay is longer than the previous one (<c>resilience.retry_backoff_factor</c>). At least 1; the default is
    /// 2. During an election, one call at a time repeats its second delay, unless <see cref="MaxRetries"/> is set.
    /// </summary>
    public double RetryBackoffFactor { get; set; } = 2.0;

    /// <summary>
    /// The maximum delay between retries (<c>resilience.max_retry_delay</c>). At least <see cref="RetryDelay"/>; the default is 5 s.
    /// </summary>
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Whether the client stops contacting an unreachable node for a while (<c>resilience.enable_circuit_breaker</c>). The default is true.
    /// </summary>
    public bool EnableCircuitBreaker { get; set; } = true;

    /// <summary>
    /// How many consecutive connection attempts must fail before the circuit breaker opens (<c>resilience.circuit_breaker_threshold</c>).
    /// At least 2; the default is 5.
    /// </summary>
    public int CircuitBreakerThreshold { get; set; } = 5;

    /// <summary>
    /// How long the circuit breaker stays open (<c>resilience.circuit_breaker_timeout</c>). It closes early if another node names this node
    /// as the leader. At least 500 ms; the default is 30 s.
    /// </summary>
    public TimeSpan CircuitBreakerTimeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>The source of the delays' jitter: returns a number from 0 (inclusive) to 1 (exclusive). Simulations replace it.</summary>
    internal Func<double> Jitter { get; set; } = static () => RandomNumberGenerator.GetInt32(1000) / 1000.0;

    /// <summary>Checks all settings.</summary>
    /// <exception cref="InvalidConfigurationException">The message names the setting and the mistake.</exception>
    public void Validate()
    {
        if (MaxRetries < 0)
            throw new InvalidConfigurationException($"{nameof(MaxRetries)} is {MaxRetries}; it can't be negative.");
        if (RetryDelay <= TimeSpan.Zero)
            throw new InvalidConfigurationException($"{nameof(RetryDelay)} is {RetryDelay}; it must be positive.");
        if (MaxRetryDelay < RetryDelay)
            throw new InvalidConfigurationException(
                $"{nameof(MaxRetryDelay)} is {MaxRetryDelay}, shorter than {nameof(RetryDelay)} ({RetryDelay}).");
        if (!double.IsFinite(RetryBackoffFactor) || RetryBackoffFactor < 1)
            throw new InvalidConfigurationException($"{nameof(RetryBackoffFactor)} is {RetryBackoffFactor}; it must be at least 1.");
        if (CircuitBreakerThreshold < 2)
            throw new InvalidConfigurationException(
                $"{nameof(CircuitBreakerThreshold)} is {CircuitBreakerThreshold}; it must be at least 2.");
        if (CircuitBreakerTimeout < TimeSpan.FromMilliseconds(500))
            throw new InvalidConfigurationException(
                $"{nameof(CircuitBreakerTimeout)} is {CircuitBreakerTimeout}; it must be at least 500 ms.");
    }
}
