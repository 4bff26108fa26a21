using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Rates are in bytes a millisecond. The voters are judged every 2 s.</summary>
public sealed class LinkHeadroomTests
{
    private readonly LinkHeadroom _headroom = new(Node);
    private long _nowMs;

    private static NodeContext Node => SlowLinks.Start(1).Leader.Running!.RunningParts.Node;

    /// <summary>An idle headroom lets the work of 500 ms follow.</summary>
    private double Pace => _headroom.RoomAt(_nowMs) / 500.0;

    [Fact]
    public void The_leader_takes_four_fifths_of_the_voters_rate_however_fast_the_commits_seem()
    {
        Pass(commitRate: 1000);
        Pass(commitRate: 1000, lagBytes: 9_000_000, voterRate: 900);
        Pass(commitRate: 50_000, lagBytes: 9_000_000, voterRate: 950);

        Assert.Equal(760, Pace, tolerance: 1);
    }

    [Theory]
    [InlineData(100, 1000)]
    [InlineData(1000, 100)]
    public void Commits_that_were_slow_for_a_moment_do_not_make_a_voter_seem_to_lag(double rateBefore, double rateNow)
    {
        Pass(rateBefore);
        Pass(rateNow, lagBytes: 300_000, voterRate: 200);

        Assert.False(_headroom.IsKept);
    }

    [Fact]
    public void A_voter_that_has_jumped_ahead_by_a_snapshot_keeps_its_headroom()
    {
        Pass(commitRate: 1000);
        Pass(commitRate: 1000, lagBytes: 9_000_000, voterRate: 5000);
        Pass(commitRate: 1000, lagBytes: 9_000_000, voterRate: 1000);

        Assert.Equal(800, Pace, tolerance: 1);
    }

    [Fact]
    public void A_voter_that_is_only_delayed_does_not_slow_the_leader_ever_more()
    {
        Pass(commitRate: 100);
        Pass(commitRate: 100, lagBytes: 3_000_000, voterRate: 1000);

        for (; _headroom.IsKept; Pass(commitRate: 1000, lagBytes: 3000 * Pace, voterRate: Pace))
            Assert.InRange(Pace, 500, 801);
    }

    [Theory]
    [InlineData(new[] { 900, 1100, 900, 600, 400, 900 }, new[] { false, true, true, true, false, false })]
    [InlineData(new[] { 1100, 400, 900 }, new[] { true, false, false })]
    [InlineData(new[] { 1100, 700, 700, 700, 700 }, new[] { true, true, true, false, false })]
    public void The_headroom_lasts_until_the_lag_is_well_below_its_limit_or_has_been_below_it_for_two_periods(int[] lagsMs, bool[] expected)
    {
        Pass(commitRate: 1000);

        bool[] kept = new bool[lagsMs.Length];
        for (int i = 0; i < kept.Length; i++)
        {
            Pass(commitRate: 1000, lagBytes: lagsMs[i] * 1000, voterRate: 1000);
            kept[i] = _headroom.IsKept;
        }

        Assert.Equal(expected, kept);
    }

    /// <summary>One period passes.</summary>
    private void Pass(double commitRate, double lagBytes = 0, double voterRate = 0)
    {
        _nowMs += 2000;
        _headroom.OnTick(1 / commitRate, _nowMs);
        _headroom.Add(new RaftId(1), lagBytes, voterRate);
        _headroom.OnTick(1 / commitRate, _nowMs + 500);
    }
}
