namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>A number, with a query that a test can hold up.</summary>
[ReplicatedStateMachine("gauge")]
public sealed partial class Gauge
{
    public const int Plain = 0;
    public const int Held = 1;
    public const int Rejected = 2;

    [State] private long _level;

    public static SemaphoreSlim Entered { get; } = new(0);

    public static SemaphoreSlim Released { get; } = new(0);

    [Command]
    public void Set(long level) => _level = level;

    [Query]
    public long Level(int how)
    {
        if (how == Rejected)
            throw new CommandRejectedException("asked", "The test asked for it.");
        if (how == Held)
        {
            Entered.Release();
            Released.Wait(Integration.Eventually.Patience);
        }

        return _level;
    }
}
