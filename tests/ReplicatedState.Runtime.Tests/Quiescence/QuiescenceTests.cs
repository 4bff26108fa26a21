using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Runtime.Wire;
using static ReplicatedState.Runtime.Tests.Quiescence.IdleCluster;

namespace ReplicatedState.Runtime.Tests.Quiescence;

/// <summary>When groups become quiescent, and that callers and operators don't notice it.</summary>
public sealed class QuiescenceTests
{
    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(3, 1, 0)]
    [InlineData(5, 12, 0)]
    [InlineData(3, 12, 25)]
    public void Idle_groups_stay_quiescent_and_look_healthy(int nodes, int machines, int delayMs)
    {
        TestCluster cluster = Start(nodes, machines);
        (cluster.Network.DelayUsMin, cluster.Network.DelayUsMax) = (100 + (1000 * delayMs), 300 + (1000 * delayMs));
        cluster.RunFor(5 * PeriodMs);

        for (int i = 0; i < 200; i++)
        {
            cluster.RunFor(37);
            Assert.All(cluster.Nodes, node => AssertHealthy(node.Running!.Status));
            Assert.Equal(nodes * (machines + 1), cluster.CountQuiescent());
        }
    }

    [Fact]
    public void A_command_wakes_its_group_without_a_delay_or_a_warning()
    {
        TestCluster cluster = Quiescent();
        cluster.RunFor((3 * PeriodMs) + (PeriodMs * 9 / 10));
        int lines = cluster.Nodes.Sum(node => node.Log.Count(""));

        TestCall call = cluster.Leader.Command(Tally.Add("a", 7));
        cluster.RunUntil(() => call.IsComplete, withinMs: 1);

        Assert.Equal(7, call.Number);
        for (int ms = 0; ms < 10 * IntervalMs; ms++)
        {
            cluster.RunFor(1);
            Assert.All(cluster.Nodes, node => AssertHealthy(node.Running!.Status));
        }

        Assert.All(cluster.Nodes, node => Assert.False(node.Group()!.IsQuiescent));
        cluster.RunUntilQuiescent();
        Assert.Equal(lines, cluster.Nodes.Sum(node => node.Log.Count("")));
    }

    [Fact]
    public void The_time_of_quiescence_is_not_taken_for_a_commit_that_stands_still()
    {
        TestCluster cluster = Quiescent();
        TestNode leader = cluster.Leader;
        cluster.RunPastTickOf(leader);
        cluster.RunFor(PeriodMs * 9 / 10);
        int lines = leader.Log.Count("");
        foreach (TestNode follower in cluster.Nodes.Where(node => node != leader))
            follower.Actors.Hold(static name => name == "storage");

        leader.Command(Tally.Add("a", 7));
        cluster.RunFor(2 * IntervalMs);

        Assert.Equal(lines, leader.Log.Count(""));
    }

    [Fact]
    public void A_watch_without_events_ends_on_time()
    {
        TestCluster cluster = Quiescent();
        long startMs = cluster.Clock.MonotonicMs;

        // It waits for half of its time.
        TestCall watch = cluster.Follower().Watch(Tally.TextEvent, EventPosition.First, startMs + (5 * PeriodMs));
        cluster.RunUntil(() => watch.IsComplete);

        Assert.InRange(cluster.Clock.MonotonicMs - startMs - (5 * PeriodMs / 2), 0, IntervalMs);
    }

    [Fact]
    public void A_timer_fires_on_time_after_its_group_was_quiescent()
    {
        TestCluster cluster = Quiescent();
        cluster.Execute(Tally.Schedule(afterMs: (7 * PeriodMs) + 500, Tally.Add("a", 1)));
        long dueMs = cluster.Clock.MonotonicMs + (7 * PeriodMs) + 500;
        cluster.RunFor(PeriodMs / 2);
        cluster.RunUntilQuiescent();

        cluster.RunUntil(() => cluster.Leader.Group()!.Timers == 0);

        Assert.InRange(cluster.Clock.MonotonicMs - dueMs, -1, 2 * IntervalMs);
    }

    [Fact]
    public void A_timer_fires_soon_after_the_followers_clocks_were_set_past_its_time()
    {
        TestCluster cluster = Quiescent();
        cluster.Execute(Tally.Schedule(afterMs: 3_600_000, Tally.Add("a", 1)));
        cluster.RunFor(PeriodMs / 2);
        cluster.RunUntilQuiescent();

        foreach (TestNode follower in cluster.Nodes.Where(node => !node.Leads()))
            follower.WallSkewMs = 3_600_000;

        cluster.RunUntil(() => cluster.Leader.Group()!.Timers == 0, withinMs: 5 * IntervalMs);
    }

    [Fact]
    public void A_snapshot_is_taken_when_its_interval_has_passed()
    {
        TestCluster cluster = Start(configure: node => node.Change(raft => raft with { SnapshotIntervalMs = 8 * PeriodMs }));
        ulong index = cluster.Execute(Tally.Add("a", 1)).Index;
        cluster.RunUntilQuiescent();

        cluster.RunUntil(() => cluster.Nodes.All(node => node.Group()!.SnapshotIndex == index));

        cluster.RunUntilQuiescent();
    }

    [Fact]
    public void Queries_by_lease_keep_their_group_awake()
    {
        TestCluster cluster = Start(configure: node => node.Change(raft => raft with { LeasePromiseMs = raft.ElectionTimeoutMinMs }));
        for (int i = 0; i < 200; i++)
            cluster.Execute(Tally.Add("a", 1)); // so that the machine counts as quick

        for (int i = 0; i < 10; i++)
        {
            cluster.RunFor(PeriodMs * 9 / 10);
            Assert.True(cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease).IsComplete);
        }
    }

    [Fact]
    public void Node_heartbeats_renew_no_lease()
    {
        TestCluster cluster = Quiescent(configure: node => node.Change(raft => raft with { LeasePromiseMs = raft.ElectionTimeoutMinMs }));
        cluster.RunPastTickOf(cluster.Leader);
        cluster.RunFor(PeriodMs / 2);

        TestCall call = cluster.Leader.Query(Tally.TotalOf("a"), ReadConsistency.Lease);
        cluster.Scheduler.RunUntilIdle(); // no time passes, so no message arrives

        Assert.False(call.IsComplete);
        cluster.RunUntil(() => call.IsComplete, withinMs: 1);
        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    [Fact]
    public void Local_queries_wake_no_group_and_show_in_the_status()
    {
        TestCluster cluster = Quiescent();
        for (int i = 1; i <= 200; i++)
        {
            cluster.Nodes.ForEach(node => node.Query(Tally.TotalOf("a"), ReadConsistency.Local));
            cluster.RunFor(IntervalMs);

            Assert.All(cluster.Nodes, node => Assert.Equal((i, true), (node.Group()!.Activity.Operations, node.Group()!.IsQuiescent)));
        }
    }

    [Fact]
    public void The_greeting_of_a_renewed_connection_wakes_no_group()
    {
        TestCluster cluster = Quiescent();
        foreach (Peer peer in cluster.Leader.Running!.RunningParts.Peers.All)
        {
            FrameBuffer frame = FrameBuffer.Rent();
            Greeting own = cluster.Follower().Running!.RunningParts.Peers.Find(cluster.Leader.Group()!.Leader)!.Greeting!;
            own.Write(FrameKind.Hello, frame, peer.Id);
            Assert.True(peer.TrySend(Lane.Control, frame));
        }

        cluster.RunFor(5 * IntervalMs);

        Assert.Equal(6, cluster.CountQuiescent());
    }

    [Fact]
    public void Many_idle_groups_stay_quiescent_beside_a_busy_one()
    {
        TestCluster cluster = Quiescent(machines: 40, configure: OnlyTheFirstLeads);

        for (int i = 0; i < 100; i++)
        {
            cluster.Execute(Tally.Add("a", 1));
            cluster.RunFor(IntervalMs);
        }

        Assert.Equal(3 * 40, cluster.CountQuiescent());
    }

    [Fact]
    public void A_leader_with_few_groups_sends_no_node_heartbeats_beside_those_of_a_busy_one()
    {
        TestCluster cluster = Start(configure: OnlyTheFirstLeads);
        for (int i = 0; i < 50; i++)
        {
            cluster.Execute(Tally.Add("a", 1));
            cluster.RunFor(PeriodMs / 10);
        }

        Assert.Equal(0, cluster.Leader.Transport.FramesOf(FrameKind.NodeHeartbeat));
    }

    [Fact]
    public void A_leader_rarely_sends_node_heartbeats_while_a_follower_has_quiescence_turned_off()
    {
        TestCluster cluster = Quiescent();
        TestNode follower = cluster.Follower();
        follower.Running!.Adjust(follower.Options with { Advanced = new AdvancedOptions { Quiescence = false } });
        cluster.RunFor(10 * IntervalMs);
        Assert.Equal(0, cluster.CountQuiescent());
        long before = cluster.Leader.Transport.FramesOf(FrameKind.NodeHeartbeat);

        cluster.RunFor(10 * PeriodMs);

        long heartbeats = 2 * 10 * PeriodMs / IntervalMs;
        Assert.InRange(cluster.Leader.Transport.FramesOf(FrameKind.NodeHeartbeat) - before, 1, heartbeats / 10);
        follower.Running!.Adjust(follower.Options);
        cluster.RunUntilQuiescent();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void No_node_heartbeat_is_sent_while_a_member_has_not_announced_them(int older)
    {
        TestCluster cluster = Start(configure: node => node.Options = node.Name == $"n{older + 1}"
            ? node.Options with { KnownBehaviorLevel = BehaviorLevels.Oldest, Advanced = new AdvancedOptions { Quiescence = false } }
            : node.Options);

        cluster.RunFor(5 * PeriodMs);

        Assert.Equal(0, cluster.Nodes.Sum(node => node.Transport.FramesOf(FrameKind.NodeHeartbeat)));
    }

    [Fact]
    public void Groups_keep_their_heartbeats_if_the_election_timeout_is_shorter_than_five_of_them()
    {
        TestCluster cluster = Start(configure: node => node.Change(raft => raft with { ElectionTimeoutMinMs = (5 * IntervalMs) - 1 }));

        cluster.RunFor(5 * PeriodMs);

        Assert.Equal(0, cluster.CountQuiescent());
    }

    [Fact]
    public void A_member_is_added_to_a_quiescent_cluster_and_another_removed()
    {
        TestCluster cluster = Quiescent(machines: 3);
        TestNode removed = cluster.Follower();
        TestNode added = cluster.AddNewcomer();
        added.Start();
        Administer(cluster, AdministrationAction.AddMember, added);
        cluster.RunUntilQuiescent();

        Administer(cluster, AdministrationAction.RemoveMember, removed);

        cluster.Nodes.Remove(removed);
        cluster.RunUntilQuiescent();
    }

    private static void OnlyTheFirstLeads(TestNode node) => node.Change(raft => raft with { MayCampaign = node.Name == "n1" });

    private static void Administer(TestCluster cluster, AdministrationAction action, TestNode member)
    {
        TestNode.Order order = cluster.Leader.Administer(action, member.Name);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationStatus.Done, order.Outcome!.Status);
    }

    private static void AssertHealthy(NodeStatus status)
    {
        Assert.InRange(status.StalledMs, 0, IntervalMs);
        Assert.All(status.Groups, group =>
        {
            Assert.True(group.HasCaughtUp);
            Assert.InRange(group.LeaderSilenceMs, 0, 4 * IntervalMs);
            Assert.All(group.Peers, peer => Assert.True(peer is { RecentlyActive: true, SilenceMs: <= 4 * IntervalMs }, $"{peer}"));
        });
    }
}
