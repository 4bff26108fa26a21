using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.AspNetCore.Tests.Calls;
using ReplicatedState.AspNetCore.Tests.Observability;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Client;
using ReplicatedState.Integration;
using ReplicatedState.Integration.Nodes;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

/// <summary>Nodes in typical applications.</summary>
public sealed class HostingTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("hosted-").FullName;

    [Fact]
    public async Task A_service_registered_earlier_can_execute_commands_during_start_and_stop()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddHostedService<Seed>();
        builder.AddReplicatedState(Configure).AddStateMachine<Counter>();
        using IHost host = builder.Build();

        await host.StartAsync();
        await host.StopAsync();

        Assert.Equal((1, 2), (Seed.AtStart, Seed.AtStop));
    }

    [Fact]
    public async Task A_host_that_is_disposed_without_being_stopped_fails_no_service_and_frees_its_directory()
    {
        for (int run = 1; run <= 3; run++)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
            builder.AddReplicatedState(consensus =>
            {
                Configure(consensus);
                consensus.Storage.Path = _directory;
            }).AddStateMachine<Shop>();
            Health.HealthMonitor monitor;
            using (IHost host = builder.Build())
            {
                await host.StartAsync();
                IShopClient shop = host.Services.GetRequiredService<IShopClient>();
                await shop.ReceiveAsync("pen", 1);
                Assert.Equal(run, await shop.StockAsync("pen"));
                monitor = host.Services.GetRequiredService<Health.HealthMonitor>();
            }

            await monitor.ExecuteTask!;
        }
    }

    [Fact]
    public async Task A_stopping_member_without_a_leader_refuses_the_calls_of_its_application()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.AddReplicatedState(consensus =>
        {
            Configure(consensus);
            consensus.NodeId = "n1";
            consensus.Peers.Add(new PeerEntry { Id = "n1", Address = "127.0.0.1", Port = consensus.BindPort });
            consensus.Peers.Add(new PeerEntry { Id = "n2", Address = "127.0.0.1", Port = Ports.Take() });
        }).AddStateMachine<Counter>();
        using IHost host = builder.Build();
        await host.StartAsync();
        // Without the refusal, the calls would outlast the test.
        host.Services.GetRequiredService<InProcess.InProcessClient>().Options.CallTimeout = TimeSpan.FromHours(1);
        ICounterClient counter = host.Services.GetRequiredService<ICounterClient>();
        Task underWay = counter.NextAsync().AsTask();

        await host.Services.GetServices<IHostedService>().OfType<Hosting.NodeService>().Single().StoppingAsync(default);

        await Assert.ThrowsAnyAsync<ConsensusException>(() => underWay.WaitAsync(Eventually.Patience));
        await Assert.ThrowsAsync<NodeStoppedException>(() => counter.NextAsync().AsTask().WaitAsync(Eventually.Patience));
        await host.StopAsync();
    }

    [Fact]
    public async Task Endpoint_defaults_of_the_application_do_not_apply_to_the_peer_port()
    {
        var applied = new List<string>();
        int port = Ports.Take();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost
            .UseUrls($"http://127.0.0.1:{port}")
            .ConfigureKestrel(kestrel => kestrel.ConfigureEndpointDefaults(endpoint => applied.Add($"{endpoint}")));
        builder.AddReplicatedState(Configure).AddStateMachine<Counter>();
        await using WebApplication app = builder.Build();

        await app.StartAsync();

        Assert.Equal([$"http://127.0.0.1:{port}"], applied);
        Assert.Equal([$"http://127.0.0.1:{port}"], app.Urls);
        await app.StopAsync();
    }

    [Fact]
    public async Task An_endpoint_that_the_application_opens_on_the_peer_port_serves_peers_and_clients()
    {
        int port = Ports.Take();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost
            .ConfigureKestrel(kestrel => kestrel.ListenLocalhost(port, static endpoint => endpoint.Protocols = HttpProtocols.Http2));
        builder.AddReplicatedState(consensus =>
        {
            Configure(consensus);
            consensus.BindPort = port;
        }).AddStateMachine<Counter>();
        await using WebApplication app = builder.Build();
        app.MapReplicatedState();
        await app.StartAsync();

        await using var client = new ReplicatedStateClient(new ReplicatedStateClientOptions { Endpoints = { $"127.0.0.1:{port}" } });

        Assert.Equal(1, await new CounterClient(client.Machine()).NextAsync());
        await app.StopAsync();
    }

    [Theory]
    [InlineData(ClientCertificateMode.NoCertificate)]
    [InlineData(ClientCertificateMode.AllowCertificate)]
    public async Task With_mutual_TLS_the_applications_own_endpoint_serves_no_client_without_a_certificate(ClientCertificateMode mode)
    {
        using var authority = new TestAuthority();
        string file = authority.Issue("n1.pem", ["n1"]);
        using var certificate = X509Certificate2.CreateFromPemFile(file);
        int port = Ports.Take();
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenLocalhost(port, endpoint => endpoint.UseHttps(
            new HttpsConnectionAdapterOptions
            {
                ServerCertificate = certificate,
                ClientCertificateMode = mode,
                ClientCertificateValidation = (presented, _, _) => presented.Issuer == certificate.Issuer,
            })));
        builder.AddReplicatedState(consensus =>
        {
            Configure(consensus);
            (consensus.NodeId, consensus.BindPort) = ("n1", port);
            (consensus.Security.EnableMtls, consensus.Security.CertFile, consensus.Security.CaFile) = (true, file, authority.CaFile);
        }).AddStateMachine<Counter>();
        await using WebApplication app = builder.Build();
        await app.StartAsync();

        await Assert.ThrowsAsync<UnauthenticatedException>(() => NextAsync(""));

        if (mode == ClientCertificateMode.AllowCertificate)
            Assert.Equal(1, await NextAsync(authority.Issue("billing.pem", ["billing"])));
        await app.StopAsync();

        async Task<int> NextAsync(string certFile)
        {
            await using var client = new ReplicatedStateClient(
                new() { Endpoints = { $"127.0.0.1:{port}" }, Security = { CaFile = authority.CaFile, CertFile = certFile } });
            return await new CounterClient(client.Machine()).NextAsync();
        }
    }

    [Fact]
    public async Task A_host_ends_after_its_shutdown_timeout_although_the_Raft_loop_hangs()
    {
        var computer = new TroubledComputer();
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IClock>(computer);
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.FromMilliseconds(200));
        builder.AddReplicatedState(Configure).AddStateMachine<Counter>();
        IHost host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<ICounterClient>().NextAsync();
        using TroubledComputer.Hang hang = computer.HangShards();
        await hang.Began;

        await host.StopAsync();

        await Task.Run(host.Dispose).WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task A_host_that_ends_while_a_sync_hangs_names_the_disk()
    {
        await using var node = new ObservedNode("n1")
        {
            AddServices = static services => services.Configure<HostOptions>(static host => host.ShutdownTimeout = TimeSpan.FromSeconds(1)),
        };
        await node.StartAsync();
        await node.Stock.PutAsync(1);
        var end = new TaskCompletionSource();
        Task stopping;
        try
        {
            node.Computer.OnSync = end.Task.Wait;
            _ = node.Stock.PutAsync(2).AsTask();
            await node.HoldsAsync("a long wait", () => Task.FromResult(node.Get<ReplicatedNode>().Status.DiskWaitMs > 1000));

            stopping = node.StopAsync();

            await node.HoldsAsync("the warning", () => Task.FromResult(node.Log.Messages.Any(static line => line.Contains("a crash"))));
        }
        finally
        {
            end.SetResult();
        }

        await stopping;
    }

    [Fact]
    public async Task Asking_for_leadership_does_not_describe_every_instance()
    {
        Assert.InRange(await BytesAsync(instances: 60), 0, await BytesAsync(instances: 2) + 200);

        async Task<long> BytesAsync(int instances)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
            ReplicatedStateBuilder machines = builder.AddReplicatedState(Configure);
            for (int i = 0; i < instances; i++)
                machines.AddStateMachine<Counter>($"counter-{i}");
            using IHost host = builder.Build();
            await host.StartAsync();
            Runtime.Node.ReplicatedNode node = host.Services.GetRequiredService<Runtime.Node.ReplicatedNode>();
            await Eventually.HoldsAsync("all groups", () => Task.FromResult(node.Status.Groups.Count > instances), () => "");
            IConsensusService consensus = host.Services.GetRequiredService<IConsensusService>();
            long least = long.MaxValue;
            for (int i = 0; i < 20; i++)
            {
                long before = GC.GetAllocatedBytesForCurrentThread();
                Assert.True(consensus.IsLeader);
                least = Math.Min(least, GC.GetAllocatedBytesForCurrentThread() - before);
            }

            await host.StopAsync();
            return least;
        }
    }

    [Fact]
    public async Task Parallel_test_servers_have_separate_clusters()
    {
        await using WebApplication first = await StartTestServerAsync();
        await using WebApplication second = await StartTestServerAsync();

        Assert.Equal(1, await first.Services.GetRequiredService<ICounterClient>().NextAsync());
        Assert.Equal(1, await second.Services.GetRequiredService<ICounterClient>().NextAsync());
        await second.StopAsync();
        await first.StopAsync();
    }

    [Fact]
    public async Task A_process_with_clients_of_two_clusters_calls_the_right_one_for_each_machine()
    {
        await using ShopNode counters = await ShopNode.StartAsync(static node => node.AddStateMachine<Counter>(), static _ => { });
        await using ShopNode shops = await ShopNode.StartAsync();
        var services = new ServiceCollection();
        services.AddReplicatedStateClient(client => client.Endpoints.Add($"127.0.0.1:{counters.PeerPort}")).AddStateMachine<Counter>();
        services.AddReplicatedStateClient(client => client.Endpoints.Add($"127.0.0.1:{shops.PeerPort}")).AddStateMachine<Shop>();
        using ServiceProvider provider = services.BuildServiceProvider();

        Assert.Equal(1, await provider.GetRequiredService<ICounterClient>().NextAsync());
        await provider.GetRequiredService<IShopClient>().ReceiveAsync("tea", 3);
    }

    [Fact]
    public async Task A_service_can_send_a_last_command_while_the_container_disposes_it()
    {
        await using ShopNode node = await ShopNode.StartAsync(static node => node.AddStateMachine<Counter>(), static _ => { });
        ServiceCollection services = [];
        services.AddReplicatedStateClient(client => client.Endpoints.Add($"127.0.0.1:{node.PeerPort}")).AddStateMachine<Counter>();
        ServiceProvider provider = services.AddSingleton<LastCaller>().BuildServiceProvider();
        LastCaller caller = provider.GetRequiredService<LastCaller>();
        provider.GetRequiredService<ReplicatedStateClient>();

        await provider.DisposeAsync();

        Assert.Equal(1, caller.Result);
    }

    [Fact]
    public void Generating_the_OpenAPI_document_uses_neither_the_nodes_data_nor_its_peers()
    {
        var options = new ConsensusOptions
        {
            BindPort = 7001,
            Bootstrap = "never",
            Storage = { Path = _directory },
            Peers = { new PeerEntry { Id = "n1", Address = "10.0.0.1", Port = 7001 } }
        };
        using var isolation = new TestIsolation(server: null, "GetDocument.Insider");

        isolation.Apply(options);

        Assert.Empty(options.Peers);
        Assert.Equal("auto", options.Bootstrap);
        Assert.NotEqual(7001, options.BindPort);
        Assert.NotEqual(_directory, options.Storage.Path);
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static async Task<WebApplication> StartTestServerAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        builder.AddReplicatedState().AddStateMachine<Counter>();
        WebApplication app = builder.Build();
        app.MapReplicatedState();
        await app.StartAsync();
        return app;
    }

    private void Configure(ConsensusOptions consensus)
    {
        consensus.BindPort = Ports.Take();
        consensus.HttpPort = 0;
        consensus.Storage.Path = Path.Combine(_directory, Guid.NewGuid().ToString("N"));
        consensus.Storage.LowSpace = 0;
    }

    private sealed class Seed(ICounterClient counter) : IHostedService
    {
        public static int AtStart { get; private set; }

        public static int AtStop { get; private set; }

        public async Task StartAsync(CancellationToken cancellationToken) => AtStart = await counter.NextAsync(cancellationToken);

        public async Task StopAsync(CancellationToken cancellationToken) => AtStop = await counter.NextAsync(cancellationToken);
    }

    private sealed class LastCaller(ICounterClient counter) : IAsyncDisposable
    {
        public long Result { get; private set; }

        public async ValueTask DisposeAsync() => Result = await counter.NextAsync();
    }
}
