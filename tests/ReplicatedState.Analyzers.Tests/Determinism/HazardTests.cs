using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>Reported hazards of each rule, and code that must not be reported.</summary>
public sealed class HazardTests
{
    private const string Head = """
        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private readonly Dictionary<string, long> _table = [];
            [State] private readonly HashSet<string> _set = [];
            [State] private readonly List<string> _list = [];
            [State] private readonly SortedDictionary<int, long> _sorted = [];
            [State] private long _total;
            [State] private double _sum;
            [Transient] private static readonly int[] Limits = [1, 2, 3];

        """;

    [Theory]
    [InlineData("RSM1001", "[Command] public void Do() { _total = ⟦Environment.TickCount64⟧; }")]
    [InlineData("RSM1001", "[Command] public void Do() { _ = ⟦System.Diagnostics.Stopwatch.GetTimestamp()⟧; }")]
    [InlineData("RSM1001", "[Command] public void Do() { _ = ⟦TimeProvider.System⟧; }")]
    [InlineData("RSM1002", "[Command] public Guid Do() => ⟦Guid.NewGuid()⟧;")]
    [InlineData("RSM1002", "[Command] public int Do() => ⟦Random.Shared⟧.Next();")]
    [InlineData("RSM1002", "[Command] public int Do() => ⟦new Random()⟧.Next();")]
    [InlineData("RSM1002", "[Command] public int Do() => ⟦System.Security.Cryptography.RandomNumberGenerator.GetInt32(6)⟧;")]
    [InlineData("RSM1003", "[Command] public void Do() { lock (⟦_list⟧) { } }")]
    [InlineData("RSM1003", "[Command] public void Do() { ⟦Thread.Sleep(1)⟧; }")]
    [InlineData("RSM1003", "[Command] public void Do() { ⟦Parallel.For(0, 3, static i => { })⟧; }")]
    [InlineData("RSM1004", "[Command] public string? Do() => ⟦Environment.GetEnvironmentVariable(\"X\")⟧;")]
    [InlineData("RSM1004", "[Command] public string Do() => ⟦Environment.MachineName⟧;")]
    [InlineData("RSM1002", "[Command] public int Do(int[] cards) => ⟦cards.Shuffle()⟧.First();")]
    [InlineData("RSM1005", "[Command] public void Do() { ⟦File.Delete(\"x\")⟧; }")]
    [InlineData("RSM1005", "[Command] public void Do() { ⟦Console.WriteLine()⟧; }")]
    [InlineData("RSM1005", "[Command] public void Do() { using var http = ⟦new System.Net.Http.HttpClient()⟧; }")]
    [InlineData("RSM1006", "private static int s_next; [Command] public int Do() => ⟦s_next⟧++;")]
    [InlineData("RSM1006", "private static readonly List<int> s_seen = []; [Command] public void Do() { ⟦s_seen⟧.Add(1); }")]
    [InlineData("RSM1006", "[Command] public void Do() { ⟦Limits⟧[0] = 1; }")]
    [InlineData("RSM1006", "public static int Next { get; set; } [Command] public int Do() => ⟦Next⟧;")]
    [InlineData("RSM1006", "static readonly List<int>[] ByKind = [[]]; [Command] public void Do() => ⟦ByKind⟧[0].Add(1);")]
    [InlineData(
        "RSM1006",
        "class Source { int _n; public int Next() => ++_n; } static readonly Source Ids = new(); [Command] public int Do() => "
        + "⟦Ids⟧.Next();")]
    [InlineData("RSM1007", "[Command] public int Do(string name) => ⟦name.GetHashCode()⟧ % 16;")]
    [InlineData("RSM1007", "[Command] public int Do(int a, int b) => ⟦HashCode.Combine(a, b)⟧;")]
    [InlineData("RSM1008", "[Command] public string? Do() => ⟦_set⟧.FirstOrDefault();")]
    [InlineData("RSM1008", "[Command] public void Do() { foreach (var pair in ⟦_table⟧) _list.Add(pair.Key); }")]
    [InlineData(
        "RSM1008", "[Command] public string? Do() { foreach (var name in ⟦_table.Keys⟧) if (name.Length > 3) return name; return null; }")]
    [InlineData("RSM1008", "[Command] public void Do() { foreach (var value in ⟦_table.Values⟧) _sum += value * 0.1; }")]
    [InlineData("RSM1008", "[Command] public void Do() { foreach (var name in ⟦_set⟧) { if (_total > 5) break; _total += name.Length; } }")]
    [InlineData("RSM1008", "[Command] public string[] Do() => ⟦_set.ToArray()⟧;")]
    [InlineData("RSM1008", "[Command] public List<string> Do() => ⟦[.. _set]⟧;")]
    [InlineData("RSM1008", "[Command] public string Do() => string.Join(',', ⟦_set⟧);")]
    [InlineData("RSM1008", "[Command] public Dictionary<string, long> Do() => ⟦_table⟧;")]
    [InlineData("RSM1008", "[Command] public string Do() { var names = _set.Where(n => n.Length > 1).ToList(); return ⟦names⟧.First(); }")]
    [InlineData("RSM1008", "[Command] public string Do() => ⟦_table⟧.OrderBy(p => p.Value).First().Key;")]
    [InlineData("RSM1008", "[Command] public void Do() { _list.AddRange(⟦_set⟧); }")]
    [InlineData(
        "RSM1008",
        "[Command] public void Do(CommandContext context) { foreach (var name in ⟦_set⟧) _table[name] = context.Random.Next(); }")]
    [InlineData(
        "RSM1008",
        "[Command] public void Do() { foreach (var name in ⟦_set⟧) Settle(name); } private void Settle(string name) => _list.Add(name);")]
    [InlineData("RSM1008", "[Command] public string[] Do() { var copy = new HashSet<string>(_set); return ⟦[.. copy]⟧; }")]
    [InlineData(
        "RSM1008",
        "[State] private readonly SortedDictionary<int, HashSet<string>> _groups = []; "
        + "[Command] public string? Do() { if (_groups.TryGetValue(1, out var group)) return ⟦group⟧.First(); return null; }")]
    [InlineData(
        "RSM1008",
        "[State] private readonly List<HashSet<string>> _groups = []; "
        + "[Command] public void Do() { foreach (var group in _groups) foreach (var name in ⟦group⟧) _list.Add(name); }")]
    [InlineData(
        "RSM1008",
        "[Command] public string Do(List<string> names) => ⟦System.Collections.Immutable.ImmutableHashSet.CreateRange(names)⟧.First();")]
    [InlineData("RSM1009", "[State] private readonly SortedDictionary<string, int> _names = ⟦new()⟧; [Command] public void Do() { }")]
    [InlineData("RSM1009", "[State] private readonly SortedSet<string> _names = ⟦[]⟧; [Command] public void Do() { }")]
    [InlineData("RSM1009", "[Command] public bool Do(string a) => ⟦a.StartsWith(\"x\")⟧;")]
    [InlineData("RSM1009", "[Command] public int Do(string a, string b) => ⟦string.Compare(a, b)⟧;")]
    [InlineData("RSM1009", "[Command] public int Do(string a, string b) => string.Compare(a, b, ⟦StringComparison.InvariantCulture⟧);")]
    [InlineData("RSM1009", "[Command] public string Do(string a) => ⟦a.ToUpper()⟧;")]
    [InlineData("RSM1009", "[Command] public void Do() { _list.⟦Sort⟧(); }")]
    [InlineData("RSM1009", "[Command] public string Do() => _set.⟦Order⟧().First();")]
    [InlineData("RSM1010", "[Command] public string Do(double price) => ⟦price.ToString()⟧;")]
    [InlineData("RSM1010", "[Command] public decimal Do(string price) => ⟦decimal.Parse(price)⟧;")]
    [InlineData("RSM1010", "[Command] public string Do(decimal price) => $\"it costs ⟦{price}⟧\";")]
    [InlineData("RSM1010", "[Command] public string Do(DateTime day) => ⟦string.Format(\"{0}\", day)⟧;")]
    [InlineData("RSM1011", "[Command] public double Do(double x) => ⟦Math.Pow(x, 1.5)⟧;")]
    [InlineData("RSM1011", "[Command] public double Do(double x) => ⟦Math.Exp(x)⟧;")]
    [InlineData("RSM1011", "[Command] public double Do(double x) => ⟦double.Lerp(x, 3, 0.1)⟧;")]
    [InlineData("RSM1011", "[Command] public int Do(float x) => ⟦float.ConvertToIntegerNative<int>(x)⟧;")]
    [InlineData("RSM1011", "[Command] public double Do(double x) => ⟦double.Pow(x, 1.5)⟧;")]
    [InlineData("RSM1011", "[Command] public float Do(float x) => ⟦float.SinPi(x)⟧ + float.Sqrt(x);")]
    [InlineData("RSM1012", "[Command] public DateTime Do(DateTime day) => ⟦day.ToLocalTime()⟧;")]
    [InlineData("RSM1012", "[Command] public DateTime Do(DateTime day) => ⟦TimeZoneInfo.ConvertTimeBySystemTimeZoneId(day, \"UTC\")⟧;")]
    [InlineData(
        "RSM1008",
        "public class Shelf { public int Bin { get; set; } } [State] private readonly Dictionary<string, Shelf> _shelves = []; "
        + "[Command] public void Do() { int next = 0; foreach (var shelf in ⟦_shelves.Values⟧) shelf.Bin = ++next; }")]
    [InlineData(
        "RSM1008",
        "public class Shelf { public int Bin { get; set; } } [State] private readonly Dictionary<string, Shelf> _shelves = []; "
        + "[Command] public void Do() { int next = 0; foreach (var shelf in ⟦_shelves.Values⟧) { next += 2; shelf.Bin = next; } }")]
    [InlineData("RSM1012", "[Command] public DateTimeOffset Do(DateTime day) => ⟦new DateTimeOffset(day)⟧;")]
    [InlineData("RSM1013", "[Command] public int Do() => ⟦typeof(M).GetProperties()⟧.Length;")]
    [InlineData("RSM1014", "[ThreadStatic] private static int s_depth; [Command] public int Do() => ⟦s_depth⟧;")]
    [InlineData("RSM1014", "[Command] public object? Do() => ⟦System.Diagnostics.Activity.Current⟧?.Id;")]
    [InlineData("RSM1015", "[Command] public void Do() { _ = ⟦new WeakReference(_list)⟧; }")]
    [InlineData(
        "RSM1016",
        "[Transient] private IServiceProvider? _services; [Command] public void Do() { _ = ⟦_services!.GetService(typeof(string))⟧; }")]
    [InlineData("RSM1017", "[Command] public void Do() { try { _list.Add(\"a\"); } ⟦catch { _total++; }⟧ }")]
    [InlineData("RSM1017", "[Command] public void Do() { try { _total++; } catch (⟦Exception⟧) { } }")]
    [InlineData("RSM1018", "[Command] public bool Do() => ⟦OperatingSystem.IsWindows()⟧;")]
    [InlineData("RSM1018", "[Command] public string Do() => \"a\" + ⟦Environment.NewLine⟧;")]
    [InlineData("RSM1018", "[Command] public string Do(string a) => ⟦Path.Combine(a, a)⟧;")]
    [InlineData(
        "RSM1019",
        "[State] private Dictionary<string, int> _names = []; "
        + "[Command] public void Do() { _names = ⟦new(StringComparer.Create(CultureInfo.InvariantCulture, true))⟧; }")]
    [InlineData(
        "RSM1020",
        "[State] private readonly List<Item> _all = []; [State] private Item? _last; [Command] public void Do() { var item = new Item(); "
        + "_all.Add(item); _last = ⟦item⟧; } public class Item { public int Count { get; set; } }")]
    [InlineData("RSM1024", "[Command] public void Do() => throw new ⟦TimeoutException⟧(\"over\");")]
    [InlineData("RSM1024", "[Command] public void Do() { if (_total > 1) throw new ⟦OperationCanceledException⟧(); }")]
    [InlineData("RSM1009", "[State] private readonly SortedSet<(int Score, string Name)> _board = ⟦[]⟧; [Command] public void Do() { }")]
    [InlineData("RSM1009", "[Command] public void Do() { _ = _list.⟦OrderBy⟧(n => (n.Length, n)); }")]
    [InlineData("RSM1009", "[Command] public void Do() { _ = ⟦System.Collections.Immutable.ImmutableSortedSet<string>.Empty⟧; }")]
    [InlineData(
        "RSM1009",
        "public sealed record Player(string Name) : IComparable<Player> { public int CompareTo(Player? o) => "
        + "⟦Name.CompareTo(o!.Name)⟧; } [State] private readonly SortedSet<Player> _players = []; [Command] public void Do() { }")]
    [InlineData(
        "RSM1001",
        "sealed class ByAge : IComparer<string> { public int Compare(string? a, string? b) => ⟦DateTime.UtcNow⟧.Day; } [Command] "
        + "public void Do() => _list.Sort(new ByAge());")]
    [InlineData(
        "RSM1001",
        "public struct Age { public static Age operator +(Age a, int b) { _ = ⟦DateTime.UtcNow⟧; return a; } } [Command] public "
        + "void Do() { Age age = default; age += 1; }")]
    [InlineData("RSM1008", "[Command] public void Do() { foreach (var name in ⟦_set⟧) _table[name] = _total++; }")]
    [InlineData("RSM1008", "[Command] public string Do() => (⟦from p in _table where p.Value > 0 select p.Key⟧).First();")]
    [InlineData(
        "RSM1008",
        "[Command] public string Do() => ⟦Ready()⟧.First(); IEnumerable<string> Ready() => _set.Where(n => n.Length > 1);")]
    [InlineData(
        "RSM1008",
        "[State] private IDictionary<int, int> _d = new Dictionary<int, int>(); [Command] public int Do() => ⟦_d.Keys⟧.First();")]
    [InlineData("RSM1008", "public sealed record Report(Dictionary<string, long> All); [Command] public Report Do() => new(⟦_table⟧);")]
    [InlineData(
        "RSM1008",
        "public sealed record Report(Dictionary<string, long> All); [Command] public void Do(CommandContext c) => c.Emit(new "
        + "Report(⟦_table⟧));")]
    [InlineData(
        "RSM1008",
        "public sealed record User(List<System.Collections.Immutable.ImmutableHashSet<string>> Roles); [Command] public User "
        + "Do(User user) => ⟦user⟧;")]
    [InlineData(
        "RSM1012",
        "[Command] public DateTimeOffset Do(string s) => ⟦DateTimeOffset.Parse(s, "
        + "System.Globalization.CultureInfo.InvariantCulture)⟧;")]
    [InlineData(
        "RSM1012",
        "[Command] public DateTime Do(string s) => ⟦DateTime.Parse(s, System.Globalization.CultureInfo.InvariantCulture)⟧;")]
    [InlineData(
        "RSM1012",
        "[Command] public DateTimeOffset Do(string s) => ⟦DateTimeOffset.ParseExact(s, \"yyyy-MM-dd\", "
        + "System.Globalization.CultureInfo.InvariantCulture)⟧;")]
    [InlineData(
        "RSM1006",
        "static class Ids { static readonly List<int> Seen = []; public static readonly Action Next; static Ids() { Next = () => "
        + "⟦Seen⟧.Add(1); } } [Command] public void Do() => _ = Ids.Next;")]
    [InlineData(
        "RSM1008",
        "[State] private readonly List<(int Id, HashSet<string> Roles)> _users = []; "
        + "[Command] public List<string> Do() => ⟦_users.SelectMany(u => u.Roles).ToList()⟧;")]
    [InlineData(
        "RSM1008",
        "[State] private readonly List<(int Id, HashSet<string> Roles)> _users = []; "
        + "[Command] public List<HashSet<string>> Do() => _users.Select(u => ⟦u.Roles⟧).ToList();")]
    [InlineData(
        "RSM1009",
        "[Command] public void Do(int[] ids) => _ = System.Collections.Immutable.ImmutableSortedDictionary"
        + ".⟦ToImmutableSortedDictionary⟧(ids, id => _list[id], id => id);")]
    [InlineData("RSM1009", "[Command] public void Do() => _ = System.Collections.Immutable.ImmutableSortedSet.⟦CreateRange⟧(_list);")]
    [InlineData("RSM1009", "[Command] public void Do(System.Collections.Immutable.ImmutableArray<string> all) => _ = all.⟦Sort⟧();")]
    [InlineData("RSM1009", "[Command] public void Do(string[] all) => all.AsSpan().⟦Sort⟧();")]
    [InlineData(
        "RSM1008",
        "[State] private readonly List<(int Id, HashSet<string> Roles)> _users = []; "
        + "[Command] public HashSet<string> Do() => _users.Select(u => ⟦u.Roles⟧).First();")]
    public Task Offending_code_is_reported(string id, string members) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), id, Head + members + "}");

    [Theory]
    [InlineData("[Command] public int Do(int i) => Limits[i];")]
    [InlineData("[Command] public void Do(int i) => throw new ArgumentOutOfRangeException(nameof(i));")]
    [InlineData("[Command] public void Do() { foreach (var value in _table.Values) _total += value; }")]
    [InlineData("[Command] public bool Do(string part) { foreach (var name in _set) if (name.Contains(part)) return true; return false; }")]
    [InlineData(
        "[Command] public long Do() { long most = 0; foreach (var value in _table.Values) most = Math.Max(most, value); return most; }")]
    [InlineData("[Command] public void Do() { foreach (var pair in _table) _sorted[pair.Key.Length] = 1; }")]
    [InlineData("[Command] public long Do() => _table.Values.Sum() + _set.Count(n => n.Length > 2);")]
    [InlineData("[Command] public bool Do() => _set.Any() && _table.All(p => p.Value > 0) && _set.Contains(\"a\");")]
    [InlineData("[Command] public List<string> Do() { var names = _set.ToList(); names.Sort(StringComparer.Ordinal); return names; }")]
    [InlineData("[Command] public string[] Do() => [.. _set.Order(StringComparer.Ordinal)];")]
    [InlineData("[Command] public string? Do() => _table.OrderBy(p => p.Value).ThenBy(p => p.Key, StringComparer.Ordinal).First().Key;")]
    [InlineData("[Command] public void Do() { foreach (var name in _set.Where(n => n.Length > 3).ToList()) _table.Remove(name); }")]
    [InlineData(
        "[Command] public void Do() { var gone = _table.Where(p => p.Value == 0).Select(p => p.Key).ToArray(); "
        + "foreach (var key in gone) _table.Remove(key); }")]
    [InlineData("[Command] public int Do() { var copy = new HashSet<string>(_set); copy.Add(\"a\"); return copy.Count; }")]
    [InlineData(
        "[Command] public Dictionary<int, int> Do() { var counts = new Dictionary<int, int>(); "
        + "foreach (var name in _list) counts[name.Length] = 1; return counts; }")]
    [InlineData("[Command] public void Do(HashSet<string> names) { foreach (var name in names) _list.Add(name); }")]
    [InlineData("[Command] public void Do() { foreach (var group in _list.ToHashSet()) _list.Remove(group); }")]
    [InlineData("[Command] public string[] Do() => [.. _list.GroupBy(n => n.Length).Select(g => g.First())];")]
    [InlineData("[Command] public int Do() { int n = 0; foreach (var _ in _set) n++; return n; }")]
    [InlineData("[Query] public string[] All() => _set.ToArray(); [Command] public void Do() { }")]
    [InlineData("[Command] public string Do(long amount, Guid id) => $\"{id}: {amount}\" + amount.ToString();")]
    [InlineData("[Command] public string Do(decimal price) => price.ToString(CultureInfo.InvariantCulture);")]
    [InlineData("[Command] public string Do(DateTimeOffset at) => at.ToString(\"O\");")]
    [InlineData(
        "[Command] public bool Do(string a) => a.StartsWith('x') || a.StartsWith(\"x\", "
        + "StringComparison.Ordinal) || a.Contains(\"y\") || a == \"z\";")]
    [InlineData("[Command] public double Do(double x) => Math.Sqrt(Math.Abs(x)) + Math.Round(x, 2) + x * 0.5;")]
    [InlineData("[Command] public void Do() { try { _total = checked(_total + 1); } catch (OverflowException) { _total = 0; } }")]
    [InlineData("[Command] public void Do() { try { _total++; } catch (Exception) { _total--; throw; } }")]
    [InlineData("[Command] public string Do(byte[] data) => Convert.ToHexString(System.Security.Cryptography.SHA256.HashData(data));")]
    [InlineData(
        "[Command] public void Do(string text) { using var reader = new StringReader(text); while (reader.ReadLine() is { } "
        + "line) _list.Add(line); }")]
    [InlineData(
        "public class Key { public int Id { get; init; } public override int GetHashCode() => HashCode.Combine(Id); public override bool "
        + "Equals(object? o) => o is Key k && k.Id == Id; } [Command] public void Do() { _ = new Key().Equals(null); }")]
    [InlineData(
        "[State] private SortedSet<string> _names = new(StringComparer.Ordinal); "
        + "[Command] public void Do() { _names = new(StringComparer.Ordinal); }")]
    [InlineData(
        "[State] private readonly List<Item> _all = []; [State] private long _last; [Command] public void Do(Item item) { _all.Add(item); "
        + "_last = item.Id; } public record Item(long Id);")]
    [InlineData(
        "private const int Most = 5; private static int Twice(int i) => 2 * i; "
        + "[Command] public int Do() => Twice(Most) + int.MaxValue + string.Empty.Length;")]
    [InlineData(
        "[Command] public TimeSpan Do(CommandContext context) => context.Now - DateTimeOffset.UnixEpoch + TimeSpan.FromSeconds(5);")]
    [InlineData(
        "[Command] public string Do() { var text = new StringBuilder(); foreach (var item in _list) text.Append(item).Append('\\n'); "
        + "return text.ToString(); }")]
    [InlineData(
        "[Command] public DateTimeOffset Do(DateOnly date, TimeOnly time) => new DateTimeOffset(date.ToDateTime(time, DateTimeKind.Utc));")]
    [InlineData("[Command] public DateTimeOffset Do(DateTime date) => DateTime.SpecifyKind(date, DateTimeKind.Utc);")]
    [InlineData("[Command] public DateTimeOffset Do(int days) => new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc).AddDays(days);")]
    [InlineData(
        "public class Shelf { public int Bin { get; set; } } [State] private readonly Dictionary<string, Shelf> _shelves = []; "
        + "[Command] public void Do(int bin) { int moved = 0; foreach (var shelf in _shelves.Values) { shelf.Bin = bin; moved++; } }")]
    [InlineData(
        "static class Fees { public static readonly int[] Table; static Fees() { Table = new int[3]; Table[0] = 1; } } [Command] "
        + "public int Do() => Fees.Table[0];")]
    [InlineData(
        "private static readonly int Last = 1; [State] private int[] _buckets = new int[2]; [Command] public void Do() => "
        + "_buckets[Last]++;")]
    [InlineData("[Command] public bool Do(int status) => status == (int)System.Net.HttpStatusCode.OK;")]
    [InlineData("[Command] public long Do() => new MemoryStream().Seek(0, SeekOrigin.Begin);")]
    [InlineData("[Command] public bool Do(TimeSpan life) => life == Timeout.InfiniteTimeSpan;")]
    [InlineData("[State] private readonly SortedSet<(int Score, long Id)> _board = []; [Command] public void Do() { }")]
    [InlineData(
        "[Command] public void Do() { _ = "
        + "System.Collections.Immutable.ImmutableSortedSet<string>.Empty.WithComparer(StringComparer.Ordinal); }")]
    [InlineData(
        "[State] private readonly Dictionary<string, long> _seen = []; [Command] public void Do() { foreach (var name in _set) { "
        + "_seen[name]++; _table[name] = _seen[name]; } }")]
    [InlineData("public sealed record Report(Dictionary<string, long> All); [Command] public Report Do() => new(new() { [\"a\"] = 1 });")]
    [InlineData(
        "public sealed record Node(System.Collections.Immutable.ImmutableHashSet<int> Ids, Node? Next); [Command] public Node "
        + "Do(Node node) => node;")]
    [InlineData(
        "[Command] public DateTime Do(string s) => DateTime.ParseExact(s, \"yyyy-MM-dd\", "
        + "System.Globalization.CultureInfo.InvariantCulture);")]
    [InlineData(
        "[Command] public DateTimeOffset Do(string s) => DateTimeOffset.Parse(s, System.Globalization.CultureInfo.InvariantCulture, "
        + "System.Globalization.DateTimeStyles.AssumeUniversal);")]
    [InlineData(
        "[State] private readonly ISet<int> _a = new HashSet<int>(), _b = new HashSet<int>(); [Command] public void Do() { "
        + "_a.UnionWith(_b); foreach (int x in _b) _a.Add(x); }")]
    [InlineData(
        "public sealed record P(int N) : IComparable<P>, IComparable { public int CompareTo(P? o) => N - o!.N; public int "
        + "CompareTo(object? o) => o!.GetType().Name.Length; } [State] private readonly SortedSet<P> _ps = []; [Command] public void "
        + "Do() { }")]
    [InlineData(
        "[State] private readonly List<(int Id, HashSet<string> Roles)> _users = []; "
        + "[Command] public bool Do(string role) => _users.SelectMany(u => u.Roles).Any(r => r == role);")]
    [InlineData(
        "[Command] public void Do() => _ = System.Collections.Immutable.ImmutableSortedDictionary"
        + ".ToImmutableSortedDictionary(_list, name => name.Length, name => name);")]
    [InlineData("[Command] public void Do(string[] all) => all.AsSpan().Sort(StringComparer.Ordinal);")]
    [InlineData(
        "[State] private readonly List<(int Id, HashSet<string> Roles)> _users = []; "
        + "[Command] public string[] Do() => [.. _users.SelectMany(u => u.Roles).Order(StringComparer.Ordinal)];")]
    public Task Valid_code_is_not_reported(string members) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");
}
