using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>The attribute of a partial command or query may be on one part, and its code is in the other.</summary>
public sealed class PartialCallTests
{
    private const string Head = """
        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private long _last;
            private static long Now() => DateTime.UtcNow.Ticks;

        """;

    [Theory]
    [InlineData("RSM1001", "[Command] public partial void Do(); public partial void Do() => _last = Now();")]
    [InlineData("RSM1001", "public partial void Do(); [Command] public partial void Do() => _last = Now();")]
    [InlineData("RSM1001", "public partial M(); public partial M() => _last = Now();")]
    [InlineData("RSM2001", "[Query] public partial long Next(); public partial long Next() => ++_last;")]
    [InlineData("RSM2001", "[Query] public partial long Next(); public partial long Next() => Raise(); long Raise() => ++_last;")]
    public Task What_only_a_partial_method_reaches_is_one_warning(string rule, string members) =>
        FindsOneAsync(rule, DiagnosticSeverity.Warning, members);

    [Theory]
    [InlineData("[Command] public partial void Do(); public partial void Do() => _last = DateTime.UtcNow.Ticks;")]
    [InlineData("[Command] public partial void A(); public partial void A() => _last = Now(); [Command] public long B() => Now();")]
    public Task A_hazard_in_the_command_itself_or_behind_an_ordinary_one_is_one_error(string members) =>
        FindsOneAsync("RSM1001", DiagnosticSeverity.Error, members);

    [Fact]
    public Task A_partial_query_may_read_the_clock() =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + "[Query] public partial long Q(); public partial long Q() => Now(); }");

    private static async Task FindsOneAsync(string rule, DiagnosticSeverity severity, string members)
    {
        Diagnostic found = Assert.Single(await Diagnosis.AnalyzeAsync(Head + members + "}", new DeterminismAnalyzer()));

        Assert.Equal((rule, severity), (found.Id, found.Severity));
    }
}
