using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Commands that carry a key of their caller instead of a session.</summary>
public sealed class IdempotencyKeyTests
{
    [Fact]
    public async Task A_command_with_a_key_needs_no_session_and_repeats_the_key_when_its_reply_was_lost()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts == 1 ? Reply.Lost() : Reply.Ok());
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.KeyedCommandAsync("order-17", "x"));

        Assert.Equal([("order-17", 0UL, 0UL, 0UL), ("order-17", 0UL, 0UL, 0UL)],
            cluster.Commands.Select(sent => (sent.Key, sent.Session, sent.Sequence, sent.AcknowledgedUpTo)));
        Assert.Equal(0, cluster.SessionsOpened);
    }

    [Fact]
    public async Task An_unanswered_command_with_a_key_ends_as_unknown_and_can_be_sent_again_by_another_client()
    {
        bool isUp = false;
        var cluster = new ScriptedCluster(_ => isUp ? Reply.Ok("the first reply") : Reply.Lost());
        await using var first = new TestClient(cluster, options => options.CallTimeout = TimeSpan.FromSeconds(10));

        Task<string> call = first.KeyedCommandAsync("order-17", "x");
        await first.AdvanceUntilEndAsync(call);
        await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => call);

        isUp = true;
        await using var second = new TestClient(cluster);
        Assert.Equal("the first reply", await second.KeyedCommandAsync("order-17", "x"));
        Assert.Equal("order-17", Assert.Single(cluster.Commands.Select(sent => sent.Key).Distinct()));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(120)]
    public async Task A_command_is_not_repeated_if_its_key_may_have_expired_while_the_computer_slept(int sessionTtlMinutes)
    {
        var time = new SleepingTime();
        var cluster = new ScriptedCluster(_ =>
        {
            time.Slept = TimeSpan.FromMinutes(11);
            return Reply.Lost();
        });
        await using var client = new TestClient(
            cluster, options => (options.TimeProvider, options.SessionTtl) = (time, TimeSpan.FromMinutes(sessionTtlMinutes)));

        await Assert.ThrowsAsync<CommandOutcomeUnknownException>(
            () => client.KeyedCommandAsync("order-17", "x").WaitAsync(TimeSpan.FromSeconds(30)));

        Assert.Single(cluster.Commands);
    }

    [Fact]
    public async Task An_unexpected_session_error_for_a_command_with_a_key_is_reported_as_such()
    {
        var cluster = new ScriptedCluster(_ => Reply.Of(ReplyStatus.SessionExpired));
        await using var client = new TestClient(cluster);

        await Assert.ThrowsAsync<SessionExpiredException>(() => client.KeyedCommandAsync("order-17", "x"));

        Assert.Single(cluster.Commands);
    }

    [Fact]
    public async Task A_key_applies_to_one_call_only()
    {
        var cluster = new ScriptedCluster(_ => Reply.Ok());
        await using var client = new TestClient(cluster);

        await client.KeyedCommandAsync("order-17", "x");
        await client.CommandAsync("y");
        await client.KeyedCommandAsync("order-18", "z");
        await client.CommandAsync("y");

        Assert.Equal([("order-17", 0UL, 0UL), ("", 101UL, 1UL), ("order-18", 0UL, 0UL), ("", 101UL, 2UL)],
            cluster.Commands.Select(sent => (sent.Key, sent.Session, sent.Sequence)));
    }

    [Fact]
    public async Task A_query_through_a_channel_with_a_key_is_sent_without_it()
    {
        var cluster = new ScriptedCluster(_ => Reply.Ok());
        await using var client = new TestClient(cluster);

        (await client.Client.Machine()
            .WithIdempotencyKey("order-17")
            .QueryAsync(TestClient.Request("x"), ReadConsistency.Linearizable, default))
            .Dispose();

        Assert.Equal("", Assert.Single(cluster.Log).Key);
    }

    [Fact]
    public async Task The_last_key_given_is_used()
    {
        var cluster = new ScriptedCluster(_ => Reply.Ok());
        await using var client = new TestClient(cluster);

        IStateMachineChannel channel = client.Client.Machine().WithIdempotencyKey("order-17").WithIdempotencyKey("order-18");
        (await channel.CommandAsync(TestClient.Request("x"), default)).Dispose();

        Assert.Equal("order-18", Assert.Single(cluster.Commands).Key);
    }

    /// <summary>As on Linux and macOS, only the wall clock counts the time of a sleep.</summary>
    private sealed class SleepingTime : TimeProvider
    {
        public TimeSpan Slept { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Slept;
    }
}
