using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>When calls are retried, and how they end if retries don't help.</summary>
public sealed class RetryTests
{
    [Fact]
    public async Task Calls_with_the_longest_timeouts_are_retried()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts % 2 == 1 ? Reply.Lost() : Reply.Ok("done"));
        await using var client = new TestClient(
            cluster, options => options.CallTimeout = options.AttemptTimeout = options.SessionTtl = TimeSpan.MaxValue);

        Assert.Equal(["done", "done"], [await client.QueryAsync("q"), await client.CommandAsync("c")]);
    }

    [Theory]
    [InlineData(true, null, 20_000)]
    [InlineData(true, 3, 0)]
    [InlineData(false, null, 0)]
    public async Task The_leader_may_answer_until_the_call_timeout_unless_retries_are_limited(bool retries, int? retriesMax, int graceMs)
    {
        var cluster = new ScriptedCluster(static _ => Reply.Ok());
        await using var client = new TestClient(cluster, options =>
        {
            (options.AttemptTimeout, options.CallTimeout) = (TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(30));
            (options.Resilience.EnableRetry, options.Resilience.MaxRetries) = (retries, retriesMax);
        });

        await client.CommandAsync("c");

        Assert.Equal(graceMs, cluster.Log.Single(static sent => sent.Kind == ClientCallKind.Command).GraceMs);
    }

    [Fact]
    public async Task A_query_that_a_lagging_node_could_not_answer_in_time_goes_to_another()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.DeadlineExceeded) : Reply.Ok());
        await using var client = new TestClient(cluster);

        await client.AdvanceUntilEndAsync(client.QueryAsync("x"));
        await client.QueryAsync("y");

        Assert.Equal(["a:1", "b:1", "b:1"], cluster.Log.Select(sent => sent.Address));
    }

    [Fact]
    public async Task A_command_is_not_sent_if_its_time_has_passed_while_its_session_opened()
    {
        var opened = new TaskCompletionSource<EndpointReply>();
        var cluster = new ScriptedCluster(sent => sent.Kind == ClientCallKind.OpenSession ? opened.Task : Task.FromResult(Reply.Ok()))
        {
            OpensSessions = false,
        };
        await using var client = new TestClient(cluster, options => options.SessionTtl = TimeSpan.FromMinutes(10));
        Task<string> command = client.CommandAsync("x");

        client.Time.Advance(TimeSpan.FromMinutes(6));
        opened.SetResult(Reply.Ok(index: 7));

        await Assert.ThrowsAsync<ClusterUnreachableException>(() => command);
        Assert.Empty(cluster.Commands);
    }

    [Theory]
    [InlineData(ReplyStatus.NoLeader)]
    [InlineData(ReplyStatus.Overloaded)]
    [InlineData(ReplyStatus.DeadlineExceeded)]
    [InlineData(ReplyStatus.NodeStopped)]
    public async Task A_transient_refusal_is_retried(ReplyStatus refusal)
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts <= 5 ? Reply.Of(refusal) : Reply.Ok());
        await using var client = new TestClient(cluster);

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(call);

        Assert.Equal("done", await call);
        Assert.Equal(6, attempts);
    }

    [Fact]
    public async Task A_command_that_a_busy_leader_refuses_is_not_sent_to_followers()
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts <= 4 ? Reply.Of(ReplyStatus.Overloaded, "leader_busy") : Reply.Ok());
        await using var client = new TestClient(cluster);

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(call);

        Assert.Equal("done", await call);
        Assert.Equal(Enumerable.Repeat("a:1", 5), cluster.Commands.Select(sent => sent.Address));
    }

    [Fact]
    public async Task A_node_that_stays_overloaded_is_replaced_by_another_one()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.Overloaded) : Reply.Ok());
        await using var client = new TestClient(cluster);

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(call);

        Assert.Equal("done", await call);
        Assert.Equal(["a:1", "a:1", "b:1"], cluster.Commands.Select(sent => sent.Address));
    }

    [Theory]
    [InlineData(ReplyStatus.NoLeader, typeof(NoLeaderException))]
    [InlineData(ReplyStatus.Overloaded, typeof(OverloadedException))]
    [InlineData(ReplyStatus.DeadlineExceeded, typeof(DeadlineExceededException))]
    [InlineData(ReplyStatus.NodeStopped, typeof(NodeStoppedException))]
    public async Task A_persistent_refusal_is_reported_when_the_call_times_out(ReplyStatus refusal, Type error)
    {
        var cluster = new ScriptedCluster(_ => Reply.Of(refusal));
        await using var client = new TestClient(cluster, options => options.CallTimeout = TimeSpan.FromSeconds(10));

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceAndAwaitEndAsync(call, notBefore: TimeSpan.FromSeconds(9), by: TimeSpan.FromMinutes(1));

        var thrown = await Assert.ThrowsAnyAsync<ConsensusException>(() => call);
        Assert.IsType(error, thrown);
        Assert.True(thrown.IsRetryable);
    }

    [Theory]
    [InlineData(ReplyStatus.Rejected, typeof(CommandRejectedException))]
    [InlineData(ReplyStatus.Failed, typeof(CommandFailedException))]
    [InlineData(ReplyStatus.ReplyUnavailable, typeof(CommandReplyUnavailableException))]
    [InlineData(ReplyStatus.UnknownCommand, typeof(UnknownCommandException))]
    [InlineData(ReplyStatus.InvalidCommand, typeof(InvalidCommandException))]
    [InlineData(ReplyStatus.UnknownMachine, typeof(UnknownMachineException))]
    [InlineData(ReplyStatus.PayloadTooLarge, typeof(PayloadTooLargeException))]
    public async Task A_final_response_is_not_retried(ReplyStatus status, Type error)
    {
        var cluster = new ScriptedCluster(_ => Reply.Of(status, "code"));
        await using var client = new TestClient(cluster);

        Assert.IsType(error, await Assert.ThrowsAnyAsync<ConsensusException>(() => client.CommandAsync("x")));
        Assert.Single(cluster.Commands);
    }

    [Fact]
    public async Task A_machine_that_is_halted_on_every_node_is_reported_after_one_attempt_per_node()
    {
        var cluster = new ScriptedCluster(_ => Reply.Of(ReplyStatus.MachineHalted));
        await using var client = new TestClient(cluster);

        await Assert.ThrowsAsync<MachineHaltedException>(() => client.CommandAsync("x"));
        Assert.Equal(["a:1", "b:1", "c:1"], cluster.Commands.Select(sent => sent.Address));
    }

    [Fact]
    public async Task Retries_can_be_limited()
    {
        var cluster = new ScriptedCluster(_ => Reply.Of(ReplyStatus.Overloaded));
        await using var client = new TestClient(cluster, options => options.Resilience.MaxRetries = 3);

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(call);

        await Assert.ThrowsAsync<OverloadedException>(() => call);
        Assert.Equal(4, cluster.Commands.Length);
    }

    [Fact]
    public async Task Without_retries_a_leader_hint_is_still_followed_and_an_expired_session_still_replaced()
    {
        var cluster = new ScriptedCluster(sent => sent switch
        {
            { Address: "a:1" } => Reply.NotLeader("b:1"),
            { Session: 101 } => Reply.Of(ReplyStatus.SessionExpired),
            { Payload: "x" } => Reply.Ok(),
            _ => Reply.Of(ReplyStatus.Overloaded),
        });
        await using var client = new TestClient(cluster, options => options.Resilience.EnableRetry = false);

        Assert.Equal("done", await client.CommandAsync("x"));
        await Assert.ThrowsAsync<OverloadedException>(() => client.CommandAsync("y"));
        Assert.Single(cluster.Commands, sent => sent.Payload == "y");
    }

    [Fact]
    public async Task A_lost_query_is_sent_to_another_node_and_never_ends_with_an_unknown_outcome()
    {
        var flaky = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Lost() : Reply.Ok());
        await using var client = new TestClient(flaky);
        Assert.Equal("done", await client.QueryAsync("q"));

        var silent = new ScriptedCluster(_ => Reply.Lost());
        await using var other = new TestClient(silent, options => options.CallTimeout = TimeSpan.FromSeconds(10));
        Task<string> call = other.QueryAsync("q");
        await other.AdvanceUntilEndAsync(call);
        await Assert.ThrowsAsync<ClusterUnreachableException>(() => call);
    }

    [Fact]
    public async Task A_command_that_is_too_large_is_refused_before_anything_is_sent()
    {
        var cluster = new ScriptedCluster(_ => Reply.Ok());
        await using var client = new TestClient(cluster, options => options.MaxMessageSize = 1024);

        await Assert.ThrowsAsync<PayloadTooLargeException>(() => client.CommandAsync(new string('x', 1025)));
        Assert.Empty(cluster.Log);
    }

    [Fact]
    public async Task Disposing_the_client_ends_pending_calls_and_closes_the_sessions()
    {
        var cluster =
            new ScriptedCluster(sent => sent.Kind == ClientCallKind.CloseSession || sent.Payload == "x" ? Reply.Ok() : Reply.Lost());
        var client = new TestClient(cluster);
        await client.CommandAsync("x");
        Task<string> call = client.CommandAsync("y");
        await TestClient.UntilAsync(() => cluster.Commands.Length >= 4);

        await client.DisposeAsync();

        await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => call);
        Assert.Equal(101UL, cluster.Log.Single(sent => sent.Kind == ClientCallKind.CloseSession).Session);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.CommandAsync("z"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_that_a_disposal_ends_before_they_reach_the_leader_name_it_as_the_cause(bool isRedirected)
    {
        var cluster = new ScriptedCluster(_ => isRedirected ? Reply.NotLeader("b:1") : Reply.NotSent()) { OpensSessions = false };
        var client = new TestClient(cluster);
        Task<string>[] calls = [client.CommandAsync("x"), client.QueryAsync("y")];

        await client.DisposeAsync();

        foreach (Task<string> call in calls)
            Assert.Contains("was disposed", (await Assert.ThrowsAsync<ClusterUnreachableException>(() => call)).Message);
    }

    [Fact]
    public async Task Disposing_the_client_asks_the_present_leaders_of_all_machines_at_once()
    {
        var closed = new TaskCompletionSource<EndpointReply>();
        var cluster = new ScriptedCluster(sent => sent.Kind != ClientCallKind.CloseSession ? Task.FromResult(Reply.Ok())
            : sent.Address != "b:1" ? Task.FromResult(Reply.NotLeader("b:1"))
            : closed.Task);
        var client = new TestClient(cluster);
        foreach (string machine in new[] { "bank", "shop" })
            (await client.Client.Machine(machine).CommandAsync(TestClient.Request("x"), default)).Dispose();

        Task disposal = client.DisposeAsync().AsTask();

        Assert.Equal(["bank", "shop"], cluster.Log.Where(sent => sent.Address == "b:1").Select(sent => sent.Machine).Order());
        closed.SetResult(Reply.Of(ReplyStatus.Ok));
        await disposal;
    }

    [Fact]
    public async Task A_command_outlasts_the_opening_of_a_session_that_began_before_it()
    {
        bool leads = false;
        var cluster = new ScriptedCluster(sent => leads ? Reply.Ok(index: 9) : Reply.Of(ReplyStatus.NoLeader)) { OpensSessions = false };
        await using var client = new TestClient(cluster, options => options.CallTimeout = TimeSpan.FromHours(10));
        Task<string> first = client.CommandAsync("x");
        client.Time.Advance(TimeSpan.FromHours(9));
        Task<string> second = client.CommandAsync("y");

        client.Time.Advance(TimeSpan.FromHours(1));
        await client.AdvanceUntilEndAsync(first);
        await Assert.ThrowsAsync<NoLeaderException>(() => first);
        leads = true;

        await client.AdvanceUntilEndAsync(second);
        Assert.Equal("done", await second);
    }

    [Fact]
    public async Task A_command_fails_if_no_session_can_be_opened_and_the_next_command_tries_again()
    {
        bool leads = false;
        var cluster = new ScriptedCluster(sent => leads ? Reply.Ok(index: 9) : Reply.Of(ReplyStatus.NoLeader)) { OpensSessions = false };
        await using var client = new TestClient(cluster, options => options.CallTimeout = TimeSpan.FromSeconds(10));

        Task<string> refused = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(refused);
        await Assert.ThrowsAsync<NoLeaderException>(() => refused);
        Assert.Empty(cluster.Commands);

        leads = true;
        Assert.Equal("done", await client.CommandAsync("y"));
        Assert.Equal((9UL, 1UL), (cluster.Commands[0].Session, cluster.Commands[0].Sequence));
    }
}
