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
            public List<int> Fresh => [1];
            public List<Cart> Parts => [.. Spare];
            public List<Cart> Clones => Spare.Select(cart => new Cart([])).ToList();
            private Cart[] Spare { get; } = [];
            public static Cart Copy(Cart cart) => new([.. cart.Items]);
        }

        public sealed record Basket(List<int> Items)
        {
            public List<int> Items { get; } = [.. Items];
        }

        public sealed record Shop(Cart[] Carts)
        {
            public Cart[] Carts { get; } = [.. Carts];
        }

        [ReplicatedStateMachine("m")]
        partial class M
        {
            private static readonly List<int> None = [];
            private static readonly Cart[] Templates = [new([])];
            private static readonly Cart[][] Kinds = [];
            private static readonly int[][] Board = [[1]];
            [State] private readonly Dictionary<int, Cart> _carts = [];
            [State] private readonly Dictionary<int, List<int>> _lists = [];

        """;

    [Theory]
    [InlineData("[State] Cart _c = ⟦Cart.Empty⟧; [Command] public void Do() => _c.Items.Add(1);")]
    [InlineData("[State] Cart _c = ⟦Cart.Default⟧; [Command] public void Do() => _c.Add(1);")]
    [InlineData("[State] List<int> _l = ⟦None⟧; [Command] public void Do() => _l.Add(1);")]
    [InlineData("[State] Cart _c = new(⟦None⟧); [Command] public void Do() => _c.Items.Add(1);")]
    [InlineData("[State] Shop _s = new(⟦Templates⟧); [Command] public void Do() => _s.Carts[0].Limit++;")]
    [InlineData("[Command] public void A() => _carts.TryAdd(1, ⟦Cart.Empty⟧); [Command] public void B() => _carts[1].Limit++;")]
    [InlineData("[Command] public void Do() { _carts[1] = ⟦Templates[0]⟧; Cart c = _carts[1]; c.Limit = 2; }")]
    [InlineData("[Command] public void Do() { var l = _lists.GetValueOrDefault(1) ?? ⟦None⟧; l.Add(1); }")]
    [InlineData("[Command] public void Do() { IList<int> l = ⟦None⟧; l[0] = 1; }")]
    [InlineData("[Command] public void Do(bool c) { var l = ⟦None⟧; if (c) _lists.TryGetValue(1, out l); l!.Add(1); }")]
    [InlineData("[State] Cart[] _l = ⟦Templates[..]⟧; [Command] public void Do() => _l[0].Limit++;")]
    [InlineData("[State] int[][] _b = ⟦Board[1..]⟧; [Command] public void Do() => _b[0][0]++;")]
    [InlineData("[State] Cart[] _l = []; [Command] public void Do(int n) { var part = Templates[..n]; _l = ⟦part⟧; _l[0].Limit++; }")]
    [InlineData("[State] List<Cart> _l = []; [Command] public void Do() { var all = Cart.Empty.Parts; _l = ⟦all⟧; _l[0].Limit++; }")]
    [InlineData("[State] Shop? _s; [Command] public void Do(bool c) { _s = new(c ? ⟦Templates⟧ : []); _s.Carts[0].Limit++; }")]
    [InlineData("[State] Shop? _s; [Command] public void Do() { _s = new(⟦Kinds.Last()⟧); _s.Carts[0].Limit++; }")]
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
    [InlineData("[State] List<int> _l = None[..]; [Command] public void Do() => _l.Add(1);")]
    [InlineData("[State] int[][] _b = Board.Select(row => row[..]).ToArray(); [Command] public void Do() => _b[0][0]++;")]
    [InlineData("[State] List<Cart> _l = Templates.Select(Cart.Copy).ToList(); [Command] public void Do() => _l[0].Limit++;")]
    [InlineData("[State] Basket _b = new(None); [Command] public void Do() => _b.Items.Add(1);")]
    [InlineData("[Command] public void Do() { var l = Cart.Empty.Fresh; _lists[1] = l; _lists[1].Add(1); }")]
    [InlineData("[Command] public void Do() { var l = None; if (_lists.TryGetValue(1, out l)) l.Add(1); }")]
    [InlineData("[Command] public void Do(bool c) { var l = None; if (c) { _lists.TryGetValue(1, out l); l!.Add(1); } }")]
    [InlineData("[State] List<Cart> _l = []; [Command] public void Do() { var all = Cart.Empty.Clones; _l = all; _l[0].Limit++; }")]
    [InlineData("[State] int[] _row = Board[0][..]; [Command] public void Do() => _row[0]++;")]
    [InlineData("[Command] public void Do() { var l = None.ToList(); l.Add(1); }")]
    [InlineData("[Command] public void Do() { var l = None; l = [.. l]; l.Add(1); }")]
    [InlineData("[Command] public int Do() { var l = _lists.GetValueOrDefault(1) ?? None; return l.Count; }")]
    public Task One_that_is_only_read_or_copied_is_not_reported(string members) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");

    // Following each path by itself would take 2^60 steps.
    [Fact]
    public Task A_variable_is_followed_once() => Diagnosis.IsSilentAsync(
        new DeterminismAnalyzer(),
        Head + "record Node(Node L, Node R); static readonly Node Root = null!; [Command] public void Do(bool c) { var n0 = Root; "
        + string.Concat(Enumerable.Range(0, 60).Select(static i => $"var n{i + 1} = c ? n{i}.L : n{i}.R; ")) + "} }");
}
