using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>One instance has begun a snapshot that doesn't end, and another waits for its turn.</summary>
public sealed class HungSnapshotTests
{
    private const int MinuteMs = 60_000;

    [Theory]
    [InlineData("apply", "its machine", true)]
    [InlineData("snapshots", "the disk", false)]
    public void It_is_reported_after_five_minutes_and_a_hung_machine_gives_up_its_turn(string worker, string cause, bool otherGoesOn)
    {
        var cluster = new TestCluster(
            1,
            raft: TestCluster.Raft with { HeartbeatIntervalMs = 500, ElectionTimeoutMinMs = 2500, ElectionTimeoutMaxMs = 5000 },
            machines: [new("hung", StateMachineDefinition.Of<Tally>()), new("other", StateMachineDefinition.Of<Tally>())]);
        TestNode node = cluster.Nodes[0];
        node.Start();
        cluster.RunUntil(() => node.Group("hung")?.Applied >= 2 && node.Group("other")?.Applied >= 2);
        string held = worker == "apply" ? $"apply {node.Group("hung")!.Group}" : worker;
        node.Actors.Hold(name => name == held);
        node.Carry(GroupOperationKind.Snapshot, machine: "hung");
        node.Carry(GroupOperationKind.Snapshot, machine: "other");

        cluster.RunFor(4 * MinuteMs);
        Assert.Equal((null, 0UL), (node.Group("hung")!.SnapshotTrouble, node.Group("other")!.SnapshotIndex));
        cluster.RunFor(2 * MinuteMs);

        Assert.Contains($"waits for {cause}", node.Group("hung")!.SnapshotTrouble?.Sentence, StringComparison.Ordinal);
        Assert.Equal(1, node.Log.Count($"waits for {cause}"));
        Assert.Equal(otherGoesOn, node.Group("other")!.SnapshotIndex > 0);
        node.Actors.Release();
        cluster.RunUntil(() => node.Group("hung") is { SnapshotIndex: > 0, SnapshotTrouble: null });
        cluster.RunUntil(() => node.Group("other")!.SnapshotIndex > 0);
    }
}
