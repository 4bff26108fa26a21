using System.Text.Encodings.Web;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Observability;

/// <summary>Applies <c>observability.logging.*</c> to the application's logging, at the start and after each change.</summary>
internal sealed class LogSettings(LiveOptions live) :
    IPostConfigureOptions<LoggerFilterOptions>,
    IPostConfigureOptions<ConsoleLoggerOptions>,
    IPostConfigureOptions<JsonConsoleFormatterOptions>
{
    private const string Core = "ReplicatedState.Consensus";
    private const string Audit = "ReplicatedState.Audit";

    private LoggingSection Logging => live.Current.Observability.Logging;

    /// <inheritdoc/>
    public void PostConfigure(string? name, LoggerFilterOptions options)
    {
        // A rule for a provider beats every rule for all providers, so each provider that has rules gets these, too.
        LoggerFilterRule[] given = [.. options.Rules];
        foreach (string? provider in given.Select(static rule => rule.ProviderName).Append(null).Distinct())
        {
            // A provider that is switched off stays so, and one with a filter, such as the Windows Event Log, keeps it.
            LoggerFilterRule[] own = [.. given.Where(rule => provider is not null && AliasOf(rule.ProviderName) == AliasOf(provider))];
            LoggerFilterRule? limit = own.LastOrDefault(static rule => rule.CategoryName is null);
            if (limit is { LogLevel: LogLevel.None } && !own.Any(LetsNodeLog))
                continue;
            if (Logging.Level is { } level)
            {
                options.Rules.Add(new LoggerFilterRule(provider, "ReplicatedState", level, limit?.Filter));
                options.Rules.Insert(0, new LoggerFilterRule(provider, Core, LogLevel.None, null));
                // Who changed the cluster isn't noise that a higher level should hide.
                options.Rules.Insert(0, new LoggerFilterRule(provider, Audit, LogLevel.Information, limit?.Filter));
            }

            if (Logging.LogRaftDetails)
                options.Rules.Add(new LoggerFilterRule(provider, Core, LogLevel.Debug, limit?.Filter));
        }
    }

    /// <inheritdoc/>
    public void PostConfigure(string? name, ConsoleLoggerOptions options)
    {
        if (Logging.EnableStructured)
            options.FormatterName = ConsoleFormatterNames.Json;
    }

    /// <inheritdoc/>
    public void PostConfigure(string? name, JsonConsoleFormatterOptions options)
    {
        if (!Logging.EnableStructured)
            return;
        options.IncludeScopes = true;
        // Quotes in messages stay readable, so that the manual's texts can be searched for.
        if (options.JsonWriterOptions.Encoder is null)
            options.JsonWriterOptions = options.JsonWriterOptions with { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        if (options.TimestampFormat is null)
            (options.TimestampFormat, options.UseUtcTimestamp) = ("O", true);
    }

    /// <summary>Code names a provider by its type and configuration by its alias, which by convention begins the type's name.</summary>
    private static string? AliasOf(string? provider) =>
        provider?[(provider.LastIndexOfAny(['.', '+']) + 1)..].Replace("LoggerProvider", "", StringComparison.Ordinal);

    private static bool LetsNodeLog(LoggerFilterRule rule) =>
        rule is { LogLevel: not LogLevel.None, CategoryName: { } category }
        && category.StartsWith("ReplicatedState", StringComparison.OrdinalIgnoreCase)
        && !category.StartsWith(Audit, StringComparison.OrdinalIgnoreCase);

    /// <summary>Has logging read its options again when the node's have changed.</summary>
    internal sealed class Changes<TOptions>(LiveOptions live) : IOptionsChangeTokenSource<TOptions>
    {
        public string Name => Options.DefaultName;

        public IChangeToken GetChangeToken() => live.NextChange();
    }
}
