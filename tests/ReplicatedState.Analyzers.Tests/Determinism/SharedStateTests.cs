using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>
/// An object that a copy of a list or record or a LINQ query stores in two places of the state is reported if commands change it or compare
/// it by reference.
/// </summary>
public sealed class SharedStateTests
{
    private const string Head = """
        public class Item { public int Id { get; init; } public int Sold { get; set; } public bool IsOpen { get; set; } }
        public sealed record Team(string Name, List<int> Scores);
        public sealed record Tagged(string Name, List<string> Tags);
        public sealed record Line(Item Item, int Count);
        public sealed class Player(string name) { public string Name { get; } = name; }
        public sealed class Named(string name) : IEquatable<Named> { public string Name { get; } = name; public bool Equals(Named? other) => other?.Name == Name; public override bool Equals(object? other) => Equals(other as Named); public override int GetHashCode() => 1; }
        [ReplicatedStateMachine("shop")]
        public sealed partial class Shop
        {
            [State] private SortedDictionary<int, Item> _items = new() { [1] = new() };
            [State] private List<Item> _top = [];
            [State] private readonly List<Item> _archive = [];
            [State] private Item? _newest;
            [State] private readonly List<Line> _lines = [];
            [State] private readonly List<Team> _teams = [new("a", [])];
            [State] private readonly SortedDictionary<string, Team> _byName = new(StringComparer.Ordinal);
            [State] private Team? _best;
            [State] private readonly List<Tagged> _tagged = [];
            [State] private Tagged? _lastTagged;
            [State] private int[][] _grid = [];
            [State] private readonly SortedDictionary<int, List<int>> _lists = [];
            [State] private readonly List<List<int>> _allLists = [];
            [Command] public void Change() { _items[1].Sold++; _teams[0].Scores.Add(1); _grid[0][0]++; _lists[1].Add(1); }

        """;

    [Theory]
    [InlineData("[Command] public void Do() => _top = ⟦_items.Values.OrderByDescending(item => item.Sold).Take(10).ToList()⟧;")]
    [InlineData("[Command] public void Do() => _top = ⟦[.. _items.Values]⟧;")]
    [InlineData("[Command] public void Do() => _top = ⟦new(_items.Values)⟧;")]
    [InlineData("[Command] public void Do() => _top = ⟦_items.Where(pair => pair.Key > 1).Select(pair => pair.Value).ToList()⟧;")]
    [InlineData("[Command] public void Do() => _items = ⟦new(_top.ToDictionary(item => item.Id))⟧;")]
    [InlineData("[Command] public void Do() { var top = _items.Values.ToList(); top.Sort((a, b) => a.Sold - b.Sold); _top = ⟦top⟧; }")]
    [InlineData("[Command] public void Do() => _archive.AddRange(⟦_items.Values⟧);")]
    [InlineData("[Command] public void Do() => _archive.InsertRange(0, ⟦_items.Values.Where(item => item.Sold > 3)⟧);")]
    [InlineData("[Command] public void Do() => _newest = ⟦_items.Values.Last()⟧;")]
    [InlineData("[Command] public void Do(int id) => _newest = ⟦Find(id)⟧; private Item Find(int id) => _items[id];")]
    [InlineData("[Command] public void Do(int id) => _lines.Add(⟦new Line(_items[id], 1)⟧);")]
    [InlineData("[Command] public void Do() => _lines.AddRange(⟦_items.Values.Select(item => new Line(item, 1))⟧);")]
    [InlineData("[Command] public void Do() => _teams.Add(⟦_teams[0] with { Name = \"b\" }⟧);")]
    [InlineData("[Command] public void Do() => _best = ⟦_teams[0] with { Name = \"b\" }⟧;")]
    [InlineData("[Command] public void Do(string from, string to) => _byName[to] = ⟦_byName[from] with { Name = to }⟧;")]
    [InlineData("[Command] public void Do() => _best = ⟦_teams[0]⟧;")]
    [InlineData("[Command] public void Do(List<Item> items) { _archive.AddRange(items); _newest = ⟦items[^1]⟧; }")]
    [InlineData("[Command] public void Do(List<Item> items) { _archive.AddRange(items); _newest = ⟦items.MaxBy(item => item.Id)⟧; }")]
    [InlineData("[Command] public void Do(List<Item> items) { _top = items; _archive.AddRange(⟦items⟧); }")]
    [InlineData("[Command] public void Do(List<Item> items) { _archive.Add(items[0]); _newest = ⟦items[0]⟧; }")]
    [InlineData("[Command] public void Do() => _grid = ⟦Enumerable.Repeat(new int[3], 3).ToArray()⟧;")]
    [InlineData("[Command] public void Do() { var row = new int[3]; _grid = ⟦[row, row]⟧; }")]
    [InlineData("[Command] public void Do() { _grid = new int[3][]; Array.Fill(_grid, ⟦new int[3]⟧); }")]
    [InlineData("[Command] public void Do() => _allLists.AddRange(⟦_lists.Values⟧);")]
    [InlineData("[Command] public void Do() => Keep(); private void Keep() => _archive.AddRange(⟦_items.Values⟧);")]
    [InlineData("[State] List<Item[]> _rows = []; [Command] public void Do() { _rows.Add(⟦_rows[0][..]⟧); _rows[0][0].Sold++; }")]
    [InlineData(
        "[State] List<Item> _rest = []; "
        + "[Command] public void Do(List<Item> all) { _top = all[..]; _rest = ⟦all[1..]⟧; _top[0].Sold++; }")]
    public Task Offending_code_is_reported(string members) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1020", Head + members + "}");

    [Theory]
    [InlineData(
        "[State] private readonly List<Player> _players = []; [State] private Player? _turn; "
        + "[Command] public void Start() => _turn = ⟦_players[0]⟧; [Command] public int Next() => _players.IndexOf(_turn!);")]
    [InlineData(
        "[State] private readonly List<Player> _players = []; [State] private Player? _turn; "
        + "[Command] public void Start() => _turn = ⟦_players[0]⟧; [Command] public bool IsFirst() => _players[0] == _turn;")]
    [InlineData(
        "[State] private readonly List<Player> _players = []; [State] private Player? _turn; [Command] public void Join(string name) { var "
        + "player = new Player(name); _players.Add(player); _turn = ⟦player⟧; } [Command] public void Leave() => _players.Remove(_turn!);")]
    [InlineData(
        "[State] private readonly List<Player> _players = []; [State] private readonly Dictionary<Player, int> _points = []; "
        + "[Command] public void Win(int seat) => _points[⟦_players[seat]⟧] = 1;")]
    [InlineData(
        "[State] private readonly List<Player> _players = []; [State] private readonly HashSet<Player> _ready = []; "
        + "[Command] public void Ready(int seat) => _ready.Add(⟦_players[seat]⟧); "
        + "[Command] public bool All() => _players.All(_ready.Contains) || _players.All(one => _ready.Contains(one));")]
    [InlineData(
        "[State] private Player _turn = Nobody; public static readonly Player Nobody = new(\"\"); "
        + "[Command] public bool IsFree() => _turn == ⟦Nobody⟧;")]
    [InlineData(
        "[State] private readonly List<Player> _players = []; public static Player Nobody { get; } = new(\"\"); "
        + "[Command] public bool IsFree(int seat) => !ReferenceEquals(⟦Nobody⟧, _players[seat]);")]
    [InlineData("public static readonly Tagged Free = new(\"\", [\"a\"]); [Command] public bool IsFree() => _lastTagged == ⟦Free⟧;")]
    [InlineData("public static readonly Tagged Free = new(\"\", [\"a\"]); [Command] public bool IsFree() => ⟦Free⟧.Equals(_lastTagged);")]
    [InlineData(
        "public sealed record Plan(System.Collections.Immutable.ImmutableList<int> Limits); [State] private Plan _plan = Free; "
        + "public static readonly Plan Free = new([1]); [Command] public bool IsFree() => _plan == ⟦Free⟧;")]
    public Task Sharing_an_object_that_is_compared_by_reference_is_reported(string members) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1020", Head + members + "}");

    [Theory]
    [InlineData(
        "[State] List<Item> _rest = []; "
        + "[Command] public void Do(List<Item> all, int n) { _top = all[..n]; _rest = all[n..]; _top[0].Sold++; }")]
    [InlineData("[State] Item[] _a = [], _b = []; [Command] public void Do(Item[] all) { _a = all[..2]; _b = all[2..]; _a[0].Sold++; }")]
    [InlineData("[Command] public void Do() { _archive.AddRange(_items.Values); _items.Clear(); }")]
    [InlineData("[Command] public void Do() { _archive.AddRange(_items.Values); Empty(); } private void Empty() => _items.Clear();")]
    [InlineData("[Command] public void Do() { Keep(); _items.Clear(); } private void Keep() => _archive.AddRange(_items.Values);")]
    [InlineData("[Command] public void Do() { _top = _top.Where(item => item.IsOpen).ToList(); }")]
    [InlineData("[Command] public void Do() { _top = [.. _items.Values]; _items = []; }")]
    [InlineData(
        "[Command] public void Do(List<Item> items) { _archive.AddRange(items.Where(item => item.IsOpen)); "
        + "_top.AddRange(items.Where(item => !item.IsOpen)); }")]
    [InlineData("[Command] public void Do(List<Item> items) { _newest = items[0]; _archive.AddRange(items.Skip(1)); }")]
    [InlineData("[Command] public void Do(List<Item> items) { if (items.Count > 3) _top = items; else _archive.AddRange(items); }")]
    [InlineData("[Command] public void Do(string name) => _teams[0] = _teams[0] with { Name = name };")]
    [InlineData(
        "[Command] public void Do(string name) { if (_byName.TryGetValue(name, out var team)) _byName[name] = team with { Name = name }; "
        + "}")]
    [InlineData(
        "[Command] public void Do(string name) { foreach (var team in _byName.Values.ToList()) _byName[team.Name] = team with { "
        + "Name = name }; }")]
    [InlineData("[Command] public void Do() => _teams.Add(_teams[0] with { Name = \"b\", Scores = [] });")]
    [InlineData("[Command] public void Do() => _teams.Add(_teams[0] with { Scores = [.. _teams[0].Scores] });")]
    [InlineData("[Command] public void Do() => _lastTagged = _tagged[0];")]
    [InlineData("[Command] public void Do() => _tagged.Add(_tagged[0] with { Name = \"b\" });")]
    [InlineData("[Command] public void Do() => _top = _items.Values.Select(item => new Item { Id = item.Id, Sold = item.Sold }).ToList();")]
    [InlineData("[Command] public void Do() => _grid = Enumerable.Range(0, 3).Select(_ => new int[3]).ToArray();")]
    [InlineData("[Command] public void Do() => _lists[2] = Enumerable.Repeat(0, 9).ToList();")]
    [InlineData("[Command] public void Do() => _allLists.AddRange(_lists.Values.Select(list => list.ToList()));")]
    [InlineData("[Command] public int Do() { var best = _items.Values.OrderBy(item => item.Sold).ToList(); return best.Count; }")]
    [InlineData(
        "[State] private readonly List<Player> _players = []; [State] private Player? _turn; "
        + "[Command] public string Start() { _turn = _players[0]; return _turn.Name; }")]
    [InlineData(
        "[State] private readonly List<Player> _players = []; [State] private Player? _turn; "
        + "[Command] public void Start() => _turn = _players[0]; [Command] public void Leave(string name) { "
        + "var one = _players.First(player => player.Name == name); _players.Remove(one); if (_turn == null) return; }")]
    [InlineData(
        "[State] private Named _turn = Nobody; public static readonly Named Nobody = new(\"\"); "
        + "[Command] public bool IsFree() => _turn.Equals(Nobody);")]
    [InlineData(
        "public sealed record Cart(System.Collections.Immutable.ImmutableList<int> Items, List<int>? Gifts); [State] private Cart? _cart; "
        + "public static readonly Cart Empty = new([], null); [Command] public bool IsEmpty() => _cart == Empty;")]
    [InlineData(
        "public sealed record Unit(string Name); [State] private Unit _unit = Kilo; public static readonly Unit Kilo = new(\"kg\"); "
        + "[Command] public bool IsKilo() => _unit == Kilo;")]
    [InlineData(
        "public static readonly Player Nobody = new(\"\"); [Command] public bool IsNobody(string name) => new Player(name) == Nobody;")]
    [InlineData(
        "[State] private readonly List<Named> _players = []; [State] private Named? _turn; "
        + "[Command] public void Start() => _turn = _players[0]; [Command] public int Next() => _players.IndexOf(_turn!);")]
    public Task Valid_code_is_not_reported(string members) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");

    [Fact]
    public Task Shared_objects_that_no_command_changes_are_not_reported() => Diagnosis.IsSilentAsync(
        new DeterminismAnalyzer(),
        """
        public sealed class Item { public int Id { get; set; } public List<string> Tags { get; set; } = []; }
        [ReplicatedStateMachine("shop")]
        public sealed partial class Shop
        {
            [State] private readonly SortedDictionary<int, Item> _items = [];
            [State] private List<Item> _top = [];
            [Command] public void Put(int id) => _items[id] = new Item { Id = id, Tags = ["a"] };
            [Command] public void Rank() => _top = _items.Values.OrderBy(item => item.Id).ToList();
        }
        public static class Client { public static Item Make() { var item = new Item(); item.Id = 5; item.Tags.Add("b"); return item; } }
        """);
}
