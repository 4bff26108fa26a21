using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.Diagnostics;
using ReplicatedState.Analyzers.Determinism;
using ReplicatedState.CodeFixes.Determinism;

namespace ReplicatedState.Analyzers.Tests.CodeFixes;

/// <summary>
/// Each fix creates the expected source, for one finding and for all of a file. Where no safe fix exists, the source stays unchanged.
/// </summary>
public sealed class DeterminismFixTests
{
    private const string Usings = "using System;\nusing System.Collections.Generic;\nusing System.Linq;\nusing System.Text;\n"
        + "using System.Threading.Tasks;\nusing ReplicatedState;\n";

    [Theory]
    [InlineData(
        "Keep '_table' sorted: SortedDictionary",
        "[State] private readonly Dictionary<string, long> _table = []; [Command] public string Do() => _table.First().Key;",
        "[State] private readonly SortedDictionary<string, long> _table = new(StringComparer.Ordinal); "
        + "[Command] public string Do() => _table.First().Key;")]
    [InlineData(
        "Keep",
        "[State] private readonly Dictionary<string, long> _table = new(StringComparer.OrdinalIgnoreCase); "
        + "[Command] public string Do() => _table.Keys.First();",
        "[State] private readonly SortedDictionary<string, long> _table = new(StringComparer.OrdinalIgnoreCase); "
        + "[Command] public string Do() => _table.Keys.First();")]
    [InlineData(
        "Keep",
        "[State] private readonly HashSet<Guid> _set = new HashSet<Guid>(); [Command] public Guid[] Do() => _set.ToArray();",
        "[State] private readonly SortedSet<Guid> _set = new(); [Command] public Guid[] Do() => _set.ToArray();")]
    [InlineData(
        "Keep '_table' in the order of insertion",
        "[State] private readonly Dictionary<int, long> _table = []; [Command] public int Do() => _table.First().Key;",
        "[State] private readonly OrderedDictionary<int, long> _table = []; [Command] public int Do() => _table.First().Key;")]
    [InlineData(
        "",
        "public sealed record Key(int A); [State] private readonly Dictionary<Key, long> _table = []; "
        + "[Command] public Key Do() => _table.First().Key;",
        "public sealed record Key(int A); [State] private readonly OrderedDictionary<Key, long> _table = []; "
        + "[Command] public Key Do() => _table.First().Key;")]
    [InlineData(
        "",
        "[State] private readonly HashSet<int> _set = new(100); [Command] public int Do() => _set.First();",
        "[State] private readonly HashSet<int> _set = new(100); [Command] public int Do() => _set.First();")]
    [InlineData(
        "",
        "[State] private readonly HashSet<(int, string)> _set = []; [Command] public int Do() => _set.First().Item1;",
        "[State] private readonly HashSet<(int, string)> _set = []; [Command] public int Do() => _set.First().Item1;")]
    [InlineData(
        "",
        "public sealed record Key(int A, int B) : IComparable<Key> { public int CompareTo(Key? other) => A - other!.A; } "
        + "[State] private readonly HashSet<Key> _set = []; [Command] public Key Do() => _set.First();",
        "public sealed record Key(int A, int B) : IComparable<Key> { public int CompareTo(Key? other) => A - other!.A; } "
        + "[State] private readonly HashSet<Key> _set = []; [Command] public Key Do() => _set.First();")]
    public Task A_collection_is_ordered(string title, string before, string after) =>
        FixesAsync(new DeterminismAnalyzer(), new OrderCollectionFix(), title, before, after);

    [Theory]
    [InlineData("[State] Dictionary<int, long> _t = []; [Command] public int Do() { foreach (var p in _t) { _t.Remove(p.Key); "
        + "if (p.Value > 0) return p.Key; } return 0; }")]
    [InlineData("[State] Dictionary<int, long> _t = []; [Command] public int Do() => _t.First().Key; "
        + "[Command] public void Age() { foreach (int key in _t.Keys) this._t[key]++; }")]
    [InlineData("[State] Dictionary<int, HashSet<int>> _t = []; [Command] public int Do() => _t[0].First();")]
    [InlineData("[State] HashSet<int> _t = []; [Command] public int Do() => _t.First(); "
        + "[Command] public void Reset() => _t = new HashSet<int>();")]
    public Task A_collection_stays_if_another_would_throw_or_not_compile_or_not_help(string members) =>
        FixesAsync(new DeterminismAnalyzer(), new OrderCollectionFix(), "", members, members);

    [Theory]
    [InlineData("SortedSet<int> _top = []; [Command] public void Do() { var c = Comparer<int>.Create((a, b) => b - a); _top = new(c); }")]
    [InlineData("SortedSet<int> _top = []; [State] int _sign; "
        + "[Command] public void Do() { _top = new(Comparer<int>.Create((a, b) => _sign * (b - a))); }")]
    public Task A_comparer_that_the_declaration_can_not_see_is_not_moved(string members) =>
        FixesAsync(new DeterminismAnalyzer(), new DeclareComparerFix(), "", $"[State] {members}", $"[State] {members}");

    [Theory]
    [InlineData(
        "",
        "[State] private int _a; [Command] public void Do()\n    {\n        lock (this)\n        {\n            _a++;\n"
        + "            _a++;\n        }\n    }",
        "[State] private int _a; [Command] public void Do()\n    {\n        _a++;\n        _a++;\n    }")]
    [InlineData(
        "",
        "[State] private int _a; [Command] public void Do() { lock (this) _a++; }",
        "[State] private int _a; [Command] public void Do() { _a++; }")]
    [InlineData(
        "",
        "[State] private int _a; [Command] public void Do() { lock (this) { _a++;\n/* why */ _a++; } }",
        "[State] private int _a; [Command] public void Do() { { _a++;\n/* why */ _a++; } }")]
    public Task A_lock_is_removed(string title, string before, string after) =>
        FixesAsync(new DeterminismAnalyzer(), new RemoveLockFix(), title, before, after);

    [Theory]
    [InlineData(
        "",
        "private static int s_next; [Command] public int Do() => s_next++;",
        "[State] private int s_next; [Command] public int Do() => s_next++;")]
    [InlineData(
        "",
        "[Transient] private static readonly List<int> Seen = []; [Command] public void Do() => Seen.Add(1);",
        "[State] private readonly List<int> Seen = []; [Command] public void Do() => Seen.Add(1);")]
    [InlineData(
        "",
        "private static int s_next; [Command] public int Do() => s_next++; public static int Peek() => s_next;",
        "private static int s_next; [Command] public int Do() => s_next++; public static int Peek() => s_next;")]
    public Task A_static_variable_of_the_machine_becomes_state(string title, string before, string after) =>
        FixesAsync(new DeterminismAnalyzer(), new MakeInstanceStateFix(), title, before, after);

    [Theory]
    [InlineData(
        "",
        "[Command] public DateTime Do(CommandContext context) => context.Now.LocalDateTime;",
        "[Command] public DateTime Do(CommandContext context) => context.Now.UtcDateTime;")]
    [InlineData(
        "",
        "[Command] public DateTimeOffset Do(DateTimeOffset at) => at.ToLocalTime();",
        "[Command] public DateTimeOffset Do(DateTimeOffset at) => at.ToUniversalTime();")]
    [InlineData(
        "",
        "[Command] public DateTime Do(DateTime at) => at.ToLocalTime();",
        "[Command] public DateTime Do(DateTime at) => at.ToLocalTime();")]
    public Task Local_time_becomes_UTC(string title, string before, string after) =>
        FixesAsync(new DeterminismAnalyzer(), new UseUtcFix(), title, before, after);

    [Theory]
    [InlineData(
        "", "[Command] public string Do(string a) => a + Environment.NewLine;", "[Command] public string Do(string a) => a + \"\\n\";")]
    [InlineData(
        "",
        "[Command] public string Do(string a) => new StringBuilder().AppendLine(a).ToString();",
        "[Command] public string Do(string a) => new StringBuilder().Append(a).Append('\\n').ToString();")]
    [InlineData(
        "",
        "[Command] public void Do() { var text = new StringBuilder(); text.AppendLine(); }",
        "[Command] public void Do() { var text = new StringBuilder(); text.Append('\\n'); }")]
    [InlineData("", "[Command] public bool Do() => OperatingSystem.IsLinux();", "[Command] public bool Do() => OperatingSystem.IsLinux();")]
    public Task The_line_end_becomes_explicit(string title, string before, string after) =>
        FixesAsync(new DeterminismAnalyzer(), new WriteLineEndFix(), title, before, after);

    [Theory]
    [InlineData(
        "",
        "[State] private Dictionary<string, int> _names = []; "
        + "[Command] public void Do() { _names = new(StringComparer.Create(null!, true)); }",
        "[State] private Dictionary<string, int> _names = new(StringComparer.Create(null!, true)); "
        + "[Command] public void Do() { _names = new(StringComparer.Create(null!, true)); }")]
    public Task A_comparer_is_declared(string title, string before, string after) =>
        FixesAsync(new DeterminismAnalyzer(), new DeclareComparerFix(), title, before, after);

    [Theory]
    [InlineData(
        "",
        "[Command] public (DateTimeOffset, Guid) Do() => (DateTimeOffset.UtcNow, Guid.Empty);",
        "[Command] public (DateTimeOffset, Guid) Do(CommandContext context) => (context.Now, Guid.Empty);")]
    public Task Two_fixes_in_one_command_share_a_context(string title, string before, string after) =>
        FixesAsync(new DeterminismAnalyzer(), new UseContextFix(), title, before, after);

    private static async Task FixesAsync(
        DiagnosticAnalyzer analyzer, CodeFixProvider fix, string title, string before, string after, bool withClients = false)
    {
        string one = Source(before);
        string two = one
            + Source(before)
                .Replace("\"m\"", "\"n\"", StringComparison.Ordinal)
                .Replace(" M\n", " N\n", StringComparison.Ordinal)[Usings.Length..];

        Assert.Equal(Source(after), await Fixing.ApplyAsync(analyzer, fix, one, title, withClients));
        if (before != after)
            Assert.Equal(
                Source(after)
                + Source(after)
                    .Replace("\"m\"", "\"n\"", StringComparison.Ordinal)
                    .Replace(" M\n", " N\n", StringComparison.Ordinal)[Usings.Length..],
                await Fixing.ApplyToAllAsync(analyzer, fix, two, title, withClients));
    }

    private static string Source(string members) =>
        $"{Usings}[ReplicatedStateMachine(\"m\")]\npublic sealed partial class M\n{{\n    {members}\n}}\n";
}
