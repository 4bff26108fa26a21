using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

// A call of the machine does not return.
public sealed partial class SlowMachineTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_whose_machine_hangs_transfers_its_leadership_once(bool hangsEverywhere)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode first = cluster.Leader;
        ulong term = first.Group()!.Term;
        (hangsEverywhere ? cluster.Held : first.Actors).Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        first.Command(Tally.Add("a", 1));

        cluster.RunFor(45_000);

        Assert.NotEqual(first, cluster.Leader);
        Assert.Equal(term + 1, cluster.Leader.Group()!.Term);
    }

    [Fact]
    public void A_follower_whose_machine_hangs_does_not_keep_leadership_that_it_wins()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode hung = cluster.Nodes.First(static node => !node.Leads());
        hung.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunFor(45_000);
        cluster.Leader.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.Succession
            .TransferTo(hung.Running!.Status.Identity!.RaftId, "it would have won an election");
        cluster.RunUntil(() => hung.Leads());
        ulong term = hung.Group()!.Term;

        cluster.RunFor(20_000);

        Assert.Equal((false, term + 1), (hung.Leads(), cluster.Leader.Group()!.Term));
    }

    [Fact]
    public void A_preferred_voter_gets_leadership_back_only_when_its_machine_no_longer_hangs()
    {
        var cluster = new TestCluster(3);
        TestNode preferred = cluster.Nodes[1];
        preferred.Options = preferred.Options with { Raft = TestCluster.Raft with { Priority = 5 } };
        cluster.Nodes.ForEach(static node => node.Start());
        cluster.RunUntil(() => cluster.IsSettled && preferred.Leads() && preferred.Group()!.Applied == preferred.Group()!.LastIndex);
        ulong term = preferred.Group()!.Term;
        preferred.Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        preferred.Command(Tally.Add("a", 1));

        cluster.RunFor(60_000);
        Assert.Equal((false, term + 1), (preferred.Leads(), preferred.Group()!.Term));

        int explained = cluster.Nodes.Sum(static node => node.Log.Count("which ranks higher"));
        preferred.Actors.Release();
        cluster.RunUntil(() => preferred.Leads());
        Assert.Equal(explained + 1, cluster.Nodes.Sum(static node => node.Log.Count("which ranks higher")));
        Assert.Equal((1, 1), (preferred.Log.Count("transfers leadership"), preferred.Log.Count("because its machine hangs")));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_leader_that_stops_hands_over_to_the_follower_that_keeps_up_with_applying(int lagging)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        followers[lagging].Actors.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(500);

        leader.Running!.Stop();
        cluster.RunUntil(() => followers.Any(static node => node.Leads()));

        Assert.True(followers[1 - lagging].Leads());
        Assert.NotEqual(0, leader.Log.Count($"transfers leadership to '{followers[1 - lagging].Name}', because it stops."));
    }

    [Fact]
    public void Queries_that_were_cancelled_or_have_expired_while_the_machine_was_busy_are_not_run()
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        long[] deadlines = [long.MaxValue, cluster.Clock.MonotonicMs + 100, long.MaxValue];
        TestCall[] queries = [.. deadlines.Select(deadline => cluster.Leader.Query(Tally.TotalOf("a"), deadlineMs: deadline))];
        cluster.RunFor(200);
        queries[0].IsCancelled = true;

        cluster.Held.Release();
        cluster.RunFor(100);

        Assert.Equal([ReplyStatus.DeadlineExceeded, ReplyStatus.DeadlineExceeded, ReplyStatus.Ok], queries.Select(query => query.Status));
    }

    [Fact]
    public void The_status_says_for_how_long_a_call_has_kept_the_machine_busy()
    {
        TestCluster cluster = TestCluster.Formed(1);
        cluster.Held.Hold(static name => name.StartsWith("apply", StringComparison.Ordinal));
        cluster.Leader.Query(Tally.TotalOf("a"));
        cluster.RunFor(5000);
        Assert.InRange(cluster.Leader.Group()!.CallMs, 4500, 5500);

        cluster.Held.Release();
        cluster.RunFor(500);
        Assert.Equal(0, cluster.Leader.Group()!.CallMs);
    }
}
