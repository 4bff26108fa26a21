using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Administration;

public sealed class NamesakeTests
{
    [Fact]
    public void An_empty_node_with_the_name_of_a_member_replaces_it_only_after_that_has_stopped()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode member = cluster.Nodes.First(node => node != leader);
        var namesake = new TestNode(cluster, member.Options with { PeerAddress = "other:1" });
        namesake.Start();
        namesake.Kill();
        namesake.Wipe(); // the first id follows from the name
        namesake.Start();
        cluster.RunUntil(() => leader.Log.Count("WipedNode") > 0);

        Assert.Contains("still answers", Replace(timeoutMs: 3_000), StringComparison.Ordinal);
        member.Kill();
        Assert.Contains("is readmitted", Replace(timeoutMs: 15_000), StringComparison.Ordinal);

        string Replace(int timeoutMs)
        {
            TestNode.Order order = leader.Administer(AdministrationAction.ReplaceMember, member.Name, timeoutMs: timeoutMs);
            cluster.RunUntil(() => order.Outcome is not null);
            return order.Outcome!.Message;
        }
    }

    [Fact]
    public void A_node_whose_records_are_behind_does_not_call_a_readmitted_member_wiped()
    {
        TestCluster cluster = TestCluster.Formed(5);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName))];
        (TestNode behind, TestNode readmitted) = (followers[0], followers[1]);
        cluster.RunFor(1000);
        behind.Kill();
        readmitted.Kill();
        readmitted.Wipe();
        readmitted.Start();
        MembershipSteps.Done(cluster, cluster.Leader.Administer(AdministrationAction.ReplaceMember, readmitted.Name));
        foreach (TestNode node in cluster.Nodes.Except([behind, readmitted]))
            node.Kill();

        behind.Start();
        cluster.RunFor(1000);

        Assert.Equal((1, 0), (behind.Log.Count("it was readmitted"), behind.Log.Count("WipedNode")));
    }

    [Fact]
    public void An_empty_node_with_the_whole_configuration_of_a_running_member_does_not_replace_it()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode member = cluster.Nodes.First(node => node != leader);
        var clone = new TestNode(cluster, member.Options) { ListensAt = "other:1", Seed = 99 };
        clone.Start();
        cluster.RunUntil(() => leader.Log.Count("WipedNode") > 0);

        TestNode.Order order = leader.Administer(AdministrationAction.ReplaceMember, member.Name, timeoutMs: 3_000);
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.Contains("still answers", order.Outcome!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_readmission_that_is_called_off_ends_when_both_ids_have_left(ulong seed)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode wiped = BeginReadmission(cluster, seed);

        TestNode.Order removal = cluster.Leader.Administer(AdministrationAction.RemoveMember, wiped.Name);
        MembershipSteps.Done(cluster, removal);

        Assert.Equal($"'{wiped.Name}' has left.", removal.Outcome!.Message);
        Assert.Equal(2, MembershipSteps.VotersOf(cluster, TestCluster.Machine));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_voter_that_returns_during_its_readmission_counts_for_the_quorum(bool hasSameAddress)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode former = cluster.Nodes.First(node => node != leader && !node.Leads());
        former.Kill();
        var successor = new TestNode(cluster, former.Options with { PeerAddress = hasSameAddress ? former.Address : "new:1" }) { Seed = 9 };
        successor.Start();
        successor.Actors.Hold(static name => name == "storage");
        TestNode.Order order = leader.Administer(AdministrationAction.ReplaceMember, former.Name, timeoutMs: 5_000);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationStatus.OutcomeUnknown, order.Outcome!.Status);
        successor.Kill();

        TestNode third = cluster.Nodes.Single(node => node != leader && node != former);
        third.Kill();
        former.Start();
        cluster.RunFor(10_000);
        MembershipSteps.Add(cluster, "a", 1);
        Assert.All([leader, former], node => Assert.Equal(hasSameAddress, NamesFormerId(node)));

        third.Start();
        former.Kill();
        successor.Actors.Release();
        successor.Start();
        cluster.RunUntil(() => leader.Running!.RunningParts.View.State.Members.Count == 3 && successor.Group()?.HasCaughtUp == true);
    }

    [Fact]
    public void A_node_that_has_missed_a_readmission_does_not_take_the_new_id_for_the_former()
    {
        TestCluster cluster = TestCluster.Formed(5);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName))];
        (TestNode late, TestNode wiped) = (followers[0], followers[1]);
        late.Kill();
        wiped.Kill();
        wiped.Wipe();
        wiped.Start();
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.ReplaceMember, wiped.Name);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationStatus.Done, order.Outcome!.Status);
        cluster.Nodes.FindAll(node => node != late && node != wiped).ForEach(static node => node.Kill());
        cluster.RunFor(10_000);

        late.Start();
        cluster.RunFor(5_000);

        Assert.DoesNotContain(late.Running!.Status.Members, member => member.Id == wiped.Running!.Status.Identity!.RaftId);
        Assert.False(NamesFormerId(late));
    }

    [Fact]
    public void An_empty_node_that_has_long_stopped_is_not_readmitted()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Nodes.Single(static node => node.Leads(SystemMachine.MachineName));
        TestNode wiped = cluster.Nodes.First(node => node != leader);
        wiped.Kill();
        wiped.Wipe();
        wiped.Start();
        cluster.RunUntil(() => leader.Log.Count("WipedNode") > 0);
        wiped.Kill();
        cluster.RunFor(15_000);

        TestNode.Order order = leader.Administer(AdministrationAction.ReplaceMember, wiped.Name, timeoutMs: 3_000);
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.Equal(AdministrationStatus.Refused, order.Outcome!.Status);
    }

    [Fact]
    public void The_addition_of_a_voter_is_refused_also_while_another_change_is_under_way()
    {
        TestCluster cluster = TestCluster.Formed(3);
        BeginReadmission(cluster, seed: 1);

        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.AddMember, cluster.Leader.Name, timeoutMs: 3_000);
        cluster.RunUntil(() => order.Outcome is not null);

        Assert.Contains("The cluster has a member", order.Outcome!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_removal_that_waits_on_a_cut_off_node_spares_the_next_member_of_that_name()
    {
        TestCluster cluster = TestCluster.Formed(5);
        TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName))];
        (TestNode cutOff, TestNode member, TestNode asked) = (followers[0], followers[1], followers[2]);
        cluster.Network.Isolate(cutOff.Address, cluster.Nodes.Select(static other => other.Address));
        cluster.RunFor(5_000);
        TestNode.Order waiting = cutOff.Administer(AdministrationAction.RemoveMember, member.Name, timeoutMs: 120_000);
        MembershipSteps.Done(cluster, asked.Administer(AdministrationAction.RemoveMember, member.Name));
        member.Kill();
        member.Wipe();
        member.Start();
        MembershipSteps.Done(cluster, asked.Administer(AdministrationAction.AddMember, member.Name));

        cluster.Network.Heal();
        cluster.RunUntil(() => waiting.Outcome is not null);

        Assert.Contains("has passed to a new node", waiting.Outcome!.Message, StringComparison.Ordinal);
        Assert.Equal(5, MembershipSteps.VotersOf(cluster, TestCluster.Machine));
    }

    /// <summary>The asked node knows only the former id, and loses its leader at every moment of passing the order on.</summary>
    [Fact]
    public void A_removal_asked_on_a_lagging_node_is_done_only_if_the_member_has_left()
    {
        for (int ms = 0; ms < 175; ms += 5)
        {
            TestCluster cluster = TestCluster.Formed(5);
            TestNode[] followers = [.. cluster.Nodes.Where(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName))];
            (TestNode lagging, TestNode member) = (followers[0], followers[1]);
            member.Kill();
            member.Wipe();
            member.Start();
            cluster.RunFor(3_000);
            lagging.Kill();
            MembershipSteps.Done(cluster, followers[2].Administer(AdministrationAction.ReplaceMember, member.Name));
            cluster.RunFor(10_000);
            lagging.Start();

            TestNode.Order order = lagging.Administer(AdministrationAction.RemoveMember, member.Name, timeoutMs: 60_000);
            cluster.RunUntil(() => lagging.Group(SystemMachine.MachineName) is { Leader.IsNone: false });
            cluster.RunFor(ms);
            cluster.Network.Isolate(lagging.Address, cluster.Nodes.Select(static other => other.Address));
            cluster.RunFor(3_000);
            cluster.Network.Heal();
            cluster.RunUntil(() => order.Outcome is not null);

            int expected = order.Outcome!.Status == AdministrationStatus.Done ? 4 : 5;
            Assert.Equal(expected, MembershipSteps.VotersOf(cluster, TestCluster.Machine));
        }
    }

    /// <summary>An empty node can't tell which of the two is the member. The seeds give both orders of their ids.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    public void A_replaced_node_that_still_runs_does_not_keep_an_empty_one_from_the_leader_of_its_name(ulong seed)
    {
        TestCluster cluster = TestCluster.Formed(3, seed);
        (TestNode replaced, TestNode wiped) = (cluster.Nodes[1], cluster.Nodes[2]);
        replaced.Kill();
        var successor = new TestNode(cluster, replaced.Options with { PeerAddress = "other:1" }) { Seed = seed };
        successor.Start();
        successor.Kill();
        successor.Wipe(); // the first id follows from the name
        successor.Start();
        Carry(AdministrationAction.ReplaceMember, successor.Name);
        Carry(AdministrationAction.TransferLeadership, successor.Name);
        replaced.Start();

        wiped.Kill();
        wiped.Wipe();
        wiped.Options = wiped.Options with
        {
            Peers = [.. wiped.Options.Peers.Select(peer => peer.Name == successor.Name ? peer with { Address = successor.Address } : peer)],
        };
        wiped.Start();
        cluster.RunFor(10_000);

        Carry(AdministrationAction.ReplaceMember, wiped.Name);

        void Carry(AdministrationAction action, string member)
        {
            TestNode.Order order = cluster.Nodes[0].Administer(action, member, timeoutMs: 15_000, group: SystemMachine.MachineName);
            cluster.RunUntil(() => order.Outcome is not null);
            Assert.True(order.Outcome!.Status == AdministrationStatus.Done, order.Outcome.Message);
        }
    }

    /// <summary>Readmits a follower whose new directory stores nothing, so that the change doesn't end.</summary>
    private static TestNode BeginReadmission(TestCluster cluster, ulong seed)
    {
        TestNode wiped = cluster.Nodes.First(static node => !node.Leads() && !node.Leads(SystemMachine.MachineName));
        wiped.Kill();
        wiped.Wipe();
        wiped.Seed = seed;
        wiped.Start();
        wiped.Actors.Hold(static name => name == "storage");
        TestNode.Order order = cluster.Leader.Administer(AdministrationAction.ReplaceMember, wiped.Name, timeoutMs: 5_000);
        cluster.RunUntil(() => order.Outcome is not null);
        Assert.Equal(AdministrationStatus.OutcomeUnknown, order.Outcome!.Status);
        return wiped;
    }

    private static bool NamesFormerId(TestNode node) =>
        node.Running!.Status.Members.Any(static member => member.Trouble?.Contains("former id") == true);
}
