using ReplicatedState.Client.Calls;

namespace ReplicatedState.Client.Tests.Calls;

public sealed class RetryScheduleTests
{
    private static readonly ResilienceOptions Options = new()
    {
        RetryDelay = TimeSpan.FromSeconds(1),
        MaxRetryDelay = TimeSpan.FromSeconds(5),
        RetryBackoffFactor = 3,
    };

    [Fact]
    public void No_delay_is_longer_than_a_timer_accepts()
    {
        var schedule = new RetrySchedule(new ResilienceOptions { RetryDelay = TimeSpan.MaxValue, MaxRetryDelay = TimeSpan.MaxValue });

        Assert.InRange(schedule.AfterDelay()!.Value.TotalHours, 12, 24);
    }

    [Fact]
    public void Delays_grow_by_the_factor_up_to_the_maximum_with_a_jitter_of_up_to_half()
    {
        for (int round = 0; round < 100; round++)
        {
            var schedule = new RetrySchedule(Options);
            foreach (double full in new double[] { 1, 3, 5, 5 })
                Assert.InRange(schedule.AfterDelay()!.Value.TotalSeconds, full / 2, full);
        }
    }

    [Fact]
    public void Every_other_node_is_tried_without_a_delay_in_each_round()
    {
        var schedule = new RetrySchedule(Options);
        for (int round = 0; round < 2; round++)
        {
            Assert.Equal(TimeSpan.Zero, schedule.OnAnotherNode(nodes: 3));
            Assert.Equal(TimeSpan.Zero, schedule.OnAnotherNode(nodes: 3));
            Assert.NotEqual(TimeSpan.Zero, schedule.OnAnotherNode(nodes: 3));
        }
    }

    [Fact]
    public void Hints_are_followed_even_without_retries_up_to_a_limit()
    {
        var schedule = new RetrySchedule(new ResilienceOptions { EnableRetry = false });
        for (int hop = 0; hop < 3; hop++)
            Assert.Equal(TimeSpan.Zero, schedule.Redirected(nodes: 3));
        Assert.Null(schedule.Redirected(nodes: 3));
    }
}
