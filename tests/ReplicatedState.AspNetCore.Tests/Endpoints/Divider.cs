namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>A number, with a query that can be rejected or fail.</summary>
[ReplicatedStateMachine("divider")]
public sealed partial class Divider
{
    [State] private long _number;

    [Command]
    public void Set(long number) => _number = number;

    [Query(Consistency = ConsistencyLevel.Local)]
    public long By(long divisor) => divisor < 0 ? throw new CommandRejectedException("negative", "It is negative.") : _number / divisor;
}
