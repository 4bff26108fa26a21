using ReplicatedState.Runtime.Node;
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
        RunAll(cluster, Tally.Speak(), earlierCalls);
        RunAll(cluster, Tally.Add("a", 1), 2000);

        TestCall[] burst = [.. Enumerable.Range(0, 1000).Select(_ => cluster.Leader.Command(Tally.Speak()))];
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

    private static TestCluster WithSlowCommand(int size)
    {
        TestCluster cluster = TestCluster.Formed(
            size, raft: SlowCommitTests.Raft, machines: [new(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>())]);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "speak" ? SlowCommandMs * 1000 : 0));
        return cluster;
    }

    private static void RunAll(TestCluster cluster, byte[] command, int count)
    {
        TestCall[] calls = [.. Enumerable.Range(0, count).Select(_ => cluster.Leader.Command(command))];
        cluster.StepUntil(() => calls is [] or [.., { IsComplete: true }]);
    }
}
