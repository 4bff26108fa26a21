namespace ReplicatedState.Generators.Tests.Restoring;

/// <summary>State members that begin with a static collection, which a restore must neither fill nor turn into another type.</summary>
public sealed class SharedCollectionTests
{
    [Theory]
    [InlineData("public Board() => Reset(); private void Reset() => UseDefaults(); private void UseDefaults() { _stages = Defaults; }")]
    [InlineData("public Board() => _stages = Defaults.Count > 0 ? Defaults : [];")]
    [InlineData("public Board() => _stages = (IReadOnlyList<string>)(Defaults ?? []);")]
    [InlineData("public Board() => _stages = Get() as IReadOnlyList<string>; private static List<string> Get() => Defaults;")]
    public void A_restore_leaves_the_static_collection_unchanged(string constructor)
    {
        string source = $$"""
            [ReplicatedStateMachine("board")]
            public sealed partial class Board
            {
                private static readonly List<string> Defaults = ["todo", "done"];
                [State] private IReadOnlyList<string> _stages = [];
                {{constructor}}
                [Command] public void Set(List<string> stages) => _stages = stages;
                [Query] public string All() => string.Join(",", _stages);
            }

            public static class Trial
            {
                public static string Run()
                {
                    var board = new InMemoryBoardClient();
                    board.SetAsync(["x"]).AsTask().Wait();
                    return $"{Restart.Of(board.Machine).All()}; {new Board().All()}";
                }
            }
            """;
        Assert.Equal("x; todo,done", Trial.Run(source));
    }

    [Fact]
    public void A_list_that_has_replaced_the_static_set_of_the_constructor_stays_a_list()
    {
        const string Source = """
            [ReplicatedStateMachine("tags")]
            public sealed partial class Tags
            {
                private static readonly HashSet<string> Defaults = ["a"];
                [State] private IReadOnlyCollection<string> _tags;
                public Tags() => _tags = Defaults;
                [Command] public void Set(List<string> tags) => _tags = tags;
                [Query] public string All() => string.Join(",", _tags);
            }

            public static class Trial
            {
                public static string Run()
                {
                    var tags = new InMemoryTagsClient();
                    tags.SetAsync(["x", "x"]).AsTask().Wait();
                    return Restart.Of(tags.Machine).All();
                }
            }
            """;
        Assert.Equal("x,x", Trial.Run(Source));
    }

    [Fact]
    public void A_member_that_begins_as_null_shares_nothing()
    {
        const string Source = """
            [ReplicatedStateMachine("audit")]
            public sealed partial class Audit
            {
                private const int Depth = 0;
                [State] private readonly List<string>? _lines = Depth > 0 ? Create() : null;
                private static List<string> Create() => [];
                [Command] public string Write(string line) => _lines is null ? "off" : line;
            }

            public static class Trial
            {
                public static string Run() => Restart.Of(new Audit()).Write("on");
            }
            """;
        Assert.Equal("off", Trial.Run(Source));
    }

    [Theory]
    [InlineData("IReadOnlyCollection<string>", "HashSet<string>", "\"root\"", "Contains")]
    [InlineData("ISet<string>?", "SortedSet<string>", "\"root\"", "Contains")]
    [InlineData("IDictionary<string, int>", "SortedDictionary<string, int>", "[\"root\"] = 1", "ContainsKey")]
    [InlineData("IDictionary<string, int>", "Dictionary<string, int>", "[\"root\"] = 1", "ContainsKey")]
    public void Behind_an_interface_it_keeps_its_type_and_comparer(string declared, string type, string item, string lookup)
    {
        string source = $$"""
            using System.Linq;
            [ReplicatedStateMachine("names")]
            public sealed partial class Names
            {
                private static readonly {{type}} Builtin = new(StringComparer.OrdinalIgnoreCase) { {{item}} };
                [State] private {{declared}} _reserved = Builtin;
                [Command] public string Has(string name) => $"{_reserved!.{{lookup}}(name)} {_reserved is {{type}}}";
            }

            public static class Trial
            {
                public static string Run() => Restart.Of(Restart.Of(new Names())).Has("ROOT");
            }
            """;
        Assert.Equal("True True", Trial.Run(source));
    }
}
