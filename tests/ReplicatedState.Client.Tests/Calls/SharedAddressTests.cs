using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Behind a load balancer, only a new connection reaches another node.</summary>
public sealed class SharedAddressTests
{
    [Theory]
    [InlineData("query", "a:1", 1)]
    [InlineData("query", "a:1 b:1", 0)]
    [InlineData("command", "a:1", 0)]
    public async Task Only_reads_without_another_address_ask_for_one_after_3_s_of_timeouts(string kind, string addresses, int asked)
    {
        var cluster = new ScriptedCluster(static _ => Reply.Of(ReplyStatus.DeadlineExceeded));
        await using var client = new TestClient(cluster, static options => options.Resilience.MaxRetries = 0, addresses.Split(' '));

        await FailAfterAsync(0);
        await FailAfterAsync(2);
        Assert.Empty(cluster.Avoided);

        await FailAfterAsync(1);
        Assert.Equal(asked, cluster.Avoided.Count);

        Task FailAfterAsync(int seconds)
        {
            client.Time.Advance(TimeSpan.FromSeconds(seconds));
            return Assert.ThrowsAnyAsync<ConsensusException>(() => kind == "query" ? client.QueryAsync("x") : client.CommandAsync("x"));
        }
    }
}
