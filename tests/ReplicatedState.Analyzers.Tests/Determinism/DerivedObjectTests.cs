using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

public sealed class DerivedObjectTests
{
    [Theory]
    [InlineData("_items.Add(⟦new Book(1)⟧);")]
    [InlineData("_items[0] = ⟦new Book(1)⟧;")]
    [InlineData("var book = new Book(1); _first = ⟦book⟧;")]
    [InlineData("_first = _items.Count > 0 ? _items[0] : ⟦new Book(1)⟧;")]
    [InlineData("_shelf = new Shelf(⟦new Book(1)⟧);")]
    [InlineData("List<Item> named = _byName[\"a\"]; named.Add(⟦new Book(1)⟧);")]
    [InlineData("if (_byName.TryGetValue(\"a\", out List<Item>? found)) found.Add(⟦new Book(1)⟧);")]
    [InlineData("_box.Content = ⟦new Book(1)⟧;")]
    [InlineData("_tagged = new Tagged(⟦new LastTen()⟧);")]
    [InlineData("_fixed = ⟦new Fixed()⟧;")]
    [InlineData("_lists[1] = ⟦new LastTen()⟧;")]
    [InlineData("_lists.TryAdd(1, ⟦new LastTen()⟧);")]
    public Task An_object_of_a_derived_class_that_is_stored_is_reported(string code) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1026", Source(code));

    [Theory]
    [InlineData("_items.Add(new Item(1));")]
    [InlineData("_books.Add(new Book(1));")]
    [InlineData("_lists[1] = new(); _lists[2] = new System.Collections.ObjectModel.ObservableCollection<int>();")]
    [InlineData("Func<Tagged> result = () => { return new Tagged(new LastTen()); }; result();")]
    [InlineData("_ten = _ten.Count > 0 ? new LastTen() : _ten;")]
    [InlineData("_shapes.Add(new Square(1));")]
    [InlineData("_items.Remove(new Book(1));")]
    [InlineData("_last = new Book(1); _recent[0] = new Book(2);")]
    [InlineData("_shapes.Add(_items.Count > 0 ? new Tile(1) : new Square(2)); _square = new Square(3);")]
    [InlineData("_first = new Item(IdOf(new Book(1)));")]
    [InlineData("List<Item> all = new() { new Book(1) }; all.Add(new Book(2)); _first = new Item(all.Count);")]
    public Task An_object_that_has_its_declared_type_or_stays_out_of_the_state_is_not_reported(string code) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Source(code));

    private static string Source(string code) =>
        $$"""
        record Item(int Id);
        record Book(int Id) : Item(Id);
        class LastTen : System.Collections.ObjectModel.Collection<int>;
        class Fixed() : System.Collections.ObjectModel.ReadOnlyCollection<int>([]);
        record Tagged(System.Collections.ObjectModel.Collection<int> Tags);
        record Shelf(Item Top);
        class Box<T> { public T? Content { get; set; } }
        [MessagePack.Union(0, typeof(Square)), MessagePack.Union(1, typeof(Tile))] abstract record Shape;
        record Square(int Side) : Shape;
        record Tile(int Side) : Square(Side);
        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private readonly List<Item> _items = [];
            [State] private readonly List<Book> _books = [];
            [State] private readonly List<Shape> _shapes = [];
            [State] private readonly Dictionary<string, List<Item>> _byName = [];
            [State] private Box<Item> _box = new();
            [State] private readonly Dictionary<int, System.Collections.ObjectModel.Collection<int>> _lists = [];
            [State] private System.Collections.ObjectModel.Collection<int> _ten = new LastTen();
            [State] private System.Collections.ObjectModel.ReadOnlyCollection<int>? _fixed;
            [State] private Tagged? _tagged;
            [State] private Item? _first;
            [State] private Shelf? _shelf;
            [State] private Square? _square;
            [Transient] private Item? _last;
            [Transient] private readonly Dictionary<int, Item> _recent = [];
            [Command] public void Do() { {{code}} }
            private static int IdOf(Item item) => item.Id;
        }
        """;
}
