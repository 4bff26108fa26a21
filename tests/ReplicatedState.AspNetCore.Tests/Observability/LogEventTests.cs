using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;

namespace ReplicatedState.AspNetCore.Tests.Observability;

public sealed class LogEventTests
{
    [Theory]
    [InlineData("Node", "Runtime")]
    [InlineData("Transport", "Transport Client Storage.ZoneTree Storage.PostgreSql")]
    [InlineData("AspNetCore", "AspNetCore")]
    public void Every_event_has_an_id_of_its_own_and_a_row_that_says_what_to_do(string category, string assemblies)
    {
        string table = Repository.Read("docs/logs.md").Split($"\n## `ReplicatedState.{category}")[1].Split("\n## ")[0];
        LoggerMessageAttribute[] events = [.. assemblies.Split(' ')
            .SelectMany(static name => Assembly.Load($"ReplicatedState.{name}").DefinedTypes)
            .SelectMany(static type => type.DeclaredMethods)
            .SelectMany(static method => method.GetCustomAttributes<LoggerMessageAttribute>())
            .OrderBy(static message => message.EventId)];

        Assert.Distinct(events.Select(static message => message.EventId));
        // An event without a fixed level is logged as information at most.
        Assert.Equal(
            events.Select(static e => $"| {e.EventId} | {(e.Level == LogLevel.None ? LogLevel.Information : e.Level)}".ToLowerInvariant()),
            Regex.Matches(table, @"\| \d+ \| \w+").Select(static row => row.Value));
        Assert.DoesNotMatch(@"\| (warning|error|critical) \|.*\| \|", table);
    }
}
