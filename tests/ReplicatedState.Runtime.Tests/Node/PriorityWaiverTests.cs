using ReplicatedState.Runtime.Groups;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class PriorityWaiverTests
{
    private const long Minute = 60_000;
    private readonly PriorityWaiver _waiver = new(firstMs: 3 * Minute);

    [Fact]
    public void A_waiver_doubles_up_to_ten_minutes_and_begins_anew_after_a_long_time_without_a_yield()
    {
        long nowMs = 0;
        foreach ((int calmMinutes, int waivedMinutes) in ((int, int)[])[(0, 3), (0, 6), (1, 10), (9, 10), (11, 3)])
        {
            nowMs += calmMinutes * Minute;
            _waiver.OnYield(nowMs);
            nowMs += waivedMinutes * Minute;
            Assert.Equal((true, false), (_waiver.Holds(nowMs - 1), _waiver.Holds(nowMs)));
        }
    }

    [Fact]
    public void A_yield_during_a_waiver_does_not_lengthen_it()
    {
        _waiver.OnYield(0);
        _waiver.OnYield(Minute);

        Assert.False(_waiver.Holds(3 * Minute));
    }
}
