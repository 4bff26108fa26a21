using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class FailedShardTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(200)] // a query that is known to be quick runs on the shard instead of the worker
    public void A_lack_of_memory_among_the_queries_of_a_batch_ends_each_of_them_once(int earlierQueries)
    {
        TestCluster cluster = TestCluster.Formed(1);
        for (int earlier = 0; earlier < earlierQueries; earlier++)
        {
            cluster.Leader.Query(Tally.TotalOf("a"));
            cluster.RunFor(1);
        }

        TestCall[] queries = [.. Enumerable.Range(0, 3).Select(_ => cluster.Leader.Query(Tally.TotalOf("a")))];
        queries[0].OnReply = () => queries[1].Failure = new InsufficientMemoryException();

        cluster.RunFor(200);

        cluster.AssertAllCallsEnded();
        Assert.Equal([ReplyStatus.Ok, ReplyStatus.NodeStopped, ReplyStatus.NodeStopped], queries.Select(static query => query.Status));
    }
}
