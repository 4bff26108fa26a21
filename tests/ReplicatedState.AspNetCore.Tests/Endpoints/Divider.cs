namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>A number, with a query that can be rejected or fail.</summary>
[ReplicatedStateMachine("divider")]
public sealed partial class Divider
{
    [State] private long _number;

    [Command]
    public void Set(long number) => _number = number;

    [Command]
    public void SetWritten(WrittenNumber number) => _number = (long)number.Parse();

    [Query(Consistency = ConsistencyLevel.Local)]
    public long By(long divisor) => divisor < 0 ? throw new CommandRejectedException("negative", "It is negative.") : _number / divisor;
}

/// <summary>An argument whose constructor accepts other texts in each culture.</summary>
public sealed class WrittenNumber
{
    public WrittenNumber(string text)
    {
        Text = text;
        Parse();
    }

    public string Text { get; }

    [DeterministicSafe("Commands run with the invariant culture.")]
    public decimal Parse() => decimal.Parse(Text, System.Globalization.CultureInfo.CurrentCulture);
}
