namespace ReplicatedState.Integration.Nodes;

/// <summary>A machine as it was released.</summary>
[ReplicatedStateMachine("meter")]
public sealed partial class FirstMeter
{
    [State] private long _total;

    [Command]
    public long Add(long amount) => _total += amount;
}

/// <summary>Its next version, whose total has another unit.</summary>
[ReplicatedStateMachine("meter", Version = 2)]
public sealed partial class SecondMeter
{
    [State] private long _total;

    [Command]
    public long Add(long amount) => _total += amount;

    [Migrate(1, 2)]
    private void ToThousandths() => _total *= 1000;
}

/// <summary>A build of the first version that is wrong for one amount, and halts at another.</summary>
[ReplicatedStateMachine("meter")]
public sealed partial class FaultyMeter
{
    [State] private long _total;

    [Command]
    public long Add(long amount) => _total += amount switch { 20 => 2, 13 => throw new FileNotFoundException(), _ => amount };
}
