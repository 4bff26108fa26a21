using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Distrust;

/// <summary>What must not grow while a replica isn't trusted and the others go on.</summary>
[Collection("diverging")]
public sealed class LastingDistrustTests : IDisposable
{
    public void Dispose() => DivergingTally.Divergence = 0;

    [Fact]
    public void A_replica_that_keeps_diverging_keeps_eight_times_the_usual_log_behind_the_leaders_snapshot()
    {
        TestCluster cluster =
            DivergingCluster.Start(3, out TestNode diverging, DivergingCluster.Raft with { SnapshotThreshold = 6, TrailingLogs = 2 });
        DivergingTally.Divergence = 1;

        Write(cluster, commands: 200);

        cluster.RunUntil(() => diverging.Group()!.ReadsSnapshotAt is null);
        Assert.InRange(diverging.Group()!.SnapshotIndex, 100UL, 210UL);
        Assert.Equal(diverging.Group()!.SnapshotIndex - (8 * 8) - 1, diverging.Group()!.FirstIndex);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void It_gives_that_log_up_when_its_disk_is_nearly_full(bool restarts)
    {
        TestCluster cluster = WithLongLog(out TestNode diverging);

        diverging.Space.Free = 999;
        if (restarts)
        {
            diverging.Kill();
            diverging.Start();
        }

        cluster.RunUntil(() => diverging.Group() is { } group && group.FirstIndex > group.SnapshotIndex);
        Assert.NotNull(diverging.Group()!.Quarantine);
        (diverging.Space.Free, DivergingTally.Divergence) = (null, 0);
        Write(cluster, commands: 20);
        cluster.RunUntil(() => diverging.Group()!.Quarantine is null, withinMs: 60_000);
    }

    [Fact]
    public void It_keeps_that_log_on_a_nearly_full_disk_while_the_group_has_no_leader()
    {
        TestCluster cluster = WithLongLog(out TestNode diverging);
        cluster.Nodes.FindAll(node => node != diverging).ForEach(static node => node.Kill());
        cluster.RunFor(10_000);
        ulong first = diverging.Group()!.FirstIndex;

        diverging.Space.Free = 999;
        cluster.RunFor(10_000);

        Assert.Equal((true, first), (diverging.Running!.Status.IsSpaceLow, diverging.Group()!.FirstIndex));
    }

    [Fact]
    public void The_leader_logs_its_verdict_once_although_the_replica_cannot_end_its_quarantine()
    {
        TestCluster cluster = DivergingCluster.Start(3, out TestNode diverging);
        DivergingTally.Divergence = 1;
        Write(cluster, commands: 1, pauseMs: 0);
        cluster.RunUntil(() => diverging.Group()!.Quarantine is not null);
        DivergingTally.Divergence = 0;
        cluster.RunUntil(() => diverging.Group()!.SnapshotsInstalled == 1);
        diverging.Actors.Hold(static name => name == "snapshots");

        Write(cluster, commands: 100);

        Assert.NotNull(diverging.Group()!.Quarantine);
        Assert.Equal(1, cluster.Leader.Log.Count(": Equal"));
    }

    private static TestCluster WithLongLog(out TestNode node)
    {
        TestCluster cluster =
            DivergingCluster.Start(3, out TestNode diverging, DivergingCluster.Raft with { SnapshotThreshold = 6, TrailingLogs = 2 });
        diverging.Kill();
        diverging.Options = diverging.Options with { Storage = diverging.Options.Storage with { LowSpaceBytes = 1000 } };
        diverging.Start();
        DivergingTally.Divergence = 1;
        Write(cluster, commands: 200);
        cluster.RunUntil(() => diverging.Group()!.ReadsSnapshotAt is null);
        Assert.True(diverging.Group()!.FirstIndex < diverging.Group()!.SnapshotIndex - 60);
        node = diverging;
        return cluster;
    }

    private static void Write(TestCluster cluster, int commands, int pauseMs = 50)
    {
        for (int i = 0; i < commands; i++)
        {
            TestCall call = cluster.Leader.Command(Tally.Add("a", 1));
            cluster.RunUntil(() => call.IsComplete);
            cluster.RunFor(pauseMs);
        }
    }
}
