using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests;

/// <summary>Connections that stay open but carry nothing, over real sockets.</summary>
public abstract class KeepAliveTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : KeepAliveTests(isTcp: false)
    {
        /// <summary>HttpClient stops pinging at a GOAWAY.</summary>
        [Fact]
        public Task Lanes_that_fall_silent_after_a_go_away_are_opened_again() =>
            AssertLanesReopenAsync(static proxy => proxy.GoAwayAndSilence());
    }

    public sealed class OverTcp() : KeepAliveTests(isTcp: true);

    private string Transport => IsTcp ? "TCP" : "gRPC";

    [Fact]
    public Task Lanes_whose_connections_fall_silent_are_opened_again() => AssertLanesReopenAsync(static proxy => proxy.Silence());

    /// <summary>HttpClient stops pinging a connection that has passed its pooled lifetime, even while streams use it.</summary>
    [Fact]
    public async Task Lanes_that_fall_silent_shortly_before_their_renewal_go_down()
    {
        await using NodeHost host = await StartAsync(configure: static options =>
        {
            options.Security = new ShortConnections { ConnectionMaxAge = TimeSpan.FromSeconds(6) };
            (options.KeepAliveTimeout, options.IdleTimeout) = (TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(4)); // a sweep every second
        });
        host.Transport.Start(new RecordingReceiver());
        using var proxy = new SilencingProxy(host.Port);
        var dialler = new RecordingDialler();
        using IPeerLink link = host.Transport.Connect(proxy.Address, dialler);
        await host.LoggedAsync($"is up ({Transport})", times: 3);
        await Task.Delay(TimeSpan.FromSeconds(4.2));

        proxy.Silence();

        await Wait.UntilAsync(() => dialler.Disconnects.Distinct().Count() == 3, "all lanes went down");
    }

    [Fact]
    public async Task Lanes_and_clients_connect_with_the_longest_times()
    {
        TimeSpan never = TimeSpan.MaxValue;
        await using NodeHost host = await StartAsync(ScriptedNode.Echo(), options =>
        {
            options.Timeout = options.ConnectionTimeout = options.IdleTimeout = never;
            options.KeepAliveInterval = options.KeepAliveTimeout = options.ReconnectDelay = options.ReconnectDelayMax = never;
        });
        host.Transport.Start(new RecordingReceiver());
        using IPeerLink link = host.Transport.Connect(host.Address, new RecordingDialler());
        using var loggers = new LoggerFactory([host.Log]);
        var options = new ReplicatedStateClientOptions { Endpoints = { host.Address }, Resilience = { CircuitBreakerTimeout = never } };
        options.ConnectTimeout = options.KeepAliveInterval = options.KeepAliveTimeout = options.Resilience.MaxRetryDelay = never;
        await using var client = new ReplicatedStateClient(options, loggers);

        (await client.Machine().QueryAsync(Call.Of([1]), default, default)).Dispose();

        await host.LoggedAsync($"is open ({Transport})");
        await host.LoggedAsync($"is up ({Transport})", times: 3);
    }

    [Fact]
    public async Task A_client_connects_with_ping_times_below_a_second()
    {
        await using NodeHost host = await StartAsync(ScriptedNode.Echo());
        var options = new ReplicatedStateClientOptions { Endpoints = { host.Address } };
        options.KeepAliveInterval = options.KeepAliveTimeout = TimeSpan.FromMilliseconds(999);
        await using var client = new ReplicatedStateClient(options);

        using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of([1]), default, default);

        Assert.Equal([1], reply.Bytes.ToArray());
    }

    [Fact]
    public async Task A_call_on_a_silent_connection_is_repeated_on_a_new_one_before_its_attempt_times_out()
    {
        await using NodeHost host = await StartAsync(ScriptedNode.Echo());
        using var proxy = new SilencingProxy(host.Port);
        using var loggers = new LoggerFactory([host.Log]);
        var options = new ReplicatedStateClientOptions { Endpoints = { proxy.Address }, KeepAliveTimeout = TimeSpan.FromSeconds(2) };
        (options.ConnectTimeout, options.AttemptTimeout, options.CallTimeout) = (Wait.Limit, 2 * Wait.Limit, 4 * Wait.Limit);
        await using var client = new ReplicatedStateClient(options, loggers);
        (await client.Machine().QueryAsync(Call.Of([1]), default, default)).Dispose();
        await host.LoggedAsync($"is open ({Transport})");

        proxy.Silence();

        using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of([2]), default, default).AsTask().WaitAsync(Wait.Limit);
        Assert.Equal([2], reply.Bytes.ToArray());
    }

    /// <summary>The outage makes the client ping, and the answer is behind the reply for longer than the timeout.</summary>
    [Fact]
    public async Task A_slow_download_goes_on_after_a_short_outage()
    {
        var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await StartAsync(node);
        using var proxy = new SilencingProxy(host.Port) { TimePerPart = TimeSpan.FromMilliseconds(150) };
        var options = new ReplicatedStateClientOptions { ConnectTimeout = Wait.Limit };
        await using var endpoint = new GrpcEndpoint(proxy.Address, options, NullLogger<GrpcEndpoint>.Instance);
        Task<EndpointReply> call = endpoint.SendAsync(new ClientRequest { Kind = ClientCallKind.Query }, default).AsTask();
        await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the node has the call");

        proxy.Outage = Task.Delay(2200);
        ScriptedNode.Answer(node.Kept.Single(), body: new byte[700_000]);

        Assert.Equal(700_000, (await call).Body.Bytes.Length);
    }

    private async Task AssertLanesReopenAsync(Action<SilencingProxy> silence)
    {
        var receiver = new RecordingReceiver();
        await using NodeHost host = await StartAsync(configure: static options => options.KeepAliveTimeout = TimeSpan.FromSeconds(2));
        host.Transport.Start(receiver);
        using var proxy = new SilencingProxy(host.Port);
        var dialler = new RecordingDialler();
        using IPeerLink link = host.Transport.Connect(proxy.Address, dialler);
        await host.LoggedAsync($"is up ({Transport})", times: 3);

        silence(proxy);

        await Wait.UntilAsync(() => dialler.Disconnects.Distinct().Count() == 3, "all lanes went down");
        await Wait.UntilAsync(() => link.TrySend(Lane.Bulk, Frame.Of("entry"u8)) && receiver.Frames(Lane.Bulk).Any(), "a frame arrived");
    }
}
