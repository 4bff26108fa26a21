using MessagePack;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class VersionActivationTests
{
    [Fact]
    public void An_operator_can_activate_a_version_once_every_node_has_it_and_it_takes_effect_at_one_entry()
    {
        TestCluster cluster = OldCluster();
        Assert.Equal(1, cluster.Leader.Group()!.MachineVersion);
        TestNode last = cluster.Nodes[2];
        foreach (TestNode node in cluster.Nodes.Where(node => node != last))
            Install<Second>(cluster, node);
        Order(cluster, AdministrationStatus.Refused, $"'{last.Name}' has version 1");
        Install<Second>(cluster, last);
        cluster.RunFor(5_000);
        Assert.Equal(1, cluster.Leader.Group()!.MachineVersion);
        Assert.Equal(2, cluster.Leader.Group()!.BinaryVersion);

        TestCall before = Run(cluster, Tally.Describe());
        TestCall early = cluster.Leader.Command(VersionedTally<Second>.Count());
        cluster.RunUntil(() => early.IsComplete);
        Assert.Equal(ReplyStatus.UnknownCommand, early.Status);
        Assert.Equal(before.Index, cluster.Leader.Inspect().LastIndex);
        Order(cluster, AdministrationStatus.Done, "Version 2");
        TestCall after = Run(cluster, Tally.Describe());
        Assert.Equal(1, Run(cluster, VersionedTally<Second>.Count()).Number);

        Assert.Equal((1, 2), (VersionSeen(before), VersionSeen(after)));
        cluster.AssertReplicasBecomeEqual();
        Assert.All(cluster.Nodes, node => Assert.Equal(2, node.Group()!.MachineVersion));
        Order(cluster, AdministrationStatus.Done, "Version 2");
        Order(cluster, AdministrationStatus.Refused, "only go up", version: 1);
    }

    [Fact]
    public void A_quick_machine_is_migrated_off_the_shard()
    {
        TestCluster cluster = OldCluster();
        foreach (TestNode node in cluster.Nodes)
            Install<SecondWithMigration>(cluster, node);
        Fill(cluster);
        cluster.RunFor(1000);
        TestNode slow = cluster.Nodes.First(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        slow.Actors.Hold(static name => name == "apply 1");

        cluster.Leader.Administer(AdministrationAction.ActivateVersion, version: 2);
        cluster.RunUntil(() => cluster.Leader.Group()!.MachineVersion == 2);
        cluster.RunFor(1000);

        Assert.Equal(1, slow.Group()!.MachineVersion);
        slow.Actors.Release();
        cluster.RunUntil(() => slow.Group()!.MachineVersion == 2);
    }

    [Fact]
    public void Until_a_version_is_activated_every_node_can_be_rolled_back()
    {
        TestCluster cluster = OldCluster();
        foreach (TestNode node in cluster.Nodes)
            Install<Second>(cluster, node);
        Fill(cluster);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.SnapshotIndex > 100));
        foreach (TestNode node in cluster.Nodes)
            Install<First>(cluster, node);
        Fill(cluster);
        cluster.AssertReplicasBecomeEqual();
        Assert.All(cluster.Nodes, node => Assert.Null(node.Group()!.HaltReason));
        Order(cluster, AdministrationStatus.Refused, "has version 1");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_whose_binary_lacks_the_active_version_votes_and_replicates_but_serves_nothing(bool fromSnapshot)
    {
        TestCluster cluster = OldCluster();
        foreach (TestNode node in cluster.Nodes)
            Install<Second>(cluster, node);
        TestNode old = cluster.Nodes.First(node => !node.Leads());
        old.Kill();
        // While a member is down its last report counts, and this one is rolled back meanwhile.
        Assert.Equal(
            AdministrationStatus.Done,
            Await(cluster, cluster.Leader.Administer(AdministrationAction.ActivateVersion, version: 2)).Outcome!.Status);
        if (fromSnapshot)
        {
            Fill(cluster);
            cluster.RunUntil(() => cluster.Leader.Group()!.FirstIndex > 50);
        }

        Install<First>(cluster, old, settled: false);
        cluster.RunUntil(() => old.Group()?.HaltReason is not null);
        Assert.Contains("machine version 2 is in effect and this binary has version 1", old.Group()!.HaltReason, StringComparison.Ordinal);
        TestCall local = old.Query(Tally.TotalOf("k1"), ReadConsistency.Local);
        Assert.Equal(ReplyStatus.MachineHalted, local.Status);
        TestCall unknown = old.Command([0x92, 99]); // this binary can't decode it, as one of a later version
        cluster.RunUntil(() => unknown.IsComplete);
        Assert.Equal(ReplyStatus.MachineHalted, unknown.Status);

        // With one of the other two stopped, nothing is committed without this node.
        TestNode gone = cluster.Nodes.First(node => node != old && !node.Leads());
        gone.Kill();
        Run(cluster, Tally.Add("a", 1));
        gone.Start();

        Install<Second>(cluster, old, settled: false);
        cluster.RunUntil(() => cluster.IsSettled);
        Run(cluster, VersionedTally<Second>.Count());
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_leader_whose_binary_lacks_the_active_version_transfers_leadership()
    {
        TestCluster cluster = OldCluster();
        foreach (TestNode node in cluster.Nodes)
            Install<Second>(cluster, node);
        Order(cluster, AdministrationStatus.Done, "Version 2");
        TestNode old = cluster.Nodes[0];
        Install<First>(cluster, old, settled: false);
        cluster.RunUntil(() => old.Group()?.HaltReason is not null && cluster.HasOneLeader);
        for (int round = 0; round < 6; round++)
        {
            // It may be elected if only its log is complete, and then transfers leadership as soon as another log is.
            cluster.RunUntil(() => cluster.HasOneLeader && cluster.Leader != old);
            TestNode leader = cluster.Leader;
            leader.Kill();
            Run(cluster, VersionedTally<Second>.Count());
            leader.Start();
            cluster.RunUntil(() => cluster.IsSettled);
        }
    }

    [Fact]
    public void A_joining_node_whose_binary_lacks_the_active_version_is_refused_until_it_is_upgraded()
    {
        TestCluster cluster = OldCluster();
        foreach (TestNode node in cluster.Nodes)
            Install<Second>(cluster, node);
        Order(cluster, AdministrationStatus.Done, "Version 2");
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Machines = MachinesOf<First>();
        newcomer.Start();
        TestNode.Order order = Await(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        Assert.Equal(AdministrationStatus.Refused, order.Outcome!.Status);
        Assert.Contains("version 2 is in effect", order.Outcome.Message, StringComparison.Ordinal);

        newcomer.Kill();
        newcomer.Machines = MachinesOf<Second>();
        newcomer.Start();
        cluster.RunFor(100); // until it has connected, the leader knows only the earlier binary
        Assert.Equal(
            AdministrationStatus.Done,
            Await(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name)).Outcome!.Status);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void With_automatic_activation_a_version_takes_effect_when_the_last_node_has_it()
    {
        TestCluster cluster = OldCluster(auto: true);
        Install<Second>(cluster, cluster.Nodes[0]);
        Install<Second>(cluster, cluster.Nodes[1]);
        cluster.RunFor(5_000);
        Assert.Equal(1, cluster.Leader.Group()!.MachineVersion);
        Install<Second>(cluster, cluster.Nodes[2]);
        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()?.MachineVersion == 2));
        Run(cluster, VersionedTally<Second>.Count());
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_version_whose_migration_throws_on_the_state_is_refused_and_halts_no_machine()
    {
        TestCluster cluster = OldCluster();
        foreach (TestNode node in cluster.Nodes)
            Install<SecondWithMigration>(cluster, node);
        Run(cluster, Tally.Add(SecondWithMigration.Poison, 1));
        Order(
            cluster,
            AdministrationStatus.Refused,
            "the migration to version 2 threw System.InvalidOperationException on the state behind entry");
        Order(cluster, AdministrationStatus.Refused, "There is poison in it.");
        Assert.All(cluster.Nodes, node => Assert.Equal((1, null), (node.Group()!.MachineVersion, node.Group()!.HaltReason)));
        Run(cluster, Tally.Add(SecondWithMigration.Poison, -1));
        cluster.AssertReplicasBecomeEqual(); // trial migrations must leave no trace, such as an event on one replica
        Order(cluster, AdministrationStatus.Done, "Version 2");
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_migration_is_not_tried_on_a_replica_that_lacks_acknowledged_commands()
    {
        TestCluster cluster = OldCluster();
        foreach (TestNode node in cluster.Nodes)
            Install<SecondWithMigration>(cluster, node);
        TestNode lagging = cluster.Nodes[0];
        PoisonWithout(cluster, lagging, leader: cluster.Nodes[1]);

        TestNode.Order order = Await(cluster, lagging.Administer(AdministrationAction.ActivateVersion, version: 2));

        Assert.Equal(AdministrationStatus.Refused, order.Outcome!.Status);
        Assert.Contains($"trial on node '{lagging.Name}' didn't end in time: its replica lags", order.Outcome.Message);
        order = lagging.Administer(AdministrationAction.ActivateVersion, version: 2);
        cluster.RunFor(2_000);
        cluster.Network.Heal();
        Assert.Contains("There is poison in it.", Await(cluster, order).Outcome!.Message);
        Assert.All(cluster.Nodes, node => Assert.Equal((1, null), (node.Group()!.MachineVersion, node.Group()!.HaltReason)));
    }

    [Fact]
    public void Automatic_activation_waits_and_warns_while_the_replica_for_its_trial_lags()
    {
        TestCluster cluster = OldCluster(auto: true);
        (TestNode lagging, TestNode leader, TestNode last) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        Install<SecondWithMigration>(cluster, lagging);
        Install<SecondWithMigration>(cluster, leader);
        PoisonWithout(cluster, lagging, leader);

        Install<SecondWithMigration>(cluster, last, settled: false);
        cluster.RunFor(30_000);
        Assert.Equal(0, lagging.Log.Count("isn't activated yet"));
        cluster.RunFor(60_000);
        Assert.Equal(1, lagging.Log.Count("hasn't ended on this node: its replica lags"));
        cluster.Network.Heal();
        cluster.RunFor(5_000);

        Assert.All(cluster.Nodes, node => Assert.Equal((1, null), (node.Group()!.MachineVersion, node.Group()!.HaltReason)));
        Assert.Equal(1, lagging.Log.Count("There is poison in it."));
    }

    [Fact]
    public void Automatic_activation_does_not_trust_a_trial_from_an_earlier_leadership()
    {
        TestCluster cluster = OldCluster(auto: true);
        (TestNode trying, TestNode other) = (cluster.Nodes[0], cluster.Nodes[1]);
        Install<SecondWithMigration>(cluster, trying);
        Install<SecondWithMigration>(cluster, other);
        Lead(other, TestCluster.Machine);
        Lead(trying, SystemMachine.MachineName);
        Install<SecondWithMigration>(cluster, cluster.Nodes[2], settled: false);
        cluster.RunUntil(() => trying.Running!.RunningParts.View.State.VersionOnAll(TestCluster.Machine) == 2);

        // The trial passes, and the activation reaches nobody.
        ulong proposed = trying.Inspect(SystemMachine.MachineName).LastIndex + 1;
        cluster.Network.Judge = (from, _, lane, _) => from == trying.Address && lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        cluster.RunUntil(() => trying.Group(SystemMachine.MachineName)!.LastIndex >= proposed);
        Run(cluster, Tally.Add(SecondWithMigration.Poison, 1));
        cluster.Network.Isolate(trying.Address, cluster.Nodes.Select(static node => node.Address));
        cluster.Network.Judge = null;
        cluster.RunFor(20_000);
        cluster.Network.Heal();
        cluster.RunFor(5_000);
        Lead(trying, SystemMachine.MachineName);
        cluster.RunFor(5_000);

        Assert.True(trying.Leads(SystemMachine.MachineName));
        Assert.All(cluster.Nodes, node => Assert.Equal((1, null), (node.Group()!.MachineVersion, node.Group()!.HaltReason)));

        void Lead(TestNode node, string group) =>
            Await(cluster, node.Administer(AdministrationAction.TransferLeadership, node.Name, group: group));
    }

    [Fact]
    public void Automatic_activation_waits_until_the_migration_succeeds()
    {
        TestCluster cluster = OldCluster(auto: true);
        Run(cluster, Tally.Add(SecondWithMigration.Poison, 1));
        foreach (TestNode node in cluster.Nodes)
            Install<SecondWithMigration>(cluster, node);
        cluster.RunFor(10_000);
        Assert.All(cluster.Nodes, node => Assert.Equal((1, null), (node.Group()!.MachineVersion, node.Group()!.HaltReason)));
        Run(cluster, Tally.Add(SecondWithMigration.Poison, -1));
        cluster.RunFor(70_000);
        Assert.All(cluster.Nodes, node => Assert.Equal(2, node.Group()!.MachineVersion));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_group_of_nodes_with_different_binaries_starts_at_the_version_that_all_of_them_have()
    {
        var cluster = new TestCluster(3);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Machines = node == cluster.Nodes[1] ? MachinesOf<First>() : MachinesOf<Second>();
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        Assert.All(cluster.Nodes, node => Assert.Equal(1, node.Group()!.MachineVersion));
        Assert.All(cluster.Nodes, node => Assert.Null(node.Group()!.HaltReason));
    }

    [Fact]
    public void At_most_16_instances_try_a_migration_at_once_on_a_node_with_many_shards()
    {
        static MachineRegistration[] Instances<TVersion>()
            where TVersion : ISourceVersion =>
            [.. MachinesOf<TVersion>(), .. Enumerable.Range(1, 39).Select(i => MachinesOf<TVersion>()[0] with { Name = $"t{i}" })];
        TestCluster cluster = TestCluster.Formed(1, machines: Instances<First>());
        TestNode node = cluster.Nodes[0];
        node.Kill();
        node.Machines = Instances<SecondWithMigration>();
        node.Options = node.Options with { Shards = 8, Upgrade = new UpgradeOptions { AutoActivate = true } };
        GroupReplica[] Tried() =>
            [.. node.Running!.RunningParts.Groups.All.ToArray().Where(static group => group.Parts.Operators.HasTrial)];
        node.Start();
        node.Actors.Hold(name => Tried().Any(group => name == $"apply {group.Id}"));

        cluster.RunFor(5_000);

        Assert.Equal(16, Tried().Length);
        node.Actors.Release();
        cluster.RunUntil(() => node.Machines.All(machine => node.Group(machine.Name)!.MachineVersion == 2));
    }

    private static TestCluster OldCluster(bool auto = false)
    {
        var cluster = new TestCluster(3, raft: TestCluster.Raft with { SnapshotThreshold = 50, TrailingLogs = 10 });
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Upgrade = new UpgradeOptions { AutoActivate = auto } };
            node.Machines = MachinesOf<First>();
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        return cluster;
    }

    /// <summary>Executes a command that breaks the migration, and keeps it from the leader of the system group.</summary>
    private static void PoisonWithout(TestCluster cluster, TestNode lagging, TestNode leader)
    {
        Await(cluster, leader.Administer(AdministrationAction.TransferLeadership, leader.Name, group: TestCluster.Machine));
        Await(cluster, leader.Administer(AdministrationAction.TransferLeadership, lagging.Name, group: SystemMachine.MachineName));
        Assert.True(leader.Leads() && lagging.Leads(SystemMachine.MachineName), cluster.Describe());
        cluster.Network.Cut(leader.Address, lagging.Address);
        Run(cluster, Tally.Add(SecondWithMigration.Poison, 1));
    }

    private static MachineRegistration[] MachinesOf<TVersion>()
        where TVersion : ISourceVersion =>
        [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<VersionedTally<TVersion>>())];

    private static void Install<TVersion>(TestCluster cluster, TestNode node, bool settled = true)
        where TVersion : ISourceVersion
    {
        if (node.Running is not null)
            node.Kill();
        node.Machines = MachinesOf<TVersion>();
        node.Start();
        if (settled)
            cluster.RunUntil(() => cluster.IsSettled);
    }

    private static void Order(TestCluster cluster, AdministrationStatus status, string message, int version = 2)
    {
        TestNode.Order order = Await(cluster, cluster.Nodes[0].Administer(AdministrationAction.ActivateVersion, version: version));
        Assert.Equal((status, 1), (order.Outcome!.Status, order.Completions));
        Assert.Contains(message, order.Outcome.Message, StringComparison.Ordinal);
    }

    private static TestNode.Order Await(TestCluster cluster, TestNode.Order order)
    {
        cluster.RunUntil(() => order.Outcome is not null);
        return order;
    }

    private static void Fill(TestCluster cluster)
    {
        for (int i = 0; i < 150; i++)
            Run(cluster, Tally.Add("k" + (i % 7), 1));
    }

    /// <summary>Sends a command to the current leader until it is executed.</summary>
    private static TestCall Run(TestCluster cluster, byte[] command)
    {
        while (true)
        {
            cluster.RunUntil(() => cluster.HasOneLeader);
            TestCall call = cluster.Leader.Command(command);
            cluster.RunUntil(() => call.IsComplete);
            if (call.Status == ReplyStatus.Ok)
                return call;
            Assert.True(
                call.Status is ReplyStatus.NotLeader or ReplyStatus.NoLeader or ReplyStatus.Overloaded or ReplyStatus.OutcomeUnknown
                    or ReplyStatus.MachineHalted,
                $"{call.Status} {call.Message}");
            cluster.RunFor(100); // a leader that can't serve refuses commands until it has transferred leadership
        }
    }

    private static int VersionSeen(TestCall described)
    {
        var reader = new MessagePackReader(described.Body);
        Assert.Equal(6, reader.ReadArrayHeader());
        for (int i = 0; i < 3; i++)
            reader.Skip();
        return reader.ReadInt32();
    }
}
