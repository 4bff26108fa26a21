using ReplicatedState.Serialization;

namespace ReplicatedState.Generators.Tests.Restoring;

/// <summary>Large snapshots aren't all read back, so the writer itself notes a value that a restore would change.</summary>
public sealed class InexactValueTests
{
    [Theory]
    [InlineData("Uri", "new(\"https://example.org/\\ud83d\")", "Uri")]
    [InlineData("Dictionary<int, Uri>", "new() { [1] = new(\"\\ude00\", UriKind.Relative) }", "Uri")]
    [InlineData("ImmutableArray<int>?", "default(ImmutableArray<int>)", "default array")]
    [InlineData("List<ImmutableArray<int>?>", "[null, default(ImmutableArray<int>)]", "default array")]
    public void A_value_that_a_restore_changes_is_noted(string type, string value, string described)
    {
        Assert.Equal("InvalidOperationException: the hashes of the state differ", Restore(type, value));
        Assert.Contains(described, InexactValues.Take(), StringComparison.Ordinal);
        Assert.Null(InexactValues.Take());
    }

    [Theory]
    [InlineData("Uri", "new(\"https://example.org/\\ud83d\\ude00\")")]
    [InlineData("string", "\"\\ud83d\"")]
    [InlineData("ImmutableArray<int>", "default")]
    [InlineData("List<ImmutableArray<int>?>", "[null, ImmutableArray<int>.Empty]")]
    public void A_value_that_comes_back_is_not_noted(string type, string value)
    {
        Assert.Equal("restored", Restore(type, value));
        Assert.Null(InexactValues.Take());
    }

    private static string Restore(string type, string value)
    {
        InexactValues.Take();
        return Trial.Run($$"""
            using System.Collections.Immutable;
            [ReplicatedStateMachine("m")]
            public sealed partial class M
            {
                [State] private {{type}} _value = {{value}};
                [Command] public void Clear() => _value = default!;
            }

            public static class Trial
            {
                public static string Run() => Restart.Of(new M()) is null ? "" : "restored";
            }
            """);
    }
}
