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
}
