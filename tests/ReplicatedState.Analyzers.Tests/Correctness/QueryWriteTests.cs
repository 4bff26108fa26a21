using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Correctness;

public sealed class QueryWriteTests
{
    private const string Head = """
        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private readonly Dictionary<string, List<Item>> _items = [];
            [State] private long _reads;
            [State] public string Title { get; private set; } = "";
            [Transient] private long? _cached;
            public class Item
            {
                [MessagePack.IgnoreMember] private int? _double;
                public int Count { get; set; }
                public void Touch() => Count++;
                public int Double() => _double ??= 2 * Count;
                public Item Copy() => new() { Count = Count };
            }
            [Command] public void Do() { }

        """;

    [Theory]
    [InlineData("[Query] public long Reads() => ⟦_reads⟧++;")]
    [InlineData("[Query] public void Rename() { ⟦Title⟧ = \"x\"; }")]
    [InlineData("[Query] public void Forget() { ⟦_items.Clear()⟧; }")]
    [InlineData("[Query] public void Forget(string name) { ⟦_items[name].Add(new Item())⟧; }")]
    [InlineData("[Query] public void Forget(string name) { ⟦_items[name][0].Count⟧ = 1; }")]
    [InlineData("[Query] public void Forget(string name) { if (_items.TryGetValue(name, out var found)) ⟦found.Clear()⟧; }")]
    [InlineData("[Query] public void Forget() { foreach (var (_, list) in _items) foreach (var item in list) ⟦item.Count⟧++; }")]
    [InlineData("[Query] public long Reads() => Count(); private long Count() => ⟦_reads⟧ = 1;")]
    [InlineData(
        "[Query] public int Due(string name) { Cancel(name); return _items.Count; } "
        + "[Command] public bool Cancel(string name) => ⟦_items.Remove(name)⟧;")]
    [InlineData(
        "[Query] public int Due(string name) { Cancel(name); return _items.Count; } "
        + "[Command] public void Cancel(string name) => ⟦_items.Remove(name)⟧;")]
    [InlineData("[Query] public void Read(string name) { _items.TryGetValue(name, out var list); ⟦list!.Clear()⟧; list = [.. list]; }")]
    [InlineData("[Query] public void Read(string name) { _items.TryGetValue(name, out var list); list = [.. list!]; ⟦list[0].Count⟧++; }")]
    [InlineData("[State] private Item[] _all = []; [Query] public void Read() { foreach (var item in _all[1..]) ⟦item.Count⟧--; }")]
    [InlineData("[Query] public void Read(string name) { if (!_items.TryGetValue(name, out var list)) { list = []; } ⟦list.Clear()⟧; }")]
    [InlineData(
        "public class Box { public List<Item> All = []; [MessagePack.IgnoreMember] public List<Item> Copy => [.. All]; } "
        + "[State] private Box _box = new(); [Query] public void Read() => ⟦_box.Copy[0].Count⟧++;")]
    [InlineData(
        "public class Box { public List<List<int>> All = []; [MessagePack.IgnoreMember] public List<int>[] Rows => [.. All]; } "
        + "[State] private Box _box = new(); "
        + "[Query] public void Read() { foreach (var row in _box.Rows) ⟦row.Sort()⟧; ⟦_box.Rows[0].Clear()⟧; _box.Rows[0] = []; }")]
    public Task Offending_code_is_reported(string members) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM2001", Head + members + "}");

    [Theory]
    [InlineData("[Query] public long Reads() => _cached ??= _reads;")]
    [InlineData("[Query] public int Count() { int n = 0; foreach (var list in _items.Values) n += list.Count; return n; }")]
    [InlineData(
        "[Query] public List<Item> All() { var all = new List<Item>(); "
        + "foreach (var list in _items.Values) all.AddRange(list); return all; }")]
    [InlineData("[Command] public void Rename() { Title = \"x\"; }")]
    [InlineData("[Query] public int Read(string name) => _items[name][0].Double();")]
    [InlineData("[Query] public void Read(string name) => _items[name][0].Copy().Touch();")]
    [InlineData("[Query] public void Read(string name) { var copy = _items[name].ToList(); copy.Reverse(); copy[0] = new(); }")]
    [InlineData(
        "[Query] public void Read(string name) { if (_items.TryGetValue(name, out var list)) { list = [.. list]; list.Reverse(); } "
        + "}")]
    [InlineData(
        "[Query] public void Read(string name) => Trim(_items[name]); static void Trim(List<Item> all) { all = [.. all]; "
        + "all.Clear(); }")]
    [InlineData(
        "[Query] public void Read(string name) => Add([], _items[name][0]); static void Add(List<Item> all, Item item) { "
        + "all.Add(item); Add(all, item); }")]
    [InlineData(
        "class V { int _n; public V Check(bool ok) { if (ok) return this; if (_n++ > 1) return this; return this; } } [Query] "
        + "public void Read() => new V() .Check(true) .Check(true) .Check(true) .Check(true) .Check(true) .Check(true) .Check(true) "
        + ".Check(true) .Check(true) .Check(true) .Check(true) .Check(true) .Check(true) .Check(true) .Check(true) .Check(true) "
        + ".Check(true) .Check(true) .Check(true) .Check(true);")]
    [InlineData("[State] private int[] _all = []; [Query] public void Median() { var last = _all[^9..]; Array.Sort(last); last[0] = 0; }")]
    [InlineData("[State] private SortedSet<int> _scores = []; [Query] public int[] Top() => [.. _scores.Reverse().Take(10)];")]
    [InlineData(
        "[Transient] private readonly System.Threading.Lock _gate = new(); [Query] public long Reads() { lock (_gate) return "
        + "_reads; }")]
    [InlineData(
        "[Query] public void Read(string name) { if (!_items.TryGetValue(name, out var list)) { list = [new()]; list.Add(new()); "
        + "list[0].Count = 1; } }")]
    [InlineData("[State] Stack<Item> _top = []; [Query] public void Read() { _top.TryPeek(out var a); a = a!.Copy(); a.Count = 0; }")]
    [InlineData(
        "public class Box { public List<int> All = []; [MessagePack.IgnoreMember] public List<int> Copy => [.. All]; } "
        + "[State] private Box _box = new(); [Query] public void Read() { var all = _box.Copy; all.Sort(); }")]
    public Task Valid_code_is_not_reported(string members) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");

    [Theory]
    [InlineData("[Query] public void Read(string name) => ⟦_items[name][0].Touch()⟧;")]
    [InlineData("[Query] public void Read(string name) => ⟦Reset(_items[name])⟧; static void Reset(List<Item> all) => all[0].Touch();")]
    [InlineData("[Query] public void Read() { foreach (var pair in _items) ⟦pair.Value.Clear()⟧; }")]
    [InlineData("[Query] public void Read(string name) { foreach (var item in _items[name].Where(i => i.Count > 0)) ⟦item.Count⟧ = 0; }")]
    [InlineData("[Query] public void Read(string name) { var all = _items.GetValueOrDefault(name); all?⟦.Clear()⟧; }")]
    [InlineData(
        "[Query] public void Read(string name) { var item = Find(name); ⟦item.Count⟧++; } Item Find(string name) => "
        + "_items[name][^1];")]
    [InlineData("[State] private int[] _samples = []; [Query] public void Median() => ⟦Array.Sort(_samples)⟧;")]
    [InlineData("[State] private Item[] _all = []; [Query] public void Read() => ⟦_all[1..][0].Touch()⟧;")]
    [InlineData("[State] private SortedDictionary<int, int> _sorted = []; [Query] public bool Read() => ⟦_sorted.TryAdd(1, 0)⟧;")]
    [InlineData("[State] private SortedDictionary<int, int> _sorted = []; [Query] public bool Read() => ⟦_sorted.Remove(1, out _)⟧;")]
    [InlineData("[State] private List<int> _list = []; [Query] public int Read() => ⟦_list[^1]⟧++;")]
    [InlineData("[State] private List<int> _list = []; List<int> Items => _list; [Query] public void Read() => ⟦Items.Sort()⟧;")]
    [InlineData("[State] private int[] _all = []; [Query] public void Read() => ⟦Random.Shared.Shuffle(_all)⟧;")]
    [InlineData("[Query] public void Read(string a) { var all = _items.GetValueOrDefault(a) ?? throw new Exception(); ⟦all.Clear()⟧; }")]
    [InlineData(
        "[Query] public void Read(string name) => ⟦Find(name).Clear()⟧; "
        + "List<Item> Find(string name) => _items.TryGetValue(name, out var all) ? all : throw new Exception();")]
    public async Task A_change_through_a_method_or_a_search_is_a_warning(string members)
    {
        await Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM2001", Head + members + "}");
        string source = Head + members.Replace("⟦", "", StringComparison.Ordinal).Replace("⟧", "", StringComparison.Ordinal) + "}";
        Assert.Equal(DiagnosticSeverity.Warning, Assert.Single(await Diagnosis.AnalyzeAsync(source, new DeterminismAnalyzer())).Severity);
    }

    [Fact]
    public Task The_message_names_the_calls_from_the_query_to_the_write() => Diagnosis.ReportsAsync(
        new DeterminismAnalyzer(),
        "RSM2001",
        "The query changes '_reads' only on the replica that answers it; make the query a command (M.Reads → M.Count)",
        Head + "[Query] public long Reads() => Count(); private long Count() => ⟦_reads⟧ = 1; }");
}
