using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Tests.Quiescence;

/// <summary>Clusters that nobody calls.</summary>
internal static class IdleCluster
{
    public const int IntervalMs = 20;

    /// <summary>After this time without work a group is idle, and it ticks once in each such time.</summary>
    public const int PeriodMs = 50 * IntervalMs;

    public static TestCluster Start(int nodes = 3, int machines = 1, ulong seed = 1, Action<TestNode>? configure = null)
    {
        var cluster = new TestCluster(nodes, seed, machines: [.. Enumerable.Range(0, machines).Select(number =>
            new MachineRegistration(number == 0 ? TestCluster.Machine : $"other{number}", StateMachineDefinition.Of<Tally>()))]);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Seed = seed - 1;
            configure?.Invoke(node);
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        return cluster;
    }

    public static TestCluster Quiescent(int nodes = 3, int machines = 1, ulong seed = 1, Action<TestNode>? configure = null)
    {
        TestCluster cluster = Start(nodes, machines, seed, configure);
        cluster.RunUntilQuiescent();
        return cluster;
    }

    public static void RunUntilQuiescent(this TestCluster cluster) =>
        cluster.RunUntil(() => cluster.CountQuiescent() == cluster.Nodes.Count * (cluster.Machines.Count + 1), withinMs: 5 * PeriodMs);

    /// <summary>Runs until a leader's quiescent groups have had their tick of this period.</summary>
    public static void RunPastTickOf(this TestCluster cluster, TestNode leader)
    {
        long sent = leader.Transport.FramesOf(FrameKind.Messages);
        cluster.RunUntil(() => leader.Transport.FramesOf(FrameKind.Messages) > sent);
    }

    public static int CountQuiescent(this TestCluster cluster) =>
        cluster.Nodes.Sum(node => node.Running?.Status.Groups.Count(group => group.IsQuiescent) ?? 0);

    public static TestNode Follower(this TestCluster cluster) => cluster.Nodes.First(node => !node.Leads());

    public static TestCall Execute(this TestCluster cluster, byte[] command)
    {
        TestCall call = cluster.Leader.Command(command, machine: TestCluster.Machine);
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
        return call;
    }

    public static void Change(this TestNode node, Func<RaftOptions, RaftOptions> change) =>
        node.Options = node.Options with { Raft = change(node.Options.Raft) };
}
