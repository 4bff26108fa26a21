using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Queries arrive one by one while the leader's machine is on its worker, so each is a batch of its own.</summary>
public sealed class PausedMachineReadTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Each_query_is_answered_or_expires(bool movesLeadership)
    {
        TestCluster cluster = TestCluster.Formed(3);
        MembershipSteps.Add(cluster, "a", 7);
        TestNode node = cluster.Leader;
        node.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        node.Carry(GroupOperationKind.Inspect);
        cluster.RunFor(1);
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 5_000;
        List<TestCall> patient = [], expiring = [];

        for (int i = 0; i < 100; i++)
        {
            if (movesLeadership && i == 50)
                node.Carry(GroupOperationKind.TransferLeadership);
            if (i % 3 == 0)
                expiring.Add(node.Query(Tally.TotalOf("a"), deadlineMs: cluster.Clock.MonotonicMs + 20));
            else
                patient.Add(node.Query(Tally.TotalOf("a"), i % 3 == 1 ? ReadConsistency.Linearizable : ReadConsistency.Local));
            cluster.RunFor(1);
        }

        cluster.RunFor(40);
        node.Actors.Release();
        cluster.RunUntil(() => patient.All(call => call.IsComplete));

        Assert.Equal(movesLeadership, !node.Leads());
        Assert.All(patient, call => Assert.Equal((ReplyStatus.Ok, 7L), (call.Status, call.Number)));
        Assert.All(expiring, call => Assert.Equal(ReplyStatus.DeadlineExceeded, call.Status));
        cluster.AssertAllCallsEnded();
    }
}
