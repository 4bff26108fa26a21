using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>A part of a follower hangs, while its network and its snapshot files work, and the others go on.</summary>
public sealed class StalledFollowerTests
{
    [Theory]
    [InlineData("storage")]
    [InlineData("apply")]
    public void A_follower_that_cannot_finish_an_installation_collects_no_snapshots_and_catches_up_afterwards(string hanging)
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { SnapshotThreshold = 10, TrailingLogs = 2 });
        TestNode stalled = cluster.Nodes.First(static node => !node.Leads());
        stalled.Kill();
        Add(cluster, times: 100);
        stalled.Actors.Hold(name => name.StartsWith(hanging, StringComparison.Ordinal));
        stalled.Start();
        Add(cluster, times: 100);
        cluster.Network.Isolate(stalled.Address, cluster.Nodes.Select(static node => node.Address));
        Add(cluster, times: 100);
        cluster.Network.Heal();

        Add(cluster, times: 200);

        Assert.InRange(stalled.Disk.ListFiles($"/data/snap/{cluster.Leader.Group()!.Group}").Count, 1, 2);
        stalled.Actors.Release();
        cluster.RunUntil(() => stalled.Group()!.Applied == cluster.Leader.Group()!.Applied);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_follower_whose_sync_hangs_keeps_its_limit_of_memory_while_one_instance_after_the_other_is_busy()
    {
        const long limit = 16 << 20;
        TestCluster cluster = LedByTheFirst(instances: 4);
        TestNode stalled = cluster.Nodes[1];
        stalled.Running!.Adjust(stalled.Options with { Advanced = new AdvancedOptions { MemoryBytesMax = limit } });

        DuringASync(cluster, stalled, () =>
        {
            foreach (MachineRegistration machine in cluster.Machines)
                Add(cluster, times: 40, machine.Name, key: new string('x', 200_000));
            Assert.InRange(stalled.Running!.RunningParts.Memory.Bytes, limit / 2, limit);
        });

        cluster.RunUntil(() => cluster.Machines.All(
            machine => cluster.Nodes.Select(node => node.Group(machine.Name)!.Applied).Distinct().Count() == 1));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public void An_idle_instance_is_not_handed_to_a_follower_whose_sync_hangs(int stalledNode, int healthyNode)
    {
        TestCluster cluster = LedByTheFirst(instances: 2);
        (TestNode leader, TestNode stalled) = (cluster.Nodes[0], cluster.Nodes[stalledNode]);

        DuringASync(cluster, stalled, () =>
        {
            cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);
            TestNode.Inspection named = leader.Carry(GroupOperationKind.TransferLeadership, stalled.Name, "other1");
            leader.Carry(GroupOperationKind.TransferLeadership, machine: "other1");
            cluster.RunUntil(() => cluster.Nodes[healthyNode].Leads("other1"), withinMs: TestCluster.Raft.ElectionTimeoutMinMs / 2);
            Assert.Equal($"'{stalled.Name}' can't take over: its disk stalls.", named.Refusal);
        });

        cluster.RunFor(TestCluster.Raft.ElectionTimeoutMaxMs);
        leader.Carry(GroupOperationKind.TransferLeadership, stalled.Name);
        cluster.RunUntil(() => stalled.Leads());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_stays_if_the_only_other_voter_has_a_sync_that_hangs(bool isDrained)
    {
        TestCluster cluster = LedByTheFirst(instances: 2);
        (TestNode leader, TestNode stalled) = (cluster.Nodes[0], cluster.Nodes[1]);
        cluster.Nodes[2].Kill();
        new ClusterAdmin(stalled.Running!).SetDrained(isDrained);

        DuringASync(cluster, stalled, () =>
        {
            cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);
            TestNode.Inspection transfer = leader.Carry(GroupOperationKind.TransferLeadership, machine: "other1");
            cluster.RunFor(4 * TestCluster.Raft.ElectionTimeoutMaxMs);
            Assert.True(leader.Leads("other1"));
            Assert.Equal($"'{stalled.Name}' can't take over: its disk stalls.", transfer.Refusal);
        });
    }

    [Fact]
    public void A_follower_whose_sync_hangs_does_not_campaign_for_a_leader_that_knows_only_of_its_low_space()
    {
        TestCluster cluster = LedByTheFirst(instances: 2);
        (TestNode leader, TestNode stalled) = (cluster.Nodes[0], cluster.Nodes[1]);
        cluster.Nodes[2].Kill();

        DuringASync(cluster, stalled, () =>
        {
            stalled.Space.Free = 1;
            cluster.RunFor(2000 + (2 * TestCluster.Raft.ElectionTimeoutMaxMs));
            Assert.True(stalled.Running!.Status.IsSpaceLow);
            leader.Carry(GroupOperationKind.TransferLeadership, machine: "other1");
            cluster.RunFor(4 * TestCluster.Raft.ElectionTimeoutMaxMs);
            Assert.True(leader.Leads("other1"));
        });
    }

    [Fact]
    public void Commands_wait_while_a_sync_hangs_that_the_majority_needs()
    {
        TestCluster cluster = LedByTheFirst(instances: 1);
        cluster.Nodes[2].Kill();
        TestCall? call = null;

        DuringASync(cluster, cluster.Nodes[1], () =>
        {
            cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);
            call = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunFor(TestCluster.Raft.ElectionTimeoutMaxMs);
        });

        cluster.RunUntil(() => call!.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call!.Status);
    }

    [Fact]
    public void A_removal_waits_while_a_sync_hangs_that_the_rest_would_need()
    {
        TestCluster cluster = LedByTheFirst(instances: 1);
        if (cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName)) is { Name: not "n1" } other)
            other.Carry(GroupOperationKind.TransferLeadership, "n1", SystemMachine.MachineName);
        cluster.RunFor(1000);
        TestNode.Order? removal = null;

        DuringASync(cluster, cluster.Nodes[1], () =>
        {
            cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);
            removal = cluster.Nodes[0].Administer(AdministrationAction.RemoveMember, "n3");
            cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);
            Assert.Null(removal.Outcome);
        });

        MembershipSteps.Done(cluster, removal!);
    }

    private static TestCluster LedByTheFirst(int instances)
    {
        var cluster = new TestCluster(3, machines: [.. Enumerable.Range(0, instances).Select(
            static i => new MachineRegistration(i == 0 ? TestCluster.Machine : $"other{i}", StateMachineDefinition.Of<Tally>()))]);
        cluster.Nodes.ForEach(
            static node => node.Options = node.Options with { Storage = node.Options.Storage with { LowSpaceBytes = 1000 } });
        cluster.Nodes.ForEach(static node => node.Start());
        cluster.RunFor(2000);
        foreach (MachineRegistration machine in cluster.Machines.Where(machine => !cluster.Nodes[0].Leads(machine.Name)))
            cluster.Nodes.Single(node => node.Leads(machine.Name)).Carry(GroupOperationKind.TransferLeadership, "n1", machine.Name);
        cluster.RunFor(10_000); // the instances become quiescent
        return cluster;
    }

    /// <summary>Runs steps of the whole cluster within one sync of a node. Unlike a held actor, that node knows of its stall.</summary>
    internal static void DuringASync(TestCluster cluster, TestNode stalled, Action steps)
    {
        Exception? failure = null;
        stalled.Store.Syncing = () =>
        {
            stalled.Store.Syncing = null;
            stalled.Actors.Hold(static name => name == "storage");
            failure = Record.Exception(steps); // the node would take it for a failed sync
            stalled.Actors.Release();
        };
        cluster.Leader.Command(Tally.Add("a", 1), machine: TestCluster.Machine);
        cluster.RunUntil(() => stalled.Store.Syncing is null);
        Assert.Null(failure);
    }

    private static void Add(TestCluster cluster, int times, string machine = TestCluster.Machine, string key = "a")
    {
        for (int i = 0; i < times; i++)
        {
            TestCall call = cluster.Nodes.Single(node => node.Leads(machine)).Command(Tally.Add(key, 1), machine: machine);
            cluster.RunFor(10);
            cluster.RunUntil(() => call.IsComplete);
            Assert.Equal(ReplyStatus.Ok, call.Status);
        }
    }
}
