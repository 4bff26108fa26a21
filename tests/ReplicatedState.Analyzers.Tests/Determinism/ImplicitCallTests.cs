using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

public sealed class ImplicitCallTests
{
    private const string Head = """
        abstract class Entity
        {
            protected Entity(long? at = null) => At = at ?? DateTime.UtcNow.Ticks;
            protected Entity(string at) => At = at.Length;
            public long At { get; }
        }

        sealed class Order : Entity;
        sealed class Offer(int count) : Entity { public int Count => count; }
        sealed class Named() : Entity("n");
        sealed class Timing : IDisposable { long _end; void IDisposable.Dispose() => _end = DateTime.UtcNow.Ticks; }
        ref struct Scope { long _end; public void Dispose() => _end = DateTime.UtcNow.Ticks; }
        sealed class Times { public IEnumerator<long> GetEnumerator() { yield return DateTime.UtcNow.Ticks; } }
        sealed class Pair { public void Deconstruct(out long a, out long b) => (a, b) = (1, DateTime.UtcNow.Ticks); }
        sealed record Stamped(long At) { private Stamped(Stamped other) => At = DateTime.UtcNow.Ticks; }
        sealed record Born { public long At { get; init; } = DateTime.UtcNow.Ticks; }

        """;

    [Theory]
    [InlineData("_ = new Order();")]
    [InlineData("_ = new Offer(1);")]
    [InlineData("using var timing = new Timing();")]
    [InlineData("using (IDisposable timing = new Timing()) { }")]
    [InlineData("using (new Scope()) { }")]
    [InlineData("foreach (long time in new Times()) { }")]
    [InlineData("var (a, b) = new Pair();")]
    [InlineData("_ = new Stamped(1) with { };")]
    public async Task A_hazard_behind_it_is_one_warning(string code)
    {
        Diagnostic found = Assert.Single(await Diagnosis.AnalyzeAsync(Machine(code), new DeterminismAnalyzer()));

        Assert.Equal(("RSM1001", DiagnosticSeverity.Warning), (found.Id, found.Severity));
    }

    [Theory]
    [InlineData("_ = new Named();")]
    [InlineData("_ = new Timing();")]
    [InlineData("_ = new Stamped(1);")]
    [InlineData("_ = born with { At = 1 };")]
    public Task Code_that_does_not_run_is_not_reported(string code) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Machine(code));

    private static string Machine(string code) =>
        $$"""{{Head}}[ReplicatedStateMachine("m")] partial class M { [Command] public void Do(Born born) { {{code}} } }""";
}
