using ReplicatedState.AspNetCore.Tests.Administration;
using ReplicatedState.Client;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Queries behind barriers on three nodes.</summary>
[Collection(nameof(OwnQueryTests))]
public sealed class SharedReadClusterTests : IAsyncLifetime
{
    private ShopCluster _cluster = null!;
    private string _leader = "";

    private string[] Followers => [.. ShopCluster.Founders.Except([_leader])];

    public async ValueTask InitializeAsync()
    {
        _cluster = await ShopCluster.FormAsync(machines: static builder => builder.AddStateMachine<Gauge>());
        _leader = await _cluster.LeaderAsync();
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Queries_on_a_follower_see_every_write_that_was_acknowledged_before()
    {
        GaugeReader reader = ReaderOf(Followers[0]);
        long acknowledged = 0, answered = 0;
        using var patience = new CancellationTokenSource(Eventually.Patience);
        Task readers = Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Task.Run(ReadAsync)));

        for (long level = 1; !readers.IsCompleted; level++)
        {
            await _cluster.Get<IGaugeClient>(_leader).SetAsync(level);
            Volatile.Write(ref acknowledged, level);
            await ReadOnceAsync(); // the follower learns of the commit later than this caller
        }

        await readers;

        async Task ReadAsync()
        {
            while (Volatile.Read(ref acknowledged) < 500 || Volatile.Read(ref answered) < 2000)
                await ReadOnceAsync();
        }

        async Task ReadOnceAsync()
        {
            long least = Volatile.Read(ref acknowledged);
            EndpointReply reply = await await reader.BeginAsync(Gauge.Plain, patience.Token);
            if (reply is not { Delivery: Delivery.Answered, Status: ReplyStatus.Ok })
                return;
            Assert.InRange(GaugeReader.LevelOf(reply), least, long.MaxValue);
            Interlocked.Increment(ref answered);
        }
    }

    [Fact]
    public async Task A_follower_answers_its_own_queries_also_after_its_client_has_written()
    {
        IGaugeClient gauge = _cluster.Get<IGaugeClient>(Followers[0]);
        ReplicatedNode follower = _cluster.Get<ReplicatedNode>(Followers[0]);
        await gauge.SetAsync(1);
        Runtime.Groups.CallStatistics calls = follower.RunningParts.Groups.Find("gauge")!.Parts.Completions.Statistics;

        await Eventually.HoldsAsync("a query at the follower", async () =>
        {
            long before = calls.Total;
            return await gauge.LevelAsync(Gauge.Plain) == 1 && calls.Total > before;
        }, static () => "");
    }

    [Fact]
    public async Task A_leader_without_a_majority_answers_no_query()
    {
        ReplicatedNode node = _cluster.Get<ReplicatedNode>(_leader);
        Action? confirm = null;
        var reader = new GaugeReader(
            node,
            _cluster.Get<IGaugeClient>(_leader),
            _cluster.Get<IClock>(_leader),
            (replica, barrier) => confirm = () => node.Confirm(replica, barrier));
        Task<EndpointReply> reply = await reader.BeginAsync();
        foreach (string follower in Followers)
            await _cluster.StopAsync(follower);

        confirm!();

        Assert.Contains((await reply).Status, new[] { ReplyStatus.NoLeader, ReplyStatus.NotLeader });
    }

    private GaugeReader ReaderOf(string name)
    {
        ReplicatedNode node = _cluster.Get<ReplicatedNode>(name);
        return new GaugeReader(node, _cluster.Get<IGaugeClient>(name), _cluster.Get<IClock>(name), node.Confirm);
    }
}
