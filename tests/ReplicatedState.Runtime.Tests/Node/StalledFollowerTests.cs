using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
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
        var cluster = new TestCluster(3, machines: [.. Enumerable.Range(0, 4).Select(
            static i => new MachineRegistration(i == 0 ? TestCluster.Machine : $"other{i}", StateMachineDefinition.Of<Tally>()))]);
        TestNode stalled = cluster.Nodes[0];
        stalled.Options = stalled.Options with { Advanced = new AdvancedOptions { MemoryBytesMax = limit } };
        cluster.Nodes.ForEach(static node => node.Start());
        cluster.RunFor(2000);
        foreach (MachineRegistration machine in cluster.Machines.Where(machine => stalled.Leads(machine.Name)))
            stalled.Carry(GroupOperationKind.TransferLeadership, cluster.Nodes[1].Name, machine.Name);
        cluster.RunFor(1000);
        long bytes = 0;

        // The cluster runs within one sync of the follower.
        stalled.Store.Syncing = () =>
        {
            stalled.Store.Syncing = null;
            stalled.Actors.Hold(static name => name == "storage");
            foreach (MachineRegistration machine in cluster.Machines)
                Add(cluster, times: 40, machine.Name, key: new string('x', 200_000));
            bytes = stalled.Running!.RunningParts.Memory.Bytes;
        };
        cluster.Leader.Command(Tally.Add("a", 1), machine: TestCluster.Machine);
        cluster.RunUntil(() => bytes > 0);

        Assert.InRange(bytes, limit / 2, limit);
        stalled.Actors.Release();
        cluster.RunUntil(() => cluster.Machines.All(
            machine => cluster.Nodes.Select(node => node.Group(machine.Name)!.Applied).Distinct().Count() == 1));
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
