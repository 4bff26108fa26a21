using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

/// <summary>Renewals that don't reach the peer.</summary>
public abstract class FailedRenewalTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : FailedRenewalTests(isTcp: false);

    public sealed class OverTcp() : FailedRenewalTests(isTcp: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_lane_whose_peer_takes_no_connection_stays_up_for_another_half_of_its_age(bool recovers)
    {
        TimeSpan age = TimeSpan.FromDays(10);
        var time = new FakeTimeProvider();
        int dropped = 0;
        bool drops = false;
        await using NodeHost host = await NodeHost.StartAsync(
            configure: options =>
            {
                options.Security = new ShortConnections { ConnectionMaxAge = age };
                (options.KeepAlive, options.Timeout, options.ConnectionTimeout) = (false, TimeSpan.FromDays(1), TimeSpan.FromDays(1));
            },
            time: time,
            isTcp: IsTcp,
            listen: endpoint => endpoint.Use(next => connection =>
                Volatile.Read(ref drops) ? Task.FromResult(Interlocked.Increment(ref dropped)) : next(connection)));
        var receiver = new RecordingReceiver();
        host.Transport.Start(receiver);
        var dialler = new RecordingDialler();
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);
        await host.LoggedAsync(IsTcp ? "is up (TCP)" : "is up (gRPC)", times: 3);
        await SendOnEveryLaneAsync(frames: 1); // a lane plans its renewal before it writes
        Volatile.Write(ref drops, true);
        time.Advance(age);

        await PassUntilAsync(() => Volatile.Read(ref dropped) >= 20, "the lanes have tried several times");
        await SendOnEveryLaneAsync(frames: 2);
        await host.LoggedAsync("can't be renewed", times: 3);

        Volatile.Write(ref drops, !recovers);
        if (!recovers)
            time.Advance(age / 2);
        await PassUntilAsync(() => receiver.Streams.Count(stream => stream.IsClosed) == 3, "the old streams have ended");
        await (recovers ? SendOnEveryLaneAsync(frames: 3) : Wait.UntilAsync(() => dialler.Disconnects.Count == 3, "the lanes are down"));
        Assert.Equal(recovers ? 0 : 3, dialler.Disconnects.Count);

        Task SendOnEveryLaneAsync(int frames)
        {
            Assert.All(Enum.GetValues<Lane>(), lane => Assert.True(link.TrySend(lane, Frame.Of([7]))));
            return Wait.UntilAsync(() => Enum.GetValues<Lane>().All(lane => receiver.Frames(lane).Count() == frames), "the frames arrive");
        }

        Task PassUntilAsync(Func<bool> condition, string what) => Wait.UntilAsync(
            () =>
            {
                time.Advance(TimeSpan.FromSeconds(2));
                return condition();
            },
            what);
    }
}
