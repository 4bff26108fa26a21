using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>The order of a hash table must not become visible by an enumerator, a copy or an index.</summary>
public sealed class UnorderedAccessTests
{
    private const string Head = """
        using System.Collections.Frozen;
        using System.Collections.Immutable;
        [ReplicatedStateMachine("queue")]
        public sealed partial class Queue
        {
            [State] private readonly Dictionary<string, int> _all = [];
            [State] private readonly HashSet<string> _names = [];
            [State] private FrozenSet<int> _set = FrozenSet<int>.Empty;
            [State] private FrozenDictionary<string, int> _frozen = FrozenDictionary<string, int>.Empty;
            [State] private List<string> _list = [];
            [State] private string[] _array = new string[9];
            [State] private int _total;

        """;

    [Theory]
    [InlineData("[Command] public string Do() { using var all = ⟦_all⟧.GetEnumerator(); return all.MoveNext() ? all.Current.Key : \"\"; }")]
    [InlineData(
        "[Command] public string Do() { IEnumerator<string> all = ⟦_all.Keys⟧.GetEnumerator(); all.MoveNext(); return all.Current; }")]
    [InlineData("[Command] public void Do() { using var all = ⟦_names⟧.GetEnumerator(); while (all.MoveNext()) _list.Add(all.Current); }")]
    [InlineData("[Command] public void Do() => Add(⟦_names⟧.GetEnumerator()); private void Add(IEnumerator<string> names) { }")]
    [InlineData("[Command] public string Do() { var names = new string[_all.Count]; _all.Keys.CopyTo(names, 0); return ⟦names⟧[0]; }")]
    [InlineData("[Command] public string[] Do() { var names = new string[_names.Count]; _names.CopyTo(names); return ⟦names⟧; }")]
    [InlineData("[Command] public void Do() => ⟦_names⟧.CopyTo(_array);")]
    [InlineData("[Command] public int Do() => ⟦_set.Items⟧[0];")]
    [InlineData("[Command] public int Do() => ⟦_set.Items⟧[^1];")]
    [InlineData("[Command] public int Do() => ⟦_set.Items⟧.First();")]
    [InlineData("[Command] public int Do() => ⟦_set.Items⟧.IndexOf(5);")]
    [InlineData("[Command] public string Do() => ⟦_frozen.Keys⟧[0];")]
    [InlineData("[Command] public int Do() => ⟦_frozen.Values⟧.Last();")]
    [InlineData("[Command] public string Do() => ⟦_all.Keys⟧.ElementAt(0);")]
    [InlineData("[Command] public string Do() { var names = _names.ToArray(); return ⟦names⟧[0]; }")]
    [InlineData("[Command] public string Do() { var names = _names.ToList(); return ⟦names⟧[^1]; }")]
    [InlineData(
        "[Command] public string Do(CommandContext context) { var names = _names.ToList(); "
        + "return ⟦names⟧[context.Random.Next(names.Count)]; }")]
    [InlineData("[Command] public int Do(string name) { var names = _names.ToList(); return ⟦names⟧.IndexOf(name); }")]
    [InlineData("[Command] public string? Do() { var names = _names.ToList(); return ⟦names⟧.Find(name => name.Length > 3); }")]
    [InlineData("[Command] public string Do() => ⟦_names.ToArray()⟧[0];")]
    [InlineData("[Command] public string Do() { var names = _names.ToArray(); return ⟦names⟧ is [var first, ..] ? first : \"\"; }")]
    [InlineData(
        "[Command] public void Do() { var names = _names.ToArray(); for (int i = 0; i < names.Length; "
        + "i++) _list.Add(⟦names⟧[i] + names[i]); }")]
    [InlineData("[Command] public void Do() { var names = _names.ToList(); _list = ⟦names⟧; }")]
    [InlineData("[Command] public ImmutableArray<string> Do() => ⟦_names.ToImmutableArray()⟧;")]
    [InlineData(
        "[Command] public List<string> Do() => ⟦_names⟧.Select((name, place) => name + place).Order(StringComparer.Ordinal).ToList();")]
    [InlineData("[Command] public bool Do() => _list.SequenceEqual(⟦_names⟧);")]
    [InlineData("[Command] public int Do() => _list.Zip(⟦_names⟧).Count(pair => pair.First == pair.Second);")]
    [InlineData("[Command] public string Do() => new StringBuilder().AppendJoin(',', ⟦_names⟧).ToString();")]
    [InlineData("[Command] public void Do(CommandContext context) { var names = _names.ToArray(); context.Random.Shuffle(⟦names⟧); }")]
    [InlineData("[Command] public string Do() => Pick(⟦_names⟧); private static string Pick(HashSet<string> names) => names.First();")]
    [InlineData(
        "[Command] public string Do() => Pick(⟦_all.Keys⟧); static T Pick<T>(IEnumerable<T> all) => Head(all); static T "
        + "Head<T>(IEnumerable<T> all) => all.First();")]
    [InlineData("[Command] public void Do() { foreach (string name in ⟦_names⟧) if (_total > 0) { _total--; _all[name] = 1; } }")]
    [InlineData(
        "[Command] public void Do() { foreach (string name in ⟦_names⟧) { if (_total == 0) continue; _total--; _all[name] = 1; } "
        + "}")]
    [InlineData(
        "[Command] public void Do() { foreach (string name in ⟦_names⟧) Admit(name); } private bool Admit(string name) { "
        + "_list.Add(name); return true; }")]
    [InlineData(
        "[Command] public void Do() { foreach (string name in ⟦_names⟧) Admit(name); void Admit(string name) => _list.Add(name); "
        + "}")]
    [InlineData(
        "[State] private Dictionary<int, List<string>> _by = []; [Command] public void Do() { foreach (var pair in ⟦_all⟧) { var "
        + "names = _by[pair.Value]; names.Add(pair.Key); } }")]
    [InlineData(
        "[State] private Dictionary<int, List<string>> _by = []; [Command] public void Do() { foreach (var pair in ⟦_all⟧) { if "
        + "(!_by.TryGetValue(pair.Value, out var names)) _by[pair.Value] = names = []; names.Add(pair.Key); } }")]
    [InlineData(
        "public record Report(List<string> Names); [Command] public Report Do() { var names = _names.ToList(); return new "
        + "Report(⟦names⟧); }")]
    [InlineData(
        "[Command] public int Do(CommandContext context) => ⟦_names⟧.ToDictionary(name => name, _ => "
        + "context.Random.Next())[\"a\"];")]
    [InlineData(
        "[Command] public string Do() { var all = _all.ToList(); ⟦all⟧.Sort((a, b) => a.Value.CompareTo(b.Value)); return "
        + "all[0].Key; }")]
    [InlineData(
        "[Command] public string Do() => ⟦_names⟧.Pick(); } static class Picks { public static T Pick<T>(this HashSet<T> all) => "
        + "all.First();")]
    public Task Offending_code_is_reported(string members) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1008", Head + members + "}");

    [Theory]
    [InlineData("[Command] public void Do() { using var all = _all.GetEnumerator(); while (all.MoveNext()) _total += all.Current.Value; }")]
    [InlineData("[Command] public bool Do() { using var all = _all.GetEnumerator(); return all.MoveNext(); }")]
    [InlineData("[Command] public void Do() { using var all = _list.GetEnumerator(); all.MoveNext(); _total += all.Current.Length; }")]
    [InlineData(
        "[Command] public string[] Do() { var names = new string[_all.Count]; _all.Keys.CopyTo(names, 0); "
        + "Array.Sort(names, StringComparer.Ordinal); return names; }")]
    [InlineData("[Command] public string Do() { var names = _names.ToList(); names.Sort(StringComparer.Ordinal); return names[0]; }")]
    [InlineData(
        "[Command] public void Do() { var names = _names.ToArray(); for (int i = 0; i < names.Length; i++) _all.Remove(names[i]); }")]
    [InlineData(
        "[Command] public void Do() { var names = new string[_names.Count]; _names.CopyTo(names); "
        + "foreach (string name in names) _all.Remove(name); }")]
    [InlineData("[Command] public int Do(string name) => _all[name] + _frozen[name];")]
    [InlineData("[Command] public int Do() { var names = _names.ToArray(); return names.Length + _set.Items.Length + _set.Count; }")]
    [InlineData("[Command] public bool Do() => _set.Items.Contains(5) && _set.Items.Any(one => one > 3) && _frozen.Values.Sum() > 3;")]
    [InlineData("[Command] public string Do() { var names = _list.ToArray(); return names[0]; }")]
    [InlineData(
        "[Command] public void Do() { var names = _names.ToHashSet(); _all.Clear(); foreach (string name in names) _all[name] = 1; }")]
    [InlineData("[Command] public ImmutableHashSet<string> Do() { _total = _names.ToImmutableHashSet().Count; return []; }")]
    [InlineData("[Command] public int[] Do() => [.. _set.Items.Order()];")]
    [InlineData("[Command] public void Do() { var names = _names.ToArray(); if (names is []) _total = 0; }")]
    [InlineData("[Query] public string First() { var names = _names.ToArray(); return names[0]; } [Command] public void Do() { }")]
    [InlineData(
        "[Command] public int Do() => Sum(_all.Values); private static int Sum(IEnumerable<int> all) { int sum = 0; foreach (int "
        + "one in all) sum += one; return sum; }")]
    [InlineData(
        "[Command] public string Do(HashSet<string> names) => Pick(names); private static string Pick(HashSet<string> names) => "
        + "names.First();")]
    [InlineData("[Command] public int Do() => Endless(_names); private static int Endless(HashSet<string> names) => Endless(names);")]
    [InlineData(
        "[Command] public bool Do() { bool over = false; foreach (int one in _all.Values) { _total += one; if (_total > 9) over = "
        + "true; } return over; }")]
    [InlineData(
        "[Command] public string Do() { var all = _all.ToList(); all.Sort((a, b) => string.CompareOrdinal(a.Key, b.Key)); return "
        + "all[0].Key; }")]
    [InlineData("[Command] public int Do() { var all = _all.Values.ToList(); all.Sort((a, b) => b - a); return all[0]; }")]
    [InlineData(
        "class Node { public Dictionary<string, Node> Below = []; } static int Count(Dictionary<string, Node> nodes) { int n = "
        + "nodes.Count; foreach (var node in nodes.Values) n += Count(node.Below); return n; } [Command] public void Do() { }")]
    [InlineData(
        "[Command] public void Do() { var names = _names.ToList(); Publish(names); } void Publish(List<string> names) { "
        + "names.Sort(StringComparer.Ordinal); _list.AddRange(names); }")]
    [InlineData("public record Report(SortedSet<int> Ids); [Command] public Report Do() => new Report([.. _all.Values]);")]
    [InlineData(
        "[State] private Dictionary<string, List<int>> _by = []; [Command] public void Do() { foreach (var (user, amount) in "
        + "_all) { var history = _by[user]; history.Add(amount); } }")]
    [InlineData(
        "[State] private Dictionary<string, List<int>> _by = []; [Command] public void Do() { foreach (var pair in _all) { if "
        + "(_by.TryGetValue(pair.Key, out var history)) history.Add(pair.Value); } }")]
    [InlineData(
        "static List<T> By<T>(IEnumerable<T> all, Func<T, int> key) => all.OrderBy(key).ToList(); [Command] public List<int> Do() "
        + "=> By(_all.Values, one => one);")]
    [InlineData(
        "class Parser { bool TryRead(out int[] read) { read = [0]; return true; } public int Parse() { TryRead(out var read); "
        + "return ++read[0]; } } static readonly Parser P = new(); [Command] public int Do() => P.Parse();")]
    public Task Valid_code_is_not_reported(string members) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");
}
