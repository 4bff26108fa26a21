using System.Globalization;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Discovery;

/// <summary>Runs the configured provider as long as the application runs.</summary>
internal sealed partial class DiscoveryService(
    NodeConfiguration configuration, ReplicatedNode node, ILogger<DiscoveryService> logger, INodeDiscovery? custom = null)
    : BackgroundService
{
    private readonly DiscoverySection _options = configuration.Options.Discovery;

    /// <summary>Short, because the node transfers its leadership afterwards, and a registration expires anyway.</summary>
    public TimeSpan DeregisterTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Does nothing: the provider has been running since <see cref="StartWithNodeAsync"/>.</summary>
    public override Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Starts the provider before the application's services, whose start may wait for a command.</summary>
    public Task StartWithNodeAsync(CancellationToken cancellationToken)
    {
        if (_options.Type == "custom" && custom is null)
            throw new InvalidConfigurationException(
                "discovery.type is 'custom', and the application has no provider: "
                + "call builder.Services.AddSingleton<INodeDiscovery, YourProvider>().");
        if (_options.Type != "custom" && custom is not null)
            LogUnused(custom.GetType().Name, _options.Type);
        return _options.IsOn ? base.StartAsync(cancellationToken) : Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        string address = configuration.Addresses.AdvertisedPeer;
        int port = int.Parse(address.AsSpan(address.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);
        bool isIPv6 = address.StartsWith('[') || configuration.Options.BindAddr.Contains(':', StringComparison.Ordinal);
        INodeDiscovery? builtIn = _options.Type switch
        {
            "dns" => new DnsDiscovery(_options, port),
            "etcd" => new EtcdDiscovery(_options),
            "consul" => new ConsulDiscovery(_options),
            "kubernetes" => new KubernetesDiscovery(_options, port, ServiceAccount.OfThisPod()) { PrefersIPv6 = isIPv6 },
            _ => null,
        };
        using var owned = builtIn as IDisposable;
        var loops = new DiscoveryLoops(builtIn ?? custom!, node.RunningParts.Addresses, _options, TimeProvider.System, logger);
        await loops.RunAsync(configuration.NodeName, address, stoppingToken).ConfigureAwait(false);
        await loops.DeregisterAsync(configuration.NodeName, DeregisterTimeout).ConfigureAwait(false);
    }

    [LoggerMessage(
        304, LogLevel.Warning, "The discovery provider {Provider} isn't used, because discovery.type is '{Type}'. Set it to 'custom'.")]
    private partial void LogUnused(string provider, string type);
}
