using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>The leader may have dropped the events that a follower has yet to apply, so a watch that went there could end.</summary>
public sealed class LaggingWatchTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_follower_that_is_far_behind_keeps_the_watches_of_a_gateway_while_it_applies_entries(bool readIndex)
    {
        var cluster = new TestCluster(3);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Options = node.Options with { Advanced = new() { ReadIndex = readIndex } };
            node.Start();
        }

        cluster.RunUntil(() => cluster.IsSettled);
        (TestNode leader, TestNode follower) = (cluster.Leader, cluster.Nodes.First(static node => !node.Leads()));
        long timeoutMs = TestCluster.Raft.ElectionTimeoutMaxMs;
        cluster.Network.Isolate(follower.Address, cluster.Nodes.Select(static node => node.Address));
        for (int entry = 0; entry < 40; entry++)
            leader.Command(SlowLinks.Command('a', 200_000));
        cluster.RunFor(100);
        TestCall emitted = leader.Command(Tally.Emit("last"));
        cluster.RunUntil(() => emitted.IsComplete);
        cluster.Network.TransmissionUs = (_, bytes) => bytes > 100_000 ? timeoutMs * 1000 / 4 : 0;
        cluster.Network.Heal();
        cluster.RunUntil(() => follower.Running!.RunningParts.Groups.Find(TestCluster.Machine)!.Parts.CatchingUp.BehindMs > timeoutMs);

        long deadlineMs = follower.Running!.RunningParts.Node.Clock.MonotonicMs + (4 * timeoutMs);
        TestCall patient = follower.Watch(Tally.TextEvent, EventPosition.First, hasGateway: true);
        TestCall hasty = follower.Watch(Tally.TextEvent, EventPosition.First, deadlineMs, hasGateway: true);
        cluster.RunUntil(() => patient.IsComplete && hasty.IsComplete);

        Assert.Equal((ReplyStatus.Ok, ReplyStatus.DeadlineExceeded), (patient.Status, hasty.Status));
    }
}
