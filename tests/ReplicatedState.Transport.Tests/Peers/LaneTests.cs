using System.Buffers;
using System.Text.RegularExpressions;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

/// <summary>Guarantees of a connected lane.</summary>
public abstract class LaneTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : LaneTests(isTcp: false);

    public sealed class OverTcp() : LaneTests(isTcp: true);

    [Theory]
    [InlineData(Lane.Control)]
    [InlineData(Lane.Bulk)]
    [InlineData(Lane.Snapshot)]
    public async Task Frames_of_all_sizes_arrive_in_order_and_intact_on_every_lane(Lane lane)
    {
        await using PeerPair pair = await ConnectAsync();

        int[] sizes = [0, 1, 127, 128, 5000, 16384, 70_000, 256 * 1024, 1_000_000, 4 * 1024 * 1024, 3];
        for (int i = 0; i < sizes.Length; i++)
            Assert.True(pair.Link.TrySend(lane, Frame.Of(Frame.Content(i, sizes[i]))));

        await Wait.UntilAsync(() => pair.Receiver.Frames(lane).Count() == sizes.Length, "all frames arrived");
        Frame.AssertContents(sizes, pair.Receiver.Frames(lane));
        Assert.Equal($"node for {lane}", pair.Receiver.Streams.Single(stream => stream.Lane == lane).Hello);
    }

    [Fact]
    public async Task Small_frames_from_many_threads_all_arrive_in_the_order_of_each_thread()
    {
        const int Threads = 4;
        const int Each = 5000;
        await using PeerPair pair = await ConnectAsync();

        Thread[] senders = [.. Enumerable.Range(0, Threads).Select(thread => new Thread(() =>
        {
            for (int i = 0; i < Each; i++)
                Assert.True(pair.Link.TrySend(Lane.Control, Frame.Of([(byte)thread, .. BitConverter.GetBytes(i)])));
        }))];
        foreach (Thread sender in senders)
            sender.Start();
        foreach (Thread sender in senders)
            sender.Join();

        await Wait.UntilAsync(() => pair.Receiver.Frames(Lane.Control).Count() == Threads * Each, "all frames arrived");
        foreach (IGrouping<byte, byte[]> thread in pair.Receiver.Frames(Lane.Control).GroupBy(frame => frame[0]))
            Assert.Equal(Enumerable.Range(0, Each), thread.Select(frame => BitConverter.ToInt32(frame, 1)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Frames_larger_than_the_peers_message_limit_are_split(bool isCompressed)
    {
        int[] sizes = [20_000, 65_535, 65_536, 65_537, 20_000, 131_072, 5_000_000, 1, 60_000, 60_000, 60_000, 100_000];
        var receiver = new RecordingReceiver();
        await using NodeHost small = await StartAsync(configure: options => options.MaxMessageSize = 64 * 1024);
        small.Transport.Start(receiver);
        await using NodeHost large = await StartAsync(configure: options => options.EnableCompression = isCompressed);
        var dialler = new RecordingDialler();
        using IPeerLink link = large.Transport.Connect(small.Address, dialler);
        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");

        for (int i = 0; i < sizes.Length; i++)
            Assert.True(link.TrySend(Lane.Bulk, Frame.Of(Frame.Content(i, sizes[i]))));

        await Wait.UntilAsync(() => receiver.Frames(Lane.Bulk).Count() == sizes.Length, "all frames arrived");
        Frame.AssertContents(sizes, receiver.Frames(Lane.Bulk));
        Assert.Empty(dialler.Disconnects);
    }

    [Fact]
    public async Task A_frame_larger_than_the_queue_is_sent_when_the_queue_is_empty()
    {
        await using PeerPair pair =
            await ConnectAsync(options => (options.MaxMessageSize, options.LaneQueueBytesMax) = (100_000, 100_000));

        Assert.True(pair.Link.TrySend(Lane.Bulk, Frame.Of(Frame.Content(1, 300_000))));

        await Wait.UntilAsync(() => pair.Receiver.Frames(Lane.Bulk).Any(), "the frame arrived");
        Assert.Equal(Frame.Content(1, 300_000), pair.Receiver.Frames(Lane.Bulk).Single());
    }

    [Fact]
    public async Task Frames_sent_together_never_exceed_the_peers_message_limit()
    {
        const int Frames = 200;
        await using PeerPair pair = await ConnectAsync(options => options.MaxMessageSize = 64 * 1024);

        for (int i = 0; i < Frames; i++)
            Assert.True(pair.Link.TrySend(Lane.Bulk, Frame.Of(Frame.Content(i, 20_000))));

        await Wait.UntilAsync(() => pair.Receiver.Frames(Lane.Bulk).Count() == Frames, "all frames arrived");
        Assert.Empty(pair.Dialler.Disconnects);
    }

    [Fact]
    public async Task A_receiver_that_does_not_read_neither_blocks_the_sender_nor_uses_unbounded_memory()
    {
        await using PeerPair pair = await ConnectAsync(options =>
        {
            options.MaxMessageSize = 1024 * 1024;
            options.LaneQueueBytesMax = 4 * 1024 * 1024;
        });
        using var release = new ManualResetEventSlim();
        pair.Receiver.OnFrame = frame =>
        {
            if (frame.Length > 1000)
                release.Wait(Wait.Limit);
        };

        int accepted = 0;
        byte[] big = new byte[256 * 1024];
        while (pair.Link.TrySend(Lane.Bulk, Frame.Of(big)))
            Assert.True(++accepted < 1000, "the queue of a lane that nobody reads must fill up");

        // It does not block the other lane of the same connection.
        Assert.True(pair.Link.TrySend(Lane.Control, Frame.Of([1, 2, 3])));
        await Wait.UntilAsync(() => pair.Receiver.Frames(Lane.Control).Any(), "the control lane is alive");

        release.Set();
        await Wait.UntilAsync(() => pair.Receiver.Frames(Lane.Bulk).Count() == accepted, "what was accepted arrived");
        Assert.True(pair.Link.TrySend(Lane.Bulk, Frame.Of(big)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_refused_frame_closes_its_stream_with_a_message_and_the_lane_reconnects(bool isWellFormed)
    {
        await using PeerPair pair = await ConnectAsync();
        pair.Receiver.OnFrame = frame =>
        {
            if (frame.FirstSpan[0] == 66)
                throw new WireFormatException("The frame is refused.") { IsUnwelcome = isWellFormed };
        };

        pair.Link.TrySend(Lane.Bulk, Frame.Of([66]));
        await Wait.UntilAsync(() => pair.Dialler.Disconnects.Contains(Lane.Bulk), "the stream was closed");
        await Wait.UntilAsync(() => pair.Dialler.IsUp(Lane.Bulk), "the lane is up again");

        Assert.True(pair.Link.TrySend(Lane.Bulk, Frame.Of([1])));
        await Wait.UntilAsync(() => pair.Receiver.Frames(Lane.Bulk).Any(), "frames flow again");
        Assert.True(pair.Receiver.Streams.First(stream => stream.Lane == Lane.Bulk).IsClosed);
        Assert.DoesNotContain(Lane.Control, pair.Dialler.Disconnects);
        string cause = isWellFormed ? @"\d" : "violates the peer protocol";
        Assert.Contains(pair.Host.Log.Lines, line => Regex.IsMatch(line.Text, $"^Closed the .*{cause}: The frame is refused"));
    }

    [Fact]
    public async Task Frames_can_be_sent_from_the_callback_of_a_new_connection()
    {
        var receiver = new RecordingReceiver();
        await using NodeHost host = await StartAsync();
        host.Transport.Start(receiver);
        IPeerLink? link = null;
        var dialler = new RecordingDialler();
        using var linked = new ManualResetEventSlim();
        bool sent = false;
        dialler.Welcomed = lane =>
        {
            linked.Wait(Wait.Limit);
            if (lane == Lane.Control)
                sent = link!.TrySend(lane, Frame.Of([7]));
        };
        using (link = host.Transport.Connect(host.Address, dialler))
        {
            linked.Set();
            await Wait.UntilAsync(() => receiver.Frames(Lane.Control).Any(), "the frame arrived");
            Assert.True(sent);
        }
    }

    [Fact]
    public async Task A_malformed_address_fails_like_an_unreachable_one()
    {
        await using NodeHost host = await StartAsync();
        host.Transport.Start(new RecordingReceiver());
        var dialler = new RecordingDialler();

        using IPeerLink link = host.Transport.Connect("n3..svc:7000", dialler);

        await Wait.UntilAsync(() => !dialler.Reasons.IsEmpty, "a lane has failed");
        Assert.Equal("the address has no valid host name", dialler.Reasons.First());
    }

    [Fact]
    public async Task An_unexpected_error_of_the_node_does_not_close_a_lane_for_good()
    {
        await using NodeHost host =
            await StartAsync(configure: static options => options.ReconnectDelayMax = options.ReconnectDelay);
        host.Transport.Start(new RecordingReceiver());
        int errors = 0;
        var dialler = new RecordingDialler
        {
            Welcomed = lane =>
            {
                if (lane == Lane.Control && Interlocked.Increment(ref errors) == 1)
                    throw new InvalidOperationException("A mistake in the node.");
            },
        };
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);
        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");
        Assert.Equal(2, errors);
    }

    [Fact]
    public async Task A_lane_is_opened_again_if_the_recovery_from_an_error_fails_too()
    {
        await using NodeHost host =
            await StartAsync(configure: static options => options.ReconnectDelayMax = options.ReconnectDelay);
        host.Transport.Start(new RecordingReceiver());
        int calls = 0;
        var dialler = new RecordingDialler { Welcomed = Fail, Down = Fail };

        using IPeerLink link = host.Transport.Connect(host.Address, dialler);

        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");
        Assert.Contains(Lane.Control, dialler.Disconnects);

        // The welcome fails, then the report of that, and then the recovery.
        void Fail(Lane lane)
        {
            if (lane == Lane.Control && Interlocked.Increment(ref calls) <= 3)
                throw new InsufficientMemoryException();
        }
    }
}
