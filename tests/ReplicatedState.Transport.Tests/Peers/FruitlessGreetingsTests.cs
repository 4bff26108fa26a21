using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport.Tests.Peers;

public sealed class FruitlessGreetingsTests
{
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(2);
    private readonly FakeTimeProvider _time = new();
    private readonly FruitlessGreetings _greetings;

    public FruitlessGreetingsTests() => _greetings = new FruitlessGreetings(DelayMax, _time);

    [Fact]
    public void Five_greetings_of_a_peer_that_keeps_dialling_end_the_backoff() => Assert.Equal(5, CountHeeded(100, DelayMax));

    [Fact]
    public void Each_greeting_of_a_peer_that_restarts_from_time_to_time_ends_it() =>
        Assert.Equal(100, CountHeeded(100, TimeSpan.FromSeconds(10)));

    [Fact]
    public void Greetings_end_it_again_after_the_lane_was_open()
    {
        CountHeeded(100, DelayMax);

        _greetings.Clear();

        Assert.Equal(5, CountHeeded(100, DelayMax));
    }

    private int CountHeeded(int greetings, TimeSpan apart) => Enumerable.Range(0, greetings).Count(_ =>
    {
        _time.Advance(apart);
        return _greetings.TryAdd();
    });
}
