using ReplicatedState.AspNetCore.Backups;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class BackupLooksTests
{
    private const long MinuteMs = 60_000;
    private readonly BackupLooks _looks = new();

    [Theory]
    [InlineData(null)]
    [InlineData(0L)]
    [InlineData(-MinuteMs)]
    public void Looks_become_rarer_while_a_backup_stays_due(long? dueInMs) =>
        Assert.Equal([250, 500, 1000, 2000, 3000, 3000], DelaysMs(6, dueInMs, MinuteMs));

    [Fact]
    public void A_short_interval_keeps_the_looks_frequent() => Assert.Equal([250, 250, 250], DelaysMs(3, 0, pauseMs: 1000));

    [Theory]
    [InlineData(MinuteMs, 5000)]
    [InlineData(1200, 1200)]
    [InlineData(1, 250)]
    public void Before_a_backup_is_due_the_next_look_comes_at_that_time_or_after_five_seconds(long dueInMs, double delayMs) =>
        Assert.Equal([delayMs], DelaysMs(1, dueInMs, MinuteMs));

    [Fact]
    public void The_next_due_backup_begins_with_quick_looks_again()
    {
        DelaysMs(6, 0, MinuteMs);
        DelaysMs(1, MinuteMs, MinuteMs);

        Assert.Equal([250, 500], DelaysMs(2, 0, MinuteMs));
    }

    private double[] DelaysMs(int count, long? dueInMs, long pauseMs) =>
        [.. Enumerable.Range(0, count).Select(_ => _looks.NextDelay(dueInMs, pauseMs).TotalMilliseconds)];
}
