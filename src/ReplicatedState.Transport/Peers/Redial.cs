using Polly;
using Polly.Retry;

namespace ReplicatedState.Transport.Peers;

/// <summary>
/// The policy for reconnecting to a peer: unlimited attempts, jittered exponential delays, and a time limit for each attempt.
/// </summary>
internal static class Redial
{
    public static ResiliencePipeline Pipeline(TransportSettings options, TimeProvider time, Action<Exception> onFailure) =>
        new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                MaxRetryAttempts = int.MaxValue,
                BackoffType = DelayBackoffType.Exponential,
                UseJitter = true,
                Delay = options.ReconnectDelay,
                MaxDelay = options.ReconnectDelayMax,
                OnRetry = args =>
                {
                    if (args.Outcome.Exception is { } failure)
                        onFailure(failure);
                    return ValueTask.CompletedTask;
                },
            })
            .AddTimeout(options.Timeout)
            .Build();
}
