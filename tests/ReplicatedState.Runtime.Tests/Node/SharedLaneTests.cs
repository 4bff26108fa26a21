using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Tests.Quiescence;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>One node leads all groups, and their entries share one lane to a follower.</summary>
public sealed class SharedLaneTests
{
    private static readonly byte[] Large = Tally.Add(new string('a', 30_000), 1);

    [Theory]
    [InlineData(1, 1)]
    [InlineData(6, 1)]
    [InlineData(6, 3)]
    [InlineData(100, 1)]
    public void A_member_that_returns_is_sent_the_entries_of_all_groups_once(int machines, int shards)
    {
        const int Commands = 900;
        TestCluster cluster = WithMemberBehind(machines, shards, Commands / machines);
        long before = cluster.Leader.Transport.Bytes;
        cluster.Network.LaneBytesMax = 16 << 20;
        cluster.Network.TransmissionUs = static (_, bytes) => bytes / 50;

        CatchUp(cluster);

        Assert.InRange((double)(cluster.Leader.Transport.Bytes - before) / (Commands * Large.Length), 1, 1.1);
    }

    [Fact]
    public void A_group_has_its_whole_window_again_when_the_others_have_caught_up()
    {
        const int Commands = 200;
        TestCluster cluster = WithMemberBehind(machines: 6, shards: 1, commands: 5);
        CatchUp(cluster);
        SendBurst(); // so that the next one enters the log at once
        cluster.RunFor(IdleCluster.IntervalMs);
        long before = cluster.Leader.Transport.Bytes;
        cluster.Network.TransmissionUs = static (lane, _) => lane == Lane.Bulk ? 1_000_000 : 0;

        SendBurst();
        cluster.RunFor(500);

        Assert.InRange(cluster.Leader.Transport.Bytes - before, 2 * Commands * Large.Length, long.MaxValue);

        void SendBurst()
        {
            for (int i = 0; i < Commands; i++)
                cluster.Leader.Command(Large, machine: TestCluster.Machine);
        }
    }

    private static TestCluster WithMemberBehind(int machines, int shards, int commands)
    {
        TestCluster cluster = IdleCluster.Start(machines: machines, configure: node => node.Options = node.Options with
        {
            Shards = shards,
            Raft = node.Options.Raft with { MayCampaign = node.Name == "n1" },
            Advanced = new() { AutoSnapshot = false },
        });
        cluster.RunFor(500);
        TestNode leader = cluster.Leader;
        cluster.Nodes[2].Kill();
        for (int i = 0; i < commands; i++)
        {
            TestCall[] calls = [.. cluster.Machines.Select(machine => leader.Command(Large, machine: machine.Name))];
            cluster.RunUntil(() => calls.All(call => call is { IsComplete: true, Status: ReplyStatus.Ok }));
        }

        cluster.RunFor(IdleCluster.IntervalMs);
        return cluster;
    }

    private static void CatchUp(TestCluster cluster)
    {
        long applied = AppliedBy(cluster.Leader);
        cluster.Nodes[2].Start();
        cluster.RunUntil(() => AppliedBy(cluster.Nodes[2]) >= applied);

        static long AppliedBy(TestNode node) => node.Running!.Status.Groups.Sum(group => (long)group.Applied);
    }
}
