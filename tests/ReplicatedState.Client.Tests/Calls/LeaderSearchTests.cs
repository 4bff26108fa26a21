using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Node a:1 is silent. The other nodes answer at once, so each search has ended when the silence has been reported.</summary>
public sealed class LeaderSearchTests
{
    /// <summary>Each row gives the answers of b:1, c:1 and d:1: the leader that the node names, or what it does instead.</summary>
    [Theory]
    [InlineData("c:1", "leads", "c:1", "c:1")]
    [InlineData("a:1", "leads", "a:1", "c:1")]
    [InlineData("d:1", "leads", "down", "c:1")]
    [InlineData("c:1", "down", "no leader", "c:1")]
    [InlineData("c:1", "overloaded", "c:1", "c:1")]
    [InlineData("c:1", "a:1", "a:1", "a:1")]
    [InlineData("c:1", "down", "a:1", "a:1")]
    [InlineData("a:1", "down", "c:1", "a:1")]
    [InlineData("c:1", "no leader", "no leader", "a:1")]
    public async Task Calls_move_to_a_named_leader_that_confirms_it_or_that_no_node_contradicts(string b, string c, string d, string next)
    {
        Dictionary<string, string> answers = new() { ["b:1"] = b, ["c:1"] = c, ["d:1"] = d };
        var cluster = new ScriptedCluster(sent => sent.Kind != ClientCallKind.CloseSession ? Reply.Ok(sent.Address)
            : answers.GetValueOrDefault(sent.Address, "leads") switch
            {
                "leads" => Reply.Ok(),
                "down" => Reply.NotSent(),
                "no leader" => Reply.Of(ReplyStatus.NoLeader),
                "overloaded" => Reply.Of(ReplyStatus.Overloaded),
                var named => Reply.NotLeader(named),
            });
        await using var client = new TestClient(cluster, configure: null, "a:1", "b:1", "c:1", "d:1");
        await client.CommandAsync("x");

        cluster.ReportSilence("a:1");

        Assert.Equal(next == "a:1" ? [] : ["a:1"], cluster.Ended);
        Assert.Distinct(cluster.Log.Where(static sent => sent.Kind == ClientCallKind.CloseSession).Select(static sent => sent.Address));
        Assert.Equal(next, await client.CommandAsync("y"));
    }

    [Fact]
    public async Task Idle_machines_leave_the_silent_node_without_questions_of_their_own()
    {
        string leader = "a:1";
        var cluster = new ScriptedCluster(sent => sent.Address == leader ? Reply.Ok() : Reply.NotLeader(leader));
        await using var client = new TestClient(cluster);
        await client.CommandAsync("x");
        IStateMachineChannel idle = client.Client.Machine("idle");
        (await idle.CommandAsync(TestClient.Request("x"), CancellationToken.None)).Dispose();
        leader = "b:1";
        cluster.Log.Clear();

        cluster.ReportSilence("a:1");
        (await idle.CommandAsync(TestClient.Request("y"), CancellationToken.None)).Dispose();

        Assert.Equal(
            [("b:1", ClientCallKind.CloseSession, "bank"), ("b:1", ClientCallKind.Command, "idle")],
            cluster.Log.Select(static sent => (sent.Address, sent.Kind, sent.Machine)));
    }

    /// <summary>Node a:1 leads the idle machine. Node c:1 leads the bank, whose query waits at a:1.</summary>
    [Theory]
    [InlineData("a:1", false)]
    [InlineData("c:1", true)]
    public async Task Idle_machines_stay_if_the_found_leader_does_not_answer_or_only_a_follower_is_slow(string knownLeader, bool answers)
    {
        var cluster = new ScriptedCluster(sent => sent.Kind != ClientCallKind.CloseSession ? Reply.Ok()
            : sent.Address != "c:1" ? Reply.NotLeader("c:1")
            : answers ? Reply.Ok() : Reply.NotSent());
        await using var client = new TestClient(cluster, configure: null, "a:1", "b:1", "c:1");
        IStateMachineChannel idle = client.Client.Machine("idle");
        client.Client.LeaderAt(knownLeader, "bank");

        cluster.ReportSilence("a:1");
        (await idle.CommandAsync(TestClient.Request("x"), CancellationToken.None)).Dispose();

        Assert.Equal(["a:1"], cluster.Ended);
        Assert.Equal("a:1", cluster.Log.Last().Address);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_command_starts_a_search_at_a_node_that_later_calls_have_left(bool isCommand)
    {
        var cluster = new ScriptedCluster(static sent => sent.Address == "b:1" ? Reply.Ok() : Reply.NotLeader("b:1"));
        await using var client = new TestClient(cluster);
        await client.CommandAsync("x");

        cluster.ReportSilence("a:1", isStuck: isCommand);

        Assert.Equal(isCommand ? ["a:1"] : [], cluster.Ended);
    }

    [Theory]
    [InlineData(true, 1_000, true)]
    [InlineData(true, 900, false)]
    [InlineData(false, 1_000, false)]
    public async Task A_query_may_be_slow_only_if_a_node_had_it_for_a_whole_silence(bool wasSent, int afterMs, bool mayBeSlow)
    {
        var first = new TaskCompletionSource<EndpointReply>();
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? first.Task : Task.FromResult(Reply.Ok()));
        await using var client = new TestClient(cluster);
        Task<string> query = client.QueryAsync("x");

        client.Time.Advance(TimeSpan.FromMilliseconds(afterMs));
        first.SetResult(wasSent ? Reply.Lost() : Reply.NotSent());
        await query;

        Assert.Equal([false, mayBeSlow], cluster.Log.Select(static sent => sent.MayBeSlow));
    }

    [Fact]
    public async Task A_nodes_own_client_asks_that_node_before_other_members_which_may_have_moved()
    {
        string leader = "a:1";
        var cluster = new ScriptedCluster(sent => sent.Address == leader ? Reply.Ok() : Reply.NotLeader(leader));
        await using var client = new TestClient(cluster, static options => options.OwnNode = new ScriptedOwnNode(), "own:1");
        cluster.NameMembers("a:1,b:1,c:1");
        await client.CommandAsync("x");
        leader = "moved:1";
        cluster.Log.Clear();

        cluster.ReportSilence("a:1");

        Assert.Equal(["own:1", "moved:1"], cluster.Log.Select(static sent => sent.Address));
    }
}
