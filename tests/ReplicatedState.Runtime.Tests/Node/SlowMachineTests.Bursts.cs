using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// A machine has quick commands and a slow one, and a burst is unlike the commands before it.
public sealed partial class SlowMachineTests
{
    private const int SlowCommandMs = 10;

    [Theory]
    [InlineData(0, 64)]
    [InlineData(1, 50)]
    [InlineData(20, 50)]
    public void A_query_does_not_wait_for_a_burst_of_a_slow_command_after_many_quick_ones(int earlierCalls, int aheadMax)
    {
        TestCluster cluster = WithSlowCommand(3);
        for (int i = 0; i < earlierCalls; i++)
        {
            // The machine is quick again, and the shard applies the slow command together with quick ones.
            RunAll(cluster, Tally.Add("a", 1), 1000);
            Send(cluster, Tally.Add("a", 1), 15);
            RunAll(cluster, Tally.Speak(), 1);
        }

        RunAll(cluster, Tally.Add("a", 1), 2000);

        TestCall[] burst = Send(cluster, Tally.Speak(), 1000);
        Send(cluster, Tally.Add("a", 1), 10_000);
        cluster.StepUntil(() => burst[0].IsComplete);
        TestCall query = cluster.Leader.Query(Tally.TotalOf("a"));
        cluster.StepUntil(() => query.IsComplete);

        Assert.InRange(burst.Count(static call => call.IsComplete), 1, aheadMax + 10);
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    public void A_burst_of_a_quick_command_takes_one_more_sync_only_if_the_command_has_never_run(int earlierCalls, int syncs)
    {
        TestCluster cluster = WithSlowCommand(1);
        RunAll(cluster, Tally.Speak(), 1);
        RunAll(cluster, Tally.Fill(1), 2000);
        RunAll(cluster, Tally.Add("a", 1), earlierCalls);
        long before = cluster.Leader.Store.Syncs;

        RunAll(cluster, Tally.Add("a", 1), 3000);

        Assert.Equal(syncs, cluster.Leader.Store.Syncs - before);
    }

    [Fact]
    public void One_slow_command_among_quick_ones_does_not_make_the_later_ones_wait_for_a_commit()
    {
        TestCluster cluster = WithSlowCommand(1);
        RunAll(cluster, Tally.Speak(), 5);
        RunAll(cluster, Tally.Add("a", 1), 3000);
        cluster.Held.Hold(static name => name == "storage");

        foreach ((byte[] command, int count) in new[] { (Tally.Add("a", 1), 2000), (Tally.Speak(), 1), (Tally.Add("a", 1), 2000) })
        {
            Send(cluster, command, count);
            cluster.RunFor(SlowCommitTests.Raft.TickMs);
        }

        Assert.Equal(4001UL, cluster.Leader.Group()!.LastIndex - cluster.Leader.Group()!.Applied);
    }

    [Fact]
    public void Slow_commands_that_another_leader_has_replaced_take_no_room_when_the_node_leads_again()
    {
        TestCluster cluster = WithSlowCommand(3);
        TestNode leader = cluster.Leader;
        RunAll(cluster, Tally.Add("a", 1), 1);
        cluster.Network.Isolate(leader.Address, cluster.Nodes.Select(static node => node.Address));
        Send(cluster, Tally.Speak(), 100);
        cluster.RunUntil(() => !leader.Leads() && cluster.HasOneLeader);
        cluster.Network.Heal();
        cluster.RunFor(1000);
        Assert.Null(cluster.Leader.Carry(GroupOperationKind.TransferLeadership, leader.Name).Refusal);
        cluster.RunUntil(() => leader.Leads() && cluster.IsSettled);
        cluster.RunFor(100);
        long before = leader.Store.Syncs;

        RunAll(cluster, Tally.Add("a", 1), 100);

        Assert.Equal(1, leader.Store.Syncs - before);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void The_shard_of_a_quick_machine_runs_no_call_of_a_slow_command(int earlierCalls)
    {
        TestCluster cluster = WithSlowCommand(1);
        RunAll(cluster, Tally.Speak(), earlierCalls);
        Run(cluster.Leader, cluster, commands: 1000);
        cluster.RunFor(20_000);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        RunAll(cluster, Tally.Add("a", 1), 1);

        TestCall[] burst = Send(cluster, Tally.Speak(), 30);
        cluster.RunFor(100);

        Assert.DoesNotContain(burst, static call => call.IsComplete);
    }

    [Fact]
    public void The_time_of_a_first_call_which_may_include_its_compilation_counts_only_until_the_second()
    {
        TestCluster cluster = WithSlowCommand(1);
        HookedTally.Hook = _ => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 300_000);
        RunAll(cluster, Tally.Speak(), 1);
        HookedTally.Hook = null;
        RunAll(cluster, Tally.Add("a", 1), 3000);
        RunAll(cluster, Tally.Speak(), 1);
        long before = cluster.Leader.Store.Syncs;

        RunAll(cluster, Tally.Speak(), 1000);

        Assert.Equal(1, cluster.Leader.Store.Syncs - before);
    }

    [Fact]
    public void Repetitions_of_a_slow_command_that_do_not_run_do_not_make_it_seem_quick()
    {
        TestCluster cluster = WithSlowCommand(1);
        RunAll(cluster, Tally.Speak(), 5);
        for (int i = 0; i < 1000; i++)
        {
            var call = new TestCall { Kind = RequestKind.Command, Payload = Payload.Of(Tally.Speak()), IdempotencyKey = new byte[1] };
            cluster.Leader.Running!.Submit(call);
            cluster.StepUntil(() => call.IsComplete);
        }

        TestCall[] burst = Send(cluster, Tally.Speak(), 1000);
        cluster.StepUntil(() => burst[0].IsComplete);

        Assert.InRange(AheadOfQuery(cluster, burst), 20, 55);
    }

    [Fact]
    public void The_entries_that_a_new_leader_inherits_do_not_enlarge_its_backlog_for_the_rest_of_an_overload()
    {
        TestCluster cluster = WithSlowCommand(1);
        RunAll(cluster, Tally.Speak(), 5);
        RunAll(cluster, Tally.Add("a", 1), 3000);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        Send(cluster, Tally.Speak(), 50);
        cluster.RunFor(100);

        // As when a transfer of leadership begins.
        cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Apply.Costs.ForgetBacklog();

        TestCall[] burst = Send(cluster, Tally.Speak(), 1000);
        cluster.RunFor(100);
        cluster.Held.Release();
        cluster.StepUntil(() => burst[20].IsComplete);

        Assert.InRange(AheadOfQuery(cluster, burst), 20, 55);
    }

    /// <summary>The commands that a query has to wait for.</summary>
    private static int AheadOfQuery(TestCluster cluster, TestCall[] commands)
    {
        int before = commands.Count(static call => call.IsComplete);
        TestCall query = cluster.Leader.Query(Tally.TotalOf("a"));
        cluster.StepUntil(() => query.IsComplete);
        return commands.Count(static call => call.IsComplete) - before;
    }

    private static TestCall[] Send(TestCluster cluster, byte[] command, int count)
    {
        TestNode leader = cluster.Leader;
        return [.. Enumerable.Range(0, count).Select(_ => leader.Command(command))];
    }

    private static TestCluster WithSlowCommand(int size)
    {
        TestCluster cluster = TestCluster.Formed(
            size, raft: SlowCommitTests.Raft, machines: [new(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>())]);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "speak" ? SlowCommandMs * 1000 : 0));
        return cluster;
    }

    private static void RunAll(TestCluster cluster, byte[] command, int count)
    {
        TestCall[] calls = Send(cluster, command, count);
        cluster.StepUntil(() => calls is [] or [.., { IsComplete: true }]);
    }
}
