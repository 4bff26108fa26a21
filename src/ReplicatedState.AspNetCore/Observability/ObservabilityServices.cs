using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;
using ReplicatedState.AspNetCore.Backups;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Discovery;
using ReplicatedState.AspNetCore.Health;
using ReplicatedState.AspNetCore.Hosting;
using ReplicatedState.AspNetCore.Security;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>Registers a node's metrics and log settings.</summary>
internal static class ObservabilityServices
{
    public static void AddTo(IServiceCollection services)
    {
        services.AddMetrics();
        services.AddSingleton<DiskSampler>();
        services.AddSingleton<PrometheusExporter>();
        services.AddHostedService<StatusMetrics>();
        services.AddSingleton<IPostConfigureOptions<LoggerFilterOptions>, LogSettings>();
        services.AddSingleton<IPostConfigureOptions<ConsoleLoggerOptions>, LogSettings>();
        services.AddSingleton<IPostConfigureOptions<JsonConsoleFormatterOptions>, LogSettings>();
        services.AddSingleton<IOptionsChangeTokenSource<LoggerFilterOptions>, LogSettings.Changes<LoggerFilterOptions>>();
        services.AddSingleton<IOptionsChangeTokenSource<ConsoleLoggerOptions>, LogSettings.Changes<ConsoleLoggerOptions>>();
        services.AddSingleton<IOptionsChangeTokenSource<JsonConsoleFormatterOptions>, LogSettings.Changes<JsonConsoleFormatterOptions>>();

        // For the node's background work and its peer port. In an HTTP request, a provider's exception ends only that request.
        services.AddSingleton<TolerantLoggers>();
        AddTolerantLogger<NodeService>(services);
        AddTolerantLogger<HealthMonitor>(services);
        AddTolerantLogger<DiscoveryService>(services);
        AddTolerantLogger<BackupSchedule>(services);
        AddTolerantLogger<CertificateWatch>(services);
        AddTolerantLogger<NodeSecurity>(services);
        AddTolerantLogger<PeerPortGuard>(services);
        AddTolerantLogger<CallerAuthentication>(services);
        AddTolerantLogger<OpenAccess>(services);
        AddTolerantLogger<ConfigurationReload>(services);
        AddTolerantLogger<DrainSignal>(services);
        AddTolerantLogger<SystemdNotifier>(services);
        AddTolerantLogger<IdleMemoryRelease>(services);
    }

    private static void AddTolerantLogger<TCategory>(IServiceCollection services) =>
        services.AddSingleton<ILogger<TCategory>>(static provider => new Logger<TCategory>(provider.GetRequiredService<TolerantLoggers>()));
}
