using ReplicatedState.Generators.Tests.Restoring;

namespace ReplicatedState.Generators.Tests;

/// <summary>Types that are declared with <c>union</c>. The type matrix has their encodings.</summary>
public sealed class DeclaredUnionTests
{
    private const string Pets = "public union Pet(Cat, string); public record Cat(int Lives); public sealed record Lion() : Cat(1);";

    [Theory]
    [InlineData("Pet", "default", "")]
    [InlineData("Pet", "new Cat(9)", "Cat { Lives = 9 }")]
    [InlineData("Pet?", "null", "none")]
    [InlineData("Pet?", "default(Pet)", "")]
    [InlineData("Pet?", "new Pet(\"Rex\")", "Rex")]
    public void The_state_keeps_a_union_of_this_project_or_another(string type, string value, string restored)
    {
        Assert.Equal(restored, Trial.Run(Machine(type, value) + Pets));
        Assert.Equal(restored, Trial.Run(Machine(type, value), Pets));
    }

    [Fact]
    public void A_class_that_derives_from_a_case_is_not_written_as_that_case() =>
        Assert.StartsWith("NotSupportedException: A Lion stands", Trial.Run(Machine("Pet", "new Lion()") + Pets), StringComparison.Ordinal);

    [Theory]
    [InlineData("920190", "accepted")]
    [InlineData("92019201C0", "nil stands where a String is required")]
    [InlineData("92019202C0", "Pet has no case with the number 2")]
    public void A_caller_may_send_the_default_union_but_no_invalid_case(string call, string outcome) => Assert.EndsWith(
        outcome,
        Trial.Run($$"""
            {{Pets}}
            [ReplicatedStateMachine("m")] public sealed partial class M { [Command(Id = 1)] public void Adopt(Pet pet) { } }
            public static class Trial
            {
                public static string Run()
                {
                    StateMachineDefinition.Of<M>().ValidateCommand(new(Convert.FromHexString("{{call}}")));
                    return "accepted";
                }
            }
            """),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("{}", "920190 null")]
    [InlineData("""{"pets": {"$type": "List<int>", "$value": [1]}}""", """920192009101 {"$type":"List\u003Cint\u003E","$value":[1]}""")]
    [InlineData("""{"pets": {"$value": [1]}}""", "has no \"$type\", and must be an object, Pets, with \"$type\", one of \"List<int>\".")]
    public void JSON_may_omit_an_optional_union_and_shows_the_default_one_as_null(string json, string outcome) => Assert.EndsWith(
        outcome,
        Trial.Run($$""""
            public union Pets(List<int>);
            [ReplicatedStateMachine("m")] public sealed partial class M { [Command(Id = 1)] public Pets Do(Pets pets = default) => pets; }
            public static class Trial
            {
                public static string Run()
                {
                    var call = StateMachineDefinition.Of<M>().Json.Command("Do");
                    var bytes = new System.Buffers.ArrayBufferWriter<byte>();
                    call.Write(System.Text.Json.JsonElement.Parse("""{{json}}"""), bytes);
                    var text = new System.IO.MemoryStream();
                    using (var writer = new System.Text.Json.Utf8JsonWriter(text))
                        call.WriteResult(new(bytes.WrittenMemory[2..]), writer); // the argument, which the command returns
                    return $"{Convert.ToHexString(bytes.WrittenSpan)} {System.Text.Encoding.UTF8.GetString(text.ToArray())}";
                }
            }
            """"),
        StringComparison.Ordinal);

    [Fact]
    public void A_union_compiles_in_every_place_of_a_machine() => Assert.Equal("Move", Trial.Run(Pets + """
        public sealed record Home(Pet First, Pet? Second = null) { public Pet Third { get; init; } public Pet? Fourth { get; set; } }

        [ReplicatedStateMachine("m", Version = 2), Emits<Pet>]
        public sealed partial class M
        {
            [State] private Dictionary<Pet, Home> _homes = [];
            [State(Since = 2)] private Pet? _last;
            [Command] public Pet? Move(Pet pet, Home home, CommandContext context, Pet? other = null, [Since(2)] Pet? late = null)
            {
                (_homes[pet], _last) = (home, late);
                context.Emit(pet);
                return other;
            }

            [Command] public void Adopt(params Pet[] pets) { }
            [Query] public Pet Last(Pet otherwise = default) => _last ?? otherwise;
        }

        public static class Trial { public static string Run() => StateMachineDefinition.Of<M>().Json.Command("move").Name; }
        """));

    private static string Machine(string type, string value) => $$"""
        [ReplicatedStateMachine("m")]
        public sealed partial class M
        {
            [State] public {{type}} Held { get; private set; } = new Pet("first");
            [Command] public void Set() => Held = {{value}};
        }

        public static class Trial
        {
            public static string Run()
            {
                var machine = new M();
                machine.Set();
                Pet? held = Restart.Of(machine).Held;
                return held.HasValue ? $"{held.GetValueOrDefault().Value}" : "none";
            }
        }
        """;
}
