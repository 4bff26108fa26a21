using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>Steps that bring a <see cref="DivergingCluster"/> into a difference, and out of it.</summary>
internal static class StandoffSteps
{
    public static TestNode KillThird(TestCluster cluster, TestNode diverging)
    {
        TestNode third = cluster.Nodes.Single(node => node != diverging && !node.Leads());
        third.Kill();
        cluster.RunFor(2_000);
        return third;
    }

    public static void Diverge(TestCluster cluster)
    {
        DivergingTally.Divergence = 1;
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(50);
        DivergingTally.Divergence = 0;
    }

    public static void DoubtStates(TestCluster cluster, TestNode diverging)
    {
        DivergingTally.HiddenDivergence = 1;
        Add(cluster, 1);
        DivergingTally.HiddenDivergence = 0;
        cluster.Leader.Carry(GroupOperationKind.CompareStates);
        cluster.RunUntil(() => cluster.Leader.Group()!.Quarantine is not null && diverging.Group()!.Quarantine is not null);
    }

    public static void Add(TestCluster cluster, int times)
    {
        for (int i = 0; i < times; i++)
            cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(200);
    }

    /// <summary>The operator's steps for the node whose state is kept.</summary>
    public static void Keep(TestNode node)
    {
        string file = $"/data/distrust/group-{node.Group()!.Group.Value}.json";
        node.Kill();
        node.Disk.Delete(file);
        node.Start();
    }

    public static void AssertEnds(TestCluster cluster)
    {
        cluster.RunFor(1_000);
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group() is { Quarantine: null }) && cluster.IsSettled);
        cluster.AssertReplicasBecomeEqual();
    }

    public static bool NamesNoMajority(TestNode node) =>
        node.Group()?.Quarantine?.Contains("no majority", StringComparison.Ordinal) == true;
}
