using System.Buffers;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Grpc;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

/// <summary>Lanes whose connections reach their maximum age.</summary>
public abstract class RenewalTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : RenewalTests(isTcp: false);

    public sealed class OverTcp() : RenewalTests(isTcp: true);

    [Fact]
    public async Task Renewals_lose_no_frame_and_keep_the_order()
    {
        await using PeerPair pair = await ConnectAsync(Renewing);
        var arrived = new List<int>();
        pair.Receiver.OnFrame = frame =>
        {
            lock (arrived)
                arrived.Add(BitConverter.ToInt32(frame.ToArray()));
        };

        int sent = 0;
        await Wait.UntilAsync(
            () =>
            {
                for (int i = 0; i < 100; i++)
                    Assert.True(pair.Link.TrySend(Lane.Control, Frame.Of(BitConverter.GetBytes(sent++))));
                return pair.Receiver.Streams.Count(stream => stream is { Lane: Lane.Control, IsClosed: true }) >= 2;
            },
            "the lane is renewed twice");

        await Wait.UntilAsync(() => pair.Receiver.Frames(Lane.Control).Count() == sent, "all frames have arrived");
        Assert.Equal(Enumerable.Range(0, sent), arrived);
        Assert.Empty(pair.Dialler.Disconnects);
    }

    [Fact]
    public async Task Frames_arrive_while_the_next_connection_is_being_opened()
    {
        var released = new TaskCompletionSource();
        int held = 0;
        bool holds = false;
        await using NodeHost host = await NodeHost.StartAsync(
            configure: Renewing,
            isTcp: IsTcp,
            listen: endpoint => endpoint.Use(next => async connection =>
            {
                if (Volatile.Read(ref holds))
                {
                    Interlocked.Increment(ref held);
                    await released.Task;
                }

                await next(connection);
            }));
        var receiver = new RecordingReceiver();
        host.Transport.Start(receiver);
        var dialler = new RecordingDialler();
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);
        try
        {
            await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");
            Volatile.Write(ref holds, true);
            await Wait.UntilAsync(() => Volatile.Read(ref held) >= 3, "all lanes are being renewed");

            Assert.True(link.TrySend(Lane.Control, Frame.Of([7])));

            await Wait.UntilAsync(() => receiver.Frames(Lane.Control).Any(), "the frame has arrived");
        }
        finally
        {
            released.SetResult();
        }
    }

    [Fact]
    public async Task A_lane_whose_renewal_is_refused_goes_down_until_it_is_accepted()
    {
        await using PeerPair pair = await ConnectAsync(Renewing);

        pair.Receiver.Accepts = false;
        await Wait.UntilAsync(() => pair.Dialler.Disconnects.Distinct().Count() == 3, "all lanes are down");
        await Wait.UntilAsync(() => pair.Receiver.Streams.All(stream => stream.IsClosed), "the old streams have ended");

        pair.Receiver.Accepts = true;
        await Wait.UntilAsync(() => pair.Dialler.AllUp, "all lanes are up again");
    }

    private static void Renewing(GrpcTransportOptions options)
    {
        options.Security = new ShortConnections();
        options.EnableMultiplexing = false;
        options.Timeout = Wait.Limit;
    }
}
