using ReplicatedState.AspNetCore.Discovery;

namespace ReplicatedState.AspNetCore.Tests.Discovery;

/// <summary>A provider blocks its thread, as in a read from a hung mount.</summary>
public sealed class BlockedDiscoveryTests : IDisposable
{
    private readonly ManualResetEventSlim _mount = new();

    public void Dispose() => _mount.Set();

    [Fact]
    public async Task A_blocked_look_up_is_reported_and_works_again_when_it_returns()
    {
        await using var trio = new DiscoveredTrio("custom", "", ("timeout", "500ms"));
        trio.Nodes[0].Discovery = new Blocking(_mount, blocksRegistration: false);
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        await trio.LogsAsync("the look-up failed: the provider didn't answer in time; a call blocks its thread");
        _mount.Set();
        await trio.LogsAsync("the look-up works again");
    }

    [Fact]
    public async Task A_blocked_registration_holds_up_neither_the_look_up_nor_the_stop()
    {
        await using var trio = new DiscoveredTrio("custom", "", ("timeout", "500ms"));
        var provider = new Blocking(_mount, blocksRegistration: true);
        trio.Nodes[0].Discovery = provider;
        await trio.StartAsync(DiscoveredTrio.Hosts[..1]);

        await trio.LogsAsync("the registration failed: the provider didn't answer in time");
        await trio.LogsAsync("lists []");
        await trio.HoldsAsync("the registration to begin", () => provider.IsRegistering); // a call can also time out before it begins
        await trio.StopAsync();
        await trio.LogsAsync("the deregistration failed");
    }

    [Fact]
    public async Task A_callback_of_the_provider_that_throws_does_not_reach_the_timer()
    {
        var registered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var limit = new CancellationTokenSource();
        Task call = new ProviderCalls().RunAsync(
            token =>
            {
                token.Register(static () => throw new ObjectDisposedException("watcher"));
                registered.SetResult();
                return new TaskCompletionSource().Task;
            },
            limit.Token);
        await registered.Task;

        await limit.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }

    [Fact]
    public async Task Retries_of_a_blocked_call_take_no_further_threads()
    {
        var calls = new ProviderCalls();
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        int count = 0;
        for (int attempt = 0; attempt < 3; attempt++)
        {
            using var limit = new CancellationTokenSource();
            Task<int> call = calls.RunAsync(BlockAsync, limit.Token);
            await begun.Task;
            limit.CancelAfter(100);
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        }

        _mount.Set();

        Assert.Equal(2, await calls.RunAsync(BlockAsync, CancellationToken.None));

        Task<int> BlockAsync(CancellationToken ignored)
        {
            int number = Interlocked.Increment(ref count);
            begun.TrySetResult();
            _mount.Wait(CancellationToken.None);
            return Task.FromResult(number);
        }
    }

    private sealed class Blocking(ManualResetEventSlim mount, bool blocksRegistration) : INodeDiscovery
    {
        public bool IsRegistering { get; private set; }

        public Task<IReadOnlyList<string>> FindAsync(CancellationToken cancellationToken)
        {
            if (!blocksRegistration)
                mount.Wait(CancellationToken.None);
            return Task.FromResult<IReadOnlyList<string>>([]);
        }

        public Task RegisterAsync(string nodeId, string address, CancellationToken cancellationToken)
        {
            IsRegistering = true;
            if (blocksRegistration)
                mount.Wait(CancellationToken.None);
            return Task.CompletedTask;
        }
    }
}
