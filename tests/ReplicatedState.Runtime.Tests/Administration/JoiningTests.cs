using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Recovery;
using static ReplicatedState.Runtime.Tests.Administration.MembershipSteps;

namespace ReplicatedState.Runtime.Tests.Administration;

/// <summary>Nodes with an empty data directory become members: new ones, and wiped ones.</summary>
public sealed class JoiningTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_node_joins_every_group_whichever_node_is_asked(bool askLeader)
    {
        TestCluster cluster = TestCluster.Formed(3);
        Add(cluster, "a", 5);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        TestNode asked = cluster.Nodes.First(node => node != newcomer && node.Leads(SystemMachine.MachineName) == askLeader);
        Done(cluster, asked.Administer(AdministrationAction.AddMember, newcomer.Name));

        Assert.Equal(4, VotersOf(cluster, TestCluster.Machine));
        Assert.Equal(4, VotersOf(cluster, SystemMachine.MachineName));
        Assert.Equal(NodeState.Running, newcomer.Running!.Status.State);
        Add(cluster, "a", 6);
        cluster.AssertReplicasBecomeEqual();

        // With one founder stopped, the new node is needed for a majority.
        cluster.Nodes.First(node => node != newcomer && !node.Leads()).Kill();
        Add(cluster, "a", 7);
        cluster.AssertAllCallsEnded();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void An_addition_waits_for_a_newcomer_that_has_stopped_and_takes_its_next_identity(int founders)
    {
        TestCluster cluster = TestCluster.Formed(founders);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        cluster.RunFor(1_000);
        newcomer.Kill();
        cluster.RunFor(100);

        TestNode.Order brief = cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 1_000);
        cluster.RunUntil(() => brief.Outcome is not null);
        Assert.Contains("was heard of, but isn't connected", brief.Outcome!.Message, StringComparison.Ordinal);
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name);
        cluster.RunFor(2_000);
        newcomer.Wipe();
        newcomer.Start();

        Done(cluster, order);
        Assert.Equal(founders + 1, VotersOf(cluster, TestCluster.Machine));
    }

    [Fact]
    public void An_addition_says_so_if_its_node_has_come_back_empty()
    {
        TestCluster cluster = TestCluster.Formed(1);
        (TestNode founder, TestNode newcomer) = (cluster.Nodes[0], cluster.AddNewcomer());
        newcomer.Start();
        cluster.RunFor(1_000);
        TestNode.Order order = founder.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 5_000);
        cluster.RunUntil(() => founder.Running!.Status.Members.Count == 2);

        newcomer.Kill();
        newcomer.Wipe();
        newcomer.Start();

        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Contains("so replace it", order.Outcome!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_that_missed_an_addition_catches_up_when_the_new_node_leads()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode lagging = cluster.Nodes.First(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        cluster.RunFor(1_000); // it greets the founders before it has a cluster
        foreach (TestNode other in cluster.Nodes)
            cluster.Network.Cut(other.Address, lagging.Address);
        Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        foreach (string group in new[] { SystemMachine.MachineName, TestCluster.Machine })
            Done(cluster, newcomer.Administer(AdministrationAction.TransferLeadership, newcomer.Name, group: group));
        Add(cluster, "a", 5);

        cluster.Network.Heal();

        cluster.RunUntil(() => cluster.IsSettled);
        cluster.AssertReplicasBecomeEqual();
        Assert.True(newcomer.Leads(SystemMachine.MachineName));
    }

    [Fact]
    public void A_member_that_missed_an_addition_follows_the_new_node_to_another_address()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode lagging = cluster.Nodes.First(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        TestNode newcomer = cluster.AddNewcomer();
        foreach (TestNode other in cluster.Nodes.Except([newcomer]))
            cluster.Network.Cut(other.Address, lagging.Address);
        newcomer.Start();
        Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        foreach (string address in new[] { "first:2", "second:2" })
        {
            newcomer.Kill();
            newcomer.Options = newcomer.Options with { PeerAddress = address };
            newcomer.Start();

            cluster.RunUntil(() => lagging.Running!.RunningParts.Peers.At(newcomer.Name, address) is { IsConnected: true });
        }
    }

    [Fact]
    public void A_learner_follows_without_a_vote_until_it_is_promoted()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name, asLearner: true));
        Assert.Equal(3, VotersOf(cluster, TestCluster.Machine));
        Add(cluster, "a", 5);
        cluster.AssertReplicasBecomeEqual();
        Done(cluster, cluster.Leader.Administer(AdministrationAction.PromoteMember, newcomer.Name));
        Assert.Equal(4, VotersOf(cluster, TestCluster.Machine));
        Assert.Equal(4, VotersOf(cluster, SystemMachine.MachineName));
    }

    [Fact]
    public void A_new_node_gets_a_snapshot_where_the_log_was_compacted()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { SnapshotThreshold = 50, TrailingLogs = 10 });
        for (int i = 0; i < 300; i++)
            Add(cluster, "k" + (i % 7), 1);
        cluster.RunUntil(() => cluster.Leader.Group()!.FirstIndex > 100);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        cluster.AssertReplicasBecomeEqual();
        Assert.True(newcomer.Group()!.SnapshotIndex > 0, "the new node started from a snapshot");
    }

    [Fact]
    public void A_joining_node_does_not_count_as_removed_by_a_snapshot_from_before_its_addition()
    {
        TestCluster cluster = TestCluster.Formed(3, raft: TestCluster.Raft with { TrailingLogs = 0 });
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        Done(cluster, leader.Administer(AdministrationAction.TakeSnapshot, group: SystemMachine.MachineName));
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();

        Done(cluster, leader.Administer(AdministrationAction.AddMember, newcomer.Name));

        Assert.NotEqual(0UL, newcomer.Group(SystemMachine.MachineName)!.SnapshotIndex);
        Assert.Equal(0, newcomer.Log.Count("was removed"));
    }

    [Fact]
    public void A_joining_node_that_knows_only_a_follower_is_reached_by_the_leader()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode other = cluster.Nodes.First(static node => !node.Leads(SystemMachine.MachineName));
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Options = newcomer.Options with
        {
            Peers = [.. newcomer.Options.Peers.Where(peer => peer.Name == other.Name || peer.Name == newcomer.Name)]
        };
        newcomer.Start();
        Done(cluster, other.Administer(AdministrationAction.AddMember, newcomer.Name));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_member_that_is_wiped_again_before_its_readmission_is_readmitted_with_its_latest_id()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode wiped = cluster.Nodes.First(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        wiped.Kill();
        wiped.Wipe();
        wiped.Start();
        cluster.RunUntil(() => cluster.Leader.Log.Count($"WipedNode: node '{wiped.Name}'") > 0);
        wiped.Kill();
        TestNode.Order first = cluster.Leader.Administer(AdministrationAction.ReplaceMember, wiped.Name, timeoutMs: 3_000);
        cluster.RunUntil(() => first.Outcome is not null);
        wiped.Wipe();
        wiped.Start();
        cluster.RunFor(3_000);
        Done(cluster, cluster.Leader.Administer(AdministrationAction.ReplaceMember, wiped.Name));
        cluster.AssertReplicasBecomeEqual();
        Assert.Equal(3, cluster.Leader.Running!.Status.Members.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_newcomer_that_is_lost_while_it_votes_in_only_one_group_can_be_removed_or_readmitted(bool isReadmitted)
    {
        TestCluster cluster = TestCluster.Formed(3, machines: TicketCalls.Machines<Tickets>("other"));
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 1_000);
        cluster.RunUntil(() => cluster.Leader.Inspect().Configuration.Voters.Length == 4);
        newcomer.Kill();
        cluster.RunFor(3_000);
        Assert.Equal((4, 3), (VotersOf(cluster, TestCluster.Machine), VotersOf(cluster, SystemMachine.MachineName)));

        if (isReadmitted)
        {
            newcomer.Wipe();
            newcomer.Start();
        }

        AdministrationAction action = isReadmitted ? AdministrationAction.ReplaceMember : AdministrationAction.RemoveMember;
        Done(cluster, cluster.Leader.Administer(action, newcomer.Name));

        string[] groups = [TestCluster.Machine, "other", SystemMachine.MachineName];
        Assert.All(groups, group => Assert.Equal(isReadmitted ? 4 : 3, VotersOf(cluster, group)));
    }

    [Fact]
    public void A_newcomer_that_was_started_with_other_directories_before_is_added_with_its_latest_id()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode newcomer = cluster.AddNewcomer();
        var ids = new List<RaftId>();
        while (ids.Count == 0 || ids[^1] == ids.Min())
        {
            if (ids.Count > 0)
                newcomer.Kill();
            newcomer.Wipe();
            newcomer.Start();
            cluster.RunFor(1_000);
            ids.Add(newcomer.Running!.Status.Identity!.RaftId);
        }

        Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));

        Assert.Contains(ids[^1], cluster.Leader.Group()!.CommittedConfiguration.Voters);
    }

    [Fact]
    public void An_addition_that_was_called_off_ends_and_does_not_add_the_node_again()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        cluster.RunFor(1_000);
        newcomer.Actors.Hold(static name => name == "storage");
        TestNode.Order addition = cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 600_000);
        cluster.RunFor(3_000);

        Done(cluster, cluster.Leader.Administer(AdministrationAction.RemoveMember, newcomer.Name));

        cluster.RunUntil(() => addition.Outcome is not null);
        Assert.Equal($"The addition was called off: '{newcomer.Name}' has been removed.", addition.Outcome!.Message);

        TestNode.Order again = cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 3_000);
        cluster.RunUntil(() => again.Outcome is not null);
        Assert.Contains("Empty its data directory", again.Outcome!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_new_machine_begins_once_a_lost_newcomer_is_removed()
    {
        TestCluster cluster = TestCluster.Formed(1);
        (TestNode founder, TestNode newcomer) = (cluster.Nodes[0], cluster.AddNewcomer());
        newcomer.Start();
        cluster.RunFor(1_000);
        founder.Administer(AdministrationAction.AddMember, newcomer.Name, timeoutMs: 1_000);
        cluster.RunUntil(() => founder.Running!.Status.Members.Count == 2);
        newcomer.Kill();
        cluster.RunFor(3_000);
        founder.Kill();
        founder.Machines = TicketCalls.Machines<Tickets>("other");
        founder.Start();
        cluster.RunFor(3_000);

        Done(cluster, founder.Administer(AdministrationAction.RemoveMember, newcomer.Name));

        Assert.Equal(1, VotersOf(cluster, "other"));
    }

    [Fact]
    public void A_wiped_node_at_a_new_address_is_readmitted_by_a_leader_that_is_not_among_its_peers()
    {
        TestCluster cluster = TestCluster.Formed(3);
        (TestNode wiped, TestNode newcomer) = (cluster.Nodes[1], cluster.AddNewcomer());
        newcomer.Start();
        Done(cluster, cluster.Leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        Done(cluster, newcomer.Administer(AdministrationAction.TransferLeadership, newcomer.Name, group: SystemMachine.MachineName));
        wiped.Kill();
        wiped.Wipe();
        wiped.Options = wiped.Options with
        {
            PeerAddress = "elsewhere:1",
            Peers = [.. wiped.Options.Peers.Select(peer => peer.Name == wiped.Name ? peer with { Address = "elsewhere:1" } : peer)],
        };
        wiped.Start();

        Done(cluster, newcomer.Administer(AdministrationAction.ReplaceMember, wiped.Name));

        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_repeated_readmission_joins_the_one_that_is_under_way()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode wiped = cluster.Nodes.First(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        wiped.Kill();
        wiped.Wipe();
        wiped.Start();
        wiped.Actors.Hold(static name => name == "storage");
        TestNode.Order first = cluster.Leader.Administer(AdministrationAction.ReplaceMember, wiped.Name, timeoutMs: 5_000);
        cluster.RunUntil(() => first.Outcome is not null);
        Assert.Equal(AdministrationStatus.OutcomeUnknown, first.Outcome!.Status);

        TestNode.Order again = cluster.Leader.Administer(AdministrationAction.ReplaceMember, wiped.Name);
        cluster.RunFor(3_000);
        Assert.Null(again.Outcome);

        wiped.Actors.Release();
        Done(cluster, again);
    }

    [Fact]
    public void A_wiped_node_is_readmitted_under_its_name_with_the_id_of_its_new_directory()
    {
        TestCluster cluster = TestCluster.Formed(3);
        Add(cluster, "a", 5);
        TestNode wiped = cluster.Nodes.First(node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        RaftId before = wiped.Running!.Status.Identity!.RaftId;
        wiped.Kill();
        wiped.Wipe();
        wiped.Start();
        Assert.NotEqual(before, wiped.Running!.Status.Identity!.RaftId);
        Done(cluster, cluster.Leader.Administer(AdministrationAction.ReplaceMember, wiped.Name));

        GroupStatus group = cluster.Leader.Group()!;
        Assert.Equal(3, group.CommittedConfiguration.Voters.Length);
        Assert.DoesNotContain(before, group.CommittedConfiguration.Members());
        Add(cluster, "a", 6);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_member_that_missed_a_readmission_follows_the_readmitted_node_as_leader()
    {
        TestCluster cluster = TestCluster.Formed(5);
        TestNode[] followers = [.. cluster.Nodes.Where(node => !node.Leads() && !node.Leads(SystemMachine.MachineName))];
        (TestNode behind, TestNode wiped) = (followers[0], followers[1]);
        behind.Kill();
        wiped.Kill();
        wiped.Wipe();
        wiped.Start();
        Done(cluster, cluster.Leader.Administer(AdministrationAction.ReplaceMember, wiped.Name));
        Done(cluster, wiped.Administer(AdministrationAction.TransferLeadership, wiped.Name));
        Done(cluster, wiped.Administer(AdministrationAction.TransferLeadership, wiped.Name, group: SystemMachine.MachineName));
        Add(cluster, "a", 1);

        behind.Start();
        cluster.AssertReplicasBecomeEqual();
        Assert.True(wiped.Leads());
        cluster.AssertAllCallsEnded();
    }

    [Fact]
    public void A_readmission_that_outlives_a_change_of_leader_is_done_only_when_the_wiped_node_has_joined()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(node => node.Leads(SystemMachine.MachineName));
        TestNode wiped = cluster.Nodes.First(node => node != leader);
        TestNode asked = cluster.Nodes.Single(node => node != leader && node != wiped);
        RaftId before = wiped.Running!.Status.Identity!.RaftId;
        wiped.Kill();
        wiped.Wipe();
        TestNode.Order order = asked.Administer(AdministrationAction.ReplaceMember, wiped.Name);
        cluster.RunFor(200);
        Done(cluster, asked.Administer(AdministrationAction.TransferLeadership, asked.Name, group: SystemMachine.MachineName));
        cluster.RunFor(500);
        Assert.Null(order.Outcome);

        wiped.Start();
        Done(cluster, order);
        Assert.DoesNotContain(before, asked.Group(SystemMachine.MachineName)!.CommittedConfiguration.Members());
        cluster.AssertReplicasBecomeEqual();
    }
}
