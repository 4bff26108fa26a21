namespace ReplicatedState.Generators.Tests.Restoring;

/// <summary>Collections that commands replaced or that are behind interfaces behave the same after a restart.</summary>
public sealed class CollectionTests
{
    [Fact]
    public void An_init_only_collection_keeps_the_constructors_comparer()
    {
        const string Source = """
            [ReplicatedStateMachine("tags")]
            public sealed partial class Tags
            {
                public Tags() => Counts = new(StringComparer.OrdinalIgnoreCase);
                [State] public SortedDictionary<string, long> Counts { get; init; }
                [Command] public void Add(string tag) => Counts[tag] = 1;
            }

            public static class Trial
            {
                public static string Run()
                {
                    var tags = new Tags();
                    tags.Add("Ada");
                    return $"{Restart.Of(tags).Counts["ADA"]}";
                }
            }
            """;
        Assert.Equal("1", Trial.Run(Source));
    }

    [Fact]
    public void A_replaced_collection_keeps_its_new_comparer_after_a_restore()
    {
        const string Source = """
            using System.Collections.Frozen; using System.Collections.Immutable;
            [ReplicatedStateMachine("stock")]
            public sealed partial class Stock
            {
                [State] private Dictionary<string, int> _stock = new(StringComparer.OrdinalIgnoreCase);
                [State] private FrozenDictionary<string, int> _prices = FrozenDictionary<string, int>.Empty;
                [State] private ImmutableSortedSet<string> _names = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);
                [Command] public int Put(string name, int count) { _stock[name] = count; return _stock.Count; }
                [Command] public void Prune(int least) => _stock = _stock.Where(pair => pair.Value >= least).ToDictionary(pair => pair.Key, pair => pair.Value);
                [Command] public void Load(Dictionary<string, int> prices) { _prices = prices.ToFrozenDictionary(StringComparer.OrdinalIgnoreCase); _names = ["B", "a"]; _names = _names.WithComparer(StringComparer.OrdinalIgnoreCase); }
                [Command] public string Find(string name) => $"{_prices.GetValueOrDefault(name, -1)} {_names.Contains("b")}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var stock = new InMemoryStockClient();
                    stock.PutAsync("Ada", 5).AsTask().Wait(); stock.PruneAsync(1).AsTask().Wait(); stock.LoadAsync(new() { ["tea"] = 3 }).AsTask().Wait();
                    Stock again = Restart.Of(stock.Machine);
                    string seen = $"{stock.Machine.Put("ADA", 7)} {again.Put("ADA", 7)}; {stock.Machine.Find("TEA")}; {again.Find("TEA")}";
                    return $"{seen}; {Restart.Of(again).Put("x", 1)}";
                }
            }
            """;
        Assert.Equal("2 2; 3 True; 3 True; 3", Trial.Run(Source));
    }

    [Fact]
    public void A_set_behind_a_collection_interface_is_restored_as_a_set_or_refused()
    {
        const string Source = """
            [ReplicatedStateMachine("club")]
            public sealed partial class Club
            {
                [State] private IReadOnlyCollection<string> _reserved = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { "root" };
                [State] private ICollection<string> _guests = new SortedSet<string>(StringComparer.Ordinal) { "x" };
                [State] private ICollection<string> _members = [];
                [State] private IList<int> _cells = new int[3];
                [State] private IReadOnlyList<int> _row = [1, 2];
                [Command] public void Play() { _cells[1] = 4; _guests.Add("b"); _guests.Add("b"); }
                [Command] public void Import(List<string> names) => _members = names.ToHashSet();
                [Query] public string All() => $"{_reserved.Contains("ROOT")} {string.Join(",", _guests)} {_members.Count} {string.Join(",", _cells)} {_row[1]}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var club = new InMemoryClubClient();
                    club.PlayAsync().AsTask().Wait();
                    string seen = $"{club.Machine.All()}; {Restart.Of(Restart.Of(club.Machine)).All()}";
                    club.ImportAsync(["ada"]).AsTask().Wait();
                    try { Restart.Of(club.Machine); }
                    catch (NotSupportedException refusal) { seen += "; " + refusal.Message; }
                    return seen;
                }
            }
            """;
        Assert.StartsWith(
            "True b,x 0 0,4,0 2; True b,x 0 0,4,0 2; The state '_members' is a System.Collections.Generic.HashSet`1[System.String] "
            + "behind an interface",
            Trial.Run(Source),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("IDictionary<string, int>", "SortedDictionary<string, int>", "Ordinal")]
    [InlineData("IDictionary<string, int>", "SortedList<string, int>", "Ordinal")]
    [InlineData("ISet<string>", "SortedSet<string>", "Ordinal")]
    [InlineData("ICollection<string>", "HashSet<string>", "Ordinal")]
    [InlineData("Dictionary<string, int>", "Dictionary<string, int>", "InvariantCulture")]
    public void A_changed_comparer_that_a_snapshot_would_lose_is_refused(string declared, string type, string comparer)
    {
        string source = $$"""
            [ReplicatedStateMachine("names")]
            public sealed partial class Names
            {
                [State] private {{declared}} _names = new {{type}}(StringComparer.{{comparer}});
                [Command] public void Clear() => _names = new {{type}}(StringComparer.{{comparer}});
                [Command] public void IgnoreCase() => _names = new {{type}}(StringComparer.{{comparer}}IgnoreCase);
            }

            public static class Trial
            {
                public static string Run()
                {
                    var names = new InMemoryNamesClient();
                    names.ClearAsync().AsTask().Wait();
                    Restart.Of(names.Machine);
                    names.IgnoreCaseAsync().AsTask().Wait();
                    try { Restart.Of(names.Machine); }
                    catch (NotSupportedException refusal) { return refusal.Message; }
                    return "restored";
                }
            }
            """;
        Assert.Contains("has another comparer than its initializer gave it", Trial.Run(source), StringComparison.Ordinal);
    }

    [Fact]
    public void A_comparer_that_reads_another_member_finds_it_already_restored()
    {
        const string Source = """
            [ReplicatedStateMachine("game")]
            public sealed partial class Game
            {
                [State] private readonly SortedSet<string> _leaders;
                [State] private readonly Dictionary<string, int> _scores = [];
                public Game() => _leaders = new(Comparer<string>.Create((a, b) => _scores.GetValueOrDefault(b).CompareTo(_scores.GetValueOrDefault(a)) is var order && order != 0 ? order : string.CompareOrdinal(a, b)));
                [Command] public string Set(string name, int score) { _leaders.Remove(name); _scores[name] = score; _leaders.Add(name); return Board(); }
                [Query] public string Board() => string.Join(" ", _leaders);
            }

            public static class Trial
            {
                public static string Run()
                {
                    var game = new InMemoryGameClient();
                    foreach (var (name, score) in new[] { ("ada", 3), ("bob", 9), ("cyd", 5) }) game.SetAsync(name, score).AsTask().Wait();
                    Game again = Restart.Of(game.Machine);
                    return $"{again.Board()}; {game.Machine.Set("bob", 1)}; {again.Set("bob", 1)}";
                }
            }
            """;
        Assert.Equal("bob cyd ada; cyd ada bob; cyd ada bob", Trial.Run(Source));
    }

    [Fact]
    public void Restoring_a_member_initialized_with_a_static_collection_leaves_that_collection_unchanged()
    {
        const string Source = """
            [ReplicatedStateMachine("books")]
            public sealed partial class Books
            {
                private static readonly SortedSet<string> Initial = new(StringComparer.OrdinalIgnoreCase) { "house" };
                private static readonly List<int> Numbers = [1];
                private static readonly Dictionary<int, int> Pairs = [];
                [State] private readonly SortedSet<string> _names = Initial;
                [State] private List<int> Counts { get; set; } = Numbers;
                [State] private readonly Dictionary<int, int> _pairs;
                public Books() => _pairs = Pairs;
                [Command] public int Add(string name) { _names.Add(name); Counts.Add(2); return _names.Count; }
                [Query] public string All() => $"{string.Join(",", _names)} {string.Join(",", Counts)}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var books = new InMemoryBooksClient();
                    books.AddAsync("mouse").AsTask().Wait();
                    Books copy = Restart.Of(books.Machine);
                    books.AddAsync("louse").AsTask().Wait();
                    return $"{books.Machine.All()}; {copy.All()}; {copy.Add("MOUSE")}";
                }
            }
            """;
        Assert.Equal("house,louse,mouse 1,2,2; house,mouse 1,2; 2", Trial.Run(Source));
    }

    [Fact]
    public void An_unsupported_comparer_of_nested_values_is_refused_by_name()
    {
        const string Source = """
            using System.Collections.Immutable;
            [ReplicatedStateMachine("words")]
            public sealed partial class Words
            {
                [State] private ImmutableDictionary<string, string> _words = ImmutableDictionary<string, string>.Empty;
                [Command] public void Put(string word, bool isLoose) => _words = (isLoose ? _words.WithComparers(StringComparer.Ordinal, StringComparer.OrdinalIgnoreCase) : _words).SetItem(word, word);
            }

            public static class Trial
            {
                public static string Run()
                {
                    var words = new InMemoryWordsClient();
                    words.PutAsync("a", false).AsTask().Wait();
                    Restart.Of(words.Machine);
                    words.PutAsync("b", true).AsTask().Wait();
                    try { Restart.Of(words.Machine); return "restored"; }
                    catch (NotSupportedException refusal) { return refusal.Message; }
                }
            }
            """;
        Assert.StartsWith("The state '_words' has another comparer of its values", Trial.Run(Source), StringComparison.Ordinal);
    }
}
