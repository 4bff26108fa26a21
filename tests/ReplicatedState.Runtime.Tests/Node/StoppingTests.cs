using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Stops that overlap, or follow a restart closely. None of them may wait for an election timeout.</summary>
public sealed class StoppingTests
{
    private const int SoonMs = 400;

    private static readonly RaftOptions Raft =
        new() { HeartbeatIntervalMs = 100, ElectionTimeoutMinMs = 1000, ElectionTimeoutMaxMs = 2000 };

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void Nodes_that_all_stop_do_not_pass_leadership_back_and_forth(int delayMs)
    {
        TestCluster cluster = Running(3, instances: 30, delayMs);
        ulong[] before = Terms(cluster);

        cluster.Nodes.ForEach(static node => node.Running!.Stop());
        cluster.RunUntil(() => cluster.Nodes.All(HasStopped), SoonMs);

        Assert.All(Terms(cluster).Zip(before), static terms => Assert.InRange(terms.First, terms.Second, terms.Second + 1));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void When_two_of_five_nodes_stop_together_the_others_lead_all_groups(int delayMs)
    {
        for (int first = 0; first < 5; first++)
        {
            TestCluster cluster = Running(5, instances: 30, delayMs);
            TestNode[] leaving = [cluster.Nodes[first], cluster.Nodes[(first + 1) % 5]];

            Array.ForEach(leaving, static node => node.Running!.Stop());

            cluster.RunUntil(() => leaving.All(HasStopped) && AllAreLed(cluster, cluster.Nodes.Except(leaving)), SoonMs);
        }
    }

    [Fact]
    public void A_shard_that_has_finished_passes_on_a_group_that_it_gets_while_another_shard_has_not()
    {
        TestCluster cluster = Running(3, instances: 1, delayMs: 10, shards: 2);
        TestNode leader = cluster.Leader;
        TestNode leaving = cluster.Nodes.First(node => node != leader);
        leaving.Actors.Hold(static name => name == "shard 0");
        leader.Carry(GroupOperationKind.TransferLeadership, leaving.Name);
        leaving.Running!.Stop();
        cluster.RunUntil(() => leaving.Leads(), SoonMs);

        leaving.Actors.Release();

        cluster.RunUntil(() => HasStopped(leaving) && cluster.Nodes.Except([leaving]).Any(static node => node.Leads()), SoonMs);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_that_stops_passes_over_a_voter_that_is_killed(bool isDuringTransfer)
    {
        for (int follower = 0; follower < 4; follower++)
        {
            TestCluster cluster = Running(5, instances: 1, delayMs: 10);
            TestNode leader = cluster.Leader;
            TestNode killed = cluster.Nodes.Where(node => node != leader).ElementAt(follower);

            leader.Running!.Stop();
            if (isDuringTransfer)
                cluster.RunFor(1);
            killed.Kill();

            cluster.RunUntil(() => HasStopped(leader) && AllAreLed(cluster, cluster.Nodes.Except([leader, killed])), SoonMs);
        }
    }

    [Fact]
    public void A_transfer_to_a_node_that_has_just_gone_is_refused_without_a_pause_of_the_writes()
    {
        TestCluster cluster = Running(3, instances: 1);
        TestNode gone = cluster.Nodes.First(static node => !node.Leads());
        gone.Kill();
        cluster.RunFor(5);

        TestNode.Inspection transfer = cluster.Leader.Carry(GroupOperationKind.TransferLeadership, gone.Name);
        TestCall write = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => write.IsComplete, SoonMs);

        Assert.Equal(($"'{gone.Name}' can't take over: it doesn't answer.", ReplyStatus.Ok), (transfer.Refusal, write.Status));
    }

    [Fact]
    public void Writes_go_on_when_the_target_of_a_transfer_dies()
    {
        TestCluster cluster = Running(3, instances: 1, delayMs: 10);
        TestNode target = cluster.Nodes.First(static node => !node.Leads());
        cluster.Leader.Carry(GroupOperationKind.TransferLeadership, target.Name);
        cluster.RunFor(1);
        TestCall write = cluster.Leader.Command(Tally.Add("a", 1));

        target.Kill();

        cluster.RunUntil(() => write.IsComplete, SoonMs);
        Assert.Equal(ReplyStatus.Ok, write.Status);
    }

    [Fact]
    public void An_ordered_transfer_waits_for_a_node_that_has_reported_its_stop_and_restarts()
    {
        TestCluster cluster = Running(3, instances: 1, shards: 2);
        TestNode leader = cluster.Leader;
        TestNode target = cluster.Nodes.First(node => node != leader);
        target.Actors.Hold(static name => name == "shard 0");
        target.Running!.Stop();
        cluster.RunFor(Raft.HeartbeatIntervalMs);
        TestNode.Inspection early = leader.Carry(GroupOperationKind.TransferLeadership, target.Name);
        cluster.RunFor(1);
        Assert.EndsWith("it is stopping.", early.Refusal, StringComparison.Ordinal);

        TestNode.Order order = leader.Administer(AdministrationAction.TransferLeadership, target.Name, group: TestCluster.Machine);
        cluster.RunFor(1);
        target.Actors.Release();
        cluster.RunUntil(() => HasStopped(target));
        target.Start();
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.Equal((AdministrationStatus.Done, true), (order.Outcome!.Status, target.Leads()));
    }

    [Fact]
    public void A_leader_that_stops_without_a_successor_takes_no_command()
    {
        TestCluster cluster = Running(1, instances: 1);
        TestNode node = cluster.Leader;

        node.Running!.Stop();
        TestCall call = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => HasStopped(node), SoonMs);

        Assert.Equal(ReplyStatus.NodeStopped, call.Status);
    }

    [Fact]
    public void With_leases_a_node_takes_over_right_after_its_restart()
    {
        TestCluster cluster = Running(3, instances: 30, raft: Raft with { LeasePromiseMs = Raft.ElectionTimeoutMinMs });
        TestNode leader = cluster.Leader;
        TestNode restarted = cluster.Nodes.First(node => node != leader);
        restarted.Running!.Stop();
        cluster.RunUntil(() => HasStopped(restarted));
        restarted.Start();
        cluster.RunUntil(() => AllHaveCaughtUp(cluster), SoonMs);

        leader.Running!.Stop();

        cluster.RunUntil(() => HasStopped(leader) && AllAreLed(cluster, cluster.Nodes.Except([leader])), SoonMs);
    }

    private static bool HasStopped(TestNode node) => node.Running!.LastStatus.State == NodeState.Stopped;

    private static ulong[] Terms(TestCluster cluster) =>
        [.. cluster.Machines.Select(machine => cluster.Nodes.Max(node => node.Group(machine.Name)!.Term))];

    private static bool AllAreLed(TestCluster cluster, IEnumerable<TestNode> by) =>
        by.Sum(static node => node.Running!.LastStatus.Groups.Count(static group => group.Role == RaftRole.Leader))
        == cluster.Machines.Count + 1;

    private static bool AllHaveCaughtUp(TestCluster cluster) => cluster.Nodes.All(node =>
        node.Running!.Status.Groups.Count(static group => group is { HasCaughtUp: true, Leader.IsNone: false }) > cluster.Machines.Count);

    private static TestCluster Running(int nodes, int instances, int delayMs = 0, RaftOptions? raft = null, int shards = 1)
    {
        MachineRegistration tally = ShapedTally<SevenMembers>.Machines[0];
        MachineRegistration[] machines = [tally, .. Enumerable.Range(1, instances - 1).Select(i => tally with { Name = $"m{i}" })];
        var cluster = new TestCluster(nodes, raft: raft ?? Raft, machines: machines);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Shards = shards };
            node.Start();
        }

        if (delayMs > 0)
            cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = delayMs * 1000;
        cluster.RunUntil(() => AllHaveCaughtUp(cluster));
        cluster.RunFor(2000);
        return cluster;
    }
}
