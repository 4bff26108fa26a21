using ReplicatedState.Analyzers.Determinism;
using ReplicatedState.CodeFixes.Determinism;

namespace ReplicatedState.Analyzers.Tests.CodeFixes;

public sealed class PassComparerFixTests
{
    [Theory]
    [InlineData(
        "_stock = _stock.Where(p => p.Value > 0).ToDictionary(p => p.Key, p => p.Value)",
        "_stock = _stock.Where(p => p.Value > 0).ToDictionary(p => p.Key, p => p.Value, _stock.Comparer)")]
    [InlineData("_stock = _stock.ToDictionary()", "_stock = _stock.ToDictionary(_stock.Comparer)")]
    [InlineData("_stock = new(_stock)", "_stock = new(_stock, _stock.Comparer)")]
    [InlineData("_stock = []", "_stock = new(_stock.Comparer)")]
    [InlineData("_stock = stock", "_stock = new(stock, _stock.Comparer)")]
    [InlineData("_names = [.. _names]", "_names = new(_names, _names.Comparer)")]
    [InlineData("_names = [1, .. _names]", "_names = [with(_names.Comparer), 1, .. _names]")]
    [InlineData("_names = [with(8), 1]", "_names = [with(8, _names.Comparer), 1]")]
    [InlineData("_names = [with(new Modulo(7))]", "_names = [with(_names.Comparer)]")]
    [InlineData("_names = _names.ToHashSet(new Modulo(7))", "_names = _names.ToHashSet(_names.Comparer)")]
    [InlineData("_tree = _stock.Keys.ToImmutableHashSet()", "_tree = _stock.Keys.ToImmutableHashSet(_tree.KeyComparer)")]
    public async Task A_collection_gets_the_comparer_of_the_one_that_it_replaces(string before, string after)
    {
        string mended = await Fixing.ApplyAsync(
            new DeterminismAnalyzer(), new PassComparerFix(), Source(before), "Pass the comparer of '_");

        Assert.Equal(Source(after), mended);
        await Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), mended);
        Assert.DoesNotContain(
            Diagnosis.Compile(mended).GetDiagnostics(),
            static diagnostic => diagnostic.Severity == Microsoft.CodeAnalysis.DiagnosticSeverity.Error);
    }

    [Fact]
    public async Task A_variable_that_is_changed_afterwards_is_not_copied()
    {
        string source = Source("").Replace("=> ;", "{ _stock = stock; stock[1] = 2; }", StringComparison.Ordinal);

        Assert.Equal(source, await Fixing.ApplyAsync(new DeterminismAnalyzer(), new PassComparerFix(), source));
    }

    private static string Source(string assignment) => $$"""
        using System;
        using System.Collections.Generic;
        using System.Collections.Immutable;
        using System.Linq;
        using ReplicatedState;
        public sealed class Modulo(int by) : IEqualityComparer<int> { public bool Equals(int a, int b) => a % by == b % by; public int GetHashCode(int a) => a % by; }
        [ReplicatedStateMachine("m")]
        public sealed partial class M
        {
            [State] private Dictionary<int, int> _stock = new(new Modulo(10));
            [State] private HashSet<int> _names = new(new Modulo(10));
            [State] private ImmutableHashSet<int> _tree = ImmutableHashSet.Create<int>(new Modulo(10));
            [Command] public void Do(Dictionary<int, int> stock) => {{assignment}};
        }
        """;
}
