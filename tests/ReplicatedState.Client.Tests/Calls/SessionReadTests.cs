using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Session queries require at least the index that the client has already seen.</summary>
public sealed class SessionReadTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_nodes_own_client_needs_no_call_until_it_has_left_that_node(bool isLeased)
    {
        ReadConsistency consistency = isLeased ? ReadConsistency.Lease : ReadConsistency.Session;
        var own = new ScriptedOwnNode { Result = static () => Reply.Ok("own") };
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.NotLeader("b:1") : Reply.Ok("other"));
        await using var client = new TestClient(cluster, options => options.OwnNode = own);
        Assert.Equal("own", await client.QueryAsync("q", consistency));

        own.Result = null;
        await client.QueryAsync("q", consistency);
        own.Result = static () => Reply.Ok("own");

        Assert.Equal("other", await client.QueryAsync("q", consistency));
    }

    [Fact]
    public async Task A_session_query_requires_the_index_of_the_last_acknowledged_command()
    {
        var cluster =
            new ScriptedCluster(sent => sent.Kind == ClientCallKind.Query || sent.Address == "b:1" ? Seen(12) : Reply.NotLeader("b:1"));
        await using var client = new TestClient(cluster);

        await client.CommandAsync("x");
        await client.QueryAsync("q", ReadConsistency.Session);

        Sent query = cluster.Log.Last();
        Assert.Equal(("a:1", ReadConsistency.AtLeast(new SessionToken(3, 1, 12))), (query.Address, query.Consistency));
    }

    [Fact]
    public async Task Before_the_first_reply_a_session_query_requires_no_index()
    {
        var cluster = new ScriptedCluster(_ => Seen(12));
        await using var client = new TestClient(cluster);

        await client.QueryAsync("q", ReadConsistency.Session);

        Assert.Equal(ReadConsistency.Session, cluster.Log.Last().Consistency);
    }

    [Fact]
    public async Task The_session_token_never_decreases_whatever_the_order_of_the_replies()
    {
        ulong[] indexes = [12, 10, 15, 11];
        int next = 0;
        var cluster = new ScriptedCluster(_ => Seen(indexes[next++]));
        await using var client = new TestClient(cluster);

        foreach (ulong expected in new ulong[] { 12, 12, 15, 15 })
        {
            await client.QueryAsync("q", ReadConsistency.Local);
            Assert.Equal(new SessionToken(3, 1, expected), client.Client.Machine().SessionToken);
        }
    }

    [Fact]
    public async Task The_session_token_follows_the_successor_of_a_retired_machine_and_does_not_return()
    {
        var replies = new Queue<EndpointReply>([Seen(5000), Seen(7) with { Group = 4 }, Seen(5001)]);
        await using var client = new TestClient(new ScriptedCluster(_ => replies.Dequeue()));

        while (replies.Count > 0)
            await client.QueryAsync("q", ReadConsistency.Local);

        Assert.Equal(new SessionToken(4, 1, 7), client.Client.Machine().SessionToken);
    }

    [Fact]
    public async Task The_calls_of_a_session_name_the_group_that_opened_it()
    {
        var cluster = new ScriptedCluster(static _ => Seen(12)) { OpensSessions = false };
        await using (var client = new TestClient(cluster))
            await client.CommandAsync("x");

        Assert.Equal(
            [(ClientCallKind.OpenSession, 0U), (ClientCallKind.Command, 3U), (ClientCallKind.CloseSession, 3U)],
            cluster.Log.Select(static sent => (sent.Kind, sent.Consistency.Token.Group)));
    }

    [Fact]
    public async Task A_rejection_advances_the_session_token_too()
    {
        var cluster = new ScriptedCluster(_ => Reply.Of(ReplyStatus.Rejected, "poor") with { Group = 3, Index = 20 });
        await using var client = new TestClient(cluster);

        await Assert.ThrowsAsync<CommandRejectedException>(() => client.CommandAsync("x"));

        Assert.Equal(new SessionToken(3, 0, 20), client.Client.Machine().SessionToken);
    }

    [Fact]
    public async Task A_token_can_be_passed_to_another_client_as_text()
    {
        var cluster = new ScriptedCluster(sent => Seen(sent.Kind == ClientCallKind.Command ? 30u : 25u));
        await using var first = new TestClient(cluster);
        await using var second = new TestClient(cluster);
        await first.CommandAsync("x");
        string text = first.Client.Machine().SessionToken.ToString();

        IStateMachineChannel session = second.Client.Machine().WithSession(SessionToken.Parse(text));
        (await session.QueryAsync(TestClient.Request("q"), ReadConsistency.Session, default)).Dispose();

        Assert.Equal(ReadConsistency.AtLeast(new SessionToken(3, 1, 30)), cluster.Log.Last().Consistency);
        Assert.Equal(new SessionToken(3, 1, 30), session.SessionToken);
    }

    [Fact]
    public async Task Sessions_of_one_client_have_separate_tokens()
    {
        var cluster = new ScriptedCluster(_ => Seen(40));
        await using var client = new TestClient(cluster);
        IStateMachineChannel alice = client.Client.Machine().WithSession();
        IStateMachineChannel bob = client.Client.Machine().WithSession();

        (await alice.WithIdempotencyKey("k").CommandAsync(TestClient.Request("x"), default)).Dispose();

        Assert.Equal((40UL, 0UL, 0UL), (alice.SessionToken.Index, bob.SessionToken.Index, client.Client.Machine().SessionToken.Index));
    }

    [Fact]
    public async Task After_a_forced_recovery_the_token_restarts_in_the_new_epoch()
    {
        uint epoch = 1;
        var cluster = new ScriptedCluster(_ => Reply.Ok(index: epoch == 1 ? 50u : 9u) with { Group = 3, Epoch = epoch });
        await using var client = new TestClient(cluster);
        await client.CommandAsync("x");
        epoch = 2;

        await client.CommandAsync("y");
        Assert.Equal(new SessionToken(3, 2, 9), client.Client.Machine().SessionToken);

        epoch = 1;
        await client.CommandAsync("from a node of the past");
        Assert.Equal(new SessionToken(3, 2, 9), client.Client.Machine().SessionToken);
    }

    [Fact]
    public async Task After_a_move_to_a_cluster_of_the_same_epoch_the_token_follows_its_shorter_log()
    {
        var replies = new Queue<EndpointReply>([Seen(500), Seen(9), Seen(8), Seen(8)]);
        var cluster = new ScriptedCluster(_ => replies.Dequeue());
        await using var client = new TestClient(cluster);
        await client.QueryAsync("q", ReadConsistency.Local);
        IStateMachineChannel given = client.Client.Machine().WithSession(new SessionToken(3, 1, 20)); // of the next cluster

        cluster.Move();
        await client.QueryAsync("q", ReadConsistency.Local);
        await client.QueryAsync("q", ReadConsistency.Local);
        (await given.QueryAsync(TestClient.Request("q"), ReadConsistency.Local, default)).Dispose();

        Assert.Equal((9UL, 20UL), (client.Client.Machine().SessionToken.Index, given.SessionToken.Index));
    }

    [Fact]
    public async Task A_token_that_the_group_never_issued_is_reported_once_and_dropped()
    {
        var cluster = new ScriptedCluster(sent =>
            sent.Kind == ClientCallKind.Command ? Seen(60)
                : sent.Consistency.Token.IsEmpty ? Seen(5)
                : Reply.Of(ReplyStatus.InvalidConsistency));
        await using var client = new TestClient(cluster);
        await client.CommandAsync("x");

        await Assert.ThrowsAsync<InvalidConsistencyException>(() => client.QueryAsync("q", ReadConsistency.Session));
        Assert.Equal("done", await client.QueryAsync("q", ReadConsistency.Session));

        // A token that the caller passed explicitly is kept by the caller and not by the client.
        var foreign = new SessionToken(9, 0, 1);
        await Assert.ThrowsAsync<InvalidConsistencyException>(() => client.QueryAsync("q", ReadConsistency.AtLeast(foreign)));
        Assert.Equal(5UL, client.Client.Machine().SessionToken.Index);
    }

    [Fact]
    public async Task A_query_that_one_node_is_too_stale_for_goes_to_the_next_one()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.StaleRead) : Seen(1));
        await using var client = new TestClient(cluster);

        Task<string> call = client.QueryAsync("q", ReadConsistency.BoundedStaleness(TimeSpan.FromSeconds(1)));
        await client.AdvanceUntilEndAsync(call);

        Assert.Equal(["a:1", "b:1"], cluster.Log.Select(sent => sent.Address));
    }

    private static EndpointReply Seen(ulong index) => Reply.Ok(index: index) with { Group = 3, Epoch = 1 };
}
