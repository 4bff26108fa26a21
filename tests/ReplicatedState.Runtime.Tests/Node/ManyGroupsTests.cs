using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>What must not grow with the number of machine instances.</summary>
public sealed class ManyGroupsTests
{
    private const int Instances = 120;

    [Fact]
    public void All_groups_start_with_few_threads_which_end_when_idle()
    {
        var cluster = new TestCluster(1, machines: Machines(Instances));
        TestNode node = cluster.Nodes[0];
        int most = 0;
        node.Start();

        cluster.RunUntil(() => (most = Math.Max(most, node.Actors.Workers)) > 0 && AllHaveApplied(cluster));

        Assert.InRange(most, 2, ApplyWorkers.PromptMax + 1);
        cluster.RunUntil(() => node.Actors.Workers == 0);
    }

    [Fact]
    public void Machines_that_hang_on_all_workers_do_not_hold_up_another()
    {
        TestCluster cluster = Running(1, ApplyWorkers.PromptMax + 4);
        TestNode node = cluster.Nodes[0];
        string last = cluster.Machines[^1].Name;
        string free = $"apply {node.Group(last)!.Group}";
        node.Actors.Hold(name => name.StartsWith("apply", StringComparison.Ordinal) && name != free);

        TestCall[] calls = [.. cluster.Machines.Select(machine => node.Command(Tally.Add("a", 1), machine: machine.Name))];
        cluster.RunUntil(() => calls[^1].IsComplete, withinMs: 500);

        Assert.Equal(ReplyStatus.Ok, calls[^1].Status);
        Assert.DoesNotContain(calls[..^1], static call => call.IsComplete);
        node.Actors.Release();
        cluster.RunUntil(() => calls.All(static call => call.Status == ReplyStatus.Ok && call.IsComplete), withinMs: 500);
    }

    [Fact]
    public void Long_calls_of_many_machines_add_workers_ever_more_slowly()
    {
        TestCluster cluster = Running(1, Instances);
        TestNode node = cluster.Nodes[0];
        node.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        foreach (MachineRegistration machine in cluster.Machines)
            node.Command(Tally.Add("a", 1), machine: machine.Name);

        cluster.RunFor(200 * TestCluster.Raft.TickMs);

        Assert.InRange(node.Actors.Workers - ApplyWorkers.PromptMax, 18, 20);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stop_ends_all_workers_and_the_calls_that_wait_for_one(bool isRetired)
    {
        TestCluster cluster = Running(1, 2 * ApplyWorkers.PromptMax);
        TestNode node = cluster.Nodes[0];
        node.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        foreach (MachineRegistration machine in cluster.Machines)
            node.Query(Tally.TotalOf("a"), machine: machine.Name);
        cluster.RunFor(5);
        GroupReplica last = node.Running!.RunningParts.Groups.All[^1];
        if (isRetired)
            last.Shard.Post(ShardMail.EndGroup(last));
        cluster.Scheduler.RunUntilIdle();

        node.Kill();

        cluster.AssertAllCallsEnded();
        Assert.Equal(0, node.Actors.Workers);
    }

    [Fact]
    public void A_machine_is_announced_once_and_its_groups_share_the_saves_of_its_encoding()
    {
        var cluster = new TestCluster(3, machines: Machines(Instances));
        int saves = 0;
        cluster.Nodes[0].OnOpeningFile = path => saves += path.Contains("encodings", StringComparison.Ordinal) ? 1 : 0;
        cluster.Nodes.ForEach(static node => node.Start());

        cluster.RunUntil(() => AllHaveApplied(cluster));

        Assert.All(cluster.Nodes[0].Running!.Status.Members, static member => Assert.Single(member.Machines));
        Assert.InRange(saves, 1, Instances / 2);
    }

    [Fact]
    public void In_rolling_restarts_each_node_divides_its_groups_among_the_others()
    {
        TestCluster cluster = Running(3, Instances);
        foreach (TestNode leaving in cluster.Nodes.Concat(cluster.Nodes))
        {
            cluster.RunFor(500);
            string[] led = [.. cluster.Machines.Select(static machine => machine.Name).Where(leaving.Leads)];
            bool hasStopped = false;

            leaving.Running!.Stop(() => hasStopped = true);
            cluster.RunUntil(() => hasStopped);

            Assert.All(cluster.Nodes.Except([leaving]), node => Assert.InRange(led.Count(node.Leads), led.Length / 4, led.Length));
            leaving.Start();
            cluster.RunUntil(() => AllHaveApplied(cluster));
        }
    }

    [Fact]
    public void A_call_that_found_its_group_just_before_the_groups_end_ends_without_a_tick()
    {
        TestCluster cluster = Running(1, 2);
        TestNode node = cluster.Nodes[0];
        GroupReplica group = node.Running!.RunningParts.Groups.Find("m1")!;
        node.Actors.Hold(static name => name == "storage");
        node.Command(Tally.Add("a", 1), machine: "m1");
        cluster.Scheduler.RunUntilIdle();
        group.Shard.Post(ShardMail.EndGroup(group));
        cluster.Scheduler.RunUntilIdle();

        var late = new TestCall { Kind = Requests.RequestKind.Command, Payload = Payload.Of(Tally.Add("a", 1)) };
        Assert.True(group.Parts.Completions.TryAdmit(late) && group.Shard.TryPost(group, late));
        cluster.Scheduler.RunUntilIdle();

        Assert.Equal((1, ReplyStatus.NodeStopped), (late.Completions, late.Status));
    }

    [Fact]
    public void An_ordered_snapshot_is_reported_without_waiting_for_a_timer()
    {
        TestCluster cluster = Running(1, 2);

        TestNode.Order order = cluster.Nodes[0].Administer(AdministrationAction.TakeSnapshot, group: "m1");
        cluster.Scheduler.RunUntilIdle();

        Assert.Equal(AdministrationStatus.Done, order.Outcome?.Status);
    }

    [Fact]
    public void Groups_take_their_snapshots_one_after_another_without_waiting_for_a_timer()
    {
        TestCluster cluster = Running(1, 10);

        TestNode.Order[] orders =
            [.. cluster.Machines.Select(machine => cluster.Nodes[0].Administer(AdministrationAction.TakeSnapshot, group: machine.Name))];
        cluster.Scheduler.RunUntilIdle();

        Assert.All(orders, static order => Assert.Equal(AdministrationStatus.Done, order.Outcome?.Status));
    }

    private static MachineRegistration[] Machines(int count) =>
        [.. Enumerable.Range(0, count).Select(static i => ShapedTally<SevenMembers>.Machines[0] with { Name = $"m{i}" })];

    private static TestCluster Running(int nodes, int instances)
    {
        var cluster = new TestCluster(nodes, machines: Machines(instances));
        cluster.Nodes.ForEach(static node => node.Start());
        cluster.RunUntil(() => AllHaveApplied(cluster));
        return cluster;
    }

    /// <summary>The second entry is that of the first leader.</summary>
    private static bool AllHaveApplied(TestCluster cluster) => cluster.Nodes.All(node =>
        node.Running!.LastStatus.Groups.Count(static group => group.Applied >= 2) == cluster.Machines.Count + 1);
}
