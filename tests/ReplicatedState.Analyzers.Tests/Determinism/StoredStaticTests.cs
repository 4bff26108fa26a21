using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>A static object that is changed through the state, or through a variable, is changed for all machines.</summary>
public sealed class StoredStaticTests
{
    private const string Head = """
        public sealed record Cart(List<int> Items)
        {
            public static readonly Cart Empty = new([]);
            public static Cart Default { get; } = new([]);
            public static Cart New => new([]);
            [DeterministicSafe("never changed")] public static readonly Cart Safe = new([]);
            public int Limit { get; set; }
            public void Add(int item) => Items.Add(item);
            public int Sum() => Items.Sum();
        }

        [ReplicatedStateMachine("m")]
        partial class M
        {
            private static readonly List<int> None = [];
            private static readonly Cart[] Templates = [new([])];
            [State] private readonly Dictionary<int, Cart> _carts = [];
            [State] private readonly Dictionary<int, List<int>> _lists = [];

        """;

    [Theory]
    [InlineData("[State] Cart _c = ⟦Cart.Empty⟧; [Command] public void Do() => _c.Items.Add(1);")]
    [InlineData("[State] Cart _c = ⟦Cart.Default⟧; [Command] public void Do() => _c.Add(1);")]
    [InlineData("[State] List<int> _l = ⟦None⟧; [Command] public void Do() => _l.Add(1);")]
    [InlineData("[State] Cart _c = new(⟦None⟧); [Command] public void Do() => _c.Items.Add(1);")]
    [InlineData("[Command] public void A() => _carts.TryAdd(1, ⟦Cart.Empty⟧); [Command] public void B() => _carts[1].Limit++;")]
    [InlineData("[Command] public void Do() { _carts[1] = ⟦Templates[0]⟧; Cart c = _carts[1]; c.Limit = 2; }")]
    [InlineData("[Command] public void Do() { var l = _lists.GetValueOrDefault(1) ?? ⟦None⟧; l.Add(1); }")]
    [InlineData("[Command] public void Do() { IList<int> l = ⟦None⟧; l[0] = 1; }")]
    public async Task It_is_a_warning(string members)
    {
        await Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1006", Head + members + "}");

        string source = Head + members.Replace("⟦", "", StringComparison.Ordinal).Replace("⟧", "", StringComparison.Ordinal) + "}";
        Assert.Equal(DiagnosticSeverity.Warning, Assert.Single(await Diagnosis.AnalyzeAsync(source, new DeterminismAnalyzer())).Severity);
    }

    [Theory]
    [InlineData("[State] Cart _c = Cart.New; [Command] public void Do() => _c.Items.Add(1);")]
    [InlineData("[State] Cart _c = Cart.Safe; [Command] public void Do() => _c.Items.Add(1);")]
    [InlineData("[State] Cart _c = Cart.Empty; [Command] public int Do() => _c.Sum();")]
    [InlineData("[State] Cart _c = Cart.Empty; [Command] public void Do() { Cart c = new([.. _c.Items]); c.Add(1); _c = c; }")]
    [InlineData("[State] Cart _c = Cart.Empty; [Command] public void Do() => _carts[1].Items.Add(1);")]
    [InlineData("[State] List<int> _l = [.. None]; [Command] public void Do() => _l.Add(1);")]
    [InlineData("[Command] public void Do() { _lists[1] = None; _lists.Remove(2); }")]
    [InlineData("[Command] public void Do() { var l = None.ToList(); l.Add(1); }")]
    [InlineData("[Command] public void Do() { var l = None; l = [.. l]; l.Add(1); }")]
    [InlineData("[Command] public int Do() { var l = _lists.GetValueOrDefault(1) ?? None; return l.Count; }")]
    public Task One_that_is_only_read_or_copied_is_not_reported(string members) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");
}
