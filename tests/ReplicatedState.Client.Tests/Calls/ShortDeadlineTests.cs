using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Callers cancel each call before an attempt fails. Node a:1 is faulty.</summary>
public sealed class ShortDeadlineTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMilliseconds(800);
    private static readonly Task<EndpointReply> Never = new TaskCompletionSource<EndpointReply>().Task;

    [Theory]
    [InlineData("command")]
    [InlineData("pages")]
    [InlineData("query")]
    [InlineData("local query")]
    public async Task A_client_leaves_a_node_that_answers_no_call_in_time(string kind)
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" && sent.Payload == "x" ? Never : Task.FromResult(Reply.Ok()));
        await using var client = new TestClient(cluster);

        for (int call = 0; call < 5; call++)
            await CancelAsync(client, kind);

        await CallAsync(client, kind, default).WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal([.. Enumerable.Repeat("a:1", 5), "b:1"], cluster.Log.Where(sent => sent.Payload == "x").Select(sent => sent.Address));
    }

    [Theory]
    [InlineData("a:1", "a:1")]
    [InlineData("A:1", "a:1")]
    [InlineData("c:1", "c:1")]
    [InlineData(null, "b:1")]
    public async Task Cancelled_commands_leave_their_node_unless_the_others_name_it_as_the_leader(string? named, string next)
    {
        EndpointReply answer = named is null ? Reply.Of(ReplyStatus.NoLeader) : Reply.NotLeader(named);
        var cluster = new ScriptedCluster(
            sent => sent.Payload == "x" ? Never : Task.FromResult(sent.Address == "a:1" ? Reply.Ok() : answer));
        await using var client = new TestClient(cluster);

        for (int call = 0; call < 6; call++)
            await CancelAsync(client, "command");

        Assert.Equal([.. Enumerable.Repeat("a:1", 5), next], cluster.Log.Where(sent => sent.Payload == "x").Select(sent => sent.Address));
    }

    [Fact]
    public async Task A_nodes_own_client_leaves_that_node_when_it_refuses_every_call_until_the_deadline()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok());
        await using var client = new TestClient(cluster, options => options.OwnNode = new ScriptedOwnNode { Members = "a:1,b:1" }, "a:1");

        for (int call = 0; call < 5; call++)
            await CancelAsync(client, "query");

        await client.QueryAsync("next").WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal("b:1", Assert.Single(cluster.Log, sent => sent.Payload == "next").Address);
    }

    [Fact]
    public async Task A_nodes_own_client_stays_while_that_node_answers_other_queries_without_calls()
    {
        var own = new ScriptedOwnNode { Members = "a:1,b:1" };
        var cluster = new ScriptedCluster(_ => Never);
        await using var client = new TestClient(cluster, options => options.OwnNode = own, "a:1");

        for (int call = 0; call < 10; call++)
        {
            own.Result = null;
            await CancelAsync(client, "local query");
            own.Result = static () => Reply.Ok("own");
            Assert.Equal("own", await client.QueryAsync("q", ReadConsistency.Local).WaitAsync(TimeSpan.FromSeconds(30)));
        }

        Assert.All(cluster.Log, static sent => Assert.Equal("a:1", sent.Address));
    }

    [Fact]
    public async Task A_client_stays_while_other_calls_of_the_kind_get_results()
    {
        var cluster = new ScriptedCluster(sent => sent.Payload == "x" ? Never : Task.FromResult(Reply.Ok()));
        await using var client = new TestClient(cluster);

        for (int call = 0; call < 20; call++)
        {
            await CancelAsync(client, "query");
            await client.QueryAsync("quick");
        }

        Assert.All(cluster.Log, sent => Assert.Equal("a:1", sent.Address));
    }

    [Fact]
    public async Task Results_at_a_weaker_consistency_keep_no_client_at_a_faulty_node()
    {
        var cluster = new ScriptedCluster(sent => sent.Payload == "x" ? Never : Task.FromResult(Reply.Ok()));
        await using var client = new TestClient(cluster);

        for (int call = 0; call < 5; call++)
        {
            await CancelAsync(client, "session query");
            await client.QueryAsync("quick", ReadConsistency.Local);
        }

        await client.QueryAsync("quick", ReadConsistency.Session);
        Assert.Equal("b:1", cluster.Log.Last().Address);
    }

    private static async Task CancelAsync(TestClient client, string kind)
    {
        using var caller = new CancellationTokenSource();
        Task call = CallAsync(client, kind, caller.Token);
        client.Time.Advance(Deadline);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }

    private static Task CallAsync(TestClient client, string kind, CancellationToken token)
    {
        IStateMachineChannel channel = client.Client.Machine();
        RequestBuffer request = TestClient.Request("x");
        return kind switch
        {
            "command" => channel.CommandAsync(request, token).AsTask(),
            "pages" => channel.QueryPagesAsync(request, default, token).ToListAsync(token).AsTask(),
            "local query" => channel.QueryAsync(request, ReadConsistency.Local, token).AsTask(),
            "session query" => channel.QueryAsync(request, ReadConsistency.Session, token).AsTask(),
            _ => channel.QueryAsync(request, default, token).AsTask(),
        };
    }
}
