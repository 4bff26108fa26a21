using ReplicatedState.Client.Tests.Scripted;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>A call goes back and forth between an overloaded leader and its followers, and may end at any of them.</summary>
public sealed class OverloadedLeaderTests
{
    private static readonly EndpointReply Full = new() { Status = ReplyStatus.Overloaded, Message = ClientProtocol.Full };

    public static TheoryData<int> Retries => [1, 2, 3, 4, 5];

    [Theory]
    [MemberData(nameof(Retries))]
    public Task A_redirect_does_not_hide_the_leaders_refusal(int retries) =>
        Assert.ThrowsAsync<OverloadedException>(() => QueryAsync(retries, static _ => Full));

    [Theory]
    [MemberData(nameof(Retries))]
    public Task A_leader_that_has_become_unreachable_is_not_reported_as_overloaded(int retries) =>
        Assert.ThrowsAsync<NotLeaderException>(() => QueryAsync(retries, static attempt => attempt == 0 ? Full : Reply.NotSent()));

    [Theory]
    [InlineData(30_000, 29_700, true)]
    [InlineData(30_000, 29_800, false)]
    [InlineData(1000, 940, true)]
    [InlineData(1000, 960, false)]
    public Task A_refused_command_is_not_sent_again_at_the_last_moment(int timeoutMs, int delayMs, bool isSent) => Task.Run(async () =>
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => attempts++ == 0 ? Reply.Of(ReplyStatus.Overloaded) : Reply.Ok());
        await using var client = new TestClient(cluster, options =>
        {
            options.CallTimeout = TimeSpan.FromMilliseconds(timeoutMs);
            options.Resilience.RetryDelay = options.Resilience.MaxRetryDelay = TimeSpan.FromMilliseconds(delayMs);
            options.Resilience.Jitter = static () => 1;
        });
        Task call = client.CommandAsync("x");

        client.Time.Advance(TimeSpan.FromMilliseconds(delayMs));

        Assert.Equal(isSent ? null : typeof(OverloadedException), (await Record.ExceptionAsync(() => call))?.GetType());
        Assert.Equal(isSent ? 2 : 1, attempts);
    });

    private static async Task QueryAsync(int retries, Func<int, EndpointReply> leader)
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? leader(attempts++) : Reply.NotLeader("a:1"));
        await using var client = new TestClient(cluster, options => options.Resilience.MaxRetries = retries);
        Task call = client.QueryAsync("q");
        await client.AdvanceUntilEndAsync(call);
        await call;
    }
}
