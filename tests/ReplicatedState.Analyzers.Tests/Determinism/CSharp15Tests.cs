using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>The rules hold for the forms of C# 15 and the methods of .NET 11 as for the older ones.</summary>
public sealed class CSharp15Tests
{
    private const string Head = """
        public sealed class Job { public int Id { get; set; } }
        public sealed record Missing;
        public sealed record Tagged(HashSet<string> Tags);
        public union Slot(Job, Missing) { public void Bump() { if (Value is Job job) job.Id++; } }
        public union Labels(Tagged, HashSet<string>, Missing);
        public sealed class Stamps(int size) : List<long>(size + Environment.TickCount);
        internal static class Extensions
        {
            extension(HashSet<string> set) { public string this[int place] => set.ElementAt(place); }
            extension(Queue<int> queue) { public int this[bool take] => take ? queue.Dequeue() : queue.Peek(); }
        }

        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private readonly HashSet<string> _names = [];
            [State] private readonly Dictionary<int, Job> _jobs = [];
            [State] private readonly Queue<int> _queue = [];
            [State] private List<string> _list = [];
            [State] private string[] _words = [];
            [State] private string _last = "";
            [State] private int _count;

        """;

    private const string Keyed = "[State] private Dictionary<Job, int> _keyed = [with(ReferenceEqualityComparer.Instance)]; ";
    private const string Labeled = "[State] private Labels _labels; ";
    private const string Slots = "[State] private Slot _open; [State] private Slot _done; ";

    [Theory]
    [InlineData("RSM1009", "[State] private SortedSet<string> _sorted = ⟦[with([\"a\"])]⟧; [Command] public void Do() { }")]
    [InlineData(
        "RSM1009", "[Command] public int Do() { SortedSet<string> set = ⟦[$\"{((List<int>)[with(1)]).Count}\"]⟧; return set.Count; }")]
    [InlineData("RSM1009", "[Command] public void Do() { SortedSet<string> set = [with(⟦StringComparer.CurrentCulture⟧), \"a\"]; }")]
    [InlineData("RSM1019", Keyed + "[Command] public void Do() => _keyed = ⟦[]⟧;")]
    [InlineData("RSM1019", Keyed + "[Command] public void Do() => _keyed = ⟦[with(capacity: 8)]⟧;")]
    [InlineData("RSM1008", "[Command] public void Do() => _list = ⟦[with(_names)]⟧;")]
    [InlineData("RSM1008", "[Command] public void Do() { HashSet<string> copy = [with(_names)]; _last = ⟦copy⟧.First(); }")]
    [InlineData(
        "RSM1020",
        "[State] private List<Job> _open = []; [State] private List<Job> _done = []; "
        + "[Command] public void Do() { _done = ⟦[with(_open)]⟧; _done[0].Id++; }")]
    public Task A_hazard_in_the_arguments_of_a_collection_is_reported(string rule, string members) => FindsAsync(rule, members);

    [Fact]
    public async Task The_constructor_of_a_collection_is_followed() => Assert.Equal(
        "RSM1001",
        Assert.Single(await Diagnosis.AnalyzeAsync(
            Head + "[Command] public void Do() { Stamps stamps = [with(1)]; } }", new DeterminismAnalyzer())).Id);

    [Theory]
    [InlineData("break outer;")]
    [InlineData("continue outer;")]
    [InlineData("goto end;")]
    public Task A_jump_out_of_a_loop_over_a_hash_table_stops_it_early(string jump) => FindsAsync(
        "RSM1008",
        "[Command] public void Do() { outer: foreach (string word in _words) "
        + $"foreach (Job job in ⟦_jobs.Values⟧) {{ if (job.Id == 0) {jump} _count++; }} end: return; }}");

    [Fact]
    public Task A_search_that_gives_up_at_the_first_other_key_depends_on_the_order() => FindsAsync(
        "RSM1008",
        "[Command] public void Do() { outer: foreach (string word in _words) "
        + "foreach (string name in ⟦_names⟧) { if (name != word) continue outer; _last = name; } }");

    [Theory]
    [InlineData("RSM2001", Slots + "[Query] public int Next() => _open is Job job ? ++⟦job.Id⟧ : 0;")]
    [InlineData("RSM1020", Slots + "[Command] public void Do() { _done = ⟦_open⟧; if (_open is Job job) job.Id++; }")]
    [InlineData("RSM1020", Slots + "[Command] public void Do() { _done = ⟦_jobs[0]⟧; _jobs[0].Id++; }")]
    [InlineData("RSM1020", Slots + "[Command] public void Do() { _done = new Slot(⟦_jobs[0]⟧); _jobs[0].Id++; }")]
    [InlineData("RSM1008", "[Command] public Labels Do() => ⟦_names⟧;")]
    [InlineData("RSM1008", "[Command] public Labels Do() => new Labels(⟦_names⟧);")]
    [InlineData("RSM1008", "[Command] public Labels Do() => new Tagged(⟦_names⟧);")]
    [InlineData("RSM1008", Labeled + "[Command] public Labels Do() => ⟦_labels⟧;")]
    [InlineData("RSM2001", Slots + "[Query] public int Next() { switch (_open) { case Job job: ⟦job.Id⟧++; break; } return 0; }")]
    [InlineData("RSM2001", Slots + "[Query] public int Next() => _open switch { Job job => ++⟦job.Id⟧, _ => 0 };")]
    [InlineData("RSM2001", Slots + "[Query] public int Next() { ⟦_open.Bump()⟧; return 0; }")]
    [InlineData("RSM2001", Labeled + "[Query] public bool Add() => _labels is Tagged(var tags) && ⟦tags.Add(\"a\")⟧;")]
    [InlineData("RSM1008", Labeled + "[Command] public void Do() => _last = _labels is HashSet<string> set ? ⟦set⟧.First() : \"\";")]
    [InlineData(
        "RSM1008", Labeled + "[Command] public string Do() => _labels switch { Tagged { Tags: var tags } => ⟦tags⟧.First(), _ => \"\" };")]
    [InlineData("RSM1008", "[Command] public string Do() => _names switch { { Count: > 0 } some => ⟦some⟧.First(), _ => \"\" };")]
    public Task A_hazard_within_a_union_or_a_pattern_is_reported(string rule, string members) => FindsAsync(rule, members);

    [Theory]
    [InlineData("RSM1008", "[Command] public void Do() => _last = ⟦_names⟧[0];")]
    [InlineData("RSM2001", "[Query] public int Next() => ⟦_queue[true]⟧;")]
    public Task A_hazard_in_an_extension_indexer_is_reported(string rule, string members) => FindsAsync(rule, members);

    [Theory]
    [InlineData("RSM1009", "_last = _words.AsSpan().⟦Max⟧()!;")]
    [InlineData("RSM1009", "_last = _words.⟦Min⟧()!;")]
    [InlineData("RSM1008", "_last = ⟦_names.FullJoin(_words, name => name, word => word)⟧.First().Item1!;")]
    [InlineData("RSM1008", "_last = ⟦_words.FullJoin(_names, word => word, name => name)⟧.Last().Item2!;")]
    [InlineData("RSM1010", "_last = ⟦System.Numerics.Decimal64.One.ToString()⟧;")]
    [InlineData("RSM1011", "_count = (int)⟦System.Numerics.BFloat16.Exp(default)⟧;")]
    [InlineData("RSM1018", "⟦System.IO.Compression.ZstandardEncoder.TryCompress([], [], out _count)⟧;")]
    [InlineData("RSM1018", "⟦System.IO.Compression.GZipEncoder.TryCompress([], [], out _count)⟧;")]
    [InlineData("RSM1002", "⟦System.Security.Cryptography.X25519DiffieHellman.GenerateKey()⟧;")]
    public Task A_hazard_of_the_framework_is_reported(string rule, string code) =>
        FindsAsync(rule, $"[Command] public void Do() {{ {code} }}");

    [Theory]
    [InlineData("[State] private SortedSet<string> _sorted = [with(StringComparer.Ordinal), \"a\"]; [Command] public void Do() { }")]
    [InlineData(
        "[Command] public void Do() { System.Collections.Immutable.ImmutableHashSet<string> set = [with(StringComparer.Ordinal)]; }")]
    [InlineData(Keyed + "[Command] public void Do() => _keyed = [with(_keyed.Comparer)];")]
    [InlineData("[Command] public void Do() => _list = [with(capacity: _names.Count), .. _words];")]
    [InlineData("[Command] public void Do() { all: foreach (Job job in _jobs.Values) { if (job.Id == 0) continue all; _count++; } }")]
    [InlineData(
        "[Command] public void Do() { all: foreach (Job job in _jobs.Values) "
        + "foreach (string word in _words) { if (word == \"\") continue all; _count++; } }")]
    [InlineData(Slots + "[Command] public void Do() { _done = _open; _open = new Job(); if (_open is Job job) job.Id++; }")]
    [InlineData("[Command] public Slot Do(int id) => _jobs.TryGetValue(id, out Job? job) ? job : new Missing();")]
    [InlineData("[Command] public Labels Do() => new Missing();")]
    [InlineData("[Command] public string Do(Labels labels) => labels switch { Tagged(var tags) => tags.First(), _ => \"\" };")]
    [InlineData("[Query] public int Next(Slot slot) { slot.Bump(); return slot switch { Job job => ++job.Id, _ => 0 }; }")]
    [InlineData("[Query] public int Rest() { switch (_words) { case [_, .. var rest]: rest[0] = \"\"; break; } return 0; }")]
    [InlineData("[Query] public int Size() { switch (_list) { case { Count: var size }: return ++size; } return 0; }")]
    [InlineData("[Command] public void Do(byte[] bytes) => _count = new ReadOnlyMemoryStream(bytes).ReadByte();")]
    [InlineData("[Command] public void Do(byte[] bytes) => System.IO.Compression.ZstandardDecoder.TryDecompress(bytes, [], out _count);")]
    [InlineData("[Command] public void Do() { int[] keys = _jobs.Keys.ToArray(); _count = keys.Max() - _jobs.Keys.ToArray().Min(); }")]
    [InlineData("[Query] public string? Least() => _words.Min(StringComparer.Ordinal);")]
    [InlineData("[Command] public void Do(string text) => _last = text.ToUpperOrdinal();")]
    public Task Harmless_code_is_not(string members) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");

    private static Task FindsAsync(string rule, string members) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), rule, Head + members + "}");
}
