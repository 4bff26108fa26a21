using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using ReplicatedState.Analyzers.Compatibility;
using static ReplicatedState.Analyzers.Tests.Compatibility.CompatibilityAnalyzerTests;

namespace ReplicatedState.Analyzers.Tests.Compatibility;

/// <summary>What the contract knows of a type besides its members, and types that come from elsewhere.</summary>
public sealed class ContractTypeTests
{
    private const string Machine =
        """
        [ReplicatedStateMachine("m")] public sealed partial class M { [Command(Id = 1)] public void Do(T value) { } }
        """;

    private const string Plain = "public sealed record T(long Cents);";
    private const string Named = "[MessagePackObject(true)] " + Plain;
    private const string ByA = "[MessagePackFormatter(typeof(A<T>))] " + Plain;
    private const string ByB = "[MessagePackFormatter(typeof(B))] " + Plain;
    private const string MemberByA = "public sealed record T([property: MessagePackFormatter(typeof(A<long>))] long Cents);";

    private const string Formatters =
        """
        public class A<TValue> : MessagePack.Formatters.IMessagePackFormatter<TValue>
        {
            public void Serialize(ref MessagePackWriter writer, TValue value, MessagePackSerializerOptions options) => writer.WriteNil();
            public TValue Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) => default!;
        }
        public sealed class B : A<T>;
        """;

    [Theory]
    [InlineData(Named, "m: object T { long Cents } by names")]
    [InlineData(ByA, "m: object T { } by A<T>")]
    [InlineData(MemberByA, "m: object T { long Cents by A<long> }")]
    [InlineData("public sealed record T(U U); [MessagePackFormatter(typeof(A<U>))] public sealed record U;", "m: object T { U U }")]
    [InlineData(
        "public sealed record T(Job<int>.Phase P); public class Job<A> { public enum Phase { X } }", "m: enum Job<int>.Phase { X = 0 }")]
    public async Task The_line_of_a_type_names_its_form(string type, string line)
    {
        string contract = await WrittenAsync(Source(type));

        Assert.Contains(line, contract.Split('\n'));
        Assert.Empty(await FindAsync(Source(type), contract, null));
    }

    [Theory]
    [InlineData(Plain, Named, "RSM3016", "'m: object T { long Cents }' became 'm: object T { long Cents } by names'")]
    [InlineData(Named, Plain, "RSM3016", "became 'm: object T { long Cents }'")]
    [InlineData(Plain, MemberByA, "RSM3016", "became 'm: object T { long Cents by A<long> }'")]
    [InlineData(MemberByA, Plain, "RSM3016", "became 'm: object T { long Cents }'")]
    [InlineData(ByA, ByB, "RSM3016", "became 'm: object T { } by B'")]
    [InlineData(Plain, ByB, "RSM3016", "became 'm: object T { } by B'")]
    [InlineData(ByB, Named, "RSM3016", "'m: object T { } by B' became")]
    [InlineData("public record T(int B, int A);", "[MessagePackObject(true)] public record T(int B, int A);", "RSM3010", "a map of names")]
    [InlineData("public enum T { X }", "[MessagePackFormatter(typeof(B))] public enum T { X }", "RSM3010", "it was released as the enum")]
    public async Task Another_form_of_a_released_type_is_reported(string before, string after, string id, string words)
    {
        Diagnostic only = Assert.Single(await FindAsync(Source(after), await WrittenAsync(Source(before)), null));

        Assert.Equal(id, only.Id);
        Assert.Contains(words, only.GetMessage(null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Command", "(\"m\")", "RSM3001 RSM3012")]
    [InlineData("Command", "(\"m\", Version = 2)", "RSM3001 RSM3001 RSM3001")]
    [InlineData("Query", "(\"m\")", "RSM3001 RSM3001")]
    public async Task A_new_case_of_a_stored_union_needs_a_new_version(string kind, string arguments, string ids)
    {
        string released = "[Union(0, typeof(X))] public abstract record T; public sealed record X(int A) : T; "
            + $"[ReplicatedStateMachine(\"m\")] public sealed partial class M {{ [{kind}] public int Do(T value) => 0; "
            + "[Command] public void Other() { } }";
        string grown = "public sealed record Y(int A) : T; [Union(1, typeof(Y))]"
            + released.Replace("(\"m\")", arguments, StringComparison.Ordinal);

        Diagnostic[] found = await FindAsync(grown, await WrittenAsync(released), null);

        Assert.Equal(ids, string.Join(' ', found.Select(static diagnostic => diagnostic.Id).Order(StringComparer.Ordinal)));
    }

    [Theory]
    [InlineData("int, Dictionary<int, string>, (int A, int B)", "")]
    [InlineData("int, Dictionary<int, string>, (int A, int B), string", "RSM3012")]
    [InlineData("Dictionary<int, string>, int, (int A, int B)", "RSM3010")]
    [InlineData("int, Dictionary<int, string>", "RSM3010")]
    public async Task The_cases_of_a_declared_union_keep_their_places(string cases, string ids)
    {
        string contract = await WrittenAsync("public union T(int, Dictionary<int, string>, (int A, int B));" + Machine);

        Diagnostic[] found = await FindAsync($"public union T({cases});" + Machine, contract, null);

        Assert.Equal(ids, string.Join(' ', found.Select(static diagnostic => diagnostic.Id).Order(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task A_type_in_a_generated_file_is_checked()
    {
        string contract = await WrittenAsync("public enum T { Open, Closed }" + Machine);
        Compilation compilation = Diagnosis.Compile(Machine)
            .AddSyntaxTrees(CSharpSyntaxTree.ParseText("public enum T { Draft, Open, Closed }", Diagnosis.ParseOptions, "T.g.cs"));

        Assert.Equal("RSM3008", Assert.Single(await AnalyzeAsync(compilation, contract)).Id);
    }

    [Fact]
    public async Task A_type_of_a_project_that_is_open_in_the_editor_is_reported_at_the_machine()
    {
        string contract = await WrittenAsync("public enum T { Open, Closed }" + Machine);
        Compilation other = Diagnosis.Compile("public enum T { Draft, Open, Closed }").WithAssemblyName("Other");
        Compilation own = Diagnosis.Compile(Machine).AddReferences(other.ToMetadataReference());

        Assert.Equal("RSM3008", Assert.Single(await AnalyzeAsync(own, contract)).Id);
    }

    [Fact]
    public async Task A_negative_number_is_written_alike_in_every_culture()
    {
        var swedish = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        swedish.NumberFormat.NegativeSign = "\u2212";
        CultureInfo.CurrentCulture = swedish;

        Assert.Contains("m: enum T { Unknown = -1 }", (await WrittenAsync("public enum T { Unknown = -1 }" + Machine)).Split('\n'));
    }

    [Theory]
    [InlineData("\u2212")]
    [InlineData("\u200E-")]
    public async Task A_released_line_with_the_minus_sign_of_a_culture_only_needs_its_new_line(string minus)
    {
        const string Signed = "public enum T { Unknown = -1 }" + Machine;
        string released = (await WrittenAsync(Signed)).Replace("-1", minus + "1", StringComparison.Ordinal);

        Assert.Equal("RSM3001", Assert.Single(await FindAsync(Signed, released, null)).Id);
    }

    [Theory]
    [InlineData("  ")]
    [InlineData("\t")]
    [InlineData("\uFEFF")]
    public async Task A_line_counts_whatever_invisible_text_precedes_it(string lead)
    {
        string contract = $"\n# released\n{await WrittenAsync(Source(Plain))}";

        Assert.Empty(await FindAsync(Source(Plain), contract.Replace("\n", "\n" + lead, StringComparison.Ordinal), null));
    }

    private static string Source(string type) => type + Formatters + Machine;

    private static async Task<IEnumerable<Diagnostic>> AnalyzeAsync(Compilation compilation, string shipped) =>
        await Diagnosis.AnalyzeAsync(compilation, [new InMemoryText("ReplicatedState.Shipped.txt", shipped)], new CompatibilityAnalyzer());
}
