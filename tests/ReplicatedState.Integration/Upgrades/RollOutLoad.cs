using ReplicatedState.Client;
using RollOut;

namespace ReplicatedState.Integration.Upgrades;

/// <summary>Callers that count continuously and detect calls that fail, are lost or are executed twice.</summary>
internal sealed class RollOutLoad(RollOutTrio nodes)
{
    private const int Callers = 4;
    private const int PauseMs = 5;
    private readonly long[] _counts = new long[Callers];
    private Task[] _callers = [];
    private volatile bool _isOver;

    public void Begin() => _callers = [.. Enumerable.Range(0, Callers).Select(caller => Task.Run(() => CallAsync(caller)))];

    /// <summary>Waits until every caller has received this many more replies.</summary>
    public async Task GoesOnAsync(int answers)
    {
        long[] before = [.. _counts.Select((_, caller) => Volatile.Read(ref _counts[caller]))];
        await Eventually.HoldsAsync(
            "calls to be answered",
            () => Task.FromResult(
                _callers.Any(static caller => caller.IsFaulted)
                || Enumerable.Range(0, Callers).All(caller => Volatile.Read(ref _counts[caller]) >= before[caller] + answers)),
            () => nodes.Outputs);
        await Task.WhenAll(_callers.Where(static caller => caller.IsFaulted)); // rethrows the failure of a caller
    }

    /// <summary>Stops the callers and compares their counts with the cluster's. Returns the number of calls.</summary>
    public async Task<long> EndAsync()
    {
        _isOver = true;
        await Task.WhenAll(_callers);
        await using ReplicatedStateClient client = nodes.Connect();
        for (int caller = 0; caller < Callers; caller++)
            Assert.Equal(_counts[caller], await RollOutTrio.DrawsOf(client).CountOfAsync(NameOf(caller)));
        return _counts.Sum();
    }

    private async Task CallAsync(int caller)
    {
        await using ReplicatedStateClient client = nodes.Connect();
        IDrawsClient draws = RollOutTrio.DrawsOf(client);
        while (!_isOver)
        {
            Assert.Equal(_counts[caller] + 1, await draws.CountAsync(NameOf(caller), note: null));
            Volatile.Write(ref _counts[caller], _counts[caller] + 1);
            await CancelQueryAsync(draws, caller);
            await Task.Delay(PauseMs); // leaves processor time for the nodes that start
        }
    }

    /// <summary>The client then sends <c>KIND_CANCEL</c>, which nodes of b74f02a don't know. The next call must not suffer.</summary>
    private static async Task CancelQueryAsync(IDrawsClient draws, int caller)
    {
        using var cancellation = new CancellationTokenSource();
        Task query = draws.CountOfAsync(NameOf(caller), cancellationToken: cancellation.Token).AsTask();
        await cancellation.CancelAsync();
        Assert.True(await Record.ExceptionAsync(() => query) is null or OperationCanceledException);
    }

    private static string NameOf(int caller) => $"caller {caller}";
}
