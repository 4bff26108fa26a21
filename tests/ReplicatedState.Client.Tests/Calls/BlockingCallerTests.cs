using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>One event ends two calls, and each caller then blocks until the other has continued too.</summary>
public sealed class BlockingCallerTests : IDisposable
{
    private readonly Barrier _both = new(2);

    public void Dispose() => _both.Dispose();

    [Theory]
    [InlineData(ReplyStatus.AccessDenied)]
    [InlineData(ReplyStatus.Ok)] // the commands then get this reply at once
    public async Task Callers_that_have_waited_for_the_same_session_dont_hold_up_each_other(ReplyStatus opened)
    {
        var opening = new TaskCompletionSource<EndpointReply>();
        await using TestClient client = InRealTime(new ScriptedCluster(_ => opening.Task) { OpensSessions = false });
        Task<bool[]> met = CallTwiceAsync(client);

        await Task.Run(() => opening.SetResult(Reply.Of(opened)));

        Assert.All(await met, Assert.True);
    }

    [Fact]
    public async Task Callers_whose_client_is_disposed_dont_hold_up_each_other()
    {
        TestClient client = InRealTime(new ScriptedCluster(_ => Reply.Of(ReplyStatus.NoLeader)));
        Task<bool[]> met = CallTwiceAsync(client);

        await Task.Run(client.Client.Dispose);

        Assert.All(await met, Assert.True);
    }

    [Fact]
    public async Task Callers_that_have_waited_for_the_same_leader_dont_hold_up_each_other()
    {
        bool isElected = false;
        await using TestClient client = InRealTime(new ScriptedCluster(_ => isElected ? Reply.Ok() : Reply.Of(ReplyStatus.NoLeader)));
        Task<bool[]> met = CallTwiceAsync(client);

        isElected = true;
        await client.CommandAsync("later");

        Assert.All(await met, Assert.True);
    }

    private static TestClient InRealTime(ScriptedCluster cluster) => new(cluster, options =>
    {
        options.TimeProvider = TimeProvider.System;
        options.Resilience.RetryDelay = options.Resilience.MaxRetryDelay = TimeSpan.FromHours(2);
    });

    private Task<bool[]> CallTwiceAsync(TestClient client) => Task.WhenAll(CallAsync(client), CallAsync(client));

    private async Task<bool> CallAsync(TestClient client)
    {
        Task call = client.Client.Machine().CommandAsync(TestClient.Request("x"), default).AsTask();
        await call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _both.SignalAndWait(TimeSpan.FromSeconds(30));
    }
}
