using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Tests.Security;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class LogSettingsTests
{
    [Theory]
    [InlineData("level", true, true)]
    [InlineData("filter", false, true)]
    [InlineData("off", false, false)]
    public async Task The_keys_override_a_providers_level_but_neither_its_filter_nor_its_switch(string limit, bool informs, bool warns)
    {
        await using var node = new ObservedNode("n1");
        node.Keys["observability.logging.level"] = "info";
        node.Keys["observability.logging.log_raft_details"] = "true";
        node.AddServices = services => services.AddLogging(logging => _ = limit switch
        {
            "level" => logging.AddFilter<RecordedWarnings>(null, LogLevel.Warning),
            "filter" => logging.AddFilter<RecordedWarnings>(static level => level >= LogLevel.Warning),
            _ => logging.AddFilter<RecordedWarnings>(null, LogLevel.None),
        });

        await node.StartAsync();

        Assert.All(["ReplicatedState.Node", "ReplicatedState.Consensus", "ReplicatedState.Audit"], category =>
        {
            ILogger log = node.Get<ILoggerFactory>().CreateLogger(category);
            Assert.Equal((informs, warns), (log.IsEnabled(LogLevel.Information), log.IsEnabled(LogLevel.Warning)));
        });
    }
}
