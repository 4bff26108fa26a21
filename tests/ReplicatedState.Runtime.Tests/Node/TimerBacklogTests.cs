using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>An entry fires at most 256 timers. In an idle group, the leader proposes the entries for the rest.</summary>
public sealed class TimerBacklogTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_backlog_waits_only_for_commits_and_takes_no_more_entries_than_it_needs(int nodes)
    {
        const int Entries = 100;
        TestCluster cluster = TestCluster.Formed(nodes);
        cluster.Network.DelayUsMin = cluster.Network.DelayUsMax = 50;
        TestCall set = cluster.Leader.Command(Tally.Schedule(afterMs: 501, Tally.Add("a", 1), times: Entries * 256));
        cluster.RunUntil(() => set.IsComplete);
        cluster.RunFor(500);
        Assert.Equal(Entries * 256, cluster.Leader.Group()!.Timers);
        ulong last = cluster.Leader.Group()!.LastIndex;

        cluster.RunFor(Entries / 5 * TestCluster.Raft.TickMs);

        Assert.Equal((0, last + Entries), (cluster.Leader.Group()!.Timers, cluster.Leader.Group()!.LastIndex));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_timer_that_sets_the_next_without_a_delay_gets_one_entry_a_tick()
    {
        TestCluster cluster = TestCluster.Formed(1);
        byte[] chain = Enumerable.Range(0, 50).Aggregate(Tally.Add("a", 1), static (next, _) => Tally.Schedule(afterMs: 0, next));
        ulong last = cluster.Leader.Group()!.LastIndex;

        cluster.Leader.Command(chain);
        cluster.RunFor(10 * TestCluster.Raft.TickMs);

        Assert.InRange(cluster.Leader.Group()!.LastIndex - last, 5UL, 12UL);
    }
}
