using ReplicatedState.Client.Tests.Scripted;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Which node a call goes to. The clock stands still, so every call that succeeds does so without waiting.</summary>
public sealed class LeaderTests
{
    [Fact]
    public async Task A_leader_hint_is_followed_at_once_and_remembered()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "c:1" ? Reply.Ok() : Reply.NotLeader("c:1"));
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.CommandAsync("x"));
        Assert.Equal("done", await client.CommandAsync("y"));

        Assert.Equal(["a:1", "c:1", "c:1"], cluster.Commands.Select(sent => sent.Address));
    }

    [Fact]
    public async Task A_leader_that_is_not_configured_is_found_through_a_hint()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "new:9" ? Reply.Ok() : Reply.NotLeader("new:9"));
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.CommandAsync("x"));
        Assert.Equal("new:9", cluster.Commands[^1].Address);
    }

    [Fact]
    public async Task Unreachable_nodes_are_skipped_without_waiting()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "c:1" ? Reply.Ok() : Reply.NotSent());
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.CommandAsync("x"));
        Assert.Equal(["a:1", "b:1", "c:1"], cluster.Commands.Select(sent => sent.Address));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_that_keeps_naming_a_former_leader_does_not_hide_the_next_node(bool isFormerLeaderDown)
    {
        var cluster = new ScriptedCluster(sent => sent.Address switch
        {
            "a:1" => isFormerLeaderDown ? Reply.NotSent() : Reply.Of(ReplyStatus.NoLeader),
            "b:1" => Reply.NotLeader("a:1"),
            _ => Reply.Ok(),
        });
        await using var client = new TestClient(cluster);

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilEndAsync(call);

        Assert.Equal("done", await call);
    }

    [Fact]
    public async Task A_node_that_never_has_a_leader_does_not_hide_that_the_others_are_halted()
    {
        var cluster = new ScriptedCluster(sent => Reply.Of(sent.Address == "c:1" ? ReplyStatus.NoLeader : ReplyStatus.MachineHalted));
        await using var client = new TestClient(cluster, static options => options.CallTimeout = TimeSpan.FromHours(1));

        Task<string> call = client.QueryAsync("x");
        await client.AdvanceUntilEndAsync(call);

        await Assert.ThrowsAsync<MachineHaltedException>(() => call);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_node_that_refuses_the_credentials_does_not_end_a_call_during_an_election(bool namesDeadLeader)
    {
        int leaderless = 4;
        var cluster = new ScriptedCluster(sent => sent.Address switch
        {
            "a:1" => Reply.Of(ReplyStatus.Unauthenticated),
            "b:1" => Reply.NotSent(),
            _ => leaderless-- == 0 ? Reply.Ok() : namesDeadLeader ? Reply.NotLeader("b:1") : Reply.Of(ReplyStatus.NoLeader),
        });
        await using var client = new TestClient(cluster, static options => options.Resilience.RetryDelay = TimeSpan.FromMilliseconds(1));

        Task<string> call = client.QueryAsync("x");
        await client.AdvanceUntilAsync(() => call.IsCompleted, stepMs: 1);

        Assert.Equal("done", await call);
    }

    [Fact]
    public async Task Two_nodes_that_hint_at_each_other_do_not_make_the_client_loop()
    {
        var cluster = new ScriptedCluster(sent => Reply.NotLeader(sent.Address == "a:1" ? "b:1" : "a:1"));
        await using var client = new TestClient(cluster, options => options.CallTimeout = TimeSpan.FromSeconds(10), "a:1", "b:1");

        Task<string> call = client.CommandAsync("x");
        await client.AdvanceUntilAsync(() => cluster.Commands.Length >= 4, stepMs: 1); // so that the retry precedes the timeout
        await client.AdvanceUntilEndAsync(call);

        var error = await Assert.ThrowsAsync<NotLeaderException>(() => call);
        Assert.NotNull(error.LeaderAddress);

        // Rounds of three attempts: 32 with the shortest delays of the first 3 s, and 6 with the growing ones after that.
        Assert.InRange(cluster.Commands.Length, 4, 3 * (32 + 6));
    }

    [Theory]
    [InlineData("refused", "")]
    [InlineData("too late", "An earlier attempt, at a:1, failed: refused. ")]
    public async Task The_last_attempts_do_not_hide_why_earlier_ones_failed(string last, string earlier)
    {
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => EndpointReply.NotSent(++attempts == 1 ? "refused" : last));
        await using var client = new TestClient(cluster, static options => options.Resilience.MaxRetries = 2, "a:1");

        Task<string> call = client.QueryAsync("x");
        await client.AdvanceUntilEndAsync(call);

        var error = await Assert.ThrowsAsync<ClusterUnreachableException>(() => call);
        Assert.Equal($"No node answered. {earlier}The last attempt, at a:1, failed: {last}", error.Message);
    }

    [Fact]
    public async Task A_leader_that_does_not_know_the_outcome_is_not_called_silent()
    {
        var cluster = new ScriptedCluster(static _ => Reply.Of(ReplyStatus.OutcomeUnknown));
        await using var client = new TestClient(cluster, static options => options.Resilience.MaxRetries = 0, "a:1");

        var error = await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => client.CommandAsync("x"));

        Assert.EndsWith("No attempt had a result. The last attempt, at a:1, failed: It is OutcomeUnknown.", error.Message);
    }

    [Fact]
    public async Task Linearizable_queries_go_to_the_leader_and_local_ones_to_the_first_node()
    {
        var cluster = new ScriptedCluster(sent =>
            sent.Kind == ClientCallKind.Query || sent.Address == "b:1" ? Reply.Ok() : Reply.NotLeader("b:1"));
        await using var client = new TestClient(cluster);

        await client.CommandAsync("x");
        await client.QueryAsync("q1");
        await client.QueryAsync("q2", ReadConsistency.Local);

        Assert.Equal("b:1", cluster.Log.Single(sent => sent.Payload == "q1").Address);
        Assert.Equal("a:1", cluster.Log.Single(sent => sent.Payload == "q2").Address);
    }

    [Theory]
    [InlineData(ConsistencyLevel.Local, 0)]
    [InlineData(ConsistencyLevel.Session, 10)]
    [InlineData(ConsistencyLevel.Lease, 10)]
    public async Task Queries_of_a_nodes_own_client_return_to_that_node_when_it_serves_again(ConsistencyLevel level, int afterSeconds)
    {
        var own = new ScriptedOwnNode();
        var cluster = new ScriptedCluster(sent => own.IsServing || sent.Address != "a:1" ? Reply.Ok() : Reply.NotSent());
        await using var client = new TestClient(cluster, options => options.OwnNode = own);
        ReadConsistency consistency = new[] { ReadConsistency.Local, ReadConsistency.Session, ReadConsistency.Lease }
            .Single(known => known.Level == level);

        await client.QueryAsync("q", consistency);
        await client.QueryAsync("q", consistency);
        own.IsServing = true;
        client.Time.Advance(TimeSpan.FromSeconds(afterSeconds));
        await client.QueryAsync("q", consistency);

        Assert.Equal(["a:1", "b:1", "b:1", "a:1"], cluster.Log.Select(sent => sent.Address));
    }

    [Theory]
    [InlineData(ConsistencyLevel.BoundedStaleness, ConsistencyLevel.Session)]
    [InlineData(ConsistencyLevel.BoundedStaleness, ConsistencyLevel.Local)]
    [InlineData(ConsistencyLevel.Session, ConsistencyLevel.Local)]
    public async Task Weaker_queries_stay_at_a_node_that_refuses_stronger_ones(ConsistencyLevel stronger, ConsistencyLevel weaker)
    {
        var cluster = new ScriptedCluster(
            sent => sent is { Address: "a:1", Payload: "stronger" } ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok());
        await using var client = new TestClient(cluster);
        await client.AdvanceUntilEndAsync(client.QueryAsync("stronger", Of(stronger)));

        await client.QueryAsync("weaker", Of(weaker));

        Assert.Equal(["a:1", "b:1", "a:1"], cluster.Log.Select(sent => sent.Address));

        static ReadConsistency Of(ConsistencyLevel level) => level switch
        {
            ConsistencyLevel.BoundedStaleness => ReadConsistency.BoundedStaleness(TimeSpan.FromSeconds(1)),
            ConsistencyLevel.Session => ReadConsistency.Session,
            _ => ReadConsistency.Local,
        };
    }

    [Fact]
    public async Task A_nodes_own_client_asks_the_other_members_when_that_node_stays_without_a_leader()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok());
        await using var client = new TestClient(cluster, options => options.OwnNode = new ScriptedOwnNode { Members = "a:1,b:1" }, "a:1");

        Task<string> query = client.QueryAsync("q");
        await client.AdvanceUntilEndAsync(query);

        Assert.Equal("done", await query);
        Assert.Equal(["a:1", "a:1", "b:1"], cluster.Log.Select(sent => sent.Address).TakeLast(3));
    }

    [Fact]
    public async Task A_nodes_own_client_asks_the_other_members_after_three_seconds_however_long_its_delays_have_grown()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok());
        await using var client = new TestClient(
            cluster,
            options =>
            {
                options.OwnNode = new ScriptedOwnNode { Members = "a:1,b:1" };
                options.Resilience = new ResilienceOptions { RetryBackoffFactor = 1_000_000, MaxRetryDelay = TimeSpan.FromDays(1) };
            },
            "a:1");

        Task<string> query = client.QueryAsync("q");
        TimeSpan took = await client.AdvanceUntilEndAsync(query);

        Assert.Equal("done", await query);
        Assert.InRange(took, TimeSpan.FromSeconds(3), TimeSpan.FromHours(1)); // the clock may run ahead of the client
    }

    [Fact]
    public async Task Commands_for_an_unreachable_leader_do_not_take_queries_away_from_a_follower_that_answers_them()
    {
        var cluster = new ScriptedCluster(sent =>
            sent.Address == "b:1" ? Reply.NotSent() : sent.Kind == ClientCallKind.Query ? Reply.Ok() : Reply.NotLeader("b:1"));
        await using var client = new TestClient(cluster, options => options.Resilience.MaxRetries = 0);
        await Assert.ThrowsAsync<NotLeaderException>(() => client.CommandAsync("x"));

        await client.QueryAsync("q");

        Assert.Equal("a:1", cluster.Log.Single(static sent => sent.Payload == "q").Address);
    }

    [Fact]
    public async Task A_nodes_own_client_asks_the_other_members_at_once_when_that_nodes_machine_is_halted()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.MachineHalted) : Reply.Ok());
        await using var client = new TestClient(cluster, options => options.OwnNode = new ScriptedOwnNode { Members = "a:1,b:1" }, "a:1");

        await Assert.ThrowsAsync<MachineHaltedException>(() => client.QueryAsync("of this node", ReadConsistency.Local));
        Assert.Equal("done", await client.QueryAsync("q"));
        await Assert.ThrowsAsync<MachineHaltedException>(() => client.QueryAsync("still of this node", ReadConsistency.Local));
    }

    [Fact]
    public async Task A_client_without_retries_leaves_a_node_that_has_too_many_clients()
    {
        EndpointReply full = new() { Status = ReplyStatus.Overloaded, Message = ClientProtocol.Full };
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? full : Reply.Ok());
        await using var client = new TestClient(cluster, options => options.Resilience.MaxRetries = 0);

        await Assert.ThrowsAsync<OverloadedException>(() => client.QueryAsync("q"));

        Assert.Equal("done", await client.QueryAsync("q"));
    }

    [Fact]
    public async Task A_node_that_refuses_the_credentials_is_passed_over()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.Unauthenticated) : Reply.Ok());
        await using var client = new TestClient(cluster);

        Assert.Equal("done", await client.QueryAsync("q"));
    }

    [Fact]
    public async Task Credentials_that_every_node_refuses_end_the_call_without_a_delay()
    {
        var cluster = new ScriptedCluster(_ => Reply.Of(ReplyStatus.Unauthenticated));
        await using var client = new TestClient(cluster);

        await Assert.ThrowsAsync<UnauthenticatedException>(() => client.QueryAsync("q"));

        Assert.Equal(["a:1", "b:1", "c:1"], cluster.Log.Select(static sent => sent.Address));
    }

    [Fact]
    public async Task The_call_after_a_denied_one_goes_to_another_node()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.AccessDenied) : Reply.Ok());
        await using var client = new TestClient(cluster);

        await Assert.ThrowsAsync<AccessDeniedException>(() => client.QueryAsync("q"));

        Assert.Equal("done", await client.QueryAsync("q"));
    }

    [Fact]
    public async Task The_leader_is_remembered_for_each_machine()
    {
        var cluster = new ScriptedCluster(sent =>
        {
            string leader = sent.Machine == "bank" ? "b:1" : "c:1";
            return sent.Address == leader ? Reply.Ok() : Reply.NotLeader(leader);
        });
        await using var client = new TestClient(cluster);

        using ReplyBuffer first = await client.Client.Machine("bank").CommandAsync(TestClient.Request("x"), default);
        using ReplyBuffer second = await client.Client.Machine("shop").CommandAsync(TestClient.Request("y"), default);
        using ReplyBuffer third = await client.Client.Machine("bank").CommandAsync(TestClient.Request("z"), default);

        Assert.Equal("b:1", cluster.Commands[^1].Address);
        Assert.Equal(2, cluster.SessionsOpened);
    }
}
