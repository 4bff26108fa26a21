using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>The rules of client sessions (Raft dissertation 6.3): which commands can be retried, and which outcomes are reported.</summary>
public sealed class ExactlyOnceTests
{
    [Theory]
    [InlineData(PendingReply.CancelledUnsent, typeof(ClusterUnreachableException))]
    [InlineData(null, typeof(CommandOutcomeUnknownException))]
    public async Task A_retry_that_is_cut_off_makes_the_outcome_unknown_only_if_it_was_sent(string? cancellation, Type expected)
    {
        var cluster = new ScriptedCluster(
            sent => sent.Address == "a:1" ? EndpointReply.NotSent("refused") : throw new OperationCanceledException(cancellation));
        await using var client = new TestClient(cluster);

        await Assert.ThrowsAsync(expected, () => client.KeyedCommandAsync("key", "a"));
    }

    [Fact]
    public async Task A_command_whose_reply_was_lost_is_sent_again_under_the_same_session_and_sequence()
    {
        var executed = new HashSet<(ulong, ulong)>();
        int attempts = 0;
        var cluster = new ScriptedCluster(sent =>
        {
            executed.Add((sent.Session, sent.Sequence));
            return ++attempts == 1 ? Reply.Lost() : Reply.Ok();
        });
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.CommandAsync("x"));

        Assert.Equal(2, attempts);
        Assert.Single(executed);
        Assert.Equal("x", cluster.Commands[1].Payload);
        Assert.NotEqual(cluster.Commands[0].Address, cluster.Commands[1].Address);
    }

    [Fact]
    public async Task The_error_of_a_command_that_a_leader_took_does_not_blame_an_earlier_refusal()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ =>
            ++attempts == 1 ? Reply.NotLeader("b:1") : Reply.Of(ReplyStatus.OutcomeUnknown) with { Message = "Still replicating." });
        await using var client = new TestClient(cluster, options => options.Resilience.MaxRetries = 2);

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(call);

        Assert.Contains("Still replicating.", (await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => call)).Message);
    }

    [Theory]
    [InlineData(true, "the connection broke")]
    [InlineData(false, "It is OutcomeUnknown")]
    public async Task An_unknown_outcome_names_its_attempt_although_later_ones_were_refused(bool isLost, string reason)
    {
        EndpointReply first = isLost ? Reply.Lost() : Reply.Of(ReplyStatus.OutcomeUnknown);
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts == 1 ? first : Reply.Of(ReplyStatus.NoLeader));
        await using var client = new TestClient(cluster, options => options.Resilience.MaxRetries = 2);

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(call);

        Assert.Contains(
            $"An attempt at a:1 has no result: {reason}. The call ended with: It is NoLeader.",
            (await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => call)).Message);
    }

    [Fact]
    public async Task An_unknown_outcome_is_retried_with_the_same_sequence()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts == 1 ? Reply.Of(ReplyStatus.OutcomeUnknown) : Reply.Ok());
        await using var client = new TestClient(cluster);

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(call);

        Assert.Equal("done", await call);
        Assert.Single(cluster.Commands.Select(sent => (sent.Session, sent.Sequence)).Distinct());
    }

    [Theory]
    [InlineData(ReplyStatus.SessionExpired)]
    [InlineData(ReplyStatus.AlreadyAcknowledged)]
    [InlineData(ReplyStatus.WindowExceeded)]
    public async Task A_session_that_refuses_a_first_attempt_is_replaced(ReplyStatus refusal)
    {
        var cluster = new ScriptedCluster(sent => sent.Session == 101 ? Reply.Of(refusal) : Reply.Ok());
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.CommandAsync("x"));
        Assert.Equal("done", await client.CommandAsync("y"));

        Assert.Equal([(101UL, 1UL), (102UL, 1UL), (102UL, 2UL)], cluster.Commands.Select(sent => (sent.Session, sent.Sequence)));
    }

    [Theory]
    [InlineData(ReplyStatus.SessionExpired)]
    [InlineData(ReplyStatus.AlreadyAcknowledged)]
    public async Task A_session_that_expires_after_a_lost_attempt_leaves_the_outcome_unknown(ReplyStatus refusal)
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts == 1 ? Reply.Lost() : Reply.Of(refusal));
        await using var client = new TestClient(cluster);

        var error = await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => client.CommandAsync("x"));

        Assert.True(error.IsAmbiguous);
        Assert.NotNull(error.InnerException);
        Assert.Equal(2, attempts);
        Assert.Equal(1, cluster.SessionsOpened);
    }

    [Theory]
    [InlineData(600, 1, 570, 102)]
    [InlineData(600, 1, 569, 101)]
    [InlineData(600, 5, 400, 101)]
    [InlineData(3600, 1, 570, 102)]
    [InlineData(2, 5, 400, 101)]
    public async Task A_session_that_could_expire_during_a_commands_retries_is_not_used(int ttl, int pauses, int seconds, ulong session)
    {
        var cluster = new ScriptedCluster(static _ => Reply.Ok());
        await using var client = new TestClient(
            cluster, options => (options.SessionTtl, options.CallTimeout) = (TimeSpan.FromSeconds(ttl), TimeSpan.FromSeconds(30)));
        await client.CommandAsync("x");

        for (int i = 0; i < pauses; i++)
        {
            client.Time.Advance(TimeSpan.FromSeconds(seconds));
            await client.CommandAsync("y");
        }

        Assert.Equal(session, cluster.Commands[^1].Session);
    }

    [Fact]
    public async Task An_expired_session_is_replaced_even_after_a_definite_refusal()
    {
        var cluster = new ScriptedCluster(sent => sent switch
        {
            { Address: "a:1" } => Reply.NotLeader("b:1"),
            { Session: 101 } => Reply.Of(ReplyStatus.SessionExpired),
            _ => Reply.Ok(),
        });
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.CommandAsync("x"));
        Assert.Equal(2, cluster.SessionsOpened);
    }

    [Fact]
    public async Task A_refusal_after_a_lost_attempt_leaves_the_outcome_unknown()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts == 1 ? Reply.Lost() : Reply.Of(ReplyStatus.UnknownCommand));
        await using var client = new TestClient(cluster);

        var error = await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => client.CommandAsync("x"));
        Assert.IsType<UnknownCommandException>(error.InnerException);
    }

    [Fact]
    public async Task A_replicated_result_is_final_even_after_a_lost_attempt()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts == 1 ? Reply.Lost() : Reply.Of(ReplyStatus.Rejected, "insufficient_funds"));
        await using var client = new TestClient(cluster);

        var error = await Assert.ThrowsAsync<CommandRejectedException>(() => client.CommandAsync("x"));
        Assert.Equal("insufficient_funds", error.RejectionCode);
    }

    [Fact]
    public async Task An_unanswered_command_ends_as_unknown_and_an_unsent_one_as_unreachable()
    {
        var silent = new ScriptedCluster(_ => Reply.Lost());
        await using var lost = new TestClient(silent, Brief);
        Task<string> unknown = lost.CommandAsync("x");
        await lost.AdvanceUntilEndAsync(unknown);
        await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => unknown);

        var absent = new ScriptedCluster(_ => Reply.NotSent());
        await using var unsent = new TestClient(absent, Brief);
        Task<string> unreachable = unsent.CommandAsync("x");
        await unsent.AdvanceUntilEndAsync(unreachable);
        await Assert.ThrowsAsync<ClusterUnreachableException>(() => unreachable);
    }

    [Fact]
    public async Task A_command_is_not_sent_again_after_half_the_sessions_lifetime()
    {
        var cluster = new ScriptedCluster(_ => Reply.Lost());
        await using var client = new TestClient(cluster, options =>
        {
            options.CallTimeout = TimeSpan.FromHours(1);
            options.SessionTtl = TimeSpan.FromSeconds(20);
        });

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceAndAwaitEndAsync(call, notBefore: TimeSpan.FromSeconds(9), by: TimeSpan.FromMinutes(1));

        await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => call);
    }

    [Fact]
    public async Task Commands_carry_the_acknowledged_sequence()
    {
        var held = new TaskCompletionSource<EndpointReply>();
        var cluster = new ScriptedCluster(sent => sent.Payload == "held" ? held.Task : Task.FromResult(Reply.Ok()));
        await using var client = new TestClient(cluster);

        await client.CommandAsync("one");
        Task<string> waiting = client.CommandAsync("held");
        await client.CommandAsync("three");
        await client.CommandAsync("four");
        held.SetResult(Reply.Ok());
        await waiting;
        await client.CommandAsync("five");

        Assert.Equal(
            [(1UL, 0UL), (2UL, 1UL), (3UL, 1UL), (4UL, 1UL), (5UL, 4UL)],
            cluster.Commands.Select(sent => (sent.Sequence, sent.AcknowledgedUpTo)));
    }

    [Fact]
    public async Task A_cancelled_command_ends_with_the_callers_token_and_does_not_block_its_session()
    {
        using var cancel = new CancellationTokenSource();
        var never = new TaskCompletionSource<EndpointReply>();
        var cluster = new ScriptedCluster(sent => sent.Payload == "held" ? never.Task : Task.FromResult(Reply.Ok()));
        await using var client = new TestClient(cluster);

        Task<string> call = client.CommandAsync("held", cancel.Token);
        await TestClient.UntilAsync(() => cluster.Commands.Length == 1);
        await cancel.CancelAsync();
        var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        await client.CommandAsync("next");

        Assert.Equal(cancel.Token, error.CancellationToken);
        Assert.Equal(1UL, cluster.Commands[^1].AcknowledgedUpTo);
    }

    [Fact]
    public async Task A_call_cancelled_during_a_retry_ends_with_the_callers_token()
    {
        using var cancel = new CancellationTokenSource();
        var cluster = new ScriptedCluster(_ => Reply.Of(ReplyStatus.NoLeader));
        await using var client = new TestClient(cluster);

        Task<string> call = client.CommandAsync("x", cancel.Token);
        await TestClient.UntilAsync(() => cluster.Commands.Length == 1);
        await cancel.CancelAsync();

        var error = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        Assert.Equal(cancel.Token, error.CancellationToken);
    }

    [Fact]
    public async Task A_full_window_opens_another_session()
    {
        var held = new TaskCompletionSource<EndpointReply>();
        var cluster = new ScriptedCluster(_ => held.Task);
        await using var client = new TestClient(cluster);

        Task<string>[] calls = [.. Enumerable.Range(0, 4097).Select(_ => client.CommandAsync("x"))];
        await TestClient.UntilAsync(() => cluster.Commands.Length == calls.Length);
        held.SetResult(new EndpointReply { Status = ReplyStatus.Ok });
        await Task.WhenAll(calls);

        Assert.Equal(2, cluster.SessionsOpened);
        Assert.Equal(4096, cluster.Commands.Count(sent => sent.Session == 101));
        Assert.Equal((102UL, 1UL), (cluster.Commands[^1].Session, cluster.Commands[^1].Sequence));
    }

    [Fact]
    public async Task Concurrent_first_commands_share_one_session()
    {
        var cluster = new ScriptedCluster(_ => Reply.Ok());
        await using var client = new TestClient(cluster);

        await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => Task.Run(() => client.CommandAsync("x"))));

        Assert.Equal(1, cluster.SessionsOpened);
        Assert.Equal(Enumerable.Range(1, 50).Select(i => (ulong)i), cluster.Commands.Select(sent => sent.Sequence).Order());
    }

    private static void Brief(ReplicatedStateClientOptions options) => options.CallTimeout = TimeSpan.FromSeconds(10);
}
