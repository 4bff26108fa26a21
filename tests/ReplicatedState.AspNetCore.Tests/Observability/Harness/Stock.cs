namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed record Shelf(ICollection<long> Items);

/// <summary>The machine of the correct binary.</summary>
[ReplicatedStateMachine("stock")]
public sealed partial class Stock
{
    [State] private Shelf _shelf = new(new List<long>());

    [Command]
    public long Put(long item)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(item);
        _shelf = new Shelf(new List<long> { item });
        return item;
    }

    [Query]
    public long Last() => _shelf.Items.Sum();
}

/// <summary>The same machine in a binary with three bugs, each for one item.</summary>
[ReplicatedStateMachine("stock")]
public sealed partial class FaultyStock
{
    public const long Diverges = 11;
    public const long Halts = 12;
    public const long SpoilsSnapshots = 13;
    [State] private Shelf _shelf = new(new List<long>());

    [Command]
    public long Put(long item)
    {
        if (item == Halts)
            throw new FileNotFoundException("A library is missing.");
        _shelf = new Shelf(item == SpoilsSnapshots ? new HashSet<long> { item } : new List<long> { item });
        return item == Diverges ? -item : item;
    }

    [Query]
    public long Last() => _shelf.Items.Sum();
}
