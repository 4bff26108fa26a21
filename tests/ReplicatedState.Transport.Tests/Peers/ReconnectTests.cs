using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Grpc;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Peers;

/// <summary>Peers that stop, restart or refuse the connection.</summary>
public abstract class ReconnectTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : ReconnectTests(isTcp: false);

    public sealed class OverTcp() : ReconnectTests(isTcp: true);

    private static readonly Action<GrpcTransportOptions> Fast = options =>
    {
        options.ReconnectDelay = TimeSpan.FromMilliseconds(20);
        options.ReconnectDelayMax = TimeSpan.FromMilliseconds(100);
    };

    /// <summary>Only a new connection resolves the name again, which may have led to another node.</summary>
    [Fact]
    public async Task Refused_lanes_are_dialled_again_on_new_connections()
    {
        int connections = 0;
        await using NodeHost host = await NodeHost.StartAsync(
            configure: Fast,
            listen: endpoint => endpoint.Use(next => connection =>
            {
                Interlocked.Increment(ref connections);
                return next(connection);
            }),
            isTcp: IsTcp);
        host.Transport.Start(new RecordingReceiver { Accepts = false });

        using IPeerLink link = host.Transport.Connect(host.Address, new RecordingDialler());

        await Wait.UntilAsync(() => Volatile.Read(ref connections) > 6, "the lanes have connected again and again");
    }

    [Fact]
    public async Task All_lanes_reconnect_after_a_restart_of_the_peer()
    {
        await using NodeHost dialling = await StartAsync(configure: Fast);
        var before = new RecordingReceiver();
        NodeHost peer = await StartAsync();
        peer.Transport.Start(before);
        var dialler = new RecordingDialler();
        using IPeerLink link = dialling.Transport.Connect(peer.Address, dialler);
        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");

        int port = peer.Port;
        await peer.DisposeAsync();
        await Wait.UntilAsync(() => dialler.Disconnects.Count == 3, "all lanes are down");
        Assert.False(link.TrySend(Lane.Control, Frame.Of([1])));
        Assert.All(before.Streams, stream => Assert.True(stream.IsClosed));

        var after = new RecordingReceiver();
        await using NodeHost again = await StartAsync(port: port);
        again.Transport.Start(after);
        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up again");
        Assert.True(link.TrySend(Lane.Control, Frame.Of([2])));
        await Wait.UntilAsync(() => after.Frames(Lane.Control).Any(), "frames flow again");
        Assert.Equal([2], after.Frames(Lane.Control).Single());
        Assert.Equal(3, dialler.Disconnects.Count);
    }

    [Fact]
    public async Task A_peer_that_starts_late_is_connected()
    {
        await using NodeHost dialling = await StartAsync(configure: Fast);
        NodeHost placeholder = await StartAsync();
        int port = placeholder.Port;
        await placeholder.DisposeAsync();
        var dialler = new RecordingDialler();
        using IPeerLink link = dialling.Transport.Connect($"127.0.0.1:{port}", dialler);
        await Wait.UntilAsync(
            () => dialling.Log.Lines.Any(line => line.Text.Contains("can't be opened", StringComparison.Ordinal)), "dialling failed");
        Assert.False(link.TrySend(Lane.Control, Frame.Of([1])));

        await using NodeHost peer = await StartAsync(port: port);
        peer.Transport.Start(new RecordingReceiver());
        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");
        Assert.Empty(dialler.Disconnects);
    }

    [Fact]
    public async Task A_message_from_a_peer_ends_the_reconnect_delay()
    {
        var time = new FakeTimeProvider();
        await using NodeHost dialling = await StartAsync(
            configure: static options => options.ReconnectDelay = options.ReconnectDelayMax = TimeSpan.FromHours(1), time: time);
        NodeHost placeholder = await StartAsync();
        int port = placeholder.Port;
        await placeholder.DisposeAsync();
        var dialler = new RecordingDialler();
        using IPeerLink link = dialling.Transport.Connect($"127.0.0.1:{port}", dialler);
        await Wait.UntilAsync(
            () => dialling.Log.Lines.Count(line => line.Text.Contains("can't be opened", StringComparison.Ordinal)) == 3,
            "dialling failed on all lanes");

        await using NodeHost peer = await StartAsync(port: port);
        peer.Transport.Start(new RecordingReceiver());
        link.Encourage();
        await Wait.UntilAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(1));
                return dialler.AllUp;
            },
            "all lanes are up");
    }

    [Fact]
    public async Task A_message_from_a_peer_ends_an_attempt_that_follows_a_silent_one()
    {
        var time = new FakeTimeProvider();
        TimeSpan patience = TimeSpan.FromHours(1);
        await using NodeHost dialling = await StartAsync(
            configure: options => (options.Timeout, options.KeepAlive, options.EnableMultiplexing) = (patience, false, false), time: time);
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        int port = ((IPEndPoint)silent.LocalEndpoint).Port;
        var dialler = new RecordingDialler();
        using IPeerLink link = dialling.Transport.Connect($"127.0.0.1:{port}", dialler);
        var unanswered = new List<Socket>();
        await AcceptUntilAsync(3, TimeSpan.Zero);
        time.Advance(patience);
        await AcceptUntilAsync(4, TimeSpan.FromMilliseconds(100));
        silent.Stop();
        await using NodeHost peer = await StartAsync(port: port);
        peer.Transport.Start(new RecordingReceiver());

        link.Encourage();

        await Wait.UntilAsync(() => Passes(TimeSpan.FromMilliseconds(1)) && dialler.AllUp, "all lanes are up");
        unanswered.ForEach(static socket => socket.Dispose());

        Task AcceptUntilAsync(int connections, TimeSpan step) => Wait.UntilAsync(
            () =>
            {
                while (silent.Pending())
                    unanswered.Add(silent.AcceptSocket());
                return Passes(step) && unanswered.Count >= connections;
            },
            $"{connections} connections are open");

        bool Passes(TimeSpan step)
        {
            time.Advance(step);
            return true;
        }
    }

    [Fact]
    public async Task A_refused_greeting_is_reported_and_repeated_until_it_is_accepted()
    {
        var receiver = new RecordingReceiver { Accepts = false };
        await using NodeHost host = await StartAsync(configure: Fast);
        host.Transport.Start(receiver);
        var dialler = new RecordingDialler();
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);

        await Wait.UntilAsync(
            () => dialler.Welcomes.Count(welcome => welcome == (Lane.Control, "go away")) >= 2, "the refusal was heard twice");
        Assert.Empty(dialler.Disconnects);

        receiver.Accepts = true;
        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");
    }

    /// <summary>A lane takes frames while the dialler judges an answer. The clock stands still, so that no second attempt begins.</summary>
    [Fact]
    public async Task A_refused_lane_drops_the_frames_that_it_took_and_takes_no_more()
    {
        var time = new FakeTimeProvider();
        var receiver = new RecordingReceiver { Accepts = false };
        var linked = new TaskCompletionSource<IPeerLink>();
        await using NodeHost host = await NodeHost.StartAsync(
            configure: static options => options.ReconnectDelay = options.ReconnectDelayMax = TimeSpan.FromHours(1),
            time: time,
            isTcp: IsTcp,
            listen: endpoint => endpoint.Use(next => async connection =>
            {
                await linked.Task;
                await next(connection);
            }));
        host.Transport.Start(receiver);
        int taken = 0;
        var dialler = new RecordingDialler
        {
            Welcomed = lane =>
            {
                if (!receiver.Accepts && linked.Task.Result.TrySend(lane, Frame.Of([1])))
                    Interlocked.Increment(ref taken);
            },
        };
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);
        linked.SetResult(link);
        await host.LoggedAsync("can't be opened", times: 3);

        Assert.Equal(3, taken);
        Assert.False(link.TrySend(Lane.Control, Frame.Of([2])));

        receiver.Accepts = true;
        link.Encourage();
        await Wait.UntilAsync(
            () =>
            {
                time.Advance(TimeSpan.FromMilliseconds(1));
                return dialler.AllUp;
            },
            "all lanes are up");
        Assert.True(link.TrySend(Lane.Control, Frame.Of([3])));
        await Wait.UntilAsync(() => receiver.Frames(Lane.Control).Any(), "a frame has arrived");
        Assert.Equal([3], receiver.Frames(Lane.Control).First());
    }

    [Fact]
    public async Task A_node_that_is_not_ready_is_dialled_again_until_it_is()
    {
        await using NodeHost host = await StartAsync(configure: Fast);
        var dialler = new RecordingDialler();
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);
        await Wait.UntilAsync(
            () => host.Log.Lines.Any(line => line.Text.Contains("not ready for peers", StringComparison.Ordinal)), "the node said so");

        host.Transport.Start(new RecordingReceiver());
        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");
    }

    [Fact]
    public async Task A_disposed_link_accepts_no_frames_and_closes_its_streams()
    {
        var receiver = new RecordingReceiver();
        await using NodeHost host = await StartAsync(configure: Fast);
        host.Transport.Start(receiver);
        var dialler = new RecordingDialler();
        IPeerLink link = host.Transport.Connect(host.Address, dialler);
        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");

        link.Dispose();

        Assert.False(link.TrySend(Lane.Bulk, Frame.Of([1])));
        await Wait.UntilAsync(() => receiver.Streams.All(stream => stream.IsClosed), "the peer saw the streams end");
        Assert.Empty(dialler.Disconnects);
        Assert.Equal(3, receiver.Streams.Count);
    }
}
