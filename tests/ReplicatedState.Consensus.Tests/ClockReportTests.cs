using ReplicatedState.Consensus.Tests.Harness;

namespace ReplicatedState.Consensus.Tests;

/// <summary>What a leader believes about the wall clocks of its followers.</summary>
public sealed class ClockReportTests
{
    [Fact]
    public void An_acknowledgement_that_has_waited_for_the_disk_does_not_make_a_clock_seem_behind()
    {
        var cluster = new TestCluster(3);
        TestNode leader = cluster.Elect(1);
        TestNode slow = cluster[2];
        slow.DiskIsSlow = true;
        leader.Propose("a");
        cluster.Settle();
        leader.AdvanceClock(10_000);
        slow.AdvanceClock(10_000);

        slow.Sync();
        cluster.Settle();

        PeerProgress progress = leader.Core.ProgressOf(slow.Id)!.Value;
        Assert.Equal((leader.Status.Last.Index, slow.Core.Clock.WallMs), (progress.Match, progress.WallClockMs));
    }
}
