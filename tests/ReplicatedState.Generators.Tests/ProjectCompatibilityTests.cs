using Microsoft.CodeAnalysis.CSharp;
using ReplicatedState.Generators.Tests.Driver;
using ReplicatedState.Generators.Tests.Machines;
using ReplicatedState.Generators.Tests.Sources;

namespace ReplicatedState.Generators.Tests;

/// <summary>Generated code compiles with typical sources and settings of users' projects.</summary>
public sealed class ProjectCompatibilityTests
{
    [Fact]
    public void A_params_argument_can_follow_an_optional_one()
    {
        GeneratorRun run = GeneratorRun.Of("""
            using ReplicatedState;

            [ReplicatedStateMachine("tags")]
            public sealed partial class Tags
            {
                [State] private int _count;
                [Command] public int Add(int weight = 1, params string[] tags) => _count += weight * tags.Length;
                [Query] public int Sum(int factor = 2, params int[] more) => _count * factor + more.Length;
            }

            public static class User
            {
                public static async System.Threading.Tasks.Task CallAsync(ITagsClient tags)
                {
                    await tags.AddAsync();
                    await tags.AddAsync(2, "a", "b");
                    await tags.AddAsync(2, ["a"], default);
                    await tags.SumAsync(more: [1]);
                    _ = TagsCommands.Add(3, "c");
                }
            }
            """);

        run.CompilesSilently();
    }

    [Theory]
    [InlineData(SourceTexts.Counter)]
    [InlineData(SourceTexts.Library)]
    [InlineData(SourceTexts.Archive)]
    public void The_output_compiles_with_C_sharp_12(string source) => GeneratorRun.Of(LanguageVersion.CSharp12, source).CompilesSilently();

    [Fact]
    public void Machines_whose_names_differ_only_in_case_get_separate_files()
    {
        GeneratorRun run = GeneratorRun.Of(
            SourceTexts.Counter, SourceTexts.Counter.Replace("namespace Demo;", "namespace demo;", StringComparison.Ordinal));

        run.CompilesSilently();
        Assert.Equal(run.Files.Count(), run.Files.Select(static file => file.Name).Distinct(StringComparer.OrdinalIgnoreCase).Count());
    }

    [Theory]
    [InlineData("namespace Shop.@event; public sealed record Item(int A);")]
    [InlineData("public sealed record Item(Result<int> A); public sealed record Result<T>(T A) { public Result<U>? Map<U>() => null; }")]
    [InlineData("public sealed record Item(Page<int> A); public sealed record Page<T>(T A) { public Page<T[]>? Chunk() => null; }")]
    [InlineData("public sealed class Item(int[]? a = null) { public int[] A { get; } = a ?? []; }")]
    [InlineData("public sealed record Item(string A = null!);")]
    [InlineData("""
        [MessagePackFormatter(typeof(ItemFormatter))] public sealed record Item(int A);
        public sealed class ItemFormatter : MessagePack.Formatters.IMessagePackFormatter<Item>
        {
            public void Serialize(ref MessagePackWriter writer, Item value, MessagePackSerializerOptions options) => writer.Write(value.A);
            public Item Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) => new(reader.ReadInt32());
        }
        """)]
    public void The_code_for_a_type_compiles_without_a_warning(string declaration) => GeneratorRun.Of($$"""
        using MessagePack;
        using ReplicatedState;
        {{declaration}}

        [ReplicatedStateMachine("items")]
        public sealed partial class Items
        {
            [State] private Item? _last;
            [Command] public Item Keep(Item item, string note = null!) => _last = item;
        }
        """).CompilesSilently();

    /// <summary>The log contains values that were written before the property existed.</summary>
    [Fact]
    public void Init_properties_can_be_added_after_the_existing_ones()
    {
        const string Before = """
            using ReplicatedState;

            public sealed record Tag(string Name);

            [ReplicatedStateMachine("notes")]
            public sealed partial class Notes
            {
                [State] private string _last = "";
                [Command] public string Label(Tag tag) => _last = $"{tag}";
            }
            """;
        const string Tag = "record Tag(string Name);";
        string after = Before.Replace(
            Tag, """record Tag(string Name) { public string? Color { get; init; } public int Size { get; init; } public string Kind { get; init; } = "plain"; }""", StringComparison.Ordinal);

        Assert.Equal(
            "Tag { Name = tea, Color = , Size = 0, Kind = plain }",
            Apply(GeneratorRun.Of(after).Load(), Wire.Call("Label", 1, static (ref MessagePack.MessagePackWriter writer) =>
            {
                writer.WriteArrayHeader(1);
                writer.Write("tea");
            })));
    }

    private static string Apply(System.Reflection.Assembly assembly, byte[] command)
    {
        StateMachineDefinition definition = (StateMachineDefinition)typeof(StateMachineDefinition)
            .GetMethod("Of")!
            .MakeGenericMethod(assembly.GetType("Notes")!)
            .Invoke(null, null)!;
        IStateMachine machine = definition.Create();
        var reader = new MessagePack.MessagePackReader(command);
        var reply = new System.Buffers.ArrayBufferWriter<byte>();
        var writer = new MessagePack.MessagePackWriter(reply);
        machine.Apply(ref reader, new CommandContext(), ref writer);
        writer.Flush();
        return new MessagePack.MessagePackReader(reply.WrittenMemory).ReadString()!;
    }
}
