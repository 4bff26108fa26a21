using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Tcp;

namespace ReplicatedState.Client.Tests.Tcp;

public sealed class SharedTimerTests
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private readonly FakeTimeProvider _time = new();
    private readonly List<(string Name, double Seconds)> _calls = [];

    [Fact]
    public void Subscribers_that_come_at_different_times_are_called_at_the_same_moments()
    {
        using IDisposable early = Subscribe("early");
        _time.Advance(Interval / 2);
        using IDisposable late = Subscribe("late");

        _time.Advance(Interval / 2);

        Assert.Equal([("early", 1), ("late", 1)], _calls.Order());
    }

    [Fact]
    public void The_timer_ends_with_its_last_subscriber_and_the_next_one_starts_another()
    {
        IDisposable first = Subscribe("first");
        _time.Advance(Interval);
        first.Dispose();
        _time.Advance(Interval / 2);
        using IDisposable second = Subscribe("second");
        first.Dispose();

        _time.Advance(Interval / 2);
        _time.Advance(Interval / 2);

        Assert.Equal([("first", 1), ("second", 2.5)], _calls);
    }

    private IDisposable Subscribe(string name) =>
        SharedTimer.Subscribe(_time, Interval, () => _calls.Add((name, (_time.GetUtcNow() - _time.Start).TotalSeconds)));
}
