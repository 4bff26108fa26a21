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
