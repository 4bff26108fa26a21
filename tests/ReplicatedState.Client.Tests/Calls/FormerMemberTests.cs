using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>A client has outlived ten roll-outs, each of which gave the members new addresses. They are a:1, b:1 and c:1 at last.</summary>
public sealed class FormerMemberTests
{
    [Fact]
    public async Task A_call_with_limited_retries_waits_between_its_rounds()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "a:1" ? Reply.NotSent() : Reply.NotLeader("a:1"));
        await using TestClient client = AfterRollOuts(cluster, static options => options.Resilience.MaxRetries = 10);

        Task call = client.QueryAsync("q");

        Assert.False(call.IsCompleted);
        Assert.InRange(cluster.Log.Count, 3, 4);
        await client.AdvanceUntilEndAsync(call);
        await Assert.ThrowsAsync<NotLeaderException>(() => call);
    }

    [Fact]
    public async Task Credentials_that_every_member_refuses_are_sent_once_to_each()
    {
        var cluster = new ScriptedCluster(_ => Reply.Of(ReplyStatus.Unauthenticated));
        await using TestClient client = AfterRollOuts(cluster);

        await Assert.ThrowsAsync<UnauthenticatedException>(() => client.QueryAsync("q"));

        Assert.Equal(["a:1", "b:1", "c:1"], cluster.Log.Select(static sent => sent.Address));
    }

    [Fact]
    public async Task A_member_that_returns_after_a_long_outage_is_found_past_one_former_member_at_most()
    {
        int returnsAt = int.MaxValue;
        ScriptedCluster cluster = null!;
        cluster = new ScriptedCluster(sent => sent.Address == "c:1" && cluster.Log.Count > returnsAt ? Reply.Ok() : Reply.NotSent());
        await using TestClient client = AfterRollOuts(cluster);
        Task call = client.QueryAsync("q");
        await client.AdvanceUntilAsync(() => cluster.Log.Any(IsToFormerMember));

        returnsAt = cluster.Log.Count;
        await client.AdvanceUntilEndAsync(call);

        await call;
        Assert.InRange(cluster.Log.Skip(returnsAt).Count(IsToFormerMember), 0, 1);
    }

    [Fact]
    public async Task A_former_member_is_found_if_the_last_list_came_from_an_outdated_node()
    {
        var cluster = new ScriptedCluster(sent => sent.Address == "c:7" ? Reply.Ok() : Reply.NotSent());
        await using TestClient client = AfterRollOuts(cluster);

        Task<string> call = client.QueryAsync("q");
        await client.AdvanceUntilEndAsync(call);

        Assert.Equal("done", await call);
    }

    private static bool IsToFormerMember(Sent sent) => !sent.Address.EndsWith(":1", StringComparison.Ordinal);

    private static TestClient AfterRollOuts(ScriptedCluster cluster, Action<ReplicatedStateClientOptions>? configure = null)
    {
        var client = new TestClient(cluster, configure, "a:1");
        for (int port = 11; port >= 1; port--)
            cluster.NameMembers($"a:{port},b:{port},c:{port}");
        return client;
    }
}
