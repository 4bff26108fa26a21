using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class FormationTests
{
    [Fact]
    public void No_cluster_is_formed_while_a_configured_peer_is_missing()
    {
        var cluster = new TestCluster(3);
        cluster.Nodes[0].Start();
        cluster.Nodes[1].Start();
        cluster.RunFor(5_000);
        Assert.All(cluster.Nodes.Take(2), node => Assert.Equal(NodeState.Waiting, node.Running!.Status.State));
        Assert.Equal("No cluster yet: waiting for 'n3' at n3:1.", cluster.Nodes[0].Running!.Status.WaitReason);
        cluster.Nodes[2].Start();
        cluster.RunUntil(() => cluster.IsSettled);
        Assert.Single(cluster.Nodes.Select(node => node.Running!.Status.Identity!.ClusterGuid).Distinct());
        Assert.All(cluster.Nodes, node => Assert.Null(node.Running!.Status.WaitReason));
    }

    [Fact]
    public void Nodes_with_different_peer_lists_never_form_a_cluster()
    {
        var cluster = new TestCluster(3);
        TestNode odd = cluster.Nodes[2];
        odd.Options = odd.Options with { Peers = [.. odd.Options.Peers, new PeerAddress("n4", "n4:1")] };
        foreach (TestNode node in cluster.Nodes)
            node.Start();
        cluster.RunFor(5_000);
        Assert.All(cluster.Nodes, node => Assert.Equal(NodeState.Waiting, node.Running!.Status.State));
    }

    [Fact]
    public void Nodes_with_another_cluster_label_are_refused()
    {
        var cluster = new TestCluster(2);
        cluster.Nodes[1].Options = cluster.Nodes[1].Options with { ClusterLabel = "another" };
        foreach (TestNode node in cluster.Nodes)
            node.Start();
        cluster.RunFor(5_000);
        Assert.All(cluster.Nodes, node => Assert.Equal(NodeState.Waiting, node.Running!.Status.State));
    }

    [Fact]
    public void A_member_that_crashed_before_it_learned_of_the_formation_joins_after_its_restart()
    {
        var cluster = new TestCluster(3);
        foreach (TestNode node in cluster.Nodes)
            node.Start();
        // The founder's frames are lost as soon as all streams are connected.
        cluster.RunUntil(() => cluster.Nodes[0].Running!.Status.Identity!.ClusterGuid is not null || Disconnect(cluster));
        cluster.RunUntil(() => cluster.Nodes[0].Running!.Status.Identity!.ClusterGuid is not null);
        TestNode late = cluster.Nodes[2];
        late.Kill();
        cluster.RunFor(1_000);
        cluster.Network.Heal();
        late.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        Assert.Equal(cluster.Nodes[0].Running!.Status.Identity!.ClusterGuid, late.Running!.Status.Identity!.ClusterGuid);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_founder_that_crashed_before_it_announced_the_cluster_resumes_its_formation()
    {
        var cluster = new TestCluster(3);
        foreach (TestNode node in cluster.Nodes)
            node.Start();
        TestNode founder = cluster.Nodes[0];
        cluster.RunUntil(() => founder.Running!.Status.Identity!.ClusterGuid is not null || Disconnect(cluster));
        cluster.RunUntil(() => founder.Running!.Status.Identity!.ClusterGuid is not null);
        Guid? cluster1 = founder.Running!.Status.Identity!.ClusterGuid;
        founder.Kill();
        cluster.RunFor(5_000);
        Assert.Null(cluster.Nodes[2].Running!.Status.Identity!.ClusterGuid);
        cluster.Network.Heal();
        founder.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        Assert.All(cluster.Nodes, node => Assert.Equal(cluster1, node.Running!.Status.Identity!.ClusterGuid));
    }

    [Fact]
    public void A_wiped_node_under_its_old_name_is_refused_and_the_others_keep_serving()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode wiped = cluster.Nodes.First(node => !node.Leads());
        wiped.Kill();
        wiped.Wipe();
        wiped.Start();
        cluster.RunFor(5_000);
        Assert.Equal(NodeState.Waiting, wiped.Running!.Status.State);
        Assert.Null(wiped.Running.Status.Identity!.ClusterGuid);
        Assert.True(cluster.HasOneLeader);
    }

    [Fact]
    public void A_data_directory_of_a_node_with_another_name_is_refused()
    {
        var cluster = new TestCluster(1);
        cluster.Nodes[0].Start();
        cluster.Nodes[0].Kill();
        cluster.Nodes[0].Options = cluster.Nodes[0].Options with { Name = "another" };
        InvalidConfigurationException refused = Assert.Throws<InvalidConfigurationException>(cluster.Nodes[0].Start);
        Assert.Contains("'n1'", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_identity_file_that_does_not_match_the_log_is_refused()
    {
        TestCluster cluster = TestCluster.Formed(1);
        TestNode deployed = cluster.Nodes[0];
        deployed.Kill();
        KeptLogStore log = deployed.Store.Copy();
        deployed.Wipe();
        deployed.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        deployed.Kill();
        deployed.Restore(log);
        deployed.Start();
        cluster.RunUntil(() => deployed.Running!.Failure is not null);
        Assert.Contains("node.json names the cluster", deployed.Running!.Failure!.Sentence, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_restarts_at_a_new_address_is_reached_there()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode moved = cluster.Nodes.First(node => !node.Leads());
        moved.Kill();
        moved.Options = moved.Options with { PeerAddress = "elsewhere:1" };
        moved.Start();
        cluster.RunUntil(() => cluster.Leader.Running!.Status.Members
            .Any(member => member.Name == moved.Name && member.PeerAddress == "elsewhere:1" && member.IsConnected));
        cluster.AssertReplicasBecomeEqual();
    }

    [Theory]
    [InlineData(3)]
    [InlineData(2)]
    public void A_cluster_that_restarts_at_new_addresses_connects_by_its_configured_peers(int moved)
    {
        TestCluster cluster = TestCluster.Formed(3);
        foreach (TestNode node in cluster.Nodes)
            node.Kill();
        PeerAddress[] peers =
            [.. cluster.Nodes.Select((node, i) => new PeerAddress(node.Name, i < moved ? $"new-{node.Address}" : node.Address))];
        for (int i = 0; i < peers.Length; i++)
        {
            cluster.Nodes[i].Options = cluster.Nodes[i].Options with { PeerAddress = peers[i].Address, Peers = peers };
            cluster.Nodes[i].Start();
        }

        cluster.RunUntil(() => cluster.Nodes.All(node => node.Running!.Status.Members.All(member =>
            member.IsSelf || (member.IsConnected && member.PeerAddress == peers.Single(peer => peer.Name == member.Name).Address))));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void Nodes_that_formed_clusters_of_one_report_that_when_they_get_peers()
    {
        var cluster = new TestCluster(3);
        PeerAddress[] peers = [.. cluster.Nodes[0].Options.Peers];
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Peers = [] };
            node.Start();
            cluster.RunUntil(() => node.Leads());
            node.Kill();
            node.Options = node.Options with { Peers = peers };
        }

        foreach (TestNode node in cluster.Nodes)
            node.Start();
        cluster.RunUntil(() => cluster.Nodes
            .All(static node => node.Running!.Status.WaitReason?.Contains("holds a cluster of its own", StringComparison.Ordinal) == true));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Wiped_founders_form_no_second_cluster_after_a_later_member_has_greeted_one(bool lowestStartsLast)
    {
        TestCluster cluster = Grown(3);
        TestNode[] founders = [.. cluster.Nodes.Take(3)];
        foreach (TestNode founder in founders)
        {
            founder.Kill();
            founder.Wipe();
        }

        foreach (TestNode founder in lowestStartsLast ? Enumerable.Reverse(founders) : founders)
        {
            founder.Start();
            cluster.RunFor(5_000);
        }

        Assert.All(founders, static founder => Assert.Null(founder.Running!.Status.Identity!.ClusterGuid));
        Assert.Contains("has met 'n4'", founders[0].Running!.Status.WaitReason, StringComparison.Ordinal);
    }

    [Fact]
    public void Founders_that_are_wiped_one_after_the_other_form_a_new_cluster()
    {
        TestCluster cluster = TestCluster.Formed(3);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Kill();
            node.Wipe();
            node.Start();
            cluster.RunFor(5_000);
        }

        cluster.RunUntil(() => cluster.IsSettled);
    }

    [Fact]
    public void A_wiped_only_founder_reports_the_cluster_that_still_counts_it_as_a_member()
    {
        TestCluster cluster = Grown(1);
        TestNode founder = cluster.Nodes[0];
        founder.Kill();
        founder.Wipe();
        founder.Start();

        cluster.RunUntil(() => founder.Running!.Status.WaitReason?.Contains("a cluster of its own", StringComparison.Ordinal) == true);
    }

    [Fact]
    public void A_copy_of_a_members_data_directory_is_refused_while_the_member_is_running()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode original = cluster.Nodes.First(node => !node.Leads());
        original.Kill();
        TestNode copy = original.CopyTo("copy:1");
        original.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        copy.Start();
        cluster.RunUntil(() =>
            cluster.Nodes.All(node => node.Log.Count("two nodes have the identity of") > 0 || node == original)
            && copy.Log.Count("refuses this node") > 0);
        cluster.RunFor(10_000);
        Assert.All(
            cluster.Nodes.Where(node => node != original),
            node =>
                Assert.Equal(original.Address, node.Running!.Status.Members.Single(member => member.Name == original.Name).PeerAddress));
        cluster.AssertReplicasBecomeEqual();

        // The copy lacks entries that the member acknowledged, so it must not take the member's place during a restart.
        TestCall later = cluster.Leader.Command(Tally.Add("a", 1));
        cluster.RunUntil(() => later.IsComplete);
        original.Kill();
        cluster.RunFor(10_000);
        original.Start();
        cluster.RunUntil(() => cluster.IsSettled);
        cluster.AssertReplicasBecomeEqual();
    }

    private static TestCluster Grown(int founders)
    {
        TestCluster cluster = TestCluster.Formed(founders);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        MembershipSteps.Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        return cluster;
    }

    /// <summary>
    /// Drops n1's frames to the others once all streams are connected. Always false, so that it can be used in a condition.
    /// </summary>
    private static bool Disconnect(TestCluster cluster)
    {
        if (cluster.Network.LanesOpen == cluster.Nodes.Count * (cluster.Nodes.Count - 1) * 3)
        {
            foreach (TestNode node in cluster.Nodes.Skip(1))
                cluster.Network.Cut("n1:1", node.Address);
        }

        return false;
    }
}
