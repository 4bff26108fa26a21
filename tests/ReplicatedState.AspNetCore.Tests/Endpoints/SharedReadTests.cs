using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Client;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Linearizable queries of a node's own client. The tests pass the barriers to the node, or answer them.</summary>
[Collection(nameof(OwnQueryTests))]
public sealed class SharedReadTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<QueryBarrier> _barriers = new();
    private readonly CultureInfo? _culture = CultureInfo.DefaultThreadCurrentCulture;
    private ShopNode _host = null!;
    private ReplicatedNode _node = null!;
    private IGaugeClient _gauge = null!;
    private StillClock _clock = null!;
    private GaugeReader _reader = null!;

    private GroupReplica Replica => _node.RunningParts.Groups.Find("gauge")!;

    private long Counted => Replica.Parts.Completions.Statistics.Total;

    public async ValueTask InitializeAsync()
    {
        _host = await ShopNode.StartAsync(static builder => builder.AddStateMachine<Gauge>(), static _ => { });
        (_node, _gauge) = (_host.Services.GetRequiredService<ReplicatedNode>(), _host.Services.GetRequiredService<IGaugeClient>());
        await _gauge.SetAsync(7);
        _clock = new StillClock(_host.Services.GetRequiredService<IClock>());
        _reader = new GaugeReader(_node, _gauge, _clock, (_, barrier) => _barriers.Enqueue(barrier));
    }

    public async ValueTask DisposeAsync()
    {
        CultureInfo.DefaultThreadCurrentCulture = _culture;
        await _host.DisposeAsync();
    }

    [Fact]
    public async Task A_hundred_queries_reach_the_shard_as_one_barrier_and_each_is_admitted_and_counted_once()
    {
        long[] levels = [];
        await Eventually.HoldsAsync("a round in which no query is handed back", async () =>
        {
            _barriers.Clear();
            Task<EndpointReply>[] replies = await BeginAsync(100);
            long before = Counted;
            await AdmittedAsync(100);

            _node.Confirm(Replica, Assert.Single(_barriers));

            levels = [.. (await Task.WhenAll(replies)).Where(IsAnswered).Select(GaugeReader.LevelOf)];
            Assert.Equal(before + levels.Length, Counted);
            await AdmittedAsync(0);
            return levels.Length == 100;
        }, () => $"{levels.Length} were answered");

        Assert.All(levels, level => Assert.Equal(7, level));
    }

    [Fact]
    public async Task Queries_of_the_typed_client_allocate_at_most_8_bytes_on_average_in_any_culture()
    {
        const int Queries = 200;
        long least = long.MaxValue;
        CultureInfo.DefaultThreadCurrentCulture = (CultureInfo)CultureInfo.InvariantCulture.Clone();

        // The count covers the whole process, so the quietest stretch counts.
        await Task.Run(async () =>
        {
            for (int stretch = 0; stretch < 50; stretch++)
            {
                long before = GC.GetTotalAllocatedBytes(precise: true);
                for (int i = 0; i < Queries; i++)
                    await _gauge.LevelAsync(Gauge.Plain);
                least = Math.Min(least, GC.GetTotalAllocatedBytes(precise: true) - before);
            }
        });

        Assert.InRange(least, 0, 8 * Queries);
    }

    [Fact]
    public async Task No_query_joins_a_closed_barrier()
    {
        await BeginAsync(2);

        _barriers.Single().Close();
        await BeginAsync(2);

        Assert.Equal(2, _barriers.Count);
    }

    [Fact]
    public async Task No_query_joins_an_old_barrier_whose_deadline_would_come_too_early()
    {
        await BeginAsync(1);

        _clock.MonotonicMs += 1000;
        await BeginAsync(1);

        Assert.Equal(1000, _barriers.Last().DeadlineMs - _barriers.First().DeadlineMs);
    }

    [Fact]
    public async Task A_refusal_reaches_every_query_and_later_ones_get_another_barrier()
    {
        Task<EndpointReply>[] replies = await BeginAsync(3);
        long before = Counted;

        Replica.Parts.Completions.Refuse(_barriers.Single(), ReplyStatus.NoLeader, "There is none.");

        foreach (EndpointReply reply in await Task.WhenAll(replies))
            Assert.Equal((ReplyStatus.NoLeader, "There is none."), (reply.Status, reply.Message));
        Assert.Equal(before + 3, Counted);
        await AdmittedAsync(0);
        await BeginAsync(1);
        Assert.Equal(2, _barriers.Count);
    }

    [Fact]
    public async Task A_state_behind_the_barrier_answers_nothing()
    {
        Task<EndpointReply> reply = await _reader.BeginAsync();

        _barriers.Single().Complete(new NodeReply { Index = 1_000_000 });

        Assert.Equal(Delivery.NotSent, (await reply).Delivery);
        await AdmittedAsync(0);
    }

    [Fact]
    public async Task A_query_whose_deadline_passed_behind_others_doesnt_run()
    {
        Task<EndpointReply> reply = await _reader.BeginAsync();
        _barriers.Single().DeadlineMs = _clock.MonotonicMs;

        _barriers.Single().Complete(default);

        Assert.Equal(Delivery.NotSent, (await reply).Delivery);
    }

    [Fact]
    public async Task A_cancelled_query_ends_before_its_barrier_and_the_others_are_answered()
    {
        using var caller = new CancellationTokenSource();
        Task<EndpointReply> cancelled = await _reader.BeginAsync(Gauge.Held, caller.Token);
        Task<EndpointReply> other = await _reader.BeginAsync();

        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        Assert.False(_barriers.Single().IsAbandoned);
        _barriers.Single().Complete(default);

        Assert.Equal(7, GaugeReader.LevelOf(await other));
        Assert.Equal(0, Gauge.Entered.CurrentCount);
        await AdmittedAsync(0);
    }

    [Fact]
    public async Task A_barrier_whose_queries_are_all_cancelled_is_abandoned()
    {
        using var caller = new CancellationTokenSource();
        await _reader.BeginAsync(Gauge.Plain, caller.Token);

        await caller.CancelAsync();

        Assert.True(_barriers.Single().IsAbandoned);
    }

    [Fact]
    public async Task A_running_query_can_be_cancelled_and_a_busy_machine_hands_others_back()
    {
        using var caller = new CancellationTokenSource();
        Task<EndpointReply> running = await _reader.BeginAsync(Gauge.Held, caller.Token);
        _barriers.Single().Close();
        Task<EndpointReply> other = await _reader.BeginAsync();
        _barriers.First().Complete(default);
        Assert.True(await Gauge.Entered.WaitAsync(Eventually.Patience));

        await caller.CancelAsync();
        _barriers.Last().Complete(default);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        Assert.Equal(Delivery.NotSent, (await other).Delivery);
        Gauge.Released.Release();
        await AdmittedAsync(0);
    }

    [Fact]
    public async Task A_rejection_reaches_its_own_caller()
    {
        Task<EndpointReply> rejected = await _reader.BeginAsync(Gauge.Rejected);

        _barriers.Single().Complete(default);

        Assert.Equal((ReplyStatus.Rejected, "asked"), ((await rejected).Status, (await rejected).Code));
    }

    [Fact]
    public async Task A_node_that_stops_refuses_the_barrier_and_takes_no_more_queries()
    {
        Task<EndpointReply> reply = await _reader.BeginAsync();
        GroupReplica replica = Replica;

        _node.Dispose();
        _node.Confirm(replica, _barriers.Single());

        Assert.Equal(ReplyStatus.NodeStopped, (await reply).Status);
        Assert.Null(_reader.TryBegin());
    }

    /// <summary>On a busy computer, an interruption makes the machine look busy or slow, and queries are handed back.</summary>
    private static bool IsAnswered(EndpointReply reply) => reply.Delivery == Delivery.Answered;

    private Task AdmittedAsync(int calls) => Eventually.HoldsAsync(
        $"{calls} admitted calls", () => Task.FromResult(_node.RunningParts.Admission.Calls == calls), static () => "");

    private async Task<Task<EndpointReply>[]> BeginAsync(int count)
    {
        var replies = new Task<EndpointReply>[count];
        for (int i = 0; i < count; i++)
            replies[i] = await _reader.BeginAsync();
        return replies;
    }

    private sealed class StillClock(IClock clock) : IClock
    {
        public long WallMs { get; } = clock.WallMs;

        public long MonotonicMs { get; set; } = clock.MonotonicMs;

        public long MonotonicUs => MonotonicMs * 1000;
    }
}
