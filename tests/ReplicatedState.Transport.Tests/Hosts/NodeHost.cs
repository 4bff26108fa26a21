using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Integration.Nodes;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Transport.Grpc;
using ReplicatedState.Transport.Tcp;

namespace ReplicatedState.Transport.Tests.Hosts;

/// <summary>A real server on 127.0.0.1 with the transport's services, a scripted node behind them and a captured log.</summary>
internal sealed class NodeHost : IAsyncDisposable
{
    private readonly WebApplication _app;

    private NodeHost(WebApplication app, ListLogger log)
    {
        _app = app;
        Log = log;
    }

    public GrpcTransport Transport => _app.Services.GetRequiredService<GrpcTransport>();

    public IClock Clock => _app.Services.GetRequiredService<IClock>();

    public ListLogger Log { get; }

    public int Port { get; private init; }

    public string Address => $"127.0.0.1:{Port}";

    public static async Task<NodeHost> StartAsync(
        IRequestSink? sink = null,
        Action<GrpcTransportOptions>? configure = null,
        int port = 0,
        int? localPort = null,
        TimeProvider? time = null,
        bool isTcp = false,
        Action<ListenOptions>? listen = null,
        IPAddress? address = null)
    {
        port = port == 0 ? Ports.Take() : port;
        var log = new ListLogger();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(log).SetMinimumLevel(LogLevel.Debug);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(address ?? IPAddress.Loopback, port, endpoint =>
        {
            endpoint.Protocols = HttpProtocols.Http2;
            listen?.Invoke(endpoint);
            IServiceProvider services = kestrel.ApplicationServices;
            if (isTcp)
                endpoint.Use(new TcpServer(
                    services.GetRequiredService<GrpcTransport>().Shared,
                    services.GetRequiredService<IRequestSink>(),
                    services.GetRequiredService<IClock>(),
                    guard: null,
                    log.CreateLogger("tcp")).Before);
        }));
        if (isTcp)
            builder.Services.AddSingleton<IConnectionListenerFactory>(
                new SteadyPort(new TcpPort(), TimeProvider.System, log.CreateLogger("port")));

        // A connection that a busy computer opens slowly must not fall back to gRPC.
        builder.Services.Configure<GrpcTransportOptions>(
            options => (options.Announced, options.ConnectionTimeout) = (isTcp ? TcpDialledStream.Upgrade : null, Wait.Limit));
        builder.Services.AddReplicatedStateGrpcTransport(configure);
        builder.Services.AddSingleton<IClock, SystemClock>();
        builder.Services.AddSingleton(sink ?? new ScriptedNode((_, _) => { }));
        builder.Services.AddSingleton(time ?? TimeProvider.System);
        WebApplication app = builder.Build();
        app.MapReplicatedStatePeers(localPort);
        await app.StartAsync();
        return new NodeHost(app, log) { Port = port };
    }

    public Task LoggedAsync(string text, int times = 1) =>
        Wait.UntilAsync(() => Log.Lines.Count(line => line.Text.Contains(text, StringComparison.Ordinal)) >= times, $"'{text}' is logged");

    /// <summary>Waits for a client that writes to this log. The server logs the end of a stream too, and earlier.</summary>
    public Task ClientSawEndAsync(string address) => LoggedAsync($"The stream to {address} ended:");

    public async ValueTask DisposeAsync()
    {
        Transport.Dispose();
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    private sealed class SystemClock : IClock
    {
        public long WallMs => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();

        public long MonotonicMs => MonotonicUs / 1000;

        public long MonotonicUs => (long)TimeProvider.System.GetElapsedTime(0).TotalMicroseconds;
    }
}
