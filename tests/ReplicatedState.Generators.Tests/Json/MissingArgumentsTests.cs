using MessagePack;
using ReplicatedState.Generators.Tests.Driver;
using ReplicatedState.Generators.Tests.Machines;
using ReplicatedState.Json;
using static ReplicatedState.Generators.Tests.Json.MissingMembersTests;

namespace ReplicatedState.Generators.Tests.Json;

/// <summary>Values of arguments that are missing in JSON.</summary>
public sealed class MissingArgumentsTests
{
    private static readonly JsonCalls Everything = StateMachineDefinition.Of<Everything>().Json;

    [Fact]
    public async Task Arguments_with_defaults_are_sent_as_the_typed_client_sends_them()
    {
        var channel = new LocalChannel<Everything>();
        await new EverythingClient(channel).DefaultsAsync();
        Assert.Equal(channel.LastRequest, Everything.Query("Defaults").Encode("{}"));

        await new EverythingClient(channel).DefaultsAsync(point: new Point(1, 2), nan: 0.5f);
        Assert.Equal(channel.LastRequest, Everything.Query("Defaults").Encode("""{"nan": 0.5, "POINT": {"X": 1, "y": 2}}"""));
    }

    [Fact]
    public void A_missing_params_argument_is_empty() => Assert.Equal(
        Wire.Call("Add", 1, static (ref MessagePackWriter writer) => writer.WriteArrayHeader(0)),
        StateMachineDefinition.Of<Notes>().Json.Command("Add").Encode("{}"));

    [Fact]
    public void A_call_without_arguments_needs_no_payload()
    {
        JsonCall count = StateMachineDefinition.Of<Rows>().Json.Query("count");

        Assert.Equal(Wire.Call("Count"), count.Encode("{}"));
        Assert.Equal(Wire.Call("Count"), count.Encode("null"));
        Assert.Equal(
            "The payload doesn't fit the query 'Count': $ must be an object of parameters by their names, and is an array of 0 elements.",
            count.Refusal("[]"));
    }

    [Fact]
    public void An_argument_of_a_later_version_is_sent_only_if_it_or_a_later_one_is_given()
    {
        JsonCall call = Load("""
            [ReplicatedStateMachine("m", Version = 3)]
            public sealed partial class M
            {
                [State(1)] private int _a;
                [Command(Id = 1)] public void Put(int value, [Since(2)] int more = 5, [Since(3)] string? most = "x") => _a = value;
            }
            """);

        Assert.Equal("920101", Convert.ToHexString(call.Encode("""{"value": 1}""")));
        Assert.Equal("93010107", Convert.ToHexString(call.Encode("""{"value": 1, "more": 7}""")));
        Assert.Equal("94010105C0", Convert.ToHexString(call.Encode("""{"value": 1, "most": null}""")));
    }

    [Theory]
    [InlineData("""{"value": 1, "limit": 5}""", "940101C005")]
    [InlineData("""{"value": 1, "branch": "b", "limit": 0}""", "930101A162")]
    [InlineData("""{"value": 1, "branch": null, "limit": 0}""", "920101")]
    [InlineData("""{"value": 1, "limit": 0}""", "920101")]
    public void Arguments_of_later_versions_that_have_their_defaults_are_encoded_as_by_the_typed_client(string json, string expected) =>
        Assert.Equal(expected, Convert.ToHexString(Load("""
            [ReplicatedStateMachine("m", Version = 3)]
            public sealed partial class M
            {
                [State(1)] private int _a;
                [Command(Id = 1)] public void Put(int value, [Since(2)] string? branch = null, [Since(3)] int limit = 0) => _a = value;
            }
            """).Encode(json)));

    [Fact]
    public void A_missing_params_argument_is_empty_although_it_could_be_null() => Assert.Equal("920190", Convert.ToHexString(Load("""
        [ReplicatedStateMachine("m")]
        public sealed partial class M
        {
            [State(1)] private int _a;
            [Command(Id = 1)] public void Put(params string[]? tags) => _a++;
        }
        """).Encode("{}")));
}
