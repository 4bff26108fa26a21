using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class DiskTroubleTests
{
    [Fact]
    public void A_failed_sync_stops_the_node_with_a_message_and_acknowledges_nothing()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        NodeFailure? heard = null;
        node.Running!.OnFailed = failure => heard = failure;
        node.Store.FailsOnSync = true;
        TestCall call = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => node.Running.Status.State == NodeState.Failed && heard is not null);
        Assert.Equal(ReplyStatus.OutcomeUnknown, call.Status);
        Assert.Contains("lets the sync fail", heard!.Sentence, StringComparison.Ordinal);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_victory_that_a_shard_announces_after_the_node_has_failed_is_taken_back()
    {
        TestCluster cluster = TestCluster.Formed(1);
        (ReplicatedNode node, GroupStatus won) = (cluster.Leader.Running!, cluster.Leader.Group()!);
        NodeContext context = node.RunningParts.Node;
        List<RaftRole> roles = [];
        node.OnLeadershipChanged = group => roles.Add(group.Role);

        context.Fail("Another thread has failed.", null);
        context.OnLeadershipChanged(won);

        Assert.Equal(RaftRole.Follower, roles[^1]);
    }

    [Fact]
    public void When_the_leaders_disk_fails_the_others_elect_and_keep_what_was_acknowledged()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode old = cluster.Leader;
        TestCall before = old.Command(Tally.Add("a", 4));
        cluster.RunUntil(() => before.IsComplete);
        old.Store.FailsOnSync = true;
        TestCall call = old.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => old.Running!.Status.State == NodeState.Failed);
        Assert.NotEqual(ReplyStatus.Ok, call.IsComplete ? call.Status : ReplyStatus.OutcomeUnknown);
        cluster.RunUntil(() => cluster.Nodes.Any(node => node != old && node.Leads()));
        TestCall query = cluster.Nodes.Single(node => node != old && node.Leads()).Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => query.IsComplete);
        Assert.InRange(query.Number, 4, 5);
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_leader_that_cannot_read_an_entry_for_a_lagging_follower_stops_and_the_others_keep_serving()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode straggler = cluster.Nodes.First(node => !node.Leads());
        straggler.Kill();
        for (int i = 0; i < 20; i++)
        {
            TestCall add = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => add.IsComplete);
        }

        // After a restart the log cache is empty.
        TestNode[] others = [.. cluster.Nodes.Where(node => node != straggler)];
        foreach (TestNode node in others)
            node.Kill();
        foreach (TestNode node in others)
            node.Start();
        cluster.RunUntil(() => others.Any(node => node.Leads()) && others.All(node => node.Group()!.Applied > 20));
        TestNode leader = others.Single(node => node.Leads());
        leader.Store.FailsOnRead = true;
        straggler.Start();
        cluster.RunUntil(() => leader.Running!.Failure is not null);
        Assert.Contains("reading of entry", leader.Running!.Failure!.Sentence, StringComparison.Ordinal);
        Assert.InRange(leader.Store.FailedReads, 1, 2);

        cluster.RunUntil(() => cluster.Nodes.Any(node => node != leader && node.Leads()));
        TestCall query = cluster.Nodes.Single(node => node != leader && node.Leads()).Query(Tally.TotalOf("a"));
        cluster.RunUntil(() => query.IsComplete);
        Assert.Equal(20, query.Number);
        ulong applied = cluster.Nodes.Single(node => node != leader && node.Leads()).Group()!.Applied;
        cluster.RunUntil(() => straggler.Group() is { } group && group.Applied >= applied);
    }

    [Fact]
    public void Calls_that_wait_behind_a_failed_read_of_the_log_are_refused()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        TestCall first = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => first.IsComplete);
        node.Kill();
        node.Actors.Hold(name => name == "log fetcher" && node.Group() is not null);
        node.Start();
        cluster.RunUntil(() => node.Group() is not null);
        cluster.RunFor(100);

        node.Store.FailsOnRead = true;
        node.Actors.Release();
        node.Actors.Hold(static name => name != "log fetcher");
        cluster.RunUntil(() => node.Store.FailedReads > 0);
        TestCall behind = node.Command(Tally.Add("a", 1));
        node.Actors.Release();
        cluster.RunUntil(() => behind.IsComplete, withinMs: 1000);

        Assert.Equal(ReplyStatus.NodeStopped, behind.Status);
    }

    [Fact]
    public void A_restart_syncs_the_identity_that_an_earlier_run_failed_to_sync()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Start();
        // The directory sync after the identity file's rename fails, but the page cache already shows the new file.
        node.Disk.FailSyncAt = node.Disk.Syncs + 2;
        cluster.RunUntil(() => node.Running!.Failure is not null);
        node.Disk.KillProcess();
        node.Start();
        Guid? shown = node.Running!.Status.Identity!.ClusterGuid;
        Assert.NotNull(shown);

        node.Disk.CutPower();
        node.Disk.PowerOn();
        node.Start();
        Assert.Equal(shown, node.Running!.Status.Identity!.ClusterGuid);
    }

    [Fact]
    public void A_group_whose_first_entry_was_lost_in_a_crash_is_created_again()
    {
        var cluster = new TestCluster(1);
        TestNode node = cluster.Nodes[0];
        node.Store.Torn = new GroupId(1);
        node.Start();
        cluster.RunUntil(() => node.Group() is not null);
        node.Kill();
        node.Start();
        cluster.RunUntil(() => node.Leads());
        TestCall call = node.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => call.IsComplete);
        Assert.Equal(ReplyStatus.Ok, call.Status);
    }

    [Fact]
    public void A_log_of_another_cluster_is_not_treated_as_empty()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => call.IsComplete);
        TestNode node = cluster.Leader;
        node.Kill();
        using (DataDirectory directory = DataDirectory.Open(node.Disk, node.Options.Storage.Path))
            directory.WriteIdentity(directory.ReadIdentity()! with { ClusterGuid = null });
        StorageFailedException refusal = Assert.Throws<StorageFailedException>(node.Start);
        Assert.Contains("holds the log of a cluster", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(Advice.ReplaceNode, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_whose_log_is_missing_does_not_vote()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode node = cluster.Leader;
        node.Kill();
        node.Restore(new KeptLogStore());
        StorageFailedException refusal = Assert.Throws<StorageFailedException>(node.Start);
        Assert.Contains("its log is missing", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(Advice.ReplaceNode, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_node_on_the_same_data_directory_is_refused()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode node = cluster.Leader;
        Assert.Throws<StorageFailedException>(node.Start);
    }
}
