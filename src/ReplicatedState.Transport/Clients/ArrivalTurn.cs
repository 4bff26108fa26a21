namespace ReplicatedState.Transport.Clients;

/// <summary>The room of one message in the <see cref="ArrivalBudget"/>. Disposing it frees the room. Any thread.</summary>
internal sealed class ArrivalTurn : IDisposable
{
    /// <summary>A slower message is still read, but isn't counted. Otherwise a few stalled clients would stop all large calls.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromSeconds(1);

    private readonly ITimer _timeout;
    private IDisposable? _room;

    public ArrivalTurn(IDisposable room, TimeProvider time)
    {
        _room = room;
        try
        {
            _timeout = time.CreateTimer(static turn => ((ArrivalTurn)turn!).Free(), this, Longest, Timeout.InfiniteTimeSpan);
        }
        catch
        {
            Free();
            throw;
        }
    }

    public void Dispose()
    {
        Free();
        _timeout.Dispose();
    }

    private void Free() => Interlocked.Exchange(ref _room, null)?.Dispose();
}
