using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>A command that replaces a state collection must give the new one a comparer that a snapshot can restore.</summary>
public sealed class ReplacedComparerTests
{
    private const string Head = """
        using System.Collections.Frozen;
        using System.Collections.Immutable;
        public sealed class Modulo(int by) : IEqualityComparer<int>, IComparer<int> { public bool Equals(int a, int b) => a % by == b % by; public int GetHashCode(int a) => a % by; public int Compare(int a, int b) => a % by - b % by; }
        [ReplicatedStateMachine("stock")]
        public sealed partial class Stock
        {
            private static readonly StringComparer Names = StringComparer.OrdinalIgnoreCase;
            [State] private Dictionary<int, int> _stock = new(new Modulo(10));
            [State] private Dictionary<int, int> _plain = [];
            [State] private HashSet<int> _set = new(new Modulo(10));
            [State] private SortedSet<int> _sorted = new(new Modulo(10));
            [State] private FrozenDictionary<int, int> _frozen = FrozenDictionary<int, int>.Empty;
            [State] private ImmutableSortedSet<int> _tree = ImmutableSortedSet.Create<int>(new Modulo(10));
            [State] private Dictionary<int, int>? _late;
            [State] private readonly HashSet<int> _built;
            [State] private Dictionary<string, int> _text = new(StringComparer.OrdinalIgnoreCase);
            [State] private SortedSet<string> _sortedText = new(StringComparer.Ordinal);
            [State] private FrozenDictionary<string, int> _prices = FrozenDictionary<string, int>.Empty;
            [State] private HashSet<string> _tags;
            public Stock() { _built = new(new Modulo(10)); _tags = new(StringComparer.OrdinalIgnoreCase); }

        """;

    [Theory]
    [InlineData(
        "[Command] public void Do(int least) => _stock = ⟦_stock.Where(pair => pair.Value >= least).ToDictionary(pair => pair.Key, "
        + "pair => pair.Value)⟧;")]
    [InlineData("[Command] public void Do(int least) => _stock = ⟦_stock.Where(pair => pair.Value >= least).ToDictionary()⟧;")]
    [InlineData("[Command] public void Do() => _stock = ⟦new(_stock)⟧;")]
    [InlineData("[Command] public void Do() => _stock = ⟦[]⟧;")]
    [InlineData("[Command] public void Do(Dictionary<int, int> stock) => _stock = ⟦stock⟧;")]
    [InlineData("[Command] public void Do() => _set = ⟦_set.Where(one => one > 3).ToHashSet()⟧;")]
    [InlineData("[Command] public void Do() => _set = ⟦[.. _set]⟧;")]
    [InlineData("[Command] public void Do(List<int> all) { var set = new HashSet<int>(all); _set = ⟦set⟧; }")]
    [InlineData("[Command] public void Do(bool all) => _set = all ? ⟦[.. _plain.Keys]⟧ : new(new Modulo(10));")]
    [InlineData("[Command] public void Do() => _set = ⟦_plain.Keys.ToHashSet()⟧;")]
    [InlineData("[Command] public void Do() => _tags = ⟦_tags.ToHashSet()⟧;")]
    [InlineData("[Command] public void Do() => _sorted = ⟦new(_sorted, new Modulo(7))⟧;")]
    [InlineData("[Command] public void Do(Dictionary<int, int> prices) => _frozen = ⟦prices.ToFrozenDictionary(new Modulo(10))⟧;")]
    [InlineData("[Command] public void Do(List<int> all) => _tree = ⟦all.ToImmutableSortedSet()⟧;")]
    [InlineData("[Command] public void Do() => _tree = ⟦_tree.WithComparer(new Modulo(7))⟧;")]
    [InlineData(
        "[Command] public void Do() => _stock = ⟦Pruned()⟧; "
        + "private Dictionary<int, int> Pruned() { return _stock.Where(p => p.Value > 0).ToDictionary(); }")]
    [InlineData(
        "[Command] public void Do() => _stock = ⟦Pruned(_plain)⟧; "
        + "private static Dictionary<int, int> Pruned(Dictionary<int, int> stock) { stock.Remove(0); return stock; }")]
    [InlineData("[Command] public void Do() => Replace(); private void Replace() => _set = ⟦[]⟧;")]
    [InlineData("[Command] public void Do() => _late = ⟦new(new Modulo(7))⟧;")]
    [InlineData("[Command] public void Do() => _text = ⟦new(StringComparer.Create(CultureInfo.InvariantCulture, true))⟧;")]
    public Task Offending_code_is_reported(string members) => Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1019", Source(members));

    [Theory]
    [InlineData(
        "[Command] public void Do(int least) => _stock = _stock.Where(pair => pair.Value >= least).ToDictionary(pair => pair.Key, pair => "
        + "pair.Value, new Modulo(10));")]
    [InlineData("[Command] public void Do() => _stock = new(_stock, _stock.Comparer);")]
    [InlineData("[Command] public void Do() { var comparer = _stock.Comparer; _stock = new(comparer); }")]
    [InlineData("[Command] public void Do() => _set = new(_stock.Keys, _stock.Comparer);")]
    [InlineData("[Command] public void Do(Dictionary<int, int> stock) => _plain = stock;")]
    [InlineData("[Command] public void Do() => _plain = _plain.Where(pair => pair.Value > 0).ToDictionary();")]
    [InlineData("[Command] public void Do() => _plain = new(EqualityComparer<int>.Default);")]
    [InlineData("[Command] public void Do(Dictionary<int, int> prices) => _frozen = prices.ToFrozenDictionary();")]
    [InlineData("[Command] public void Do(int one) => _tree = _tree.Add(one).Remove(0);")]
    [InlineData("[Command] public void Do(int one) { var builder = _tree.ToBuilder(); builder.Add(one); _tree = builder.ToImmutable(); }")]
    [InlineData("[Command] public void Do() => _late = [];")]
    [InlineData("[Command] public void Do() => _set = new(_built.Comparer);")]
    [InlineData("[Command] public void Do() => _stock = Fresh(); private static Dictionary<int, int> Fresh() => new(new Modulo(10));")]
    [InlineData(
        "[Command] public void Do() => _stock = Same(_stock); "
        + "private static Dictionary<int, int> Same(Dictionary<int, int> stock) => stock;")]
    [InlineData("[Command] public void Do() { _stock.Clear(); _set.Clear(); }")]
    [InlineData(
        "[Command] public void Do() => _stock = Made(new Modulo(10)); "
        + "private static Dictionary<int, int> Made(IEqualityComparer<int> comparer) => new(comparer);")]
    public Task Valid_code_is_not_reported(string members) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Source(members));

    [Theory]
    [InlineData("[Command] public void Do(int least) => _text = _text.Where(pair => pair.Value >= least).ToDictionary();")]
    [InlineData("[Command] public void Do() => _text = [];")]
    [InlineData("[Command] public void Do() => _text = new(Names);")]
    [InlineData("[Command] public void Do(SortedSet<string> names) => _sortedText = names;")]
    [InlineData("[Command] public void Do() => _sortedText = new(_sortedText, StringComparer.OrdinalIgnoreCase);")]
    [InlineData(
        "[Command] public void Do(Dictionary<string, int> prices) => "
        + "_prices = prices.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase);")]
    public Task String_comparers_that_snapshots_can_name_are_not_reported(string members) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Source(members));

    [Fact]
    public Task The_message_names_both_comparers() => Diagnosis.ReportsAsync(
        new DeterminismAnalyzer(),
        "RSM1019",
        "'_set' gets the default comparer here instead of new Modulo(10), and a snapshot can't restore that; "
        + "pass the comparer of the declaration, or clear and refill the collection (Stock.Do)",
        Source("[Command] public void Do() => _set = ⟦[.. _set]⟧;"));

    [Fact]
    public Task A_constructor_must_not_give_a_writable_member_a_comparer_of_its_own() => Diagnosis.FindsAsync(
        new DeterminismAnalyzer(),
        "RSM1019",
        Source("[State] private HashSet<int> _own; [Command] public void Do() { }")
            .Replace("public Stock() {", "public Stock() { _own = ⟦new(new Modulo(10))⟧;", StringComparison.Ordinal));

    private static string Source(string members) => Head + members + "}";
}
