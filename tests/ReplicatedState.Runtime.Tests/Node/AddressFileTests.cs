using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Tests.Administration;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class AddressFileTests
{
    [Fact]
    public void The_address_of_a_removed_member_is_dropped_with_the_next_change()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode leader = cluster.Leader;
        TestNode[] followers = [.. cluster.Nodes.Where(node => node != leader)];
        cluster.RunUntil(() => Saved().Length == 2);
        RaftId removed = followers[0].Running!.Status.Identity!.RaftId;
        MembershipSteps.Done(cluster, leader.Administer(AdministrationAction.RemoveMember, followers[0].Name));
        cluster.RunUntil(() => leader.Running!.RunningParts.View.State.Removed.Contains(removed));

        TestNode newcomer = cluster.AddNewcomer();
        newcomer.Start();
        MembershipSteps.Done(cluster, leader.Administer(AdministrationAction.AddMember, newcomer.Name));
        cluster.RunUntil(() => Saved().Contains(newcomer.Address));

        Assert.Equal([followers[1].Address, newcomer.Address], Saved());

        string[] Saved() => [.. new AddressFile(leader.Disk, "/data/addresses.json").Known.Values.Order()];
    }
}
