using System.Diagnostics.Metrics;
using System.Reflection;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore;
using ReplicatedState.AspNetCore.Administration;
using ReplicatedState.AspNetCore.Backups;
using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Dashboard;
using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.AspNetCore.Endpoints;
using ReplicatedState.AspNetCore.Gateway;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.AspNetCore.Observability;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Service;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Tcp;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Grpc;

// In the namespace where developers look for AddX methods on an application builder.
namespace Microsoft.Extensions.Hosting;

/// <summary>Makes an application a node of a cluster.</summary>
public static class ReplicatedStateApplicationBuilderExtensions
{
    /// <summary>
    /// Adds a node. The section <c>consensus</c> configures it: in <c>consensus.yaml</c>, <c>consensus.json</c> or <c>appsettings.json</c>
    /// of the content root, in the file that <c>--config</c> or <c>CONSENSUS_CONFIG</c> names, and in the environment variables
    /// <c>CONSENSUS_…</c>. Without any configuration, it forms a cluster of its own.
    /// </summary>
    /// <param name="builder">The builder of an ASP.NET Core application.</param>
    /// <param name="configure">Changes the options after files and environment variables were applied; its values take precedence.</param>
    /// <returns>A builder for the machines that the node hosts.</returns>
    /// <remarks>
    /// Also call <c>app.MapReplicatedState()</c>. If the configuration is invalid or the data directory can't be used, <c>app.Run()</c>
    /// throws an <see cref="ReplicatedState.InvalidConfigurationException"/> or a <see cref="ReplicatedState.StorageFailedException"/>
    /// before the application serves any request.
    /// </remarks>
    public static ReplicatedStateBuilder AddReplicatedState(
        this IHostApplicationBuilder builder, Action<ConsensusOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        if (builder.Services.Any(service => service.ServiceType == typeof(ReplicatedNode)))
            throw new InvalidOperationException("AddReplicatedState was called twice; one process is one node.");
        StartRefusal.Watch();
        ConsensusFiles.AddFound(
            builder.Configuration,
            TestIsolation.IsStartedByAnotherProgram(builder.Environment.ApplicationName) ? null : builder.Environment.ContentRootPath,
            Environment.GetEnvironmentVariable(ConsensusFiles.Variable));
        AddEnvironment(builder.Configuration.Sources);
        bool development = builder.Environment.IsDevelopment();
        Action<ConsensusOptions>[] code = [configure ?? (static _ => { }), options => options.UpgradeAutoActivate ??= development];
        builder.Configuration.Sources.Insert(0, new ServiceNameSource(() => new LiveOptions(builder.Configuration, code).Current));
        string contentRoot = builder.Environment.ContentRootPath;
        builder.Services.AddSingleton(static provider =>
            new TestIsolation(provider.GetService<IServer>(), Assembly.GetEntryAssembly()?.GetName().Name));
        builder.Services.AddSingleton(provider => new NodeConfigurationSource(
            provider.GetRequiredService<IConfiguration>(),
            [.. code, provider.GetRequiredService<TestIsolation>().Apply],
            contentRoot,
            isSetInCode: configure is not null));
        builder.Services.AddSingleton(static provider => provider.GetRequiredService<NodeConfigurationSource>().Read());
        builder.Services.AddSingleton(provider => new LiveOptions(provider.GetRequiredService<IConfiguration>(), code));
        AddSecurity(builder.Services);
        AddNode(builder.Services);
        AddEndpoints(builder.Services);
        AddInProcessClient(builder.Services);
        AddHealth(builder.Services);
        ObservabilityServices.AddTo(builder.Services);
        return new ReplicatedStateBuilder(builder.Services);
    }

    /// <summary>
    /// Adds the variables <c>CONSENSUS_…</c> directly after the host's own environment variables, so that the command line still takes
    /// precedence; at the end if the host reads no environment variables.
    /// </summary>
    private static void AddEnvironment(IList<IConfigurationSource> sources)
    {
        int own = sources.Count;
        for (int i = 0; i < sources.Count; i++)
        {
            if (sources[i] is EnvironmentVariablesConfigurationSource)
                own = i + 1;
        }

        sources.Insert(own, new ConsensusEnvironment(Environment.GetEnvironmentVariables()));
    }

    private static void AddSecurity(IServiceCollection services)
    {
        services.AddSingleton<NodeSecurity>();
        services.AddSingleton<CallerAuthentication>();
        services.AddSingleton<AuditLog>();
        services.AddSingleton<OpenAccess>();
        services.AddSingleton<AccessControl>();
        services.AddSingleton<PeerPortGuard>();
        services.AddHostedService(static provider =>
            new TokenKeyRefresh(provider.GetRequiredService<CallerAuthentication>(), TimeProvider.System));
        services.AddHostedService(static provider => new CertificateWatch(
            provider.GetRequiredService<NodeSecurity>(), TimeProvider.System, provider.GetRequiredService<ILogger<CertificateWatch>>()));
    }

    private static void AddNode(IServiceCollection services)
    {
        services.TryAddSingleton<IClock, SystemClock>();
        services.TryAddSingleton<IHeap, ProcessHeap>();
        services.TryAddSingleton(static _ => LocalDisk.ForThisSystem());
        services.TryAddSingleton<IScheduler>(provider => new ThreadedScheduler(provider.GetRequiredService<IClock>()));
        services.AddReplicatedStateGrpcTransport();
        services.AddOptions<GrpcTransportOptions>().Configure<NodeConfiguration, NodeSecurity>(static (grpc, configuration, security) =>
        {
            grpc.Security = security;
            grpc.ClusterId = configuration.Options.ClusterId;
            TransportSection transport = configuration.Options.Transport;
            grpc.Announced = transport.Type == "tcp" ? TcpDialledStream.Upgrade : null;
            grpc.MaxMessageSize = transport.MaxMessageSize;
            grpc.Timeout = transport.Timeout;
            grpc.KeepAlive = transport.KeepAlive;
            grpc.KeepAliveInterval = transport.KeepAliveInterval;
            grpc.KeepAliveTimeout = transport.KeepAliveTimeout;
            grpc.ConnectionTimeout = transport.ConnectionTimeout;
            grpc.IdleTimeout = transport.IdleTimeout;
            grpc.EnableMultiplexing = transport.EnableMultiplexing;
            grpc.EnableCompression = transport.EnableCompression;
            grpc.CompressionLevel = transport.CompressionLevel;
            grpc.LaneQueueBytesMax = Math.Max(grpc.LaneQueueBytesMax, (int)Math.Min(int.MaxValue, 4L * transport.MaxMessageSize));
            grpc.ReplyBytesMax = MemoryLimit.OfThisProcess.Fit(grpc.ReplyBytesMax);
        });
        services.AddSingleton(static provider => NodeFactory.Create(
            provider.GetRequiredService<NodeConfiguration>(),
            provider.GetServices<MachineRegistration>(),
            provider.GetRequiredService<ITransport>(),
            provider.GetRequiredService<IScheduler>(),
            provider.GetRequiredService<IClock>(),
            provider.GetRequiredService<IDisk>(),
            provider.GetRequiredService<IHeap>(),
            provider.GetRequiredService<LogStoreFactory>(),
            provider.GetRequiredService<IMeterFactory>(),
            provider.GetRequiredService<ILoggerFactory>()));
        services.AddSingleton<LogStoreFactory>();
        services.AddSingleton<IRequestSink>(static provider => provider.GetRequiredService<ReplicatedNode>());
        services.AddSingleton<IClusterAdmin>(static provider => new ClusterAdmin(provider.GetRequiredService<ReplicatedNode>()));
        services.AddSingleton<ConfigurationReload>();
        services.AddHostedService<DrainSignal>().AddHostedService<NodeService>();
        services.AddSingleton<DiscoveryService>().AddHostedService(static provider => provider.GetRequiredService<DiscoveryService>());
        services.AddHostedService<SystemdNotifier>();
        services.AddHostedService(static provider => new IdleMemoryRelease(
            provider.GetRequiredService<NodeConfiguration>().Options,
            new ProcessMemory(),
            TimeProvider.System,
            provider.GetRequiredService<ILogger<IdleMemoryRelease>>()));
        services.AddHostedService(static provider => new LiveHeapRefresh(
            provider.GetRequiredService<NodeConfiguration>().Options,
            new ProcessMemory(),
            provider.GetRequiredService<IHeap>().LimitBytes,
            TimeProvider.System));
        services.AddSingleton<BackupSchedule>().AddHostedService(static provider => provider.GetRequiredService<BackupSchedule>());
    }

    private static void AddEndpoints(IServiceCollection services)
    {
        services.AddSingleton<ServerEndpoints>();
        services.AddSingleton<PeerServer>();
        services.AddSingleton<ClientGateway>().AddSingleton<CallForwarder>();
        services.AddSingleton<IConnectionListenerFactory, NoListenerFactory>();
        services.AddSingleton<StatsReporter>();
        services.AddSingleton<StatusReporter>();
        services.AddSingleton<HealthReporter>();
        services.AddSingleton<ClusterReader>();
        services.AddSingleton<ClusterChanges>();
        services.AddSingleton<OpenChanges>();
        services.AddSingleton<ReadRequests>();
        services.AddSingleton<ChangeRequests>();
        services.AddSingleton<DataRequests>().AddSingleton<DrainRequests>().AddSingleton<UpgradeRequests>();
        services.AddSingleton<EventHistory>().AddSingleton<ServerSentEvents>().AddSingleton<EventRequests>();
        services.AddSingleton(static provider =>
            new ClusterEvents(provider.GetRequiredService<LiveOptions>(), provider.GetRequiredService<EventHistory>().Add));
        services.AddSingleton<OwnFigures>().AddSingleton<MemberFigures>().AddSingleton<DashboardRequests>();
        services.AddSingleton<ClusterFeed>();
        services.AddHostedService(static provider => provider.GetRequiredService<ClusterFeed>());
        services.AddSingleton<LeaderWork>().AddSingleton<ConsensusParts>();
        services.AddSingleton<IConsensusService>(static provider =>
            new ConsensusService(provider.GetRequiredService<ConsensusParts>(), group: null));
        services.AddSingleton<CallMachines>();
        services.AddSingleton<CallService>();
    }

    private static void AddInProcessClient(IServiceCollection services) => services.AddSingleton(static provider =>
    {
        NodeConfiguration configuration = provider.GetRequiredService<NodeConfiguration>();
        TransportSection transport = configuration.Options.Transport;
        var options = new ReplicatedStateClientOptions
        {
            ClusterId = configuration.Options.ClusterId,
            AttemptTimeout = transport.Timeout,
            ConnectTimeout = transport.ConnectionTimeout,
            KeepAlive = transport.KeepAlive,
            KeepAliveInterval = transport.KeepAliveInterval,
            KeepAliveTimeout = transport.KeepAliveTimeout,
            MaxMessageSize = transport.MaxMessageSize,
            Resilience = configuration.Options.Resilience,
            WatchesEnd = provider.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping,
            // The client learns the other nodes' addresses from this node, which names the leaders.
            Endpoints = { configuration.Addresses.AdvertisedPeer },
        };
        NodeSecurity security = provider.GetRequiredService<NodeSecurity>();
        LiveOptions live = provider.GetRequiredService<LiveOptions>();
        options.TraceSampleRate = () => live.Current.Observability.Tracing.EffectiveRate;
        options.Connect = security.Connect;
        options.Lookup = provider.GetRequiredService<GrpcTransport>().Shared.Settings.Connections.Lookup;
        options.ConnectsByTls = configuration.Options.Security.UsesTls;
        options.Security.ConnectionMaxAge = configuration.Options.Security.ConnectionMaxAge;
        options.Security.NodeProof = () => security.CallProof;
        var self = new InProcessEndpoint(
            configuration.Addresses.AdvertisedPeer, provider.GetRequiredService<IRequestSink>(), provider.GetRequiredService<IClock>());
        var others = new GrpcEndpointFactory(options, provider.GetService<ILoggerFactory>());
        ReplicatedNode node = provider.GetRequiredService<ReplicatedNode>();
        options.OwnNode = new OwnNode(node, provider.GetRequiredService<IClock>());
        return new InProcessClient(options, new ReplicatedStateClient(options, new InProcessEndpointFactory(node, self, others)));
    });

    private static void AddHealth(IServiceCollection services)
    {
        services.AddSingleton<NodeHealth>();
        services.AddSingleton<HealthMonitor>();
        services.AddHostedService(static provider => provider.GetRequiredService<HealthMonitor>());
        services.AddHealthChecks()
            .AddCheck<DetailedCheck>("replicatedstate", tags: ["consensus"])
            .AddCheck<LivenessCheck>("replicatedstate_live", tags: ["live"])
            .AddCheck<ReadinessCheck>("replicatedstate_ready", tags: ["ready"]);
    }
}
