using Microsoft.Extensions.Time.Testing;

namespace ReplicatedState.Transport.Tests;

public sealed class RecentReasonsTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_reason_that_differs_at_each_attempt_is_logged_only_every_five_minutes_after_the_first_ones()
    {
        var reasons = new RecentReasons(_time);
        Assert.Equal(16, Enumerable.Range(0, 100).Count(attempt => reasons.Add($"request {attempt} failed")));

        int logged = 0;
        for (int second = 1; second <= 3600; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            logged += reasons.Add($"failed at second {second}") ? 1 : 0;
        }

        Assert.Equal(12, logged);
    }

    [Fact]
    public void A_reason_that_was_held_back_is_logged_once_if_it_lasts()
    {
        RecentReasons reasons = Exhausted();
        Assert.False(reasons.Add("forbidden"));

        _time.Advance(TimeSpan.FromMinutes(5));
        Assert.True(reasons.Add("forbidden"));

        _time.Advance(TimeSpan.FromHours(1));
        Assert.False(reasons.Add("forbidden"));
    }

    [Fact]
    public void The_next_failure_is_logged_at_once()
    {
        RecentReasons reasons = Exhausted();

        reasons.Clear();

        Assert.True(reasons.Add("request 0 failed"));
    }

    private RecentReasons Exhausted()
    {
        var reasons = new RecentReasons(_time);
        for (int attempt = 0; attempt < 100; attempt++)
            reasons.Add($"request {attempt} failed");
        return reasons;
    }
}
