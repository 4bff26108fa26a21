using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

public sealed class VanishedClientTests
{
    private const int ResultBytes = 1_000_000;

    [Theory]
    [InlineData("grpc")]
    [InlineData("tcp")]
    public async Task A_client_that_vanishes_during_a_download_frees_its_place_for_the_next(string transport)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() || transport == "tcp", "Only Linux limits how long sent bytes may wait.");
        int port = Ports.Take();
        await using ShopNode node = await ShopNode.StartAsync(
            static builder => builder.AddStateMachine<Printer>(),
            static _ => { },
            builder => ServeOneClient(builder, port, transport),
            port);
        using var proxy = new SilencingProxy(port) { BytesBeforeStall = 50_000 };
        var options = new ReplicatedStateClientOptions { Endpoints = { proxy.Address }, KeepAlive = false };
        await using var vanishing = new ReplicatedStateClient(options, new OnlyTheProxy(options));
        var stalled = new PrinterClient(vanishing.Machine());
        await stalled.PrintAsync(bytes: 1, milliseconds: 0);
        options.Resilience.EnableRetry = false; // it must not come back

        _ = stalled.PrintAsync(ResultBytes, milliseconds: 0).AsTask();

        await using var next = new ReplicatedStateClient(
            new() { Endpoints = { $"127.0.0.1:{port}" }, CallTimeout = Eventually.Patience });
        Assert.Single(await new PrinterClient(next.Machine()).PrintAsync(bytes: 1, milliseconds: 0));
    }

    private static void ServeOneClient(WebApplicationBuilder builder, int port, string transport)
    {
        builder.Configuration["consensus:transport:type"] = transport;
        builder.Configuration["consensus:transport:keep_alive_timeout"] = "2s";
        builder.Configuration["consensus:transport:max_connections"] = "1";
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, static endpoint =>
        {
            endpoint.Protocols = HttpProtocols.Http2;
            endpoint.Use(static next => connection =>
            {
                // On loopback, a socket's buffer would take the client's whole window.
                connection.Features.Get<IConnectionSocketFeature>()!.Socket.SendBufferSize = 16 * 1024;
                return next(connection);
            });
        }));
    }

    /// <summary>The client learns the node's own address, and would look for a leader there.</summary>
    private sealed class OnlyTheProxy(ReplicatedStateClientOptions options) : IClientEndpointFactory
    {
        private readonly GrpcEndpointFactory _endpoints = new(options);
        private readonly string _closed = $"127.0.0.1:{Ports.Take()}";

        public IClientEndpoint Create(string address) => _endpoints.Create(options.Endpoints.Contains(address) ? address : _closed);
    }
}
