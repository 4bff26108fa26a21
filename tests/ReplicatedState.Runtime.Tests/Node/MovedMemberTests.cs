using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Members that restart at new addresses, which only their own configuration contains.</summary>
public sealed class MovedMemberTests
{
    [Fact]
    public void A_restarted_member_still_knows_the_new_address_of_another_one()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] nodes = [.. cluster.Nodes.OrderByDescending(static node => node.Leads())];
        nodes[2].Kill();
        Move(cluster, nodes[1], "second:2");
        cluster.RunUntil(() => nodes[0].Running!.Status.Members.Any(member => member.PeerAddress == "second:2" && member.IsConnected));
        Move(cluster, nodes[0], "first:2");

        cluster.RunUntil(() => cluster.HasOneLeader);
        cluster.Leader.Command(Tally.Add("a", 1));
        cluster.AssertReplicasBecomeEqual();
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void A_member_that_answers_only_at_its_former_address_is_reported_once(bool isStillThere, int warnings)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode moved = cluster.Nodes.First(static node => !node.Leads());
        TestNode other = cluster.Nodes.First(node => node != moved);
        string former = moved.Address;
        moved.Kill();
        (moved.ListensAt, moved.Options) = (isStillThere ? former : null, moved.Options with { PeerAddress = "new:2" });
        moved.Start();

        cluster.RunFor(90_000);

        Assert.Equal(warnings, other.Log.Count($"announces new:2, but this node reaches it only at {former}."));
        Assert.Equal(isStillThere ? former : null, other.Running!.DetourTo("new:2"));
    }

    [Fact]
    public void Calls_to_a_member_are_not_diverted_to_one_that_announces_its_address()
    {
        TestCluster cluster = TestCluster.Formed(3);
        (TestNode observer, TestNode owner, TestNode wrong) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        wrong.Kill();
        (wrong.ListensAt, wrong.Options) = (wrong.Address, wrong.Options with { PeerAddress = owner.Address });
        wrong.Start();

        cluster.RunUntil(() => observer.Log.Count($"'{wrong.Name}' announces {owner.Address}") == 1, withinMs: 90_000);

        Assert.Null(observer.Running!.DetourTo(owner.Address));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Callers_are_sent_to_where_the_leader_answers_only_if_it_announces_the_address_of_another_member(bool isAnothers)
    {
        TestCluster cluster = TestCluster.Formed(3);
        (TestNode observer, TestNode owner, TestNode wrong) = (cluster.Nodes[0], cluster.Nodes[1], cluster.Nodes[2]);
        (string real, string announced) = (wrong.Address, isAnothers ? owner.Address : "new:2");
        wrong.Kill();
        (wrong.ListensAt, wrong.Options) = (real, wrong.Options with { PeerAddress = announced });
        wrong.Start();
        cluster.RunUntil(() => observer.Log.Count($"'{wrong.Name}' announces {announced}") == 1, withinMs: 90_000);
        Distrust.DivergingCluster.MakeLeader(cluster, wrong);

        TestCall[] calls = [observer.Command(Tally.Add("a", 1)), owner.Command(Tally.Add("a", 1))];
        cluster.RunUntil(() => calls.All(static call => call.IsComplete));

        Assert.All(calls, call => Assert.Equal(isAnothers ? real : announced, call.LeaderAddress));
    }

    [Fact]
    public void The_outage_of_a_member_does_not_count_towards_the_warning_of_its_address()
    {
        TestCluster cluster = TestCluster.Formed(3);
        (TestNode observer, TestNode wrong) = (cluster.Nodes[0], cluster.Nodes[2]);
        wrong.Kill();
        (wrong.ListensAt, wrong.Options) = (wrong.Address, wrong.Options with { PeerAddress = "new:2" });
        wrong.Start();
        cluster.RunUntil(() => observer.Running!.DetourTo("new:2") is not null);
        wrong.Kill();
        cluster.RunFor(60_000);

        wrong.Start();
        cluster.RunUntil(() => observer.Running!.DetourTo("new:2") is not null);
        cluster.RunFor(10_000);

        Assert.Equal(0, observer.Log.Count("announces new:2"));
    }

    [Fact]
    public void Two_members_that_both_moved_learn_each_others_address_from_the_third()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] nodes = [.. cluster.Nodes.OrderByDescending(static node => node.Leads())];
        nodes[2].Administer(AdministrationAction.TransferLeadership, nodes[2].Name, group: "system"); // it has to record the move
        cluster.RunUntil(() => nodes[2].Leads("system"));
        cluster.Network.Cut("first:2", nodes[1].Address);
        cluster.Network.Cut(nodes[1].Address, "first:2");
        Move(cluster, nodes[0], "first:2");
        cluster.RunUntil(() => nodes[2].Running!.Status.Members.Any(static member => member.PeerAddress == "first:2"));
        Move(cluster, nodes[1], "second:2");

        cluster.RunUntil(() => cluster.Nodes.All(static node => node.Running!.Status.Members.All(static member => member.IsConnected)));
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void A_member_that_moves_before_its_old_connections_time_out_is_not_taken_for_a_copy()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode lost = cluster.Nodes.First(static node => !node.Leads());
        cluster.Network.Isolate(lost.Address, cluster.Nodes.Select(static node => node.Address));
        TestNode moved = lost.CopyTo("moved:1");
        cluster.Nodes.Add(moved);
        moved.Start();
        cluster.RunFor(5_000);
        lost.Kill();
        cluster.Nodes.Remove(lost);

        cluster.RunUntil(() => cluster.Leader.Running!.Status.Members.Any(static member =>
            member is { PeerAddress: "moved:1", IsConnected: true }));
        cluster.AssertReplicasBecomeEqual();
        Assert.Equal(0, moved.Log.Count("SecondNode"));
    }

    /// <summary>The followers read the addresses of the first move only when these are dead.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_cluster_that_moves_again_before_all_nodes_have_its_first_move_keeps_its_first_leader(ulong seed)
    {
        TestCluster cluster = TestCluster.Formed(3, seed);
        MoveAll(cluster, port: 2);
        cluster.StepUntil(() => cluster.Nodes.Any(static node => RecordedAddresses(node).Contains("n1:2")));
        cluster.Network.LossPerMille = 1000;
        MoveAll(cluster, port: 3);
        cluster.Network.LossPerMille = 0;
        cluster.StepUntil(() => cluster.Nodes.Any(static node => node.Leads("system")));
        TestNode leader = cluster.Nodes.Single(static node => node.Leads("system"));
        ulong term = leader.Group("system")!.Term;

        cluster.RunFor(10_000);

        Assert.Equal((true, term), (leader.Leads("system"), leader.Group("system")!.Term));
        Assert.Equal(cluster.Nodes.Select(static node => node.Address).Order(), RecordedAddresses(leader).Order());
    }

    [Fact]
    public void A_follower_names_the_leaders_new_address_before_it_is_recorded()
    {
        TestCluster cluster = TestCluster.Formed(3);
        for (int port = 2; port <= 9; port++)
        {
            MoveAll(cluster, port);
            cluster.StepUntil(() => cluster.IsSettled);
            TestNode follower = cluster.Nodes.First(static node => !node.Leads());
            bool isRecorded = RecordedAddresses(follower).Contains(cluster.Leader.Address);
            TestCall call = follower.Command(Tally.Add("a", 1));
            cluster.StepUntil(() => call.IsComplete);

            Assert.Equal(cluster.Leader.Address, call.LeaderAddress);
            if (!isRecorded)
                return;
        }

        Assert.Fail("The system group always had its leader first.");
    }

    [Fact]
    public void A_new_leader_does_not_record_the_address_at_which_it_last_heard_a_member()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode[] nodes = [.. cluster.Nodes.OrderByDescending(static node => node.Leads("system"))];
        cluster.Network.Isolate("moved:2", [nodes[1].Address]);
        Move(cluster, nodes[2], "moved:2");
        cluster.RunUntil(() => RecordedAddresses(nodes[1]).Contains("moved:2"));

        nodes[0].Administer(AdministrationAction.TransferLeadership, nodes[1].Name, group: "system");
        cluster.RunUntil(() => nodes[1].Leads("system"));
        cluster.RunFor(5_000);

        Assert.Contains("moved:2", RecordedAddresses(nodes[0]));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    [InlineData(6)]
    [InlineData(7)]
    [InlineData(8)]
    public void Members_can_change_their_addresses_in_any_order_and_at_any_pace(ulong seed)
    {
        TestCluster cluster = TestCluster.Formed(3, seed);
        var random = new SeededRandom(seed);
        for (int step = 1; step <= 25; step++)
        {
            TestNode node = cluster.Nodes[random.Between(0, 2)];
            Move(cluster, node, $"{node.Name}-{step}:1");

            // If two members move at the same time, only the configuration can connect them. One connection is enough.
            cluster.RunFor(random.Between(0, 3000));
            cluster.RunUntil(
                () =>
                    node.Running!.Status.Members.Any(static member => member is { IsSelf: false, IsConnected: true })
                    && cluster.HasOneLeader
                    && cluster.Nodes.Count(other => other.Group()?.LeaderName == cluster.Leader.Name) >= 2,
                withinMs: 30_000);
        }

        cluster.RunUntil(() => cluster.Nodes.All(node => node.Running!.Status.Members
            .All(member => member.IsConnected && member.PeerAddress == cluster.Nodes.Single(other => other.Name == member.Name).Address)));
        cluster.AssertReplicasBecomeEqual();
    }

    private static IEnumerable<string> RecordedAddresses(TestNode node) =>
        node.Running!.Status.Members.Select(static member => member.PeerAddress);

    private static void MoveAll(TestCluster cluster, int port)
    {
        cluster.Nodes.ForEach(static node => node.Kill());
        cluster.RunFor(0);
        PeerAddress[] peers = [.. cluster.Nodes.Select(node => new PeerAddress(node.Name, $"{node.Name}:{port}"))];
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { PeerAddress = $"{node.Name}:{port}", Peers = [.. peers] };
            node.Start();
        }
    }

    private static void Move(TestCluster cluster, TestNode node, string address)
    {
        node.Kill();
        node.Options = node.Options with { PeerAddress = address };
        cluster.RunFor(0);
        node.Start();
    }
}
