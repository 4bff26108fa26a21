using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class FullHistoryTests
{
    [Fact]
    public void A_leader_that_refuses_new_sessions_warns_once_a_minute()
    {
        const int Batch = 1024;
        TestCluster cluster = TestCluster.Formed(1);
        for (int opened = 0; opened < SessionLimits.Default.SessionsMax; opened += Batch)
            Assert.Equal(0, WarningsAfterOpening());

        Assert.Equal(1, WarningsAfterOpening());
        cluster.RunFor(60_000);
        Assert.Equal(2, WarningsAfterOpening());

        int WarningsAfterOpening()
        {
            TestNode leader = cluster.Leader;
            TestCall[] calls = [.. Enumerable.Range(0, Batch).Select(_ => leader.OpenSession())];
            cluster.RunUntil(() => calls[^1].IsComplete);
            return leader.Log.Count("as many sessions as it may keep");
        }
    }
}
