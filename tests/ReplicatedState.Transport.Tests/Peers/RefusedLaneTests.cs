using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

/// <summary>What a peer costs that refuses this node for long, as it refuses a node with a wiped data directory.</summary>
public abstract class RefusedLaneTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : RefusedLaneTests(isTcp: false);

    public sealed class OverTcp() : RefusedLaneTests(isTcp: true);

    private readonly RecordingReceiver _receiver = new() { Accepts = false };
    private readonly RecordingDialler _dialler = new();

    [Fact]
    public async Task Only_the_control_lane_is_dialled_again_and_the_others_follow_it()
    {
        await using NodeHost host = await StartAsync(configure: static options =>
        {
            options.Timeout = TimeSpan.FromHours(1);
            options.ReconnectDelay = options.ReconnectDelayMax = TimeSpan.FromMilliseconds(10);
        });
        host.Transport.Start(_receiver);
        using IPeerLink link = host.Transport.Connect(host.Address, _dialler);

        await Wait.UntilAsync(
            () => Attempts(Lane.Control) >= 10 && Attempts(Lane.Bulk) > 0 && Attempts(Lane.Snapshot) > 0, "the lanes were refused");
        Assert.Equal((1, 1), (Attempts(Lane.Bulk), Attempts(Lane.Snapshot)));

        _receiver.Accepts = true;
        await Wait.UntilAsync(() => _dialler.AllUp, "all lanes are up");
    }

    [Fact]
    public async Task A_peer_that_keeps_greeting_ends_the_backoff_only_a_few_times()
    {
        var time = new FakeTimeProvider();
        await using NodeHost host = await StartAsync(
            configure: static options => options.Timeout = options.ReconnectDelay = options.ReconnectDelayMax = TimeSpan.FromHours(1),
            time: time);
        host.Transport.Start(_receiver);
        using IPeerLink link = host.Transport.Connect(host.Address, _dialler);
        await host.LoggedAsync("can't be opened", times: 3);

        for (int greeting = 0; greeting < 100; greeting++)
        {
            link.Encourage();
            await Task.Delay(10, TestContext.Current.CancellationToken);
            time.Advance(TimeSpan.FromMilliseconds(20));
        }

        await Wait.UntilAsync(() => Attempts(Lane.Control) > 1, "a greeting has ended the backoff");
        Assert.InRange(Attempts(Lane.Control), 2, 6);
    }

    private int Attempts(Lane lane) => _dialler.Welcomes.Count(welcome => welcome.Lane == lane);
}
