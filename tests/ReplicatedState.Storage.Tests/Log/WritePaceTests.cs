using ReplicatedState.Storage.ZoneTree;

namespace ReplicatedState.Storage.Tests.Log;

/// <summary>How long writes wait for a merge, in virtual time.</summary>
public sealed class WritePaceTests
{
    private const long AheadBytesMax = 64 << 20;
    private int _nowMs;

    [Fact]
    public void Half_of_the_memory_is_written_without_a_wait()
    {
        Paced(mergeMs: 10_000).Wait(AheadBytesMax / 2);

        Assert.Equal(0, _nowMs);
    }

    [Fact]
    public void Further_writes_are_spread_evenly_over_the_merge()
    {
        WritePace pace = Paced(mergeMs: 9600);

        for (long ahead = (AheadBytesMax / 2) + (256 << 10); ahead <= AheadBytesMax / 8 * 7; ahead += 256 << 10)
        {
            int beforeMs = _nowMs;
            pace.Wait(ahead);
            Assert.InRange(_nowMs - beforeMs, 98, 102);
        }
    }

    [Fact]
    public void While_a_merge_stalls_small_writes_share_one_wait()
    {
        WritePace pace = Paced(mergeMs: int.MaxValue);

        for (int write = 0; write < 512; write++)
            pace.Wait((AheadBytesMax / 4 * 3) + (write * 1024));

        Assert.Equal(2 * WritePace.WaitMsMax, _nowMs);
    }

    [Fact]
    public void The_end_of_the_merge_ends_a_wait()
    {
        Paced(mergeMs: 50).Wait(AheadBytesMax - 1);

        Assert.Equal(50, _nowMs);
    }

    [Fact]
    public void A_coarse_timer_does_not_lengthen_a_wait()
    {
        Paced(mergeMs: int.MaxValue, timerMs: 16).Wait(AheadBytesMax - 1);

        Assert.InRange(_nowMs, WritePace.WaitMsMax, WritePace.WaitMsMax + 16);
    }

    private WritePace Paced(int mergeMs, int timerMs = 1) =>
        new(AheadBytesMax, () => (double)_nowMs / mergeMs, ms => (_nowMs += Math.Max(ms, timerMs)) >= mergeMs, new Time(this));

    private sealed class Time(WritePaceTests test) : TimeProvider
    {
        public override long TimestampFrequency => 1000;

        public override long GetTimestamp() => test._nowMs;
    }
}
