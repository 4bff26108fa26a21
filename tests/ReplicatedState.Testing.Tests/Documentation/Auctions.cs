namespace ReplicatedState.Testing.Tests.Documentation;

// begin page
[ReplicatedStateMachine("auctions")]
[Emits<Sale>]
public sealed partial class Auctions
{
    [State] private readonly SortedDictionary<string, Lot> _lots = new(StringComparer.Ordinal);

    [Command]
    public void Offer(string lot, long reserve, TimeSpan duration, CommandContext context)
    {
        if (_lots.ContainsKey(lot))
            throw new CommandRejectedException("known_lot", $"The lot '{lot}' was offered before.");
        TimerId closing = context.Schedule(duration, AuctionsCommands.Close(lot));
        _lots.Add(lot, new Lot(reserve, Bidder: null, context.Now + duration, closing, IsOpen: true));
    }

    /// <summary>Returns when the auction of the lot ends.</summary>
    [Command]
    public DateTimeOffset Bid(string lot, string bidder, long amount)
    {
        if (!_lots.TryGetValue(lot, out Lot? found) || !found.IsOpen)
            throw new CommandRejectedException("closed", $"The lot '{lot}' is not on offer.");
        if (amount <= found.Price)
            throw new CommandRejectedException("too_low", $"The price of the lot '{lot}' is {found.Price}.");
        _lots[lot] = found with { Price = amount, Bidder = bidder };
        return found.ClosesAt;
    }

    /// <summary>Only a timer runs this command.</summary>
    [Command]
    public void Close(string lot, CommandContext context)
    {
        if (context.Timer is null)
            throw new CommandRejectedException("timer_only", "Only the lot's timer closes it.");
        Lot closed = _lots[lot] with { IsOpen = false };
        if (closed.Bidder is { } buyer)
            context.Emit(new Sale(lot, buyer, closed.Price));
        _lots[lot] = closed;
    }

    [Query]
    public Lot? Find(string lot) => _lots.GetValueOrDefault(lot);

    [Query(Consistency = ConsistencyLevel.Local)]
    public int CountOpen() => _lots.Values.Count(lot => lot.IsOpen);

    /// <summary>The lots that a bidder has won: a result of any length.</summary>
    [Query]
    public async IAsyncEnumerable<string> Won(string bidder)
    {
        foreach ((string name, Lot lot) in _lots)
        {
            if (!lot.IsOpen && lot.Bidder == bidder)
                yield return name;
        }
    }
}

public sealed record Lot(long Price, string? Bidder, DateTimeOffset ClosesAt, TimerId Closing, bool IsOpen);

public sealed record Sale(string Lot, string Buyer, long Price);
// end page
