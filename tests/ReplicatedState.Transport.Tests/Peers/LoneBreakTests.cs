using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Peers;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

/// <summary>A lane that breaks again and again, while heartbeats pass.</summary>
public sealed class LoneBreakTests
{
    [Theory]
    [InlineData(Lane.Bulk, true, 1)]
    [InlineData(Lane.Snapshot, false, 1)]
    [InlineData(Lane.Control, true, 0)]
    public async Task The_node_warns_once_unless_it_is_the_control_lane(Lane lane, bool isTcp, int warnings)
    {
        await using NodeHost host = await NodeHost.StartAsync(
            configure: static options => options.ReconnectDelay = TimeSpan.FromMilliseconds(5), isTcp: isTcp);
        host.Transport.Start(new RecordingReceiver { OnFrame = static _ => throw new WireFormatException("Too large.") });
        var dialler = new RecordingDialler();
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);

        for (int breaks = 1; breaks <= LoneBreaks.Reported + 2; breaks++)
        {
            await host.LoggedAsync(" is up (", times: 2 + breaks);
            Assert.True(link.TrySend(lane, Frame.Of([1])));
        }

        Assert.Equal(warnings, host.Log.Lines.Count(line => line.Text.Contains("keeps breaking", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_pause_grows_until_a_stream_lasts_or_the_control_lane_breaks_too()
    {
        var breaks = new LoneBreaks(TimeSpan.FromMilliseconds(100), TimeSpan.FromMilliseconds(500));

        Assert.Equal([100, 100, 100, 100, 200, 400, 500, 500], Enumerable.Range(0, 8).Select(_ => PauseMs(0, 1)).ToArray());
        Assert.Equal(200, PauseMs(ageMs: 300, 1));
        Assert.Equal((100, 1), (PauseMs(0, controlOpenings: 2), breaks.Count));
        Assert.Equal((100, 1), (PauseMs(ageMs: 30_000, 2), breaks.Count));

        int PauseMs(int ageMs, int controlOpenings) => (int)breaks.Add(TimeSpan.FromMilliseconds(ageMs), controlOpenings).TotalMilliseconds;
    }
}
