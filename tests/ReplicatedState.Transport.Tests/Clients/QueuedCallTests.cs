using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>A burst of calls whose replies arrive one by one, as over a slow link.</summary>
public sealed class QueuedCallTests
{
    private const int Calls = 10;
    private const int SecondsPerReply = 4;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Calls_behind_earlier_results_wait_until_the_call_timeout(bool areCommands) =>
        Assert.Equal(30 / SecondsPerReply, await CountResultsAsync(areCommands, Enumerable.Range(0, Calls)));

    [Fact]
    public async Task Results_of_later_calls_do_not_prolong_an_attempt() =>
        Assert.Equal(10 / SecondsPerReply, await CountResultsAsync(areCommands: false, Enumerable.Range(0, Calls).Reverse()));

    private static async Task<int> CountResultsAsync(bool areCommands, IEnumerable<int> order)
    {
        var node = new ScriptedNode(static (node, request) =>
        {
            if (request.Kind is RequestKind.Command or RequestKind.Query)
                node.Kept.Enqueue(request);
            else
                ScriptedNode.Answer(request, index: 7);
        });
        var time = new FakeTimeProvider();
        await using NodeHost host = await NodeHost.StartAsync(node);
        await using var client = new ReplicatedStateClient(new ReplicatedStateClientOptions
        {
            Machine = "bank",
            Endpoints = { host.Address },
            TimeProvider = time,
            KeepAlive = false,
            Resilience = { EnableRetry = false },
        });
        List<Task<ReplyBuffer>> calls = [];
        while (calls.Count < Calls)
        {
            calls.Add(areCommands
                ? client.Machine().CommandAsync(Call.Of("x"), default).AsTask()
                : client.Machine().QueryAsync(Call.Of("x"), ReadConsistency.Local, default).AsTask());
            await Wait.UntilAsync(() => node.Kept.Count == calls.Count, "the node has the call");
        }

        foreach (int answered in order)
        {
            for (int tenths = 0; tenths < 10 * SecondsPerReply; tenths++)
                time.Advance(TimeSpan.FromMilliseconds(100));
            ScriptedNode.Answer(node.Kept.ElementAt(answered));
            await Wait.UntilAsync(() => calls[answered].IsCompleted, "the call ends");
        }

        return calls.Count(static call => call.IsCompletedSuccessfully);
    }
}
