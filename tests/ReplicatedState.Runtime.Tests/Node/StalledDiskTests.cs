using ReplicatedState.Consensus;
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
        stalled.Actors.Release();
        cluster.RunUntil(() => stalled.Group()!.Applied >= call.Index);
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
