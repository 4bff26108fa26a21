using ReplicatedState.Runtime.Administration;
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

    private static void Move(TestCluster cluster, TestNode node, string address)
    {
        node.Kill();
        node.Options = node.Options with { PeerAddress = address };
        cluster.RunFor(0);
        node.Start();
    }
}
