using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

/// <summary>
/// Upgrades of the library, simulated by nodes that support only the oldest behaviour level and nodes that support the newest.
/// </summary>
public sealed class LevelActivationTests
{
    [Fact]
    public void A_cluster_formed_by_new_nodes_only_starts_at_the_newest_level()
    {
        TestCluster cluster = TestCluster.Formed(3);
        AssertAllAt(cluster, BehaviorLevels.Newest);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Kill();
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        AssertAllAt(cluster, BehaviorLevels.Newest);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_cluster_formed_with_a_node_of_an_earlier_release_starts_at_its_level()
    {
        var cluster = new TestCluster(3);
        cluster.Nodes[1].Options = cluster.Nodes[1].Options with { KnownBehaviorLevel = 1 };
        foreach (TestNode node in cluster.Nodes)
            node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        AssertAllAt(cluster, 1);
        Run(cluster, Tally.Add("a", 1));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void An_operator_can_raise_the_level_once_every_member_supports_it()
    {
        TestCluster cluster = OldCluster();
        Install(cluster, cluster.Nodes[0], 2);
        Install(cluster, cluster.Nodes[1], 2);
        Order(cluster, AdministrationStatus.Refused, "The release of ReplicatedState on 'n3'");
        Install(cluster, cluster.Nodes[2], 2);
        cluster.RunFor(5_000);
        AssertAllAt(cluster, 1);

        Order(cluster, AdministrationStatus.Done, "Behaviour level 2 is in effect.");
        AssertAllAt(cluster, 2);
        Order(cluster, AdministrationStatus.Done, "Behaviour level 2 is in effect.");
        Order(cluster, AdministrationStatus.Refused, "only go up", level: 1);
        Run(cluster, Tally.Add("a", 1));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void An_order_ends_although_a_machine_is_halted_on_the_leader_of_the_system_group()
    {
        TestCluster cluster = OldCluster();
        cluster.Nodes.ForEach(node => Install(cluster, node, 2));
        cluster.Leader.Command(Tally.Throw("memory"));
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group()!.HaltReason is not null));

        Order(cluster, AdministrationStatus.Done, "Behaviour level 2 is in effect. The group 'tally' may not have it yet");
    }

    [Fact]
    public void A_leader_of_an_earlier_release_is_sent_no_request_that_it_does_not_know()
    {
        TestCluster cluster = OldCluster();
        TestNode asked = cluster.Nodes.First(node => !node.Leads("system"));
        Install(cluster, asked, 2);
        TestNode leader = cluster.Nodes.Single(node => node.Leads("system"));
        Assert.NotEqual(asked, leader);
        TestNode.Order order = Await(cluster, asked.Administer(AdministrationAction.ActivateBehaviorLevel, version: 2));

        Assert.Equal(AdministrationStatus.Refused, order.Outcome!.Status);
        Assert.Contains($"on '{leader.Name}', which leads, knows behaviour level 1", order.Outcome.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Until_the_level_is_raised_every_node_can_be_rolled_back()
    {
        TestCluster cluster = OldCluster();
        foreach (int level in new[] { 2, 1, 2 })
        {
            foreach (TestNode node in cluster.Nodes)
            {
                Install(cluster, node, level);
                for (int i = 0; i < 40; i++)
                    Run(cluster, Tally.Add("k", 1));
            }
        }

        cluster.AssertReplicasBecomeEqual();
        Assert.All(cluster.Nodes, static node => Assert.Null(node.Group()!.HaltReason));
        AssertAllAt(cluster, 1);
        Order(cluster, AdministrationStatus.Done, "Behaviour level 2 is in effect.");
    }

    [Fact]
    public void With_automatic_activation_the_level_rises_when_the_last_node_supports_it()
    {
        TestCluster cluster = OldCluster(auto: true);
        Install(cluster, cluster.Nodes[0], 2);
        Install(cluster, cluster.Nodes[1], 2);
        cluster.RunFor(5_000);
        AssertAllAt(cluster, 1);
        Install(cluster, cluster.Nodes[2], 2);
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group()?.BehaviorLevel == 2));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_node_of_an_earlier_release_in_a_cluster_at_a_later_level_halts_and_recovers_with_the_later_release()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode old = cluster.Nodes.First(static node => !node.Leads() && !node.Leads("system"));
        Install(cluster, old, 1, settled: false);
        cluster.RunUntil(() => old.Group("system")?.HaltReason is not null);
        Assert.Contains(
            $"behaviour level {BehaviorLevels.Newest} is in effect and this binary's release of ReplicatedState knows level 1",
            old.Group("system")!.HaltReason,
            StringComparison.Ordinal);

        TestNode gone = cluster.Nodes.First(node => node != old && !node.Leads("system"));
        gone.Kill();
        cluster.RunUntil(() => cluster.Nodes.Any(node => node.Running is not null && node != old && node.Leads()));
        gone.Start();
        Install(cluster, old, BehaviorLevels.Newest, settled: false);
        cluster.RunUntil(() => cluster.IsSettled);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_node_of_an_earlier_release_learns_of_its_removal_although_it_applies_nothing()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode old = cluster.Nodes.First(static node => !node.Leads() && !node.Leads("system"));
        Install(cluster, old, 1, settled: false);
        cluster.RunUntil(() => old.Group("system")?.HaltReason is not null);
        cluster.RunFor(1_000);

        MembershipSteps.Done(cluster, cluster.Leader.Administer(AdministrationAction.RemoveMember, old.Name));

        cluster.RunUntil(() => old.Log.Count($"Node '{old.Name}' was removed from the cluster. Stop it") == 1);
    }

    [Fact]
    public void A_joining_node_of_an_earlier_release_is_refused_until_it_is_upgraded()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Options = newcomer.Options with { KnownBehaviorLevel = 1 };
        newcomer.Start();
        TestNode.Order order = Await(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        Assert.Equal(AdministrationStatus.Refused, order.Outcome!.Status);
        Assert.Contains($"and level {BehaviorLevels.Newest} is in effect", order.Outcome.Message, StringComparison.Ordinal);

        newcomer.Kill();
        newcomer.Options = newcomer.Options with { KnownBehaviorLevel = BehaviorLevels.Newest };
        newcomer.Start();
        cluster.RunFor(1_000); // until the leader has its current report
        order = Await(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        Assert.Equal((AdministrationStatus.Done, $"'{newcomer.Name}' is a member."), (order.Outcome!.Status, order.Outcome.Message));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void The_level_does_not_rise_automatically_while_the_new_binary_halts()
    {
        TestCluster cluster = OldCluster(auto: true, machines: [MachineOf<Second>(TestCluster.Machine)]);
        Run(cluster, Tally.Add("a", 1));

        InstallOnAll(MachineOf<First>(TestCluster.Machine));
        cluster.RunFor(20_000);
        Assert.All(cluster.Nodes, static node => Assert.NotNull(node.Group()!.HaltReason));
        Assert.All(cluster.Nodes, static node => Assert.Equal(1, node.Group(SystemMachine.MachineName)!.BehaviorLevel));
        Assert.Equal(1, cluster.Nodes.Max(static node => node.Log.Count("Behaviour level 2 isn't activated yet")));

        InstallOnAll(MachineOf<Second>(TestCluster.Machine));
        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Group()?.BehaviorLevel == 2));

        void InstallOnAll(MachineRegistration machine)
        {
            foreach (TestNode node in cluster.Nodes)
            {
                node.Machines = [machine];
                Install(cluster, node, 2, settled: false);
            }
        }
    }

    [Fact]
    public void A_machine_whose_version_is_a_date_stays_at_the_oldest_level_and_the_operator_is_told()
    {
        TestCluster cluster = OldCluster(machines: [MachineOf<Dated>(TestCluster.Machine)]);
        foreach (TestNode node in cluster.Nodes)
            Install(cluster, node, 2);
        Order(
            cluster,
            AdministrationStatus.Done,
            "The group 'tally' stays at level 1, because version 20261218 of its machine is above 16777215.");

        Assert.All(cluster.Nodes, static node =>
            Assert.Equal((1, 2), (node.Group()!.BehaviorLevel, node.Group(SystemMachine.MachineName)!.BehaviorLevel)));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_machine_version_takes_effect_at_the_newest_level_as_at_the_oldest()
    {
        var cluster = new TestCluster(3, machines: [MachineOf<First>(TestCluster.Machine)]);
        foreach (TestNode node in cluster.Nodes)
            node.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Machines = [MachineOf<Second>(TestCluster.Machine)];
            Install(cluster, node, BehaviorLevels.Newest);
        }

        Assert.Equal(
            AdministrationStatus.Done,
            Await(cluster, cluster.Nodes[0].Administer(AdministrationAction.ActivateVersion, version: 2)).Outcome!.Status);
        cluster.AssertReplicasBecomeEqual();
        Assert.All(cluster.Nodes, static node =>
            Assert.Equal((2, BehaviorLevels.Newest), (node.Group()!.MachineVersion, node.Group()!.BehaviorLevel)));
    }

    private static TestCluster OldCluster(bool auto = false, IReadOnlyList<MachineRegistration>? machines = null)
    {
        var cluster = new TestCluster(3, raft: TestCluster.Raft with { SnapshotThreshold = 50, TrailingLogs = 10 }, machines: machines);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Upgrade = new UpgradeOptions { AutoActivate = auto }, KnownBehaviorLevel = 1 };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        AssertAllAt(cluster, 1);
        return cluster;
    }

    private static MachineRegistration MachineOf<TVersion>(string name)
        where TVersion : ISourceVersion => new(name, StateMachineDefinition.Of<VersionedTally<TVersion>>());

    private static void Install(TestCluster cluster, TestNode node, int level, bool settled = true)
    {
        node.Kill();
        node.Options = node.Options with { KnownBehaviorLevel = level };
        node.Start();
        if (settled)
            cluster.RunUntil(() => cluster.IsSettled);
    }

    private static void AssertAllAt(TestCluster cluster, int level)
    {
        foreach (TestNode node in cluster.Nodes)
        {
            cluster.RunUntil(() => node.Group()?.Applied > 0 && node.Group(SystemMachine.MachineName)?.Applied > 2);
            Assert.Equal((level, level), (node.Group(SystemMachine.MachineName)!.BehaviorLevel, node.Group()!.BehaviorLevel));
        }
    }

    private static void Order(TestCluster cluster, AdministrationStatus status, string message, int level = 2)
    {
        TestNode.Order order = Await(cluster, cluster.Nodes[0].Administer(AdministrationAction.ActivateBehaviorLevel, version: level));
        Assert.Contains(message, order.Outcome!.Message, StringComparison.Ordinal);
        Assert.Equal((status, 1), (order.Outcome.Status, order.Completions));
    }

    private static TestNode.Order Await(TestCluster cluster, TestNode.Order order)
    {
        cluster.RunUntil(() => order.Outcome is not null);
        return order;
    }

    /// <summary>Sends a command to the current leader until it is executed.</summary>
    private static void Run(TestCluster cluster, byte[] command)
    {
        while (true)
        {
            cluster.RunUntil(() => cluster.HasOneLeader);
            TestCall call = cluster.Leader.Command(command);
            cluster.RunUntil(() => call.IsComplete);
            if (call.Status == ReplyStatus.Ok)
                return;
            cluster.RunFor(100);
        }
    }
}
