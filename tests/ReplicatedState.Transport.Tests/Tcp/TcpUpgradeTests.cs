using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>How peers and clients find the transport of a node.</summary>
public sealed class TcpUpgradeTests
{
    [Fact]
    public async Task Peers_and_clients_follow_a_node_that_restarts_with_another_transport()
    {
        await using NodeHost dialling = await NodeHost.StartAsync();
        NodeHost placeholder = await NodeHost.StartAsync();
        await placeholder.DisposeAsync();
        using IPeerLink link = dialling.Transport.Connect(placeholder.Address, new RecordingDialler());
        using var loggers = new LoggerFactory([dialling.Log]);
        await using var client =
            new ReplicatedStateClient(new() { Endpoints = { placeholder.Address }, ConnectTimeout = Wait.Limit }, loggers);

        foreach ((string transport, int time) in new[] { ("gRPC", 1), ("TCP", 1), ("gRPC", 2) })
        {
            await using NodeHost node = await NodeHost.StartAsync(ScriptedNode.Echo(), port: placeholder.Port, isTcp: transport == "TCP");
            node.Transport.Start(new RecordingReceiver());
            using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of([7]), default, default);

            Assert.Equal([7], reply.Bytes.ToArray());
            await dialling.LoggedAsync($"is open ({transport})", time);
            await dialling.LoggedAsync($"is up ({transport})", 3 * time);
        }
    }

    [Fact]
    public async Task A_crowded_node_keeps_a_client_on_its_first_connection_and_moves_only_lanes_to_TCP()
    {
        await using NodeHost node =
            await NodeHost.StartAsync(ScriptedNode.Echo(), isTcp: true, listen: CrowdedPort.Of(admitsClients: true));
        node.Transport.Start(new RecordingReceiver());
        using IPeerLink link = node.Transport.Connect(node.Address, new RecordingDialler());
        using var loggers = new LoggerFactory([node.Log]);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { node.Address }, ConnectTimeout = Wait.Limit }, loggers);

        (await client.Machine().QueryAsync(Call.Of([7]), default, default)).Dispose();

        await node.LoggedAsync("is open (gRPC)");
        await node.LoggedAsync("is up (TCP)", times: 3);
    }

    [Fact]
    public async Task Lanes_use_gRPC_with_a_warning_where_only_HTTP2_reaches_a_node_that_announces_TCP()
    {
        await using PeerPair pair = await PeerPair.ConnectAsync(options => options.Announced = TcpDialledStream.Upgrade, isTcp: false);

        await pair.Host.LoggedAsync("announces TCP and is reached only over gRPC");
    }

    [Fact]
    public async Task Lanes_that_fell_back_to_gRPC_return_to_TCP_without_going_down_or_repeating_the_warning()
    {
        int refused = 0, open = 0;
        bool passesTcp = false;
        await using NodeHost host = await NodeHost.StartAsync(
            configure: options => options.ReconnectDelay = options.ReconnectDelayMax = TimeSpan.FromMilliseconds(10),
            isTcp: true,
            listen: Proxy(() => Volatile.Read(ref passesTcp), () => Interlocked.Increment(ref refused))
                + Counter(change => Interlocked.Add(ref open, change)));
        var receiver = new RecordingReceiver();
        host.Transport.Start(receiver);
        var dialler = new RecordingDialler();
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);
        await host.LoggedAsync("is up (gRPC)", times: 3);
        await Wait.UntilAsync(() => Volatile.Read(ref refused) >= 18, "the lanes try TCP again");
        Assert.InRange(host.Log.Lines.Count(line => line.Text.Contains("is reached only over gRPC", StringComparison.Ordinal)), 1, 3);
        Assert.Equal(3, receiver.Streams.Count); // a replacement would hold up the lane for a round trip

        Volatile.Write(ref passesTcp, true);

        await host.LoggedAsync("is up (TCP)", times: 3);
        Assert.Empty(dialler.Disconnects);
        await Wait.UntilAsync(() => Volatile.Read(ref open) == 3, "the gRPC connections are closed");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Lanes_that_waited_for_the_control_lane_follow_it_to_gRPC_without_trying_TCP(bool multiplexes)
    {
        int refused = 0, refusedBeforeControl = 0;
        await using NodeHost host = await NodeHost.StartAsync(
            configure: options =>
            {
                options.EnableMultiplexing = multiplexes;
                options.ReconnectDelay = TimeSpan.FromMilliseconds(50);
                options.Timeout = options.ReconnectDelayMax = TimeSpan.FromHours(1);
            },
            isTcp: true,
            listen: Proxy(static () => false, () => Interlocked.Increment(ref refused)));
        var receiver = new RecordingReceiver { Accepts = false };
        host.Transport.Start(receiver);
        var dialler = new RecordingDialler();
        dialler.Welcomed = lane =>
        {
            if (lane == Lane.Control)
                Volatile.Write(ref refusedBeforeControl, Volatile.Read(ref refused));
        };
        using IPeerLink link = host.Transport.Connect(host.Address, dialler);
        await host.LoggedAsync($"The Bulk lane to {host.Address} can't be opened");
        await host.LoggedAsync($"The Snapshot lane to {host.Address} can't be opened");

        receiver.Accepts = true;
        await host.LoggedAsync("is up (gRPC)", times: 3);

        Assert.Equal(Volatile.Read(ref refusedBeforeControl), Volatile.Read(ref refused));
    }

    [Fact]
    public async Task A_TCP_connection_that_is_lost_while_it_opens_is_dialled_again()
    {
        int connections = 0;
        await using NodeHost host = await NodeHost.StartAsync(
            ScriptedNode.Echo(),
            isTcp: true,
            listen: endpoint => endpoint.Use(next => connection =>
                Interlocked.Increment(ref connections) == 2 ? Task.CompletedTask : next(connection)));
        using var loggers = new LoggerFactory([host.Log]);
        await using var client = new ReplicatedStateClient(new() { Endpoints = { host.Address }, ConnectTimeout = Wait.Limit }, loggers);

        using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of([7]), default, default);

        await host.LoggedAsync("is open (TCP)");
    }

    [Fact]
    public async Task A_lane_renews_its_TCP_connection_without_a_handshake_over_gRPC()
    {
        int tcp = 0, lateGrpc = 0;
        bool isUp = false;
        await using NodeHost host = await NodeHost.StartAsync(
            configure: options => options.Security = new ShortConnections(),
            isTcp: true,
            listen: endpoint => endpoint.Use(next => async connection =>
            {
                ReadResult first = await connection.Transport.Input.ReadAsync();
                if (Volatile.Read(ref isUp))
                    Interlocked.Increment(ref first.Buffer.FirstSpan.StartsWith("PRI"u8) ? ref lateGrpc : ref tcp);
                connection.Transport.Input.AdvanceTo(first.Buffer.Start);
                await next(connection);
            }));
        host.Transport.Start(new RecordingReceiver());
        using IPeerLink link = host.Transport.Connect(host.Address, new RecordingDialler());
        await host.LoggedAsync("is up (TCP)", times: 3);
        Volatile.Write(ref isUp, true);

        await Wait.UntilAsync(() => Volatile.Read(ref tcp) >= 3, "the lanes are renewed");

        Assert.Equal(0, lateGrpc);
    }

    [Fact]
    public async Task The_frameworks_TLS_options_apply_and_only_the_TCP_connections_stay_open()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=node", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        int open = 0;
        await using NodeHost host = await NodeHost.StartAsync(
            configure: options => options.Tls = new SslClientAuthenticationOptions
            {
                RemoteCertificateValidationCallback = (_, presented, _, _) => certificate.Equals(presented),
            },
            isTcp: true,
            listen: endpoint => Counter(change => Interlocked.Add(ref open, change))(endpoint.UseHttps(certificate)));
        host.Transport.Start(new RecordingReceiver());

        using IPeerLink link = host.Transport.Connect(host.Address, new RecordingDialler());

        await host.LoggedAsync("is up (TCP)", times: 3);
        await Wait.UntilAsync(() => Volatile.Read(ref open) == 3, "one connection for each lane is left");
    }

    /// <summary>Reports each change of the number of open connections.</summary>
    private static Action<ListenOptions> Counter(Action<int> onChange) => port => port.Use(next => async connection =>
    {
        onChange(1);
        await next(connection);
        onChange(-1);
    });

    /// <summary>Passes HTTP/2 always, and closes other connections while TCP doesn't pass.</summary>
    private static Action<ListenOptions> Proxy(Func<bool> passesTcp, Action onRefused) => port => port.Use(next => async connection =>
    {
        ReadResult first = await connection.Transport.Input.ReadAsync();
        bool passes = first.Buffer.FirstSpan.StartsWith("PRI"u8) || passesTcp();
        connection.Transport.Input.AdvanceTo(first.Buffer.Start);
        if (passes)
            await next(connection);
        else
            onRefused();
    });
}
