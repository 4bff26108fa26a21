using ReplicatedState.Runtime.Groups;

namespace ReplicatedState.Runtime.Tests.Snapshots;

/// <summary>Group 0 has the turn, and groups 1 and 2 wait for it in this order.</summary>
public sealed class CaptureTurnTests
{
    private readonly CaptureTurn _turn = new(patienceMs: 100);
    private readonly List<int> _woken = [];
    private readonly CaptureTurn.Ticket[] _groups;

    public CaptureTurnTests()
    {
        _groups = [.. Enumerable.Range(0, 3).Select(group => new CaptureTurn.Ticket(() => _woken.Add(group)))];
        Assert.Equal([true, false, false], Try(atMs: 0, 0, 1, 2));
    }

    [Fact]
    public void A_group_that_tries_sooner_does_not_overtake_one_that_has_waited()
    {
        _turn.Release(_groups[0], 1000);
        Assert.Equal([false, false, true], Try(atMs: 1099, 0, 2, 1));
        _turn.Release(_groups[1], 2000);
        Assert.Equal([false, true], Try(atMs: 2000, 0, 2));
        Assert.Equal([1, 2], _woken);
    }

    [Fact]
    public void A_late_group_loses_the_turn_to_the_first_that_tries_and_is_awaited_longer_next_time()
    {
        _turn.Release(_groups[0], 1000);
        Assert.Equal([true, false], Try(atMs: 1100, 2, 1));
        _turn.Release(_groups[2], 2000);
        Assert.Equal([false], Try(atMs: 2199, 2));
        Assert.Equal([true], Try(atMs: 2200, 2));
    }

    [Fact]
    public void A_group_that_hangs_is_awaited_only_once()
    {
        _turn.Release(_groups[0], 1000);
        Assert.Equal([true], Try(atMs: 1100, 2));
        _turn.Release(_groups[2], 2000);
        Assert.Equal([true], Try(atMs: 2000, 0));
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public void Nobody_waits_for_a_group_that_has_left(int first, int second)
    {
        _turn.Release(_groups[first], 0);
        Assert.Equal([false], Try(atMs: 0, 2));
        _turn.Release(_groups[second], 0);
        Assert.Equal([true], Try(atMs: 0, 2));
        Assert.Equal(2, _woken[^1]);
    }

    private bool[] Try(long atMs, params int[] groups) => [.. groups.Select(group => _turn.TryTake(_groups[group], atMs))];
}
