using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>A member of an extension block can also be called as a static method of its class.</summary>
public sealed class StaticExtensionCallTests
{
    private const string Head = """
        internal static class More
        {
            extension(long since)
            {
                public long Age() => DateTime.UtcNow.Ticks - since;
                public long Age(long now) => now - since;
                public long Older() => More.Age(since) + 1;
                public long Ticks => DateTime.UtcNow.Ticks - since;
                public static long Now() => DateTime.UtcNow.Ticks;
            }

            extension<T>(List<T> all)
            {
                public void MoveTo(List<T> other) { other.AddRange(all); all.Clear(); }
                public void CopyInto(List<T> other) => other.AddRange(all);
                public static void Empty(List<T> kept, List<T> other) => other.Clear();
            }

            extension(HashSet<string> set)
            {
                public string Pick() => set.First();
                public bool HasFirstOf(HashSet<string> other) => set.Contains(other.First());
            }
        }

        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private readonly List<long> _list = [];
            [State] private readonly HashSet<string> _names = [];

        """;

    [Theory]
    [InlineData("RSM1001", "[Command] public long Do() => More.Age(1);")]
    [InlineData("RSM1001", "[Command] public long Do() => More.Older(1);")]
    [InlineData("RSM1001", "[Command] public long Do() => More.get_Ticks(1);")]
    [InlineData("RSM1001", "[Command] public long Do() => More.Now();")]
    [InlineData("RSM1001", "[Command] public long Do() => _list.Sum(More.Older);")]
    [InlineData("RSM2001", "[Query] public int Q() { More.MoveTo(_list, []); return 0; }")]
    [InlineData("RSM2001", "[Query] public int Q() { More.CopyInto(other: _list, all: [1]); return 0; }")]
    [InlineData("RSM2001", "[Query] public int Q() { More.Empty([], _list); return 0; }")]
    [InlineData("RSM1008", "[Command] public string Do() => More.Pick(_names);")]
    [InlineData("RSM1008", "[Command] public bool Do() => More.HasFirstOf([], _names);")]
    public Task A_hazard_behind_it_is_one_warning(string rule, string members) => FindsOneAsync(rule, DiagnosticSeverity.Warning, members);

    [Fact]
    public Task A_hazard_that_is_also_reached_through_the_receiver_is_one_error() =>
        FindsOneAsync("RSM1001", DiagnosticSeverity.Error, "[Command] public long Do() => More.Age(1) + 1L.Age();");

    [Theory]
    [InlineData("[Command] public long Do(long now) => More.Age(1, now);")]
    [InlineData("[Query] public int Q() { More.CopyInto(_list, []); return 0; }")]
    [InlineData("[Query] public int Q() { More.Empty(_list, []); return 0; }")]
    public Task Another_overload_or_argument_is_not_reported(string members) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");

    private static async Task FindsOneAsync(string rule, DiagnosticSeverity severity, string members)
    {
        Diagnostic found = Assert.Single(await Diagnosis.AnalyzeAsync(Head + members + "}", new DeterminismAnalyzer()));

        Assert.Equal((rule, severity), (found.Id, found.Severity));
    }
}
