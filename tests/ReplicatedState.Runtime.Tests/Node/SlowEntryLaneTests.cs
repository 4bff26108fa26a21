using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>One entry takes many heartbeat intervals to reach a follower.</summary>
public sealed class SlowEntryLaneTests
{
    private const int CommandBytes = 10_000;

    [Fact]
    public void Late_rejections_of_a_lost_probe_cause_no_further_copies()
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        int copies = -2; // neither the first one nor the probe arrives
        cluster.Network.TransmissionUs = static (lane, _) => lane == Lane.Bulk ? 3000 * TestCluster.Raft.HeartbeatIntervalMs : 0;
        cluster.Network.Judge = (_, to, _, frame) =>
            to == follower.Address && frame.Length > CommandBytes && copies++ < 0 ? FrameFate.Lost : FrameFate.Arrives;

        cluster.Leader.Command(Tally.Add(new string('a', CommandBytes), 1));
        cluster.RunFor(10_000);

        Assert.Equal(1, copies);
        cluster.AssertReplicasBecomeEqual();
    }

    [Fact]
    public void The_end_of_the_lane_for_snapshots_causes_no_copies_of_entries()
    {
        TestCluster cluster = TestCluster.Formed(3);
        int frames = 0;
        cluster.Network.TransmissionUs = static (_, bytes) => bytes > CommandBytes ? 200_000 : 0;
        cluster.Network.Judge = (_, _, _, frame) =>
        {
            frames += frame.Length > CommandBytes ? 1 : 0;
            return FrameFate.Arrives;
        };
        for (int i = 0; i < 5; i++)
        {
            cluster.Leader.Command(Tally.Add(new string('a', CommandBytes), 1));
            cluster.RunFor(10);
        }

        cluster.Leader.Transport.Diallers.ForEach(dialler => dialler.OnDisconnected(Lane.Snapshot));
        cluster.RunFor(10_000);

        Assert.Equal(2 * 5, frames);
    }

    [Theory]
    [InlineData("breaks")]
    [InlineData("loses")]
    [InlineData("restarts")]
    public void After_an_interruption_the_leader_sends_the_entry_once_more(string interruption)
    {
        TestCluster cluster = TestCluster.Formed(3);
        TestNode follower = cluster.Nodes.First(node => !node.Leads());
        FrameFate fate = interruption == "breaks" ? FrameFate.Breaks : FrameFate.Lost;
        int copies = -1; // the first one doesn't arrive
        cluster.Network.TransmissionUs = static (_, bytes) => bytes > CommandBytes ? 2_000_000 : 0;
        cluster.Network.Judge = (_, to, _, frame) =>
            to == follower.Address && frame.Length > CommandBytes && copies++ < 0 ? fate : FrameFate.Arrives;

        cluster.Leader.Command(Tally.Add(new string('a', CommandBytes), 1));
        cluster.RunUntil(() => copies == 0);
        if (interruption == "restarts")
        {
            follower.Kill();
            follower.Start();
        }

        cluster.RunFor(10_000);

        Assert.Equal(1, copies);
        cluster.AssertReplicasBecomeEqual();
    }
}
