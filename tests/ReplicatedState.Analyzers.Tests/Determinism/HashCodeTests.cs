using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

public sealed class HashCodeTests
{
    [Theory]
    [InlineData("[Command] public int Do(string key) => ⟦string.GetHashCode(key.AsSpan(1))⟧ % 4;")]
    [InlineData("[Command] public int Do(string key) => ⟦string.GetHashCode(key, StringComparison.OrdinalIgnoreCase)⟧ % 4;")]
    [InlineData("[Command] public int Do(string[] keys) => keys.Select(⟦StringComparer.Ordinal.GetHashCode⟧).Max();")]
    [InlineData("[Command] public int Do(string key) { Func<int> hash = ⟦key.GetHashCode⟧; return hash(); }")]
    public async Task The_hash_code_of_a_span_or_through_a_delegate_is_a_warning(string members)
    {
        await Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1007", Machine(members));
        string source = Machine(members.Replace("⟦", "", StringComparison.Ordinal).Replace("⟧", "", StringComparison.Ordinal));
        Assert.Equal(DiagnosticSeverity.Warning, Assert.Single(await Diagnosis.AnalyzeAsync(source, new DeterminismAnalyzer())).Severity);
    }

    [Theory]
    [InlineData(
        "public sealed record Key(string Name) { public override int GetHashCode() => string.GetHashCode(Name); } "
        + "[Command] public void Do(Key key) => _ = new HashSet<Key> { key };")]
    [InlineData(
        "[Command] public bool Do(string a) => "
        + "EqualityComparer<string>.Create(StringComparer.Ordinal.Equals, StringComparer.Ordinal.GetHashCode).Equals(a, a);")]
    [InlineData("[Command] public void Do() => _ = EqualityComparer<string>.Create((a, b) => a == b, a => string.GetHashCode(a));")]
    [InlineData("static int GetHashCode(string key) => key.Length; [Command] public int Do(string key) => GetHashCode(key);")]
    public Task A_hash_code_for_a_hash_table_or_of_the_application_is_not_reported(string members) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Machine(members));

    private static string Machine(string members) =>
        $"[ReplicatedStateMachine(\"m\")] partial class M {{ [State] private int _count; {members} }}";
}
