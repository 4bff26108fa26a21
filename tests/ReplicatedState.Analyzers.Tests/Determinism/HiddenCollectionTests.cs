using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>A collection behind an interface must have the type that a restore creates, or behave like it.</summary>
public sealed class HiddenCollectionTests
{
    [Theory]
    [InlineData(
        "[State] private ICollection<string> _a = []; [Command] public void Import(List<string> names) => _a = ⟦names.ToHashSet()⟧;")]
    [InlineData(
        "[State] private ICollection<string> _a = ⟦new HashSet<string>()⟧; "
        + "[Command] public void Import(List<string> names) => _a = ⟦names⟧;")]
    [InlineData(
        "[State] private ICollection<string> _a = ⟦new HashSet<string>()⟧; "
        + "[Command] public void Import(List<string> names) => _a = ⟦[.. names]⟧;")]
    [InlineData("[State] private readonly ICollection<string> _a = ⟦new HashSet<string>()⟧;")]
    [InlineData("[State] private ICollection<int> _a; public M() => _a = ⟦new HashSet<int>()⟧;")]
    [InlineData("[State] private readonly IList<int> _a = ⟦new int[9]⟧;")]
    [InlineData(
        "[State] private IReadOnlyCollection<string> _a = []; "
        + "[Command] public void Import(List<string> names) => _a = ⟦names.ToHashSet(StringComparer.OrdinalIgnoreCase)⟧;")]
    [InlineData(
        "[State] private IReadOnlyCollection<string> _a = []; "
        + "[Command] public void Import(List<string> names) => _a = ⟦names.ToFrozenSet()⟧;")]
    [InlineData(
        "[State] private IDictionary<int, int> _a = new SortedDictionary<int, int>(); "
        + "[Command] public void Start(Dictionary<int, int> all) => _a = ⟦all⟧;")]
    [InlineData("[State] private IDictionary<int, int>? _a; [Command] public void Start() => _a = ⟦new SortedDictionary<int, int>()⟧;")]
    [InlineData(
        "[State] private ISet<int> _a = new HashSet<int>(); [Command] public void Start(List<int> all) => _a = ⟦new SortedSet<int>(all)⟧;")]
    [InlineData(
        "[State] private IReadOnlyDictionary<string, int> _a = new Dictionary<string, int>(); "
        + "[Command] public void Load(Dictionary<string, int> prices) => _a = ⟦prices.ToFrozenDictionary()⟧;")]
    [InlineData("[State] private IReadOnlyDictionary<string, int> _a = ⟦new SortedDictionary<string, int>(StringComparer.Ordinal)⟧;")]
    [InlineData(
        "[State] private IReadOnlyDictionary<string, int> _a = new Dictionary<string, int>(); "
        + "[Command] public void Load(Dictionary<string, int> prices) => _a = ⟦prices.AsReadOnly()⟧;")]
    [InlineData(
        "[State] private IReadOnlySet<int> _a = new HashSet<int>(); "
        + "[Command] public void Load(HashSet<int> all) => _a = ⟦all.AsReadOnly()⟧;")]
    [InlineData("[State] private IReadOnlySet<int> _a = ⟦FrozenSet<int>.Empty⟧;")]
    [InlineData("[State] private IImmutableSet<int> _a = ⟦ImmutableSortedSet<int>.Empty⟧;")]
    [InlineData(
        "[State] private ICollection<string> A { get; set; } = []; "
        + "[Command] public void Import(List<string> names) => A = names.Count > 9 ? ⟦names.ToHashSet()⟧ : names;")]
    public Task Offending_code_is_reported(string members) => Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1022", Source(members));

    [Theory]
    [InlineData("[State] private ICollection<string> _a = []; [Command] public void Import(List<string> names) => _a = names;")]
    [InlineData(
        "[State] private ISet<string> _a = new HashSet<string>(); "
        + "[Command] public void Import(List<string> names) => _a = names.ToHashSet();")]
    [InlineData("[State] private readonly ICollection<int> _a = new SortedSet<int>();")]
    [InlineData("[State] private ICollection<string> _a = []; [Command] public void Import(ICollection<string> names) => _a = names;")]
    [InlineData("[State] private readonly ISet<string> _a = new SortedSet<string>(StringComparer.Ordinal);")]
    [InlineData("[State] private IReadOnlyCollection<string> _a = new HashSet<string>(StringComparer.OrdinalIgnoreCase) { \"root\" };")]
    [InlineData("[State] private IReadOnlyList<int> _a = [1, 2]; [Command] public void Set(List<int> all) => _a = all.ToArray();")]
    [InlineData("[State] private IReadOnlyList<int> _a = []; [Command] public void Set(List<int> all) => _a = [.. all, 5];")]
    [InlineData("[State] private IReadOnlyCollection<int> _a = []; [Command] public void Set(List<int> all) => _a = all.ToHashSet();")]
    [InlineData("[State] private IReadOnlyCollection<int> _a = new Dictionary<int, int>().Keys;")]
    [InlineData(
        "[State] private IReadOnlyDictionary<string, int> _a = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase); "
        + "[Command] public void Load(Dictionary<string, int> prices) => _a = prices;")]
    [InlineData("[State] private IImmutableList<int> _a = ImmutableArray<int>.Empty;")]
    [InlineData("[State] private IList<int> _a = new int[9]; [Command] public void Play(int cell) => _a[cell] = 1;")]
    [InlineData("[State] private IList<int> _a = ImmutableList<int>.Empty;")]
    [InlineData("[State] private IList<int> _a; public M() => _a = new int[9];")]
    [InlineData("[State] private IList<int> _a = []; [Command] public void Start(int size) => _a = new int[size];")]
    [InlineData("[State] private IList<int>? _a; [Command] public void Start(int size) => _a = [size];")]
    [InlineData("[State] private IList<int>? _a; [Command] public void Start(int size) => _a = new int[size];")]
    [InlineData(
        "[State] private int[] _a = new int[9]; [Transient] private ICollection<int> _b = []; "
        + "[Command] public void Start() => _b = new HashSet<int>();")]
    public Task Valid_code_is_not_reported(string members) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Source(members));

    [Theory]
    [InlineData("class Team { public ICollection<string> Names { get; set; } = ⟦new HashSet<string>()⟧; }", "new()")]
    [InlineData("class Team { public IList<int>? Ids { get; set; } }", "new() { Ids = ⟦new int[9]⟧ }")]
    [InlineData("class Base { public ISet<int> Ids { get; set; } = ⟦new SortedSet<int>()⟧; } class Team : Base;", "new()")]
    [InlineData("record Team(IReadOnlySet<int> Ids);", "new(⟦FrozenSet<int>.Empty⟧)")]
    [InlineData("record Team(IReadOnlyCollection<string> Names);", "new(⟦new HashSet<string>(StringComparer.OrdinalIgnoreCase)⟧)")]
    [InlineData("record Team(IReadOnlyCollection<string> Names);", "new(⟦ImmutableHashSet.Create(\"a\", \"b\")⟧)")]
    [InlineData("record Team(IReadOnlyCollection<string> Names);", "new(⟦FrozenSet.Create(\"a\", \"b\")⟧)")]
    [InlineData("record Team(IReadOnlyCollection<string> Names);", "new(⟦ImmutableHashSet.Create(\"a\", \"b\").AsReadOnly()⟧)")]
    [InlineData(
        "record Team(IReadOnlyCollection<int> Ids);", "new(⟦new System.Collections.ObjectModel.ReadOnlySet<int>(FrozenSet.Create(1))⟧)")]
    public Task A_collection_within_an_object_of_the_state_is_reported(string type, string value) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1022", SourceWithTeam(type, value));

    [Theory]
    [InlineData("class Team { public ICollection<string> Names { get; set; } = []; }", "new() { Names = new List<string>() }")]
    [InlineData("record Team(IReadOnlyList<int> Ids);", "new(new int[9])")]
    [InlineData("record Team(IReadOnlyCollection<int> Ids);", "new(ImmutableSortedSet.Create(1, 2))")]
    [InlineData("record Team(IReadOnlyCollection<string> Names);", "new(new HashSet<string>(StringComparer.Ordinal))")]
    [InlineData("class Team(IList<int> ids) { public IList<int> Ids { get; } = [.. ids]; }", "new(new int[9])")]
    [InlineData("record Team(int Id) { [MessagePack.IgnoreMember] public IList<int> Spare { get; set; } = new int[9]; }", "new(1)")]
    [InlineData("record Team(int Id); record Other(IList<int> Ids);", "new(new Other(new int[9]).Ids.Count)")]
    [InlineData("class Team { public IList<int> Ids { get; set => field = [.. value]; } = []; }", "new() { Ids = new int[9] }")]
    [InlineData("class Team { public IList<(int Id, int N)> All { get; set; } = new List<(int, int)>(); }", "new()")]
    [InlineData("record Team(IReadOnlyCollection<string> Names);", "new(new SortedSet<string>(StringComparer.Ordinal))")]
    [InlineData("record Team(IReadOnlyCollection<int> Ids);", "new(new SortedSet<int>().AsReadOnly())")]
    [InlineData(
        "record Team(IReadOnlyCollection<int> Ids) "
        + "{ public static System.Collections.ObjectModel.ReadOnlySet<int> Sorted(FrozenSet<int> s) => new(new SortedSet<int>(s)); }",
        "new(Team.Sorted(FrozenSet.Create(1)))")]
    [InlineData("record Team(IList<int> Ids);", "null; [Command] public Team Show() => new(new int[9])")]
    public Task A_collection_that_is_restored_alike_or_is_no_state_is_not_reported(string type, string value) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), SourceWithTeam(type, value));

    [Theory]
    [InlineData(
        "[State] private readonly IList<int> _a = ⟦new int[9]⟧;",
        "'_a' holds an int[], which a snapshot can't refill; declare the member with the type of its collection (M._a)")]
    [InlineData(
        "[State] private IReadOnlySet<int> _a = ⟦FrozenSet<int>.Empty⟧;",
        "'_a' gets a FrozenSet<int>, but a snapshot would restore a HashSet<int>, so no snapshot is written; "
        + "declare the member with the type of its collection (M._a)")]
    public Task The_message_names_the_type_that_a_restore_would_create(string members, string message) =>
        Diagnosis.ReportsAsync(new DeterminismAnalyzer(), "RSM1022", message, Source(members));

    private static string SourceWithTeam(string type, string value) =>
        Source($"[State] private Team? _team; [Command] public void Found() => _team = {value};") + type;

    private static string Source(string members) =>
        "using System.Collections.Frozen; using System.Collections.Immutable; [ReplicatedStateMachine(\"m\")] partial class M { "
        + "[Command] public void Do() { } "
        + members
        + " }";
}
