using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;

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
    }
}
