namespace ReplicatedState.Benchmarks;

/// <summary>Counts how calls end, for one row of the table.</summary>
internal sealed class Outcomes
{
    public const string Header =
        "| until | offered/s | succeeded/s | not executed/s | unknown/s | bystander, ms | other instance, ms | ready | lag, ms | MiB |\n"
        + "|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|";

    private long _succeeded;
    private long _refused;
    private long _unknown;

    /// <summary>The calls of a bystander to an overloaded instance.</summary>
    public Probe Bystander { get; } = new();

    /// <summary>The commands to an instance without other calls.</summary>
    public Probe Neighbour { get; } = new();

    public async Task CountAsync(Task call)
    {
        try
        {
            await call;
            Interlocked.Increment(ref _succeeded);
        }
        catch (ConsensusException failure)
        {
            Interlocked.Increment(ref failure.IsAmbiguous ? ref _unknown : ref _refused);
        }
        catch (OperationCanceledException)
        {
            Interlocked.Increment(ref _unknown);
        }
    }

    /// <summary>Returns the row, and starts the next one.</summary>
    public string NextRow(int untilSeconds, int seconds, int offered, NodeFigures[] nodes) =>
        $"| {untilSeconds} s | {offered} | {Take(ref _succeeded) / seconds} | {Take(ref _refused) / seconds} "
        + $"| {Take(ref _unknown) / seconds} | {Bystander.TakeLongestMs()} | {Neighbour.TakeLongestMs()} "
        + $"| {nodes.Count(static node => node.IsReady)} | {nodes.Max(static node => node.BehindMs)} "
        + $"| {nodes.Max(static node => node.MiB)} |";

    private static long Take(ref long count) => Interlocked.Exchange(ref count, 0);
}
