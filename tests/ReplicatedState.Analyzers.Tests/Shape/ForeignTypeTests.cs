using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Emit;
using ReplicatedState.Analyzers.Shape;

namespace ReplicatedState.Analyzers.Tests.Shape;

/// <summary>Types of another project can have private members that are not encoded.</summary>
public sealed class ForeignTypeTests
{
    private const string Machine = """
        using Contracts;
        [ReplicatedStateMachine("m")]
        public sealed partial class M { [State] private readonly List<Thing> _things = []; [Command] public void Put(Thing thing) => _things.Add(thing); }
        """;

    [Theory]
    [InlineData(
        "private readonly List<string> _items = []; public string Owner { get; set; } = \"\";",
        "Thing loses '_items' at every call and restart, because it isn't public in Contracts; make it public")]
    [InlineData(
        "public decimal Price { get; set; } internal decimal Margin { get; set; }",
        "Thing loses 'Margin' at every call and restart, because it isn't public in Contracts; make it public")]
    [InlineData(
        "public int Net; public int Tax { get; set; } public int Discount;",
        "Thing is encoded in the order Net, Discount, Tax, because Contracts declares it; "
        + "data from when the machine's project declared it has the order Net, Tax, Discount")]
    public async Task Members_that_are_lost_or_reordered_are_reported(string members, string message) =>
        Assert.StartsWith(
            message,
            Assert.Single((await AnalyzeAsync(members)).Select(static diagnostic => diagnostic.GetMessage(null)).Distinct()),
            StringComparison.Ordinal);

    [Theory]
    [InlineData("public int Count { get; set; } public string? Name { get; init; }")]
    [InlineData("public Thing(int count) => Count = count; public int Count { get; }")]
    [InlineData(
        "public int Count { get; set; } [System.Runtime.Serialization.IgnoreDataMember] private string? _text; "
        + "public string Text => _text ??= $\"{Count}\";")]
    [InlineData(
        "public decimal Fraction { get; set; } public int Percent { get => (int)(Fraction * 100); set => Fraction = value / 100m; }")]
    [InlineData(
        "private int _level; public int Level { get => _level; set => _level = Math.Min(value, 10); } "
        + "public string Name { get; set; } = \"\";")]
    [InlineData("private int _cents; public decimal Amount { get => _cents / 100m; set => _cents = (int)(value * 100); }")]
    public async Task Types_that_round_trip_are_not_reported(string members) => Assert.Empty(await AnalyzeAsync(members));

    [Fact]
    public async Task A_reference_assembly_without_private_members_is_reported() =>
        Assert.StartsWith(
            "Thing comes from a reference assembly of Contracts",
            Assert.Single((await AnalyzeAsync("public int Count { get; set; }", isReference: true))
                .Select(static diagnostic => diagnostic.GetMessage(null))
                .Distinct()),
            StringComparison.Ordinal);

    [Fact]
    public async Task A_private_member_that_a_type_inherits_from_another_project_is_reported()
    {
        string derived = Machine.Replace("Thing", "Order") + "public sealed class Order : Thing { public int N; }";

        Assert.Empty(await AnalyzeAsync("public long Version { get; set; }", source: derived));
        Assert.StartsWith(
            "Order loses '_version'",
            (await AnalyzeAsync("private long _version; public long Touch() => ++_version;", source: derived))[0].GetMessage(null),
            StringComparison.Ordinal);
    }

    private static async Task<IReadOnlyList<Diagnostic>> AnalyzeAsync(string members, bool isReference = false, string source = Machine)
    {
        using var image = new MemoryStream();
        EmitResult emitted = Diagnosis.Compile($"namespace Contracts; public class Thing {{ {members} }}").WithAssemblyName("Contracts")
            .Emit(image, options: new EmitOptions(metadataOnly: isReference, includePrivateMembers: !isReference));
        Assert.True(emitted.Success, string.Join('\n', emitted.Diagnostics));
        Compilation machine = Diagnosis.Compile(source).AddReferences(MetadataReference.CreateFromImage(image.ToArray()));
        return await Diagnosis.AnalyzeAsync(machine, [], new MachineShapeAnalyzer());
    }
}
