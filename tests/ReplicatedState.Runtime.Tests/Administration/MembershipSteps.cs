using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

internal static class MembershipSteps
{
    public static void Add(TestCluster cluster, string key, long amount)
    {
        cluster.RunUntil(() => cluster.HasOneLeader);
        TestCall call = cluster.Leader.Command(Tally.Add(key, amount));
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    public static void Done(TestCluster cluster, TestNode.Order order)
    {
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(
            (AdministrationStatus.Done, order.Outcome!.Message, 1), (order.Outcome.Status, order.Outcome.Message, order.Completions));
    }

    public static int VotersOf(TestCluster cluster, string group)
    {
        cluster.RunUntil(() => cluster.Nodes.Count(node => node.Running is not null && node.Leads(group)) == 1);
        return cluster.Nodes
            .Single(node => node.Running is not null && node.Leads(group))
            .Group(group)!.CommittedConfiguration.Voters.Length;
    }
}
