using ReplicatedState.Generators.Tests.Driver;
using ReplicatedState.Generators.Tests.Machines;
using ReplicatedState.Json;

namespace ReplicatedState.Generators.Tests.Json;

/// <summary>Values of members that are missing in JSON.</summary>
public sealed class MissingMembersTests
{
    [Theory]
    [InlineData("record R(int A, string B = \"b\", int? C = null, int D = 4)", """{"a": 1}""", "94 01 A162 C0 04")]
    [InlineData("record R(int A) : S; public record S(int B = 0, int C = 4)", """{"a": 1}""", "93 01 00 04")]
    [InlineData("record R(int A) : S(1); public record S(int B, int C = 4)", """{"a": 1, "b": 2}""", "93 01 02 04")]
    [InlineData(
        "class R : S { public R(int a) { A = a; } public int A { get; } } "
        + "public class S { public S() { } public S(int b) { B = b; } public int B { get; init; } }",
        """{"a": 1}""",
        "92 00 01")]
    [InlineData("record R : S { public R() { B = 9; } } public record S(int B = 4)", "{}", "91 09")]
    [InlineData("record R() : S; public record S(int B = 1) { public S() : this(7) { } }", "{}", "91 07")]
    [InlineData("record R : S { public R() => (A, B) = (8, 9); } public record S(int A = 3, int B = 4)", "{}", "92 08 09")]
    [InlineData("record R(int A) : S(false); public record S(bool B = true)", """{"a": 1}""", "92 01 C2")]
    [InlineData(
        "class R { public R(int a) { A = a; B = 0; _ = new S { B = 5 }; } public int A { get; } public int B { get; init; } } "
        + "public class S { public int B { get; init; } }",
        """{"a": 1}""",
        "92 01 00")]
    [InlineData("record R() : S(5); public record S(int B)", "{}", "91 05")]
    [InlineData("record R(int A) { public string B { get; init; } = string.Empty; }", """{"a": 1}""", "92 01 A0")]
    [InlineData("record R(int A) { public DayOfWeek? B { get; init; } = DayOfWeek.Friday; }", """{"a": 1}""", "92 01 05")]
    [InlineData("record R(int A) { private const short C = -3; public long B { get; init; } = C * 2; }", """{"a": 1}""", "92 01 FA")]
    [InlineData("record R(int A) { public TimeSpan? B { get; init; } = TimeSpan.FromTicks(7); }", """{"a": 1}""", "92 01 07")]
    [InlineData(
        "record R(int A) { public long B { get; set; } = Math.Max(2, int.MinValue); public int C { get; init; } }",
        """{"a": 1, "c": 3}""",
        "93 01 02 03")]
    [InlineData(
        "record R(S<int> A); public record S<T>(T Item) { public enum E { X, Y } public E? Order { get; init; } = E.Y; }",
        """{"a": {"item": 1, "order": "y"}}""",
        "91 92 01 01")]
    [InlineData("record R(int A) { public List<string>? B { get; init; } = [\"b\", string.Empty]; }", """{"a": 1}""", "92 01 92 A162 A0")]
    [InlineData("record R(int A) { public List<int>? B { get; init; } = [with(4), 2]; }", """{"a": 1}""", "92 01 91 02")]
    [InlineData("record R(int A) { public List<int>? B { get; init; } = new List<int>(); }", """{"a": 1}""", "92 01 90")]
    [InlineData("record R(int A) { public Uri? B { get; init; } = new(\"b\", UriKind.Relative); }", """{"a": 1}""", "92 01 92 02 A162")]
    [InlineData(
        "record R(int A) { public System.Collections.Immutable.ImmutableList<int>? B { get; init; } = "
        + "System.Collections.Immutable.ImmutableList<int>.Empty; }",
        """{"a": 1}""",
        "92 01 90")]
    [InlineData(
        "record R(int A) { public int? B { get; init; } = S.Limit; } static class S { public static readonly int Limit = 9; }",
        """{"a": 1}""",
        "92 01 09")]
    [InlineData(
        "record R(S<int> A); public record S<T>(T Item) { public List<T> B { get; init; } = new List<T>(); }",
        """{"a": {"item": 1, "b": [2]}}""",
        "91 92 01 9102")]
    [InlineData(
        "record R(int A) { public List<int>? B { get; set; } = [2]; public string? C { get; set; } }", """{"a": 1}""", "93 01 9102 C0")]
    [InlineData(
        "class R(int a) { public int A { get; } = a; public int B { get; set; } = 2 + 3; public int C { get; set; } = 3 + 3; }",
        """{"a": 1, "c": 2}""",
        "93 01 05 02")]
    [InlineData("record R(int Mb, int MB = 2)", """{"Mb": 1}""", "92 01 02")]
    [InlineData("class R(int mB, int mb = 2) { public int Mb { get; } = mb; public int MB { get; } = mB; }", """{"MB": 1}""", "92 02 01")]
    [InlineData(
        "class R(int ID, int id = 2) : B(id) { public int ID { get; } = ID; } public class B(int id) { public int Id { get; } = id; }",
        """{"ID": 1}""",
        "92 02 01")]
    [InlineData("class R(int ID, int id = 2) { public int Id { get; } = id; public int ID { get; } = ID; }", """{"ID": 1}""", "92 02 01")]
    [InlineData("record R(int A) { public List<string>? B { get; init; } = new List<string> { \"b\" }; }", """{"a": 1}""", "92 01 91 A162")]
    [InlineData("record R(int A) { public Dictionary<int, int>? B { get; init; } = new() { [2] = 3 }; }", """{"a": 1}""", "92 01 81 0203")]
    [InlineData("record R(int A) { public Dictionary<int, int>? B { get; init; } = new() { {2, 3} }; }", """{"a": 1}""", "92 01 81 0203")]
    [InlineData("record R(int A) { public int[]? B { get; init; } = new[] { 2 }; }", """{"a": 1}""", "92 01 91 02")]
    [InlineData(
        "record R(int A) { public int[][]? B { get; init; } = new int[][] { Array.Empty<int>() }; }", """{"a": 1}""", "92 01 91 90")]
    [InlineData(
        "record R(int A) { public List<string> B { get; init; } = [S.N!]; } static class S { public static readonly string? N = \"b\"; }",
        """{"a": 1}""",
        "92 01 91 A162")]
    [InlineData(
        "record R(int A) {\n#pragma warning disable CS8619\n public string[] B { get; init; } = new[] { S.N }; } "
        + "static class S { public static readonly string? N = \"b\"; }",
        """{"a": 1}""",
        "92 01 91 A162")]
    [InlineData(
        "record R(int A) { public int B { get; set; } = S.T.Max; } file class S { public class T { public static readonly int Max = 9; } }",
        """{"a": 1}""",
        "91 01")]
    [InlineData(
        "record R(int A) { public int B { get; set; } = int.Two; } static class S { extension(int) { public static int Two => 2; } }",
        """{"a": 1}""",
        "91 01")]
    [InlineData(
        "record R(S<K> A); public interface I { static virtual int Max => 3; } public record K(int Z) : I; "
        + "public record S<T>(int X) where T : I { public int B { get; set; } = T.Max; }",
        """{"a": {"x": 1}}""",
        "91 91 01")]
    [InlineData("record R() : S(0); public record S(int? B)", "{}", "91 00")]
    [InlineData("record R(int A = 7, int B = 8)", """{"b": 1}""", "92 07 01")]
    [InlineData("record R(string? A, int B)", """{"b": 1}""", "92 C0 01")]
    [InlineData("record R(int? A, int B)", """{"b": 1}""", "92 C0 01")]
    [InlineData(
        "class R { public string A { get; set; } = \"a\"; public int B { get; init; } = 5; public List<int> C { get; init; } = [6]; }",
        "{}",
        "93 A161 05 9106")]
    [InlineData("class R { public string? A = \"a\"; public int B; }", """{"B": 1}""", "92 A161 01")]
    [InlineData(
        "record R(int A) { public IReadOnlyList<string> B { get; init; } = []; public Dictionary<string, int> C { get; set; } = new(); "
        + "public decimal D { get; init; } = -1.5m; public string? E { get; init; } = null; public bool F = true; "
        + "public DayOfWeek G { get; set; } = 0; }",
        """{"a": 1}""",
        "97 01 90 80 C410 80010000 0000000000000000 0000000F C0 C3 00")]
    [InlineData(
        "record R(int A) { public List<int>? B { get; init; } = new(); public int[]? C { get; init; } = []; "
        + "public long? D { get; init; } = 5; public string E { get; init; } = @\"x\"; }",
        """{"a": 1}""",
        "95 01 90 90 05 A178")]
    [InlineData(
        "class R(int a) { public int A { get; } = a; public int B { get; set; } = 5; public int C { get; set; } = 6; }",
        """{"a": 1, "c": 2}""",
        "93 01 05 02")]
    [InlineData(
        "class R(int a) { public int A { get; } = a; public int B { get; set; } = 2 + 3; public int C { get; set; } = 3 + 3; }",
        """{"a": 1}""",
        "91 01")]
    [InlineData(
        "class R(int a) { public int A { get; } = a; public int B { get; set; } = 2 + 3; public int C { get; set; } = 3 + 3; }",
        """{"a": 1, "b": 2}""",
        "92 01 02")]
    [InlineData("class R(int a) { public int A { get; } = a; public int? B { get; set; } = 5; }", """{"a": 1}""", "92 01 05")]
    [InlineData("class R(int a) { public int A { get; } = a; public int? B { get; set; } }", """{"a": 1}""", "92 01 C0")]
    [InlineData("struct R { public int A = 5; public R() { } }", "{}", "91 05")]
    [InlineData(
        "[MessagePackObject(true)] public class R { public int A { get; set; } = 5; public int? B { get; set; } "
        + "public string? C { get; set; } = \"c\"; }",
        "{}",
        "83 A141 05 A142 C0 A143 A163")]
    [InlineData(
        "[MessagePackObject(true)] public class R(int a) { public int A { get; } = a; public int B { get; set; } = 2 + 3; }",
        """{"A": 1}""",
        "81 A141 01")]
    [InlineData(
        "[MessagePackObject] public class R { [Key(2)] public int A { get; set; } = 5; [Key(0)] public int B { get; set; } }",
        """{"b": 1}""",
        "93 01 C0 05")]
    [InlineData(
        "class R : S { public override string A { get; set; } = \"r\"; } public class S { public virtual string A { get; set; } = \"s\"; "
        + "public int B { get; set; } }",
        """{"a": "x", "b": 1}""",
        "93 A178 01 A178")]
    [InlineData(
        "class R : S { public R() { A = \"r\"; B = \"b\"; } public int C { get; set; } } "
        + "public class S { public string A { get; set; } = \"s\"; public string? B { get; set; } }",
        """{"c": 3}""",
        "93 A172 A162 03")]
    [InlineData(
        "class R { public R() => A = 7; public int A { get; set; } public int? B { get; set; } public int C { get; set; } }",
        """{"c": 1}""",
        "93 07 C0 01")]
    [InlineData("record R(int A) { public TimeSpan B { get; set; } = TimeSpan.FromMinutes(A) + TimeSpan.Zero; }", """{"a": 1}""", "91 01")]
    [InlineData(
        "record R(int A) { public S? B { get; set; } = new S(); } public class S { public int[] C { get; set; } = Array.Empty<int>(); }",
        """{"a": 1}""",
        "91 01")]
    [InlineData("record R(int A) { public bool B { get; set; } = int.TryParse(\"1\", out _); }", """{"a": 1}""", "91 01")]
    [InlineData(
        "class R { public R() { A = Guid.NewGuid().ToString(); string b = \"b\"; B = b; } public required string A { get; set; } "
        + "public string B; }",
        """{"a": "a"}""",
        "91 A161")]
    [InlineData(
        "class R { public R(int a) { Check(a); A = a; } public int A { get; } public int B { get; set; } = 2 + 3; "
        + "static void Check(int a) => ArgumentOutOfRangeException.ThrowIfNegative(Convert.ToInt64(a)); }",
        """{"a": 1}""",
        "91 01")]
    [InlineData(
        "record R(int A) { public DateTimeOffset B { get; set; } = DateTimeOffset.Parse(\"2030-01-01T00:00:00Z\"); }",
        """{"a": 1}""",
        "91 01")]
    [InlineData(
        "class R { public R(string a) { A = a; B = a; } public string A { get; } public string? B { get; set; } }",
        """{"a": "a"}""",
        "91 A161")]
    [InlineData(
        "class R { public R(int a) { A = a; if (a > 0) B = true; } public int A { get; } public bool B { get; set; } = false; }",
        """{"a": 1}""",
        "91 01")]
    [InlineData(
        "class R { public R(int a) { A = a; B = new(); } public int A { get; } public List<int> B { get; set; } }",
        """{"a": 1}""",
        "91 01")]
    [InlineData(
        "class R { public R(int a) { A = a; B = null; _ = new S { B = a }; } public int A { get; } public int? B { get; set; } "
        + "public int C { get; set; } } public class S { public int B { get; set; } }",
        """{"a": 1, "c": 2}""",
        "93 01 C0 02")]
    public void A_missing_member_gets_its_default(string type, string json, string expected) =>
        Assert.Equal(
            expected.Replace(" ", "", StringComparison.Ordinal),
            Convert.ToHexString(CallOf(type).Encode($$"""{"value": {{json}}}"""))[4..]);

    [Theory]
    [InlineData("record R(int A, int B)", """{"a": 1}""", "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData("record R(string A)", "{}", "lacks 'a', text")]
    [InlineData(
        "class R { public R(int a) => (A, B) = (a, 5); public int A { get; } public int B { get; init; } }",
        """{"a": 1}""",
        "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData(
        "record R(int A) : S; public record S { public S() { B = 5; } public int B { get; init; } }",
        """{"a": 1}""",
        "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData(
        "class R : S { public R(int a) { A = a; } public int A { get; } } "
        + "public class S { public S() : this(5) { } public S(int b) { B = b; } public int B { get; init; } }",
        """{"a": 1}""",
        "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData(
        "record R(int A) : S(\"x\"); public record S(int C = 1, int B = 4) { public S(string s) : this(7, 9) { } }",
        """{"a": 1, "c": 2}""",
        "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData(
        "record R(int A) : S(5); public record S(int B)", """{"a": 1}""", "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData(
        "class R { public R(int a) { A = a; B = 5; } public int A { get; } public int B { get; init; } }",
        """{"a": 1}""",
        "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData(
        "record R : S { public R(int a) { A = a; if (a < 0) B = 0; } public int A { get; } } public record S(int B = 4)",
        """{"a": 1}""",
        "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData(
        "class R { public R(int a) => (A, B) = (a, 0); public int A { get; } public int B { get; init; } = int.MaxValue; }",
        """{"a": 1}""",
        "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData("class R { public int A { get; set; } }", "{}", "lacks 'a', a whole number from -2147483648 to 2147483647")]
    [InlineData("class R { public required string A { get; init; } }", "{}", "lacks 'a', text")]
    [InlineData(
        "class R { public List<int> A { get; init; } = null!; public required int B { get; init; } }",
        """{"b": 1}""",
        "lacks 'a', an array")]
    [InlineData("struct R { public System.Collections.Immutable.ImmutableArray<int> A; }", "{}", "lacks 'a', an array")]
    [InlineData(
        "struct R { public int A = 5; public R(string other) { } }", "{}", "lacks 'a', a whole number from -2147483648 to 2147483647")]
    [InlineData("class R { public string A { get; set; } = null!; }", "{}", "lacks 'a', text")]
    [InlineData(
        "record R(int A) { public int B { get; init; } = A; }", """{"a": 1}""", "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData(
        "class R(int a) { public int A { get; } = a; public int B { get; set; } = a + 3; public int C { get; set; } = 3 + 3; }",
        """{"a": 1, "c": 2}""",
        "lacks 'b', which can't be left out because other members follow it")]
    [InlineData(
        "record R(int A) { public int B { get; set; } = A; public string? C { get; set; } }",
        """{"a": 1}""",
        "lacks 'b', which can't be left out because other members follow it")]
    [InlineData(
        "record R(int A) { static readonly string C = \"c\"; public string B { get; init; } = C; }", """{"a": 1}""", "lacks 'b', text")]
    [InlineData(
        "class R { public R() => A = 7; public int A { get; set; } public int B { get; set; } }",
        "{}",
        "lacks 'b', a whole number from -2147483648 to 2147483647")]
    [InlineData("record R(int A) { public string B { get; set; } = $\"{Guid.NewGuid()}\"; }", """{"a": 1}""", "lacks 'b', text")]
    [InlineData(
        "class R { public R() => B = $\"{DateTime.UtcNow}\"; public required int A { get; set; } public string B; }",
        """{"a": 1}""",
        "lacks 'b', text")]
    [InlineData(
        "record R(int A) { public string B { get; set; } = Next(); static string Next() => $\"{Random.Shared.Next()}\"; }",
        """{"a": 1}""",
        "lacks 'b', text")]
    public void A_missing_member_without_a_default_is_refused(string type, string json, string why) =>
        Assert.Equal($"The payload doesn't fit the command 'Put': $.value {why}.", CallOf(type).Refusal($$"""{"value": {{json}}}"""));

    [Theory]
    [InlineData("= $\"{new S()}\"; } public record S : T; public record T { public Guid Id { get; } = Guid.NewGuid(); }")]
    [InlineData("= string.Empty; public R() { Guid id = Guid.NewGuid(); B = $\"{id}\"; } }")]
    [InlineData("= string.Empty; public R() { if (DateTime.UtcNow.Hour > 3) B = \"late\"; } }")]
    [InlineData("= string.Empty; public R() => Begin(); void Begin() => B = $\"{Guid.NewGuid()}\"; }")]
    [InlineData("= S.Region; } static class S { public static string Region { get; set; } = \"eu\"; }")]
    [InlineData("= S.Host; } static class S { public static readonly string Host; static S() => Host = Environment.MachineName; }")]
    [InlineData("= $\"{DateTimeOffset.Parse(\"2030-01-01\")}\"; }")]
    public void A_missing_member_that_could_differ_between_replicas_is_refused(string rest)
    {
        JsonCall call = CallOf($"class R {{ public required int A {{ get; set; }} public string B {{ get; set; }} {rest}");
        Assert.EndsWith("lacks 'b', text.", call.Refusal("""{"value": {"a": 1}}"""), StringComparison.Ordinal);
    }

    private static JsonCall CallOf(string type) => Load($$"""
        {{(type.StartsWith('[') ? type : "public " + type)}}{{(type.EndsWith('}') ? "" : ";")}}
        [ReplicatedStateMachine("m")]
        public sealed partial class M
        {
            [State(1)] private int _a;
            [Command(Id = 1)] public void Put(R value) => _a = value.GetHashCode();
        }
        """);

    internal static JsonCall Load(string source)
    {
        Type machine = GeneratorRun.Of(
            "using System; using System.Collections.Generic; using MessagePack; using ReplicatedState;\n" + source)
            .Load()
            .GetType("M", throwOnError: true)!;
        return ((ILocalChannel)Activator.CreateInstance(typeof(LocalChannel<>).MakeGenericType(machine))!).Definition.Json.Command("Put");
    }
}
