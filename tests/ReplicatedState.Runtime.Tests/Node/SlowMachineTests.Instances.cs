using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// Several slow instances are overloaded at once. Virtual time has one core, which they share.
public sealed partial class SlowMachineTests
{
    [Theory]
    [InlineData(8)]
    [InlineData(40)]
    public void Instances_that_share_a_core_limit_their_logs_by_their_shares_of_it(int instances)
    {
        TestCluster cluster = SlowInstances(instances);

        List<TestCall> calls = FloodAll(cluster);

        Assert.InRange(BacklogOfAll(cluster), 100, 700);
        Assert.InRange(calls.Count(static call => call is { IsComplete: true, Status: ReplyStatus.Ok }), 9000, 10_050);
    }

    [Fact]
    public void A_burst_to_all_instances_at_once_fills_their_logs_only_with_their_shares_of_the_cores()
    {
        TestCluster cluster = SlowInstances(40);
        StepFor(cluster, 1000);
        cluster.Held.Hold(static name => name == "storage");

        foreach (MachineRegistration machine in cluster.Machines)
        {
            for (int i = 0; i < 400; i++)
                cluster.Leader.Command(Tally.Add("b", 1), machine: machine.Name);
        }

        StepFor(cluster, 100);

        // The nth instance gets an nth of half a second.
        Assert.InRange(BacklogOfAll(cluster), 1000, 2200);
    }

    [Theory]
    [InlineData(1, false, 250)]
    [InlineData(3, false, 125)]
    [InlineData(3, true, 500)]
    public void Instances_with_very_slow_commands_leave_another_one_its_share_of_the_cores(int slow, bool areRetired, int share)
    {
        TestCluster cluster = SlowInstances(1 + slow);
        string[] others = [.. cluster.Machines.Skip(1).Select(static machine => machine.Name)];
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "speak" ? 400_000 : 0));
        foreach (TestCall first in others.Select(other => cluster.Leader.Command(Tally.Speak(), machine: other)))
            cluster.StepUntil(() => first.IsComplete);
        StepFor(cluster, 1000);
        cluster.Held.Hold(static name => name == "storage");
        foreach (string other in others.SelectMany(static other => Enumerable.Repeat(other, 10)))
            cluster.Leader.Command(Tally.Speak(), machine: other);
        StepFor(cluster, 100);
        GroupDirectory groups = cluster.Leader.Running!.RunningParts.Groups;
        foreach (GroupReplica retired in others.Where(_ => areRetired).Select(other => groups.Find(other)!))
            retired.Shard.Post(ShardMail.EndGroup(retired));

        for (int i = 0; i < 1000; i++)
            cluster.Leader.Command(Tally.Add("b", 1), machine: TestCluster.Machine);
        StepFor(cluster, 100);

        Assert.InRange(1000 - cluster.Leader.Group()!.QueuedCommands, share - 5, share + 5);
    }

    [Fact]
    public void Instances_notice_within_a_few_calls_that_their_command_has_become_slow()
    {
        TestCluster cluster = SlowInstances(40, earlierCommandMs: 0);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? SlowCommandMs * 1000 : 0));

        FloodAll(cluster, commandMs: SlowCommandMs, seconds: 3);

        Assert.InRange(BacklogOfAll(cluster), 40, 5 * 40);
    }

    [Fact]
    public void A_pause_of_the_disk_does_not_let_the_queues_of_all_instances_into_their_logs()
    {
        TestCluster cluster = SlowInstances(40);
        FloodAll(cluster);

        cluster.Held.Hold(static name => name == "storage");
        StepFor(cluster, 1500);

        Assert.InRange(BacklogOfAll(cluster), 100, 700);
    }

    [Fact]
    public void After_the_overload_a_single_instance_takes_a_burst_into_its_log_at_once()
    {
        TestCluster cluster = SlowInstances(40);
        List<TestCall> flood = FloodAll(cluster);
        cluster.StepUntil(() => flood.TrueForAll(static call => call.IsComplete));
        StepFor(cluster, 1000);

        TestCall[] burst =
            [.. Enumerable.Range(0, 400).Select(_ => cluster.Leader.Command(Tally.Add("b", 1), machine: TestCluster.Machine))];
        cluster.StepUntil(() => burst[0].IsComplete);

        Assert.Equal(0, cluster.Leader.Running!.RunningParts.Admission.QueuedBytes);
    }

    private static long BacklogOfAll(TestCluster cluster) =>
        cluster.Leader.Running!.Status.Groups.Sum(static group => (long)(group.LastIndex - group.Applied));

    private static void StepFor(TestCluster cluster, int ms)
    {
        long untilMs = NowMs(cluster) + ms;
        cluster.StepUntil(() => NowMs(cluster) >= untilMs);
    }

    /// <summary>Each instance has learnt the cost of its commands while it had the core to itself.</summary>
    private static TestCluster SlowInstances(int instances, int earlierCommandMs = CommandMs)
    {
        TestCluster cluster = TestCluster.Formed(1, raft: SlowCommitTests.Raft, machines: [.. Enumerable.Range(0, instances).Select(
            static i => new MachineRegistration(i == 0 ? TestCluster.Machine : $"other{i}", StateMachineDefinition.Of<HookedTally>()))]);
        TestNode leader = cluster.Leader;
        cluster.RunUntil(() => cluster.Machines.All(machine => leader.Leads(machine.Name)));
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? earlierCommandMs * 1000 : 0));
        foreach (MachineRegistration machine in cluster.Machines)
        {
            TestCall[] alone = [.. Enumerable.Range(0, 300).Select(_ => leader.Command(Tally.Add("a", 1), machine: machine.Name))];
            cluster.StepUntil(() => alone[^1].IsComplete);
        }

        return cluster;
    }

    /// <summary>Sends three times what the core applies.</summary>
    private static List<TestCall> FloodAll(TestCluster cluster, int commandMs = CommandMs, int seconds = 10)
    {
        (TestNode leader, List<TestCall> calls) = (cluster.Leader, []);
        for (long beganMs = NowMs(cluster); NowMs(cluster) - beganMs < seconds * 1000; StepFor(cluster, 5))
        {
            long deadlineMs = leader.Running!.RunningParts.Node.Clock.MonotonicMs + 3000;
            for (int at = calls.Count; at < 3 * (NowMs(cluster) - beganMs) / commandMs; at++)
                calls.Add(leader.Command(Tally.Add("b", 1), deadlineMs, machine: cluster.Machines[at % cluster.Machines.Count].Name));
        }

        return calls;
    }
}
