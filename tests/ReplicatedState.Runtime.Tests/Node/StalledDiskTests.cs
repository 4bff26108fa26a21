using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class StalledDiskTests
{
    [Fact]
    public void A_leader_whose_disk_stalls_hands_leadership_over_and_catches_up_later()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode stalled = cluster.Leader;
        stalled.Actors.Hold(name => name == "storage");
        stalled.Command(Tally.Add("a", 1));
        cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);

        Assert.Equal(RaftRole.Follower, stalled.Group()!.Role);
        TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => call is { IsComplete: true, Status: ReplyStatus.Ok });
        cluster.RunFor(10_000);
        Assert.InRange(stalled.Running!.RunningParts.Storage.Waiting, 1, 12); // no heartbeat of the new term has queued anything
        stalled.Actors.Release();
        cluster.RunUntil(() => stalled.Group()!.Applied >= call.Index);
    }

    [Fact]
    public void A_follower_whose_disk_stalls_queues_no_operation_for_each_heartbeat()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode stalled = cluster.Nodes.First(static node => !node.Leads());
        stalled.Actors.Hold(static name => name == "storage");
        TestCall call = cluster.Leader.Command(Tally.Add("a", 1));

        cluster.RunFor(10_000);

        Assert.InRange(stalled.Running!.RunningParts.Storage.Waiting, 1, 8);
        stalled.Actors.Release();
        cluster.RunUntil(() => cluster.Leader.Group()!.Peers.All(peer => peer.Match == call.Index));
    }

    /// <summary>Its vote requests wait for the disk, so the leader stays in its term, and goes on sending heartbeats.</summary>
    [Fact]
    public void A_follower_whose_disk_stalls_in_a_later_term_queues_no_operation_for_each_heartbeat()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode leader = cluster.Leader, stalled = cluster.Nodes.First(static node => !node.Leads());
        stalled.Actors.Hold(static name => name == "storage");
        leader.Carry(GroupOperationKind.TransferLeadership, stalled.Name);

        cluster.RunFor(30_000);

        Assert.True(leader.Leads() && stalled.Group()!.Term > leader.Group()!.Term);
        Assert.InRange(stalled.Running!.RunningParts.Storage.Waiting, 1, 12);
        stalled.Actors.Release();
        cluster.RunUntil(() => cluster.IsSettled && cluster.Nodes.All(node => node.Group()!.Term == stalled.Group()!.Term));
    }

    [Fact]
    public void A_dead_voter_is_removed_under_load_although_another_one_always_lags()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads())];
        followers[0].Kill();
        cluster.RunUntil(() => cluster.Nodes.Any(node => node.Running is not null && node.Leads(SystemMachine.MachineName)));
        TestNode.Order removal = leader.Administer(AdministrationAction.RemoveMember, followers[0].Name);

        for (int round = 0; round < 30 && removal.Outcome is null; round++)
        {
            // Each sync takes longer than an election timeout, and a command follows it at once.
            followers[1].Actors.Hold(static name => name == "storage");
            leader.Command(Tally.Add("a", 1));
            cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);
            followers[1].Actors.Release();
            cluster.Scheduler.RunUntilIdle();
        }

        Assert.Equal(AdministrationStatus.Done, removal.Outcome?.Status);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_removal_waits_while_a_voter_that_the_rest_would_need_stores_nothing(int commands)
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads())];
        followers[0].Actors.Hold(static name => name == "storage");
        for (int i = 0; i < commands; i++)
            MembershipSteps.Add(cluster, "a", 1);
        cluster.RunFor(2 * TestCluster.Raft.ElectionTimeoutMaxMs);

        TestNode.Order removal = cluster.Leader.Administer(AdministrationAction.RemoveMember, followers[1].Name);
        cluster.RunFor(2000);

        MembershipSteps.Add(cluster, "a", 1);
        followers[0].Actors.Release();
        MembershipSteps.Done(cluster, removal);
    }

    [Fact]
    public void A_learner_whose_disk_stalls_in_an_idle_group_is_promoted_only_afterwards()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader, learner = cluster.AddNewcomer();
        learner.Start();
        MembershipSteps.Done(cluster, leader.Administer(AdministrationAction.AddMember, learner.Name, asLearner: true));
        cluster.RunFor(500);
        learner.Actors.Hold(static name => name == "storage");

        TestNode.Order promotion = leader.Administer(AdministrationAction.PromoteMember, learner.Name);
        cluster.RunFor(3000);

        Assert.Equal(3, MembershipSteps.VotersOf(cluster, TestCluster.Machine));
        learner.Actors.Release();
        MembershipSteps.Done(cluster, promotion);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    public void With_many_cores_a_command_joins_the_batch_that_waits_for_the_next_sync(int shards, int waiting)
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Options = node.Options with { Shards = shards };
        node.Start();
        cluster.RunFor(2001);
        node.Actors.Hold(static name => name == "storage");

        for (int i = 0; i < 2; i++)
        {
            node.Command(Tally.Add("a", 1));
            cluster.Scheduler.RunUntilIdle();
        }

        // With few cores, the storage thread runs the shard between two syncs.
        Assert.Equal(waiting, node.Running!.RunningParts.Storage.Waiting);
    }

    [Fact]
    public void A_thread_that_reads_a_socket_runs_syncs_only_while_they_are_quick()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        var allowed = new List<bool>();

        foreach (int syncUs in (int[])[1000, 5000, 1000])
        {
            node.Store.Syncing = () => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + syncUs);
            TestCall call = node.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => call.IsComplete);
            allowed.Add(node.Running!.RunningParts.Storage.AllowsHandoff);
        }

        Assert.Equal([true, false, true], allowed);
    }

    [Theory]
    [InlineData(-1, 0)]
    [InlineData(0, 2)]
    public void A_sync_of_half_an_election_timeout_is_logged_once_a_minute(int beyondMs, int warnings)
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        int syncMs = (TestCluster.Raft.ElectionTimeoutMinMs / 2) + beyondMs;
        node.Store.Syncing = () => cluster.Clock.AdvanceTo(cluster.Clock.NowUs + (syncMs * 1000));

        for (int i = 0; i < 10; i++)
        {
            node.Command(Tally.Add("a", 1));
            cluster.RunFor(10_000);
        }

        Assert.Equal(warnings, node.Log.Count($"A write to the log took {syncMs} ms"));
    }

    [Fact]
    public void A_leader_stays_and_answers_reads_while_all_disks_stall()
    {
        TestCluster cluster = TestCluster.Formed(3);
        cluster.RunFor(500);
        TestNode leader = cluster.Leader;
        cluster.Held.Hold(name => name == "storage");
        TestCall call = leader.Command(Tally.Add("a", 1));
        cluster.RunFor(3 * TestCluster.Raft.ElectionTimeoutMaxMs);

        TestCall read = leader.Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => read is { IsComplete: true, Status: ReplyStatus.Ok });
        cluster.Held.Release();
        cluster.RunUntil(() => call is { IsComplete: true, Status: ReplyStatus.Ok });
        Assert.Same(leader, cluster.Leader);
    }
}
