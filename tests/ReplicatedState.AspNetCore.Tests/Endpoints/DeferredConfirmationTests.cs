using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Integration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

public sealed class DeferredConfirmationTests : IAsyncLifetime
{
    private ShopNode _host = null!;
    private GroupReplica _replica = null!;

    public async ValueTask InitializeAsync()
    {
        _host = await ShopNode.StartAsync(static builder => builder.AddStateMachine<Gauge>(), static _ => { });
        await _host.Services.GetRequiredService<IGaugeClient>().SetAsync(7);
        _replica = _host.Services.GetRequiredService<ReplicatedNode>().RunningParts.Groups.Find("gauge")!;
    }

    public async ValueTask DisposeAsync() => await _host.DisposeAsync();

    [Theory]
    [InlineData(DeferredConfirmation.BacklogMax, true)]
    [InlineData(DeferredConfirmation.BacklogMax + 1, false)]
    public async Task The_pool_passes_a_barrier_on_unless_it_is_busy(int backlog, bool isByPool)
    {
        var passed = new TaskCompletionSource<(bool IsOnPool, bool HasGathered)>(TaskCreationOptions.RunContinuationsAsynchronously);
        var deferred = new DeferredConfirmation(
            (_, barrier) => passed.SetResult((Thread.CurrentThread.IsThreadPoolThread, barrier.HasGathered)), () => backlog);

        await OutsideThePoolAsync(() => deferred.Confirm(_replica, new EmptyBarrier { HasGathered = !isByPool }));

        Assert.Equal((isByPool, isByPool), await passed.Task.WaitAsync(Eventually.Patience));
    }

    [Fact]
    public async Task Each_barrier_of_concurrent_callers_is_passed_on_once_with_its_replica()
    {
        var confirmed = new ConcurrentQueue<(GroupReplica Replica, QueryBarrier Barrier)>();
        var deferred = new DeferredConfirmation((replica, barrier) => confirmed.Enqueue((replica, barrier)), static () => 0);
        QueryBarrier[] barriers = [.. Enumerable.Range(0, 40_000).Select(static _ => new EmptyBarrier())];

        await Task.WhenAll(barriers.Chunk(10_000).Select(own =>
            OutsideThePoolAsync(() => Array.ForEach(own, barrier => deferred.Confirm(_replica, barrier)))));

        await Eventually.HoldsAsync("all barriers", () => Task.FromResult(confirmed.Count >= barriers.Length), () => $"{confirmed.Count}");
        Assert.True(barriers.ToHashSet().SetEquals(confirmed.Select(static one => one.Barrier)));
        Assert.Equal(barriers.Length, confirmed.Count(one => one.Replica == _replica));
    }

    [Fact]
    public async Task A_barrier_for_which_the_pool_finds_no_memory_is_refused()
    {
        var barrier = new EmptyBarrier();

        new DeferredConfirmation(static (_, _) => throw new InsufficientMemoryException(), static () => 0).Confirm(_replica, barrier);

        Assert.Equal(ReplyStatus.Overloaded, await barrier.Status.Task.WaitAsync(Eventually.Patience));
    }

    private static Task OutsideThePoolAsync(Action action) =>
        Task.Factory.StartNew(action, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private sealed class EmptyBarrier : QueryBarrier
    {
        public TaskCompletionSource<ReplyStatus> Status { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override void Close()
        {
        }

        public override void Complete(in NodeReply reply) => Status.SetResult(reply.Status);
    }
}
