using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Heartbeats arrive and entries don't, as where large packets are lost.</summary>
public sealed class LostEntryLaneTests
{
    private const string Warning = "has stored no entry";
    private const string Resignation = "gives up leadership";
    private static readonly int TimeoutMs = TestCluster.Raft.ElectionTimeoutMaxMs;

    [Fact]
    public void A_leader_whose_entries_reach_no_majority_warns_once()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        cluster.Network.Judge = (_, _, lane, _) => lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        cluster.RunFor(10 * TimeoutMs);
        Assert.Equal(0, leader.Log.Count(Warning));

        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(2 * TimeoutMs);
        Assert.Equal(0, leader.Log.Count(Warning));

        cluster.RunFor(10 * TimeoutMs);
        Assert.Equal(1, leader.Log.Count(Warning));
        Assert.True(leader.Leads());
    }

    [Fact]
    public void A_leader_that_was_paused_does_not_blame_its_followers()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        cluster.Network.Judge = static (_, _, _, _) => FrameFate.Lost;
        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(20);

        leader.Actors.Hold(static _ => true);
        cluster.RunFor(10 * TimeoutMs);
        leader.Actors.Release();
        cluster.RunFor(TimeoutMs);

        Assert.Equal(0, leader.Log.Count(Warning));
    }

    [Fact]
    public void A_short_starvation_during_a_standstill_ends_no_leadership()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        cluster.Network.Judge = (_, _, lane, _) => lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(5 * TimeoutMs);

        leader.IsThreadPoolWaiting = true;
        cluster.RunUntil(() => leader.Log.Count("waited in the thread pool") == 1);
        cluster.RunFor(TimeoutMs / 4);
        leader.IsThreadPoolWaiting = false;
        cluster.RunFor(5 * TimeoutMs);

        Assert.Equal(0, leader.Log.Count(Resignation));
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(5, 1)]
    public void A_starved_leader_whose_entries_do_not_leave_resigns(int size, int frozen)
    {
        TestCluster cluster = TestCluster.Formed(size);
        cluster.RunFor(500);
        TestNode starved = cluster.Leader;
        foreach (TestNode node in cluster.Nodes.Except([starved]).OrderBy(IdOf).Take(frozen))
            node.Actors.Hold(static _ => true);
        cluster.Network.Judge = (from, _, lane, _) => from == starved.Address && lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        starved.Command(Tally.Add("a", 1));

        starved.IsThreadPoolWaiting = true;

        cluster.RunUntil(() => cluster.HasOneLeader && !starved.Leads(), withinMs: 10 * TimeoutMs);
        Assert.Equal(1, starved.Log.Count($"{Resignation}. Its thread pool is starved"));
        TestCall command = cluster.Leader.Command(Tally.Add("b", 1));
        cluster.RunUntil(() => command.IsComplete);
        Assert.Equal(ReplyStatus.Ok, command.Status);

        static ulong IdOf(TestNode node) => node.Running!.Status.Members.Single(static member => member.IsSelf).Id.Value;
    }

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public void A_leader_whose_connections_for_entries_break_resigns_and_does_not_take_leadership_back(int priority)
    {
        var cluster = new TestCluster(3);
        cluster.Nodes[0].Options = cluster.Nodes[0].Options with { Raft = TestCluster.Raft with { Priority = priority } };
        cluster.Nodes.ForEach(node => node.Start());
        cluster.RunUntil(() => cluster.IsSettled && (priority == 0 || cluster.Nodes[0].Leads()));
        TestNode old = cluster.Leader;
        cluster.Network.Judge = (from, _, lane, frame) =>
            from == old.Address && lane == Lane.Bulk && frame.Length > 1000 ? FrameFate.Breaks : FrameFate.Arrives;

        old.Command(Tally.Add(new string('a', 1000), 1));
        cluster.RunUntil(() => cluster.HasOneLeader && !old.Leads());
        TestNode next = cluster.Leader;
        cluster.RunFor(30 * TimeoutMs);

        Assert.Same(next, cluster.Leader);
        Assert.Equal(1, old.Log.Count(Resignation));
        TestCall command = next.Command(Tally.Add(new string('b', 1000), 1));
        cluster.RunUntil(() => command.IsComplete);
        Assert.Equal(ReplyStatus.Ok, command.Status);
        cluster.AssertReplicasBecomeEqual();
        if (priority == 0)
            cluster.RunUntil(() => next.Group()!.IsQuiescent, withinMs: 60_000);
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(3, 5)]
    [InlineData(5, 0)]
    public void Where_all_links_lose_large_packets_a_large_command_costs_one_leader_and_small_ones_go_on(int size, int priority)
    {
        var cluster = new TestCluster(size);
        cluster.Nodes[0].Options = cluster.Nodes[0].Options with { Raft = TestCluster.Raft with { Priority = priority } };
        cluster.Nodes.ForEach(node => node.Start());
        cluster.RunUntil(() => cluster.IsSettled && (priority == 0 || cluster.Nodes[0].Leads()));
        cluster.RunFor(TimeoutMs);
        cluster.Network.Judge = (_, _, lane, frame) => lane == Lane.Bulk && frame.Length > 1000 ? FrameFate.Breaks : FrameFate.Arrives;

        for (int resigned = 1; resigned <= size + 1; resigned++)
        {
            cluster.Leader.Command(Tally.Add(new string('a', 1000), 1));
            cluster.RunFor(30 * TimeoutMs);

            Assert.Equal(resigned, cluster.Nodes.Sum(node => node.Log.Count(Resignation)));
            TestCall small = cluster.Leader.Command(Tally.Add("b", 1));
            cluster.RunUntil(() => small.IsComplete);
            Assert.Equal(ReplyStatus.Ok, small.Status);
        }

        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_leader_whose_connections_for_entries_cannot_be_opened_resigns()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode old = cluster.Leader;
        cluster.Network.Judge = (from, _, lane, _) => from == old.Address && lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        old.Command(Tally.Add("a", 1));
        cluster.RunFor(5 * TimeoutMs);
        Assert.True(old.Leads());

        old.Transport.Diallers.ForEach(dialler => dialler.OnNotOpened(Lane.Bulk, "the node didn't answer in time"));

        cluster.RunUntil(() => cluster.HasOneLeader && !old.Leads());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_with_slow_followers_keeps_leading_when_one_of_them_stops(bool returns)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode stopped = cluster.Nodes.First(node => node != leader);
        cluster.Network.Judge = (_, _, lane, _) => lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;
        leader.Command(Tally.Add("a", 1));
        cluster.RunFor(5 * TimeoutMs);

        stopped.Kill();
        if (returns)
            stopped.Start();
        cluster.RunFor(10 * TimeoutMs);

        Assert.Equal(0, leader.Log.Count(Resignation));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(60_000)]
    public void A_follower_without_entries_learns_from_heartbeats_that_it_is_behind(int idleMs)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor((2 * TimeoutMs) + idleMs);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        cluster.Network.Judge = (_, to, lane, _) => to == follower.Address && lane == Lane.Bulk ? FrameFate.Lost : FrameFate.Arrives;

        cluster.Leader.Command(Tally.Add("a", 1));

        cluster.RunUntil(() => follower.Group()!.BehindMs > 10_000, withinMs: 11_000);
        Assert.Equal(0, cluster.Leader.Log.Count(Warning));
        cluster.Network.Judge = (_, _, _, _) => FrameFate.Arrives;
        cluster.RunUntil(() => follower.Group()!.BehindMs == 0);
    }
}
