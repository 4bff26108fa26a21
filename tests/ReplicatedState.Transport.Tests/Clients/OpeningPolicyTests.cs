using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Transport.Tests.Clients;

public sealed class OpeningPolicyTests
{
    private static readonly TimeSpan Interval = OpeningPolicy.IntervalWhileRefused;

    [Fact]
    public void Only_many_refusals_in_quick_succession_delay_an_opening()
    {
        var time = new FakeTimeProvider();
        var policy = new OpeningPolicy(new ReplicatedStateClientOptions { TimeProvider = time });
        for (int refusals = 1; refusals < OpeningPolicy.RefusalsBeforePause; refusals++)
            Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: true));

        Assert.Equal(Interval, policy.NextPause(wasRefused: true));
        time.Advance(Interval * 1.5);
        Assert.Equal(Interval / 2, policy.NextPause(wasRefused: true));
        time.Advance(Interval * 2);
        Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: true));

        Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: false));
        Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: true));
    }

    [Fact]
    public void Openings_are_spaced_out_only_while_a_node_has_been_down_for_longer_than_a_failover()
    {
        var time = new FakeTimeProvider();
        var policy = new OpeningPolicy(new ReplicatedStateClientOptions { TimeProvider = time });
        for (TimeSpan down = TimeSpan.Zero; down < OpeningPolicy.OutageBeforePause; down += Interval / 2)
        {
            Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: false));
            policy.OnFailed();
            time.Advance(Interval / 2);
        }

        Assert.Equal(Interval / 2, policy.NextPause(wasRefused: false));
        policy.OnOpened();
        Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: false));
    }
}
