namespace ReplicatedState.Generators.Tests.Restoring;

/// <summary>No snapshot holds an ignored member, so a restore runs the constructors and setters that give it its value.</summary>
public sealed class IgnoredMemberTests
{
    private const string Kid = """
        public sealed class Kid
        {
            public int Age { get; set; }
            [MessagePack.IgnoreMember] public T? Parent { get; set; }
            public int[] Ages { get; set; } = [0];
            public void Grow() => Age++;
            public void Attach(T parent) => Parent = parent;
        }

        """;

    private const string Family = "public int Size { get; set; } = 1; public int Value() => Kids[0].Parent?.Size * 6 ?? 0; }";
    private const string Line =
        "public int A { get; set; } [MessagePack.IgnoreMember] public int Twice { get; } public int Value() => Twice; }";

    [Theory]
    [InlineData(
        Kid + "public sealed class T { public T(List<Kid> kids) { Kids = kids; foreach (Kid kid in kids) kid.Parent = this; } "
        + "public List<Kid> Kids { get; } " + Family,
        "new T([new Kid()])")]
    [InlineData(
        Kid + "public sealed class T { public T(List<Kid> kids) { Kids = kids; Wire(); } "
        + "void Wire() => Kids.ForEach(kid => kid.Attach(this)); public List<Kid> Kids { get; } " + Family,
        "new T([new Kid()])")]
    [InlineData(
        Kid + "public sealed class T { public List<Kid> Kids { get; "
        + "set { field = value; value.ForEach(kid => kid.Parent = this); } } = []; " + Family,
        "new T { Kids = [new Kid()] }")]
    [InlineData("public sealed class T { public T() { } public T(int a) { A = a; Twice = 2 * a; } " + Line, "new T(3)")]
    [InlineData(
        Kid + "public sealed class Linker { public Linker(T parent, Kid kid) => kid.Parent = parent; } "
        + "public sealed class T { public T(List<Kid> kids) { Kids = kids; _ = new Linker(this, kids[0]); } "
        + "public List<Kid> Kids { get; } " + Family,
        "new T([new Kid()])")]
    [InlineData("public struct T { public T(int a) => (A, Twice) = (a, 2 * a); " + Line, "new T(3)")]
    [InlineData(
        "public sealed class Kid { public int Age { get; set; } [MessagePack.IgnoreMember] public List<int> Seen { get; } = []; } "
        + "public sealed class T { public T(Kid kid) { kid.Seen.Add(6); Kid = kid; } public Kid Kid { get; } "
        + "public int Value() => Kid.Seen.Sum(); }",
        "new T(new Kid())")]
    [InlineData("public struct T { public T(int a) { A = a; Twice = 2 * a; } " + Line, "new T(3)")]
    [InlineData(
        "public struct T(int a) { public int A { get; set; } = Math.Abs(a); [MessagePack.IgnoreMember] public int Twice { get; } = 2 * a; "
        + "public int Value() => Twice; }",
        "new T(3)")]
    [InlineData(
        "public record struct T(int A) { [MessagePack.IgnoreMember] public int Twice { get; } = 2 * A; public int Value() => Twice; }",
        "new T(3)")]
    [InlineData(
        "public class B { [MessagePack.IgnoreMember] protected int Twice; public int Value() => Twice; } "
        + "public sealed class T : B { public T(int a) { A = a; Twice = 2 * a; } public int A { get; } }",
        "new T(3)")]
    public void State_and_results_keep_what_their_code_gives_to_ignored_members(string types, string make) =>
        Assert.Equal("6 6", Run(types, make, "it.Value()"));

    [Fact]
    public void Encoded_members_keep_their_values_although_the_constructor_runs_again() => Assert.Equal(
        "4 4",
        Run("public sealed class T { public T() { } public T(int a) { A = a + 1; Twice = 2 * a; } " + Line, "new T(3)", "it.A"));

    [Fact]
    public void An_object_that_its_constructor_would_reject_is_restored_without_it() => Assert.Equal(
        "-1 -1",
        Run(
            "public sealed class T { public T() { } public T(int a) "
            + "{ ArgumentOutOfRangeException.ThrowIfNegative(a); Twice = 2 * (A = a); } " + Line,
            "new T(3) { A = -1 }",
            "it.A"));

    [Theory]
    [InlineData("")]
    [InlineData("kids[0].Parent = null;")]
    [InlineData("kids[0].Age = kids[0].Parent?.Kids.Count ?? 0;")]
    [InlineData("kids[0].Parent = this;")]
    public void A_constructor_that_adds_to_its_argument_does_not_run_again(string code) => Assert.Equal(
        "1 1",
        Run(
            Kid + $"public sealed class T {{ public T(List<Kid> kids) {{ kids.Add(new Kid()); {code} Kids = kids; }} "
            + "public List<Kid> Kids { get; } }",
            "new T([])",
            "it.Kids.Count"));

    [Theory]
    [InlineData("kid.Age++;")]
    [InlineData("kid.Grow();")]
    [InlineData("int[] ages = kid.Ages; ages[0]++;")]
    public void A_constructor_that_changes_its_children_does_not_run_again(string change) => Assert.Equal(
        "1 1",
        Run(
            Kid
            + $"public sealed class T {{ public T(Kid kid) {{ kid.Parent = this; {change} Kid = kid; }} public Kid Kid {{ get; }} }}",
            "new T(new Kid())",
            "it.Kid.Age + it.Kid.Ages[0]"));

    [Fact]
    public void A_constructor_does_not_run_again_if_its_change_of_a_member_could_not_be_undone() => Assert.Equal(
        "4 4",
        Run(
            "public sealed class T { public T() { } public T(int a) { A = a + 1; Twice = 2 * a; } "
            + Line.Replace("get; set;", "get => field; set => field = Math.Max(0, value);", StringComparison.Ordinal),
            "new T(3)",
            "it.A"));

    [Fact]
    public void A_failure_of_the_process_within_that_code_fails_the_restore() => Assert.StartsWith(
        "InvalidSnapshotException",
        Run(
            "public sealed class T { static int _made; public T() { } "
            + "public T(int a) { Twice = ++_made > 2 ? throw new TypeLoadException() : A = a; } " + Line,
            "new T(3)",
            "it.A"),
        StringComparison.Ordinal);

    /// <summary>Shows the value as a client receives it, and after a restart.</summary>
    private static string Run(string types, string make, string shown) => Trial.Run(types + $$"""

        [ReplicatedStateMachine("things")]
        public sealed partial class Things
        {
            [State] private readonly List<T> _all = [];
            [Command] public T Make() { _all.Add({{make}}); return _all[0]; }
            [Query] public T First() => _all[0];
        }

        public static class Trial
        {
            public static string Run()
            {
                var things = new InMemoryThingsClient();
                return $"{Show(things.MakeAsync().AsTask().Result)} {Show(Restart.Of(things.Machine).First())}";
            }

            private static int Show(T it) => {{shown}};
        }
        """);
}
