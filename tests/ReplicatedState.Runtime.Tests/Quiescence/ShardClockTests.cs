using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Tests.Node.Harness;
using ReplicatedState.Testing;

namespace ReplicatedState.Runtime.Tests.Quiescence;

public sealed class ShardClockTests
{
    [Fact]
    public void A_slow_reader_of_the_status_does_not_make_a_sleeping_shard_look_stuck()
    {
        var time = new VirtualClock();
        var clock = new ShardClock(time, TestCluster.Raft);
        long startMs = time.MonotonicMs;
        clock.SleepUntil(long.MaxValue);
        clock.TickedAtMs(startMs + 30, hasMail: false);

        clock.TickedAtMs(startMs, hasMail: false);

        Assert.Equal(startMs + 60, clock.TickedAtMs(startMs + 60, hasMail: false));
    }
}
