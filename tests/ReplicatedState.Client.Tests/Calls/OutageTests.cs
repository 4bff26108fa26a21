using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Calls that find no leader for long.</summary>
public sealed class OutageTests
{
    [Fact]
    public async Task A_node_without_a_leader_keeps_the_circuits_of_the_others_open_for_ten_seconds_only()
    {
        ScriptedCluster cluster = null!;
        cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.Of(ReplyStatus.NoLeader)
            : cluster.Encouraged.Contains(sent.Address) ? Reply.Ok()
            : EndpointReply.NotSent("the circuit is open"));
        await using var client = new TestClient(cluster);

        Task<string> query = client.QueryAsync("q");
        TimeSpan waited = await client.AdvanceUntilEndAsync(query);

        Assert.Equal("done", await query);
        Assert.InRange(waited, TimeSpan.FromSeconds(10), TimeSpan.MaxValue);
    }

    [Fact]
    public async Task A_call_that_expires_after_a_redirect_names_its_time_limit()
    {
        var cluster = new ScriptedCluster(sent =>
            sent.Address == "a:1" ? Task.FromResult(Reply.NotLeader("b:1")) : new TaskCompletionSource<EndpointReply>().Task);
        await using var client = new TestClient(cluster, options => options.CallTimeout = TimeSpan.FromSeconds(2));

        Task query = client.QueryAsync("q");
        await client.AdvanceUntilEndAsync(query);

        NotLeaderException error = await Assert.ThrowsAsync<NotLeaderException>(() => query);
        Assert.Contains("time limit is 00:00:02", error.Message, StringComparison.Ordinal);
        Assert.Equal("b:1", error.LeaderAddress);
    }
}
