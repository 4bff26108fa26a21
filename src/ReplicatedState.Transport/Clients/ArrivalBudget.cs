using System.Diagnostics.CodeAnalysis;
using System.Threading.RateLimiting;

namespace ReplicatedState.Transport.Clients;

/// <summary>Limits the bytes of the long messages that a node reads from all its clients at once. Any thread.</summary>
/// <remarks>A message is held in memory until its last byte has arrived, and only then can the node refuse its call.</remarks>
/// <param name="bytesMax">The limit. A longer message is read alone.</param>
/// <param name="time">Ends the turns of slow clients.</param>
[SuppressMessage("Design", "CA1001", Justification = "The limiter holds no resource, and would throw at streams that are still open.")]
internal sealed class ArrivalBudget(long bytesMax, TimeProvider time)
{
    private const int PermitBytes = 1024;

    private readonly ConcurrencyLimiter _limiter = new(new ConcurrencyLimiterOptions
    {
        PermitLimit = PermitsFor(bytesMax),
        QueueLimit = int.MaxValue,
        QueueProcessingOrder = QueueProcessingOrder.OldestFirst,
    });

    /// <summary>Whether a message waits for its turn.</summary>
    public bool IsAwaited => _limiter.GetStatistics() is { CurrentQueuedCount: > 0 };

    /// <summary>Waits behind the messages that have asked earlier.</summary>
    public async ValueTask<ArrivalTurn> EnterAsync(long bytes, CancellationToken cancellation) =>
        new(await _limiter.AcquireAsync(PermitsFor(Math.Min(bytes, bytesMax)), cancellation).ConfigureAwait(false), time);

    /// <summary>Returns null if the message would have to wait.</summary>
    public ArrivalTurn? TryEnter(long bytes) =>
        _limiter.AttemptAcquire(PermitsFor(Math.Min(bytes, bytesMax))) is { IsAcquired: true } room ? new(room, time) : null;

    private static int PermitsFor(long bytes) => (int)Math.Clamp(bytes / PermitBytes, 1, int.MaxValue);
}
