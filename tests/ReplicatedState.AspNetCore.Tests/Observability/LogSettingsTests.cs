using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Tests.Security;

namespace ReplicatedState.AspNetCore.Tests.Observability;

/// <summary>The keys of logging beside the application's rules for one provider.</summary>
public sealed class LogSettingsTests
{
    private static readonly Dictionary<string, LoggerFilterRule> Rules = new()
    {
        ["level"] = new("Sink", null, LogLevel.Warning, null),
        ["filter"] = new(typeof(SinkLoggerProvider).FullName, null, null, static (_, _, level) => level >= LogLevel.Warning),
        ["other"] = new("Sink", "Microsoft", LogLevel.Error, null),
        ["off"] = new("Sink", null, LogLevel.None, null),
        ["allowed"] = new("Sink", "ReplicatedState", LogLevel.Error, null),
        ["audit"] = new("Sink", "replicatedstate.audit", LogLevel.Information, null),
    };

    [Theory]
    [InlineData("level", 2, 2)]
    [InlineData("filter", 1, 1)]
    [InlineData("filter other", 1, 1)]
    [InlineData("off", 0, 0)]
    [InlineData("filter off", 0, 0)]
    [InlineData("off audit", 0, 2)]
    [InlineData("off allowed", 2, 2)]
    public async Task The_keys_override_a_providers_level_but_neither_its_filter_nor_its_switch(string rules, int ofNode, int ofAudit)
    {
        using var sink = new SinkLoggerProvider();
        await using var node = new ObservedNode("n1");
        node.Keys["observability.logging.level"] = "info";
        node.Keys["observability.logging.log_raft_details"] = "true";
        node.AddServices = services => services
            .AddSingleton<ILoggerProvider>(sink)
            .Configure<LoggerFilterOptions>(options => Array.ForEach(rules.Split(' '), name => options.Rules.Add(Rules[name])));
        await node.StartAsync();

        Assert.Equal([ofNode, ofNode, ofAudit], [Passed("Node"), Passed("Consensus"), Passed("Audit")]);

        int Passed(string category)
        {
            ILogger log = node.Get<ILoggerFactory>().CreateLogger($"ReplicatedState.{category}");
            foreach (LogLevel level in new[] { LogLevel.Information, LogLevel.Warning })
                log.Log(level, default, category, null, static (text, _) => text);
            return sink.Log.Messages.Count(message => message == category);
        }
    }

    [ProviderAlias("Sink")]
    private sealed class SinkLoggerProvider : ILoggerProvider
    {
        public RecordedWarnings Log { get; } = new(LogLevel.Information);

        public ILogger CreateLogger(string categoryName) => Log;

        public void Dispose() => Log.Dispose();
    }
}
