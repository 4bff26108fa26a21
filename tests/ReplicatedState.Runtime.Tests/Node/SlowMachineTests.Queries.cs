using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// More queries arrive than the machine can answer. They share its time with the commands.
public sealed partial class SlowMachineTests
{
    [Theory]
    [InlineData(ConsistencyLevel.Linearizable, true)]
    [InlineData(ConsistencyLevel.Linearizable, false)]
    [InlineData(ConsistencyLevel.Lease, true)]
    [InlineData(ConsistencyLevel.Lease, false)]
    public void A_command_does_not_wait_for_slow_queries_that_arrived_at_once(ConsistencyLevel level, bool wasQuick)
    {
        TestCluster cluster = SlowCluster(1, TestCluster.Raft with { LeasePromiseMs = 100 }, commandMs: wasQuick ? 0 : CommandMs);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "query" ? 1000 : 0));
        ReadConsistency consistency = level == ConsistencyLevel.Lease ? ReadConsistency.Lease : ReadConsistency.Linearizable;
        TestCall[] queries = [.. Enumerable.Range(0, 2000).Select(_ => cluster.Leader.Query(Tally.TotalOf("b"), consistency))];
        cluster.StepUntil(() => queries[^1].IsComplete || queries.Count(static query => query.IsComplete) > 100);

        TestCall command = cluster.Leader.Command(Tally.Add("b", 1));
        cluster.StepUntil(() => command.IsComplete);
        Assert.InRange(queries.Count(static query => query.IsComplete), 100, 400);

        cluster.StepUntil(() => queries.All(static query => query is { IsComplete: true, Status: ReplyStatus.Ok }));
    }

    [Fact]
    public void Slow_queries_of_sessions_are_all_answered_and_none_before_its_index()
    {
        TestCluster cluster = SlowCluster(1);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "query" ? 5000 : 1000));
        TestCall first = Burst(cluster, 40)[0];
        uint group = cluster.Leader.Group()!.Group.Value;
        (TestCall Query, ulong Seen)[] queries = [.. Enumerable.Range(0, 200)
            .Select(i => first.Index + 20 + (ulong)(i % 4 * 5))
            .Select(seen => (cluster.Leader.Query(Tally.TotalOf("b"), ReadConsistency.AtLeast(new SessionToken(group, 0, seen))), seen))];

        cluster.StepUntil(() => queries.All(static each => each.Query.IsComplete));

        Assert.All(queries, static each => Assert.Equal((ReplyStatus.Ok, true), (each.Query.Status, each.Query.Index >= each.Seen)));
    }

    [Fact]
    public void Slow_queries_do_not_shrink_the_batches_of_quick_commands()
    {
        TestCluster cluster = SlowCluster(1);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "query" ? 60_000 : 0));
        TestCall[] calls = Burst(cluster, 5000);
        List<TestCall> queries = [];

        cluster.StepUntil(() =>
        {
            if (queries.Count(static query => !query.IsComplete) < 2)
                queries.Add(cluster.Leader.Query(Tally.TotalOf("b"), ReadConsistency.Local));
            return calls[^1].IsComplete;
        });

        Assert.InRange(queries.Count, 2, 5000 / BacklogMax);
    }

    [Fact]
    public void Commands_do_not_wait_for_a_flood_of_slow_queries()
    {
        TestCluster cluster = SlowCluster(1);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "query" ? 5000 : 0));
        TotalOfB(cluster);
        List<TestCall> queries = QueriesOfManyTurns(cluster);

        TestCall command = cluster.Leader.Command(Tally.Add("b", 1));
        cluster.StepUntil(() => command.IsComplete);
        Assert.InRange(queries.Count(static query => query.IsComplete), 1, 30);

        cluster.StepUntil(() => queries.TrueForAll(static query => query is { IsComplete: true, Status: ReplyStatus.Ok }));
    }

    [Fact]
    public void Queries_get_as_much_time_as_the_very_slow_commands_between_them()
    {
        TestCluster cluster = SlowCluster(1);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "apply" ? 200_000 : 5000));
        Run(cluster.Leader, cluster, commands: 600);
        TotalOfB(cluster);
        TestCall[] commands = Burst(cluster, 100);
        List<TestCall> queries = QueriesOfManyTurns(cluster);

        cluster.StepUntil(() => queries.TrueForAll(static query => query.IsComplete));

        Assert.InRange(commands.Count(static command => command.IsComplete), 4, 20);
    }

    /// <summary>Sends 500 queries, while the worker is held.</summary>
    private static List<TestCall> QueriesOfManyTurns(TestCluster cluster)
    {
        List<TestCall> queries = [];
        cluster.Leader.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        for (; queries.Count < 500; cluster.RunFor(1))
            queries.Add(cluster.Leader.Query(Tally.TotalOf("b"), ReadConsistency.Local));
        cluster.Leader.Actors.Release();
        return queries;
    }
}
