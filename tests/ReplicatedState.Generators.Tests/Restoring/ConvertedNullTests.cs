namespace ReplicatedState.Generators.Tests.Restoring;

/// <summary>Below behaviour level 6, a null of <c>T?</c> becomes a value if <c>T</c> converts from null. Old logs rely on it.</summary>
public sealed class ConvertedNullTests
{
    private const string Text = "public readonly record struct T(string? Text)";
    private const string FromArray = "public static implicit operator T(Array array) => default;";

    [Theory]
    [InlineData("global using T = System.ReadOnlyMemory<byte>;", "value")]
    [InlineData("global using T = System.Memory<byte>;", "value")]
    [InlineData(Text + "{ public static implicit operator T(string text) => new(text); }", "value")]
    [InlineData(Text + "{ public static implicit operator T(int? number) => default; }", "value")]
    [InlineData(Text + "{ public static implicit operator T(string text) => default; " + FromArray + " }", "null")]
    [InlineData(Text + "{ public static implicit operator T(byte[] bytes) => default; " + FromArray + " }", "value")]
    [InlineData(Text + "{ public static implicit operator T(int number) => default; }", "null")]
    [InlineData(Text + "{ public static implicit operator string?(T value) => value.Text; }", "null")]
    [InlineData(Text + "{ public static explicit operator T(string text) => new(text); }", "null")]
    public void Arguments_and_migrated_state_depend_on_the_level_and_snapshots_do_not(string type, string belowSix)
    {
        const string Machine = """
            public sealed record Note(T? Value);

            [ReplicatedStateMachine("notes")]
            public sealed partial class Notes
            {
                [State] private readonly List<T?> _values = [];

                [Command]
                public void Put(T? value, Note note, T?[] more) => _values.AddRange([value, note.Value, more[0]]);

                [Query]
                public string All() => string.Join("+", _values.Select(value => value.HasValue ? "value" : "null").Distinct());
            }

            public static class Trial
            {
                public static string Run() =>
                    $"{Put(1).All()} {Put(5).All()} {Put(6).All()}; "
                    + $"{Migrated(ReplicatedState.Serialization.DecodeOrigin.FirstLevelSnapshot)} "
                    + $"{Migrated(ReplicatedState.Serialization.DecodeOrigin.SnapshotBeforeSixthLevel)} {Restart.Of(Put(6)).All()}";

                private static Notes Put(int level)
                {
                    var call = new System.Buffers.ArrayBufferWriter<byte>();
                    var writer = new MessagePack.MessagePackWriter(call);
                    NotesWire.PutCommand.Write(ref writer, default(T?), new Note(default(T?)), [default(T?)]);
                    writer.Flush();
                    var reader = new MessagePack.MessagePackReader(call.WrittenMemory);
                    var reply = new MessagePack.MessagePackWriter(new System.Buffers.ArrayBufferWriter<byte>());
                    var context = new CommandContext();
                    typeof(CommandContext).GetProperty("BehaviorLevel")!.SetValue(context, level);
                    var notes = new Notes();
                    ((IStateMachine)notes).Apply(ref reader, context, ref reply);
                    return notes;
                }

                private static string Migrated(ReplicatedState.Serialization.DecodeOrigin origin)
                {
                    var bytes = new System.Buffers.ArrayBufferWriter<byte>();
                    var writer = new MessagePack.MessagePackWriter(bytes);
                    ((IStateMachine)Put(6)).WriteSnapshot(ref writer, 1);
                    writer.Flush();
                    var copy = new Notes();
                    var reader = new MessagePack.MessagePackReader(bytes.WrittenMemory);
                    ((IStateMachine)copy).ReadSnapshot(ref reader, 1, origin);
                    return copy.All();
                }
            }
            """;

        Assert.Equal($"{belowSix} {belowSix} null; {belowSix} {belowSix} null", Trial.Run(type + Machine));
    }
}
