using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// Under an overload, most callers cancel long before their deadlines.
public sealed partial class SlowMachineTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_machine_works_for_callers_that_still_wait(bool areQueries)
    {
        (TestCluster cluster, List<TestCall> calls) = Flooded(areQueries, isPatient: static _ => false);

        Assert.InRange(calls.Count(static call => call is { IsComplete: true, IsCancelled: false }), 4500, 5025);
        Assert.Equal(1, cluster.Leader.Log.Count("is overloaded."));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Patient_callers_are_not_starved_by_newer_calls(bool areQueries)
    {
        (_, List<TestCall> calls) = Flooded(areQueries, isPatient: static ms => ms % 50 == 0);

        TestCall[] patient = [.. calls.Where(static (_, at) => at / 4 % 50 == 0 && at / 4 < 4500)];
        Assert.All(patient, static call => Assert.Equal((true, ReplyStatus.Ok), (call.IsComplete, call.Status)));
        Assert.InRange(calls.Count(static call => call is { IsComplete: true, IsCancelled: false }), 4500, 5025);
    }

    [Fact]
    public void One_late_cancellation_is_soon_forgotten()
    {
        var patience = new CallerPatience();
        patience.OnCancelled(new TestCall { ArrivedUs = 0 }, nowUs: 8_000_000);
        for (long nowUs = 8_000_000; nowUs <= 10_000_000; nowUs += 100_000)
            patience.OnCancelled(new TestCall { ArrivedUs = nowUs - 200_000 }, nowUs);

        Assert.True(patience.IsPatient(new TestCall { ArrivedUs = 9_700_000 }, nowUs: 10_000_000));
        Assert.False(patience.IsPatient(new TestCall { ArrivedUs = 9_800_000 }, nowUs: 10_000_000));
    }

    [Fact]
    public void One_cancellation_does_not_reverse_a_burst()
    {
        TestCluster cluster = SlowCluster(1);
        TestCall[] calls = Burst(cluster, 1000);
        cluster.StepUntil(() => calls[200].IsComplete);

        cluster.Leader.Command(Tally.Add("c", 1)).IsCancelled = true;
        cluster.StepUntil(() => calls.All(static call => call.IsComplete));

        Assert.Equal(Enumerable.Range(1, 1000), calls.Select(static call => (int)call.Number));
    }

    /// <summary>Sends four calls of 1 ms in each millisecond, for 5 s. Impatient callers cancel them after 200 ms.</summary>
    private static (TestCluster Cluster, List<TestCall> Calls) Flooded(bool areQueries, Func<int, bool> isPatient)
    {
        const int PatienceMs = 200;
        TestCluster cluster = SlowCluster(1);
        HookedTally.Hook = call => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (call == "write" ? 0 : 1000));
        TestNode leader = cluster.Leader;
        List<TestCall> calls = [];
        long beganMs = NowMs(cluster);
        for (int ms = 0; ms < 5000; ms++)
        {
            for (int i = 0; i < 4; i++)
                calls.Add(areQueries ? leader.Query(Tally.TotalOf("b")) : leader.Command(Tally.Add("b", 1)));
            if (ms >= PatienceMs && !isPatient(ms - PatienceMs))
                calls.GetRange(4 * (ms - PatienceMs), 4).ForEach(static call => call.IsCancelled = !call.IsComplete);
            cluster.StepUntil(() => NowMs(cluster) > beganMs + ms);
        }

        return (cluster, calls);
    }
}
