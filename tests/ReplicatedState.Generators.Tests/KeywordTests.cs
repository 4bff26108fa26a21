using ReplicatedState.Generators.Tests.Restoring;

namespace ReplicatedState.Generators.Tests;

/// <summary>Names that C# has to write with an @.</summary>
public sealed class KeywordTests
{
    [Fact]
    public void A_parameter_can_have_the_name_of_the_calls_id()
    {
        const string Source = """
            [ReplicatedStateMachine("doors")]
            public sealed partial class Doors
            {
                [Command] public uint Open(uint Id) => Id;
                [Query] public string Name(string Id) => Id;
            }

            public static class Trial
            {
                public static string Run()
                {
                    var doors = new InMemoryDoorsClient();
                    return $"{doors.OpenAsync(7).AsTask().Result} {doors.NameAsync("a").AsTask().Result}";
                }
            }
            """;
        Assert.Equal("7 a", Trial.Run(Source));
    }

    [Fact]
    public void Commands_arguments_and_state_can_have_the_names_of_keywords()
    {
        const string Source = """
            [ReplicatedStateMachine("doors")]
            public sealed partial class Doors
            {
                [State] private bool @base;
                [Command] public bool @lock(bool @new) => @base = @new;
                [Query] public bool @is() => @base;
            }

            public static class Trial
            {
                public static string Run()
                {
                    var doors = new InMemoryDoorsClient();
                    doors.lockAsync(true).AsTask().Wait();
                    return $"{Restart.Of(doors.Machine).@is()} {DoorsCommands.@lock(true).GetType().Name.StartsWith("MachineCommand")}";
                }
            }
            """;
        Assert.Equal("True True", Trial.Run(Source));
    }
}
