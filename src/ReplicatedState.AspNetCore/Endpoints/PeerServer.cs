using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Grpc.AspNetCore.Server;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Dashboard;
using ReplicatedState.AspNetCore.Gateway;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.Observability;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Transport;
using ReplicatedState.Transport.Grpc;
using ReplicatedState.Transport.Tcp;

namespace ReplicatedState.AspNetCore.Endpoints;

/// <summary>The server for peers and clients.</summary>
/// <remarks>
/// It is separate from the application's server, for three reasons: settings for a website (hosts, redirections, authorization,
/// compression, limits) don't affect the traffic between nodes; it listens before the application's other services start; and an
/// application without a website can be a node.
/// </remarks>
internal sealed class PeerServer(
    NodeConfiguration configuration,
    NodeSecurity security,
    PeerPortGuard guard,
    HealthMonitor health,
    OwnFigures figures,
    GrpcTransport transport,
    IOptions<GrpcTransportOptions> options,
    IRequestSink node,
    ClientGateway gateway,
    IClock clock,
    ServerEndpoints application,
    TolerantLoggers loggers) : IAsyncDisposable, IDisposable
{
    private const string UntracedName = "PeerServer";
    private const int AirPlayPort = 7000;

    /// <summary>A probe needs no credentials, and holds only the name of a service.</summary>
    private const int ProbeBytesMax = 1024;

    /// <summary>The node has closed by then, so only its last replies are under way. A caller that stalls must not hold the stop.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    private readonly IRequestSink _sink = configuration.Options.AdvertiseClient.Length > 0 ? gateway : node;
    private WebApplication? _app;

    /// <summary>Starts to listen.</summary>
    /// <exception cref="InvalidConfigurationException">The server can't listen on the endpoint; the message names the key.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _app = Build();
        IPEndPoint endpoint = configuration.Addresses.Peer;
        try
        {
            await _app.StartAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (IOException taken) when (taken.InnerException is AddressInUseException)
        {
            throw new InvalidConfigurationException(
                $"Another process already listens on {endpoint}, this node's endpoint for peers and clients: "
                + "set bind_port, or the port of the node's own entry in peers, to a free port."
                + (OperatingSystem.IsMacOS() && endpoint.Port == AirPlayPort ? " On macOS, AirPlay Receiver takes this port." : ""),
                taken);
        }
        catch (SocketException unknown)
        {
            throw new InvalidConfigurationException(
                $"This node can't listen on {endpoint}, its endpoint for peers and clients ({unknown.Message}): "
                + (unknown.SocketErrorCode == SocketError.AccessDenied
                    ? "the system reserves that port. Set bind_port, or the port of the node's own entry in peers, to another one."
                    : "set bind_addr to an address of this machine."),
                unknown);
        }
    }

    /// <summary>Stops listening and ends the open calls.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => _app?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_app is not null)
            await _app.DisposeAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Dispose() => ((IDisposable?)_app)?.Dispose();

    private bool ServesTcp => transport.Options.Announced == TcpDialledStream.Upgrade;

    private WebApplication Build()
    {
        var ownLoggers = new PeerServerLoggers(loggers);
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(Configure).UseSockets(static sockets =>
        {
            // The pool thread that has read a socket goes on to handle the bytes. That can hold up only their own connection.
            sockets.UnsafePreferInlineScheduling = true;
            sockets.WaitForDataBeforeAllocatingBuffer = false;
        });
        builder.Services.AddSingleton<IConnectionListenerFactory>(services => new SteadyPort( // Kestrel takes the last one
            ServesTcp ? new TcpPort() : new KestrelPort(services.GetRequiredService<IOptions<SocketTransportOptions>>().Value, ownLoggers),
            TimeProvider.System,
            loggers.CreateLogger<SteadyPort>()));
        builder.Services.AddSingleton<IHostLifetime, LifetimeWithoutSignals>();
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = StopTimeout);
        builder.Services.AddSingleton<ILoggerFactory>(ownLoggers);

        // Under ASP.NET Core's own name, the application's tracing would record each stream as a request that lasts for days.
        builder.Services.AddSingleton(static _ => new ActivitySource(UntracedName));
        builder.Services.AddSingleton(static _ => new DiagnosticListener(UntracedName));
        builder.Services.AddSingleton(transport);
        builder.Services.AddSingleton(options);
        builder.Services.AddSingleton(_sink);
        builder.Services.AddSingleton(health);
        builder.Services.AddSingleton<GrpcHealthService>();
        builder.Services.AddSingleton(clock);
        builder.Services.AddReplicatedStateGrpcTransport();
        builder.Services.Configure<GrpcServiceOptions<GrpcHealthService>>(static grpc => grpc.MaxReceiveMessageSize = ProbeBytesMax);
        WebApplication app = builder.Build();
        app.Use(next => context => guard.AnswerAsync(context, next));
        app.MapReplicatedStatePeers();
        app.MapGrpcService<GrpcHealthService>();
        if (configuration.Options.AdminApi.Enabled)
            app.MapGet(OwnFigures.Path, figures.AnswerAsync);
        return app;
    }

    private void Configure(KestrelServerOptions kestrel)
    {
        TransportSection section = configuration.Options.Transport;
        var limit = new ConnectionLimit(section.MaxConnections, configuration.Options.OtherNodes, TimeProvider.System);
        kestrel.AddServerHeader = false;

        // A stream that waits for its turn fills its window. A proxy may put the peers' streams on the same connection, so the connection's
        // window must outlast all of those. Kestrel renews it only after half of it was read.
        Http2Limits http2 = kestrel.Limits.Http2;
        http2.InitialStreamWindowSize = MemoryLimit.OfThisProcess.StreamWindowBytes;
        http2.InitialConnectionWindowSize = 2 * http2.MaxStreamsPerConnection * http2.InitialStreamWindowSize;
        kestrel.Limits.MaxRequestBodySize = null;
        kestrel.Limits.MinRequestBodyDataRate = null;
        kestrel.Limits.MinResponseDataRate = null;
        if (section.KeepAlive)
        {
            http2.KeepAlivePingDelay = ConnectionSettings.AtMostADay(section.KeepAliveInterval);
            http2.KeepAlivePingTimeout = ConnectionSettings.AtMostADay(section.KeepAliveTimeout);
        }

        List<ListenOptions> endpoints = ServerEndpoints.ListenOptionsOf(kestrel);
        endpoints.AddRange(application.TakePeerEndpoints());

        // Without TLS, HTTP versions aren't negotiated, so a port can serve only one of them.
        if (endpoints.Count == 0)
            kestrel.Listen(configuration.Addresses.Peer, endpoint =>
            {
                endpoint.Protocols = HttpProtocols.Http2;
                endpoint.Use(limit.Guard);
                if (security.Certificates is not null)
                    endpoint.Encrypt(security, isForPeers: true);
            });
        else
            endpoints.ForEach(endpoint => endpoint.Use(limit.Guard));

        if (ServesTcp)
        {
            var tcp = new TcpServer(transport.Shared, _sink, clock, guard, loggers.CreateLogger<TcpServer>());
            endpoints.ForEach(endpoint => endpoint.Use(tcp.Before));
        }

        if (section.KeepAlive)
            endpoints.ForEach(endpoint => endpoint.Use(new SendTimeout(http2.KeepAlivePingDelay + http2.KeepAlivePingTimeout).Before));

        // TLS is below HTTP here, so requests name the scheme of unencrypted HTTP.
        kestrel.AllowAlternateSchemes = true;
    }

    /// <summary>Ignores signals: they stop the application, which stops this server.</summary>
    private sealed class LifetimeWithoutSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
