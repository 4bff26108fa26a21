using ReplicatedState.Client.Calls;

namespace ReplicatedState.Client.Tests.Endpoints;

public sealed class PoolDelayTests
{
    [Theory]
    [InlineData(999, 0, null)]
    [InlineData(1000, 0, 1000L)]
    [InlineData(8000, 30_000, 8000L)]
    [InlineData(8000, 30_001, null)]
    public void Only_a_long_wait_during_a_call_counts_for_it(long waitedMs, long agoMs, long? counted)
    {
        var delay = new PoolDelay();
        delay.Note(queuedAtMs: 0, nowMs: waitedMs);
        delay.Note(queuedAtMs: waitedMs, nowMs: waitedMs);

        Assert.Equal(counted, delay.Within(TimeSpan.FromSeconds(30), waitedMs + agoMs));
    }

    [Fact]
    public void An_unanswered_call_names_the_delay_before_it_blames_the_nodes()
    {
        string message = new FailedAttempts().ToException(TimeSpan.FromSeconds(30), poolDelayMs: 8000).Message;

        Assert.StartsWith("This process's thread pool kept the client waiting for 8000 ms", message, StringComparison.Ordinal);
        Assert.EndsWith("No node answered within 00:00:30.", message, StringComparison.Ordinal);
    }
}
