using Polly;
using Polly.Retry;
using Polly.Timeout;

namespace ReplicatedState.Client.Calls;

/// <summary>Retries a call until it ends or its lifetime is over. Only calls whose first attempt was not conclusive get here.</summary>
internal sealed class RetryLoop(TimeProvider time) : IDisposable
{
    private static readonly ResiliencePropertyKey<RetriedCall> CallKey = new("replicatedstate.call");
    private readonly CancellationTokenSource _closing = new();
    private readonly ResiliencePipeline<AttemptOutcome> _pipeline = new ResiliencePipelineBuilder<AttemptOutcome> { TimeProvider = time }
        .AddTimeout(new TimeoutStrategyOptions { TimeoutGenerator = static args => new(Remaining(args.Context)) })
        .AddRetry(new RetryStrategyOptions<AttemptOutcome>
        {
            MaxRetryAttempts = int.MaxValue,
            ShouldHandle = static args => new(args.Outcome is { Exception: null, Result.RetryAfter: not null }),
            Delay = TimeSpan.Zero, // the call waits itself, because Polly's delay can't end early
        })
        .Build();

    private volatile bool _isDisposed;

    /// <summary>Whether the client was disposed.</summary>
    public bool IsClosed => _isDisposed;

    /// <summary>Throws if the client was disposed.</summary>
    public void ThrowIfClosed() => ObjectDisposedException.ThrowIf(_isDisposed, typeof(ReplicatedStateClient));

    /// <summary>Continues a call after its first attempt.</summary>
    /// <exception cref="OperationCanceledException">The caller cancelled the call.</exception>
    public async ValueTask<AttemptOutcome> ContinueAsync(RetriedCall call, AttemptOutcome first, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closing.Token);
        ResilienceContext context = ResilienceContextPool.Shared.Get(either.Token);
        context.Properties.Set(CallKey, call);
        var run = new Run(call) { Last = first };
        try
        {
            Outcome<AttemptOutcome> outcome = await _pipeline.ExecuteOutcomeAsync(
                static async (context, state) =>
                {
                    // The first attempt was made before; this passes its outcome to Polly.
                    if (!state.HasBegun)
                    {
                        state.HasBegun = true;
                        return Outcome.FromResult(state.Last);
                    }

                    try
                    {
                        await state.Call.WaitAsync(state.Last.RetryAfter!.Value, context.CancellationToken).ConfigureAwait(false);
                        state.Last = await state.Call.AttemptAsync(context.CancellationToken).ConfigureAwait(false);
                        return Outcome.FromResult(state.Last);
                    }
                    catch (OperationCanceledException e)
                    {
                        // Polly would format a stack trace for it, which takes most of the time of a call that fails in an outage.
                        state.Cancellation = e;
                        return Outcome.FromResult(default(AttemptOutcome));
                    }
                    catch (Exception e)
                    {
                        return Outcome.FromException<AttemptOutcome>(e);
                    }
                },
                context,
                run).ConfigureAwait(false);
            await SharedThread.LeaveAsync(time);
            return (run.Cancellation ?? outcome.Exception) switch
            {
                null => outcome.Result,
                TimeoutRejectedException => AttemptOutcome.Failed(call.Expire()),
                OperationCanceledException when cancellationToken.IsCancellationRequested =>
                    throw new OperationCanceledException(cancellationToken),
                OperationCanceledException => AttemptOutcome.Failed(call.Expire()),
                ConsensusException refusal => AttemptOutcome.Failed(call.End(refusal)),
                { } unexpected => throw new InvalidOperationException(
                    "An attempt of the call failed with an unexpected error, which is the inner exception.", unexpected),
            };
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }

    /// <summary>Ends all calls that are being retried. Later calls get one attempt.</summary>
    /// <remarks>
    /// The token source itself is not disposed, because calls that are being evaluated may still link to it. Without a timer it holds no
    /// resources.
    /// </remarks>
    public void End() => _closing.Cancel();

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        End();
    }

    private static TimeSpan Remaining(ResilienceContext context)
    {
        TimeSpan remaining = context.Properties.GetValue(CallKey, null!).Remaining;
        return remaining > TimeSpan.FromMilliseconds(1) ? remaining : TimeSpan.FromMilliseconds(1);
    }

    private sealed class Run(RetriedCall call)
    {
        public RetriedCall Call { get; } = call;

        public bool HasBegun { get; set; }

        public AttemptOutcome Last { get; set; }

        public OperationCanceledException? Cancellation { get; set; }
    }
}
