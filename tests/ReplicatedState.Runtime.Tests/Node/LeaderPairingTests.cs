using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Elections stay random, so these tests count clusters. By chance alone, a third to a half would have one leader.</summary>
public sealed class LeaderPairingTests
{
    private const int Clusters = 40;
    private const int PairedMin = 28;
    private const int SettleMs = 5_000;
    private static readonly RaftOptions Raft =
        new() { HeartbeatIntervalMs = 100, ElectionTimeoutMinMs = 1000, ElectionTimeoutMaxMs = 2000 };

    private static readonly MachineRegistration[] Machines = [.. Enumerable.Range(0, 12).Select(number =>
        new MachineRegistration(number == 0 ? TestCluster.Machine : $"other{number}", StateMachineDefinition.Of<Tally>()))];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void The_leader_of_the_system_group_mostly_wins_the_first_machine_too(int shards) =>
        Assert.InRange(CountPaired(shards, _ => { }), PairedMin, Clusters);

    [Fact]
    public void After_the_loss_of_their_leader_one_node_mostly_wins_both_groups() =>
        Assert.InRange(CountPaired(shards: 1, cluster => cluster.Leader.Kill()), PairedMin, Clusters);

    [Fact]
    public void After_a_restart_of_all_nodes_one_node_mostly_wins_both_groups() =>
        Assert.InRange(CountPaired(shards: 1, Restart), PairedMin, Clusters);

    [Fact]
    public void A_leader_that_an_operator_has_chosen_stays_and_so_does_that_of_the_system_group()
    {
        TestCluster cluster = Started(seed: 1, shards: 1);
        TestNode system = cluster.Nodes.Single(node => node.Leads(SystemMachine.MachineName));
        TestNode chosen = cluster.Nodes.First(node => node != system && node != cluster.Leader);

        cluster.Leader.Carry(GroupOperationKind.TransferLeadership, chosen.Name);
        cluster.RunFor(3 * SettleMs);

        Assert.Same(chosen, cluster.Leader);
        Assert.True(system.Leads(SystemMachine.MachineName));
    }

    [Fact]
    public void Further_machines_get_other_leaders_too()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: Raft, machines: Machines);

        cluster.RunFor(SettleMs);

        Assert.All(cluster.Nodes, node => Assert.Contains(Machines, machine => node.Leads(machine.Name)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(5)]
    public void A_new_cluster_has_its_leaders_before_an_election_timeout_has_passed(int size)
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            var cluster = new TestCluster(size, seed, Raft, Machines);

            cluster.Nodes.ForEach(static node => node.Start());

            cluster.RunUntil(() => Machines.All(machine => cluster.Nodes.Any(node => node.Leads(machine.Name))), Raft.ElectionTimeoutMinMs);
        }
    }

    [Fact]
    public void After_a_restart_of_all_nodes_the_machine_does_not_wait_for_a_second_election_timeout()
    {
        TestCluster cluster = Started(seed: 1, shards: 1);
        Restart(cluster);

        cluster.RunUntil(() => cluster.Nodes.Any(static node => node.Leads(SystemMachine.MachineName)));

        cluster.RunUntil(() => cluster.IsSettled, withinMs: 3 * Raft.HeartbeatIntervalMs);
    }

    private static void Restart(TestCluster cluster)
    {
        cluster.Nodes.ForEach(node => node.Kill());
        cluster.Nodes.ForEach(node => node.Start());
    }

    private static int CountPaired(int shards, Action<TestCluster> disturb) => Enumerable.Range(1, Clusters).Count(seed =>
    {
        TestCluster cluster = Started((ulong)seed, shards);
        disturb(cluster);
        cluster.RunFor(SettleMs);
        return cluster.Leader.Leads(SystemMachine.MachineName);
    });

    private static TestCluster Started(ulong seed, int shards)
    {
        var cluster = new TestCluster(3, seed, Raft);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Shards = shards };
            node.Seed = seed;
            node.Start();
            cluster.RunFor(17); // the nodes of a real cluster don't tick at the same moment
        }

        cluster.RunUntil(() => cluster.IsSettled);
        cluster.RunFor(SettleMs);
        return cluster;
    }
}
