using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Machines whose calls take time, virtual or real.</summary>
public sealed partial class SlowMachineTests : IDisposable
{
    private const string Other = "other";
    private const int ApplyCallsOfProbation = Groups.ApplyPace.ProbationCalls;

    public void Dispose() => HookedTally.Hook = null;

    [Fact]
    public void A_machine_moves_to_a_worker_while_its_commands_are_slow()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, ApplyCallsOfProbation);
        long atRest = node.Group()!.ApplyHandOvers;
        Run(node, cluster, 100);
        Assert.Equal(atRest, node.Group()!.ApplyHandOvers);

        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? 750 : 0));
        Run(node, cluster, 4); // uses up the credit of the quick commands
        Assert.Equal(atRest, node.Group()!.ApplyHandOvers);
        Run(node, cluster, 20);
        long slow = node.Group()!.ApplyHandOvers;
        Assert.InRange(slow - atRest, 14, 20);

        HookedTally.Hook = null;
        Run(node, cluster, ApplyCallsOfProbation);
        cluster.RunFor(3000);
        long back = node.Group()!.ApplyHandOvers;
        Run(node, cluster, 100);
        Assert.Equal(back, node.Group()!.ApplyHandOvers);
        cluster.AssertAllCallsEnded();
    }

    [Theory]
    [InlineData(RequestKind.Command)]
    [InlineData(RequestKind.Query)]
    public void A_machine_stays_on_the_shard_although_the_delivery_of_each_reply_loses_the_core(RequestKind kind)
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Call(ApplyCallsOfProbation + 1);
        long atRest = node.Group()!.ApplyHandOvers;

        Call(100);

        Assert.Equal(atRest, node.Group()!.ApplyHandOvers);

        void Call(int times)
        {
            for (int i = 0; i < times; i++)
            {
                TestCall call = kind == RequestKind.Command
                    ? node.Command(Tally.Add("a", 1), machine: TestCluster.Machine)
                    : node.Query(Tally.TotalOf("a"), machine: TestCluster.Machine);
                call.OnReply = () => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + 1500);
                cluster.RunUntil(() => call.IsComplete);
                Assert.Equal(ReplyStatus.Ok, call.Status);
            }

            cluster.RunFor(100);
        }
    }

    [Fact]
    public void Entries_committed_after_a_slow_command_go_to_the_worker_at_once()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, ApplyCallsOfProbation);
        long before = node.Group()!.ApplyHandOvers;
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? 30 : 0));
        TestCall[] calls = [.. Enumerable.Range(0, 60).Select(_ => node.Command(Tally.Add("b", 1), machine: TestCluster.Machine))];
        cluster.RunUntil(() => calls.All(call => call.IsComplete));
        Assert.Equal(Enumerable.Range(1, 60).Select(i => (long)i), calls.Select(call => call.Number));
        cluster.RunFor(100);
        Assert.InRange(node.Group()!.ApplyHandOvers - before, 1, 3);
    }

    [Fact]
    public void Slow_queries_move_the_machine_to_a_worker_too()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, ApplyCallsOfProbation);
        long before = node.Group()!.ApplyHandOvers;
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "query" ? 150 : 0));
        TestCall[] queries = [.. Enumerable.Range(0, 50).Select(_ => node.Query(Tally.TotalOf("a"), machine: TestCluster.Machine))];
        cluster.RunUntil(() => queries.All(call => call.IsComplete));
        Assert.All(queries, query => Assert.Equal(ApplyCallsOfProbation, query.Number));
        cluster.RunFor(100);
        Assert.Equal(before + 1, node.Group()!.ApplyHandOvers);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_snapshot_is_taken_when_the_replay_of_a_small_log_would_take_half_a_minute()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? 30_000 : 0));
        Run(node, cluster, 990);
        Assert.Equal(0UL, node.Group()!.SnapshotIndex);

        Run(node, cluster, 990);

        Assert.InRange(node.Group()!.SnapshotIndex, 1000UL, 1020UL);
    }

    [Fact]
    public void A_stopped_follower_loses_entries_that_are_smaller_than_the_state_but_slow_to_replay()
    {
        TestCluster cluster = SlowCluster(3, StoppedFollower.Raft with { SnapshotReplayMs = 1 }, commandMs: 0);
        var stopped = new StoppedFollower(cluster);
        ulong stoppedAt = stopped.Leader.Group()!.Applied;
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? 5000 : 0));
        stopped.WritePastSnapshot();
        stopped.WritePastSnapshot();

        Assert.InRange(stopped.Leader.Group()!.SnapshotIndex - stoppedAt, 25UL, 80UL);
        Assert.True(stopped.NeedsSnapshot());
    }

    [Fact]
    public void The_status_says_which_snapshot_a_restarted_node_is_reading()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, 10);
        node.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
        ulong index = node.Group()!.SnapshotIndex;
        node.Kill();
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        node.Start();
        cluster.RunFor(1000);
        Assert.Equal(index, node.Group()!.ReadsSnapshotAt);

        cluster.Held.Release();
        cluster.RunFor(1000);
        Assert.Null(node.Group()!.ReadsSnapshotAt);
    }

    [Fact]
    public void The_status_says_how_long_a_snapshot_paused_the_machine()
    {
        TestCluster cluster = OneNode();
        TestNode node = cluster.Leader;
        Run(node, cluster, 10);
        Assert.Equal(0, node.Group()!.CapturePauseUs);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "write" ? 12_345 : 0));
        node.Carry(GroupOperationKind.Snapshot);
        cluster.RunUntil(() => node.Group()!.SnapshotIndex > 0);
        Assert.Equal(12_345, node.Group()!.CapturePauseUs);
    }

    private static void Run(TestNode node, TestCluster cluster, int commands)
    {
        for (int i = 0; i < commands; i++)
        {
            TestCall call = node.Command(Tally.Add("a", 1), machine: TestCluster.Machine);
            cluster.RunUntil(() => call.IsComplete);
            Assert.Equal(ReplyStatus.Ok, call.Status);
        }

        cluster.RunFor(100); // until the next status is published
    }

    private static TestCluster OneNode(AdvancedOptions? advanced = null)
    {
        var cluster = new TestCluster(1);
        cluster.Nodes[0].Options = cluster.Nodes[0].Options with { Advanced = advanced ?? cluster.Nodes[0].Options.Advanced };
        cluster.Nodes[0].Machines = [new MachineRegistration(TestCluster.Machine, StateMachineDefinition.Of<HookedTally>())];
        cluster.Nodes[0].Start();
        cluster.RunUntil(() => cluster.IsSettled);
        return cluster;
    }
}
