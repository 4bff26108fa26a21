using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Session 101 holds too many bytes of replies, as when a failover has changed the order of its commands.</summary>
public sealed class FullSessionTests
{
    private static readonly EndpointReply Final = Reply.Of(ReplyStatus.WindowExceeded, "never_executed");

    [Fact]
    public async Task A_command_that_may_have_been_executed_stays_in_its_session_until_the_call_times_out()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts == 1 ? Reply.Lost() : Reply.Of(ReplyStatus.WindowExceeded));
        await using var client = new TestClient(cluster, options => options.CallTimeout = TimeSpan.FromSeconds(5));

        Task command = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(command);

        await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => command);
        Assert.All(cluster.Commands, sent => Assert.Equal((101UL, 1UL), (sent.Session, sent.Sequence)));
    }

    [Fact]
    public async Task A_command_that_can_never_be_executed_moves_to_another_session_and_the_full_one_is_closed()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(sent =>
            sent is not { Kind: ClientCallKind.Command, Session: 101 } ? Reply.Ok() : ++attempts == 1 ? Reply.Lost() : Final);
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.CommandAsync("x"));

        Assert.Equal([101UL, 101, 102], cluster.Commands.Select(sent => sent.Session));
        Assert.Equal(101UL, Assert.Single(cluster.Log, sent => sent.Kind == ClientCallKind.CloseSession).Session);
    }

    [Theory]
    [InlineData(ReplyStatus.Overloaded)]
    [InlineData(ReplyStatus.WindowExceeded)]
    public async Task A_refused_command_is_retried_as_soon_as_the_earlier_ones_have_ended(ReplyStatus refusal)
    {
        var first = new TaskCompletionSource<EndpointReply>();
        int attempts = 0;
        var cluster = new ScriptedCluster(sent => sent.Payload == "first" ? first.Task : Task.FromResult(
            sent.Payload == "" || sent.AcknowledgedUpTo == 1 ? Reply.Ok() : ++attempts == 1 ? Reply.Lost() : Reply.Of(refusal)));
        await using var client = new TestClient(
            cluster, options => options.Resilience.RetryDelay = options.Resilience.MaxRetryDelay = TimeSpan.FromDays(1));
        Task earlier = client.CommandAsync("first"), later = client.CommandAsync("second");
        await TestClient.UntilAsync(() => attempts == 2);

        first.SetResult(Reply.Ok());
        await client.AdvanceUntilEndAsync(later);

        await Task.WhenAll(earlier, later);
        Assert.Equal(1, cluster.SessionsOpened);
    }
}
