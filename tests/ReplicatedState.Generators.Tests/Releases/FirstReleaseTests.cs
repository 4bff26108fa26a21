using System.Text.RegularExpressions;
using ReplicatedState.Generators.Tests.Matrix;
using ReplicatedState.Generators.Tests.RandomMachines;

namespace ReplicatedState.Generators.Tests.Releases;

/// <summary>
/// The same machines, built by the first release and by this one, get the same commands at behaviour level 1. A difference would split
/// the replicas during a roll-out, or replay an old log to another state.
/// </summary>
public sealed class FirstReleaseTests
{
    private const int Mutations = 100;
    private const int TypesPerSeed = 100;
    private const string AddAndIgnoreCase =
        """$"{_a.Contains("eve")} {(_a = _a.ToHashSet(StringComparer.OrdinalIgnoreCase)).Add("EVE")}" """;

    private static readonly Idiom[] MoreIdioms =
    [
        new("public sealed record #(string A) { public int B { get; init; } }", "new #(d.Text())"),
        new("[MessagePackObject(true)] public sealed class # { public int B { get; init; } }", "new #()"),
        new(
            "public record #Base(string From, string To); "
            + "public sealed record #(string From, string To) : #Base(To, From) { public #() : this(\"\", \"\") { } }",
            "new #(\"a\", \"b\")"),
    ];

    private static readonly OwnMember[] MoreMembers =
    [
        new("[State] private HashSet<string> _a = new(StringComparer.Ordinal);", """$"{(_a = _a.ToHashSet()).Add(d.Text())}" """),
        new("[State] private HashSet<string> _a = [];", """$"{(_a = _a.ToHashSet(StringComparer.Ordinal)).Add(d.Text())}" """),
        new("[State] private HashSet<string?> _a = [];", AddAndIgnoreCase),
        new("[State] private HashSet<string?> _a;", AddAndIgnoreCase) { Constructor = "_a = [];" },
        new("[State] private HashSet<string?> _a = null!;", "Grow(() => _a ??= []) + " + AddAndIgnoreCase),
        new("[State] private ICollection<int> _a = new HashSet<int>();", """$"{(_a = [.. _a.Append(n).Distinct()]).Count}" """),
        new("[State] private IReadOnlyList<int> _a = new List<int>();", """$"{(_a = _a.Append(n).ToArray()).Count}" """),
        new(
            "[State] private IDictionary<int, int> _a = new Dictionary<int, int>();",
            """$"{_a.GetType().Name} {(_a = new SortedDictionary<int, int>(_a))[n] = n}" """),
    ];

    public static MatrixTheoryData<int, bool> Seeds => new(Enumerable.Range(1, 5), [false, true]);

    [Fact]
    public void Every_supported_type_is_executed_as_in_the_first_release()
    {
        // Nullable, so that nil is accepted in place of the whole value too.
        Subject[] subjects = [.. TypeCases.All.Select(static type =>
            new Subject(type.Name, $"{type.Type.TrimEnd('?')}?", $"({type.Type})({type.Sample})", type.Declarations))];

        Assert.Empty(Compare(common: "", library: null, subjects));
    }

    [Fact]
    public void State_members_are_written_and_migrated_as_in_the_first_release() => Assert.Empty(Compare(
        common: "",
        library: null,
        [
            .. OwnMember.All.Where(IsComparable).Concat(MoreMembers).Select(static (member, i) =>
                new Subject($"Member{i}", "string", "string.Join(' ', Enumerable.Range(0, 20).Select(_ => Play(d, d.Number())))")
                {
                    Shown = member.Declaration,
                    ChangesComparer = Regex.IsMatch(member.Play, @"OrdinalIgnoreCase|WithComparer|\.ToDictionary\("),
                    Members = $$"""
                        {{member.Declaration}}
                        public Machine() { {{member.Constructor}} }
                        private string Play(Draw d, int n) => {{member.Play}};
                        private static string Grow(Action change) { change(); return ""; }
                        """.Replace("#", "", StringComparison.Ordinal),
                }),
        ]));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Common_idioms_are_executed_as_in_the_first_release(bool inAnotherProject)
    {
        Subject[] refused = Compare(
            [
                .. Idiom.All.Concat(MoreIdioms).Select(static (idiom, i) => new DrawnType
                {
                    Name = $"T{i}",
                    Use = $"T{i}",
                    Source = idiom.Source.Replace("#", $"T{i}", StringComparison.Ordinal) + "\n",
                    Make = idiom.Make.Replace("#", $"T{i}", StringComparison.Ordinal),
                }),
            ],
            inAnotherProject);

        // The first release loses these members at each call and restart.
        Assert.All(refused, static subject => Assert.Matches("public new int A|private readonly long _cents", subject.Shown));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Long")]
    public void Random_types_are_executed_as_in_the_first_release(int seed, bool inAnotherProject)
    {
        var draw = new Draw(seed);
        var types = new List<DrawnType>();
        for (int i = 0; i < TypesPerSeed; i++)
            types.Add(new TypeWriter(draw, [.. types.TakeLast(i % 10).Where(static type => type.StandsInOthers)]).Write($"T{i}"));

        Assert.InRange(Compare(types, inAnotherProject).Length, 0, TypesPerSeed / 20);
    }

    /// <summary>
    /// Each restart of the first release makes a list of a set behind a read-only interface, so its own replicas differ. A migration of
    /// this build keeps the set, because no snapshot could be taken of that list.
    /// </summary>
    private static bool IsComparable(OwnMember member) => !Regex.IsMatch(member.Declaration, @"IReadOnlyCollection<.*new HashSet<");

    private static Subject[] Compare(List<DrawnType> types, bool inAnotherProject)
    {
        string makers = string.Concat(types.Select(static type => $"public static {type.Use} {type.Name}(Draw d) => {type.Make};\n"));
        string source = $"{MachineWriter.Common}{string.Concat(types.Select(static type => type.Source))}"
            + $"public static class Makers {{ {makers} }}";
        byte[]? library = inAnotherProject
            ? Compiler.Emit(Compiler.Of("Contracts", [Compiler.Parse(Subject.Usings + source, "Types.cs")]), out _)
            : null;
        return Compare(
            inAnotherProject ? "" : source,
            library,
            [.. types.Select(static type => new Subject(type.Name, type.Use, $"Makers.{type.Name}(d)") { Shown = type.Source })]);
    }

    /// <summary>Fails if the releases differ. Returns the subjects that only the first release builds.</summary>
    private static Subject[] Compare(string common, byte[]? library, Subject[] subjects)
    {
        Dictionary<Subject, IDrivenMachine> first = Release.First.Build(common, library, subjects);
        Dictionary<Subject, IDrivenMachine> current = Release.Current.Build(common, library, [.. first.Keys]);

        // A shortened object of another project is read in the order that it had before it moved there. No client sends one otherwise.
        int mutations = library is null ? Mutations : 0;
        string[] differences = [.. current.SelectMany(machine => Differences.Of(machine.Key, first[machine.Key], machine.Value, mutations)
            .Select(difference => $"{machine.Key.Shown.Trim()}\n  {difference}"))];

        Assert.True(differences.Length == 0, string.Join('\n', differences));
        Assert.InRange(current.Count, subjects.Length / 2, subjects.Length);
        return [.. first.Keys.Except(current.Keys)];
    }
}
