using System.Buffers;
using System.Text.Json;
using MessagePack;
using MessagePack.Formatters;
using ReplicatedState.Generators.Tests.Machines;

namespace ReplicatedState.Generators.Tests;

/// <summary>The bytes that a formatter of the application reads.</summary>
public sealed class CustomFormatterTests
{
    [Fact]
    public async Task A_value_that_keeps_its_bytes_stays_unchanged_when_the_memory_of_command_and_snapshot_is_reused()
    {
        var sender = new LocalChannel<Archive>();
        using var json = JsonDocument.Parse("""{"a":1}""");
        await new ArchiveClient(sender).StoreAsync(new NamedJson("x", json), 7);
        byte[] command = sender.LastRequest;
        byte[] snapshot = sender.Snapshot();
        var replica = new LocalChannel<Archive>();
        replica.Apply(command);
        Archive restored = LocalChannel<Archive>.Restore(snapshot);

        Array.Fill(command, (byte)'?');
        Array.Fill(snapshot, (byte)'?');

        Assert.Equal("""x {"a":1} 7""", replica.Machine.Text());
        Assert.Equal("""x {"a":1} 7""", restored.Text());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_batch_that_replicas_would_split_within_a_command_is_refused_before_it_is_logged(int position)
    {
        using var json = JsonDocument.Parse("{}");
        MachineCommand store = ArchiveCommands.Store(new NamedJson("x", json), 7);
        MachineCommand[] commands = [ArchiveCommands.Clear(), ArchiveCommands.Clear()];
        commands[position] = store;
        StateMachineDefinition definition = StateMachineDefinition.Of<Archive>();

        InvalidCommandException refusal = Assert.Throws<InvalidCommandException>(() => definition.ValidateCommand(BatchOf(commands)));

        Assert.Equal(
            $"Command {position + 1} of the 2 of the batch: a formatter of its arguments doesn't read exactly one MessagePack value. "
            + "Send the command alone.",
            refusal.Message);
        Assert.Equal(1, definition.ValidateCommand(new(store.Bytes)));
    }

    private static ReadOnlySequence<byte> BatchOf(MachineCommand[] commands) =>
        new([(byte)(MessagePackCode.MinFixArray + 1 + commands.Length), 0, .. commands.SelectMany(static one => one.Bytes.ToArray())]);
}

[MessagePackFormatter(typeof(NamedJsonFormatter))]
public sealed record NamedJson(string Name, JsonDocument Json);

/// <summary>Writes two values without an array, so skipping one value wouldn't find its end.</summary>
public sealed class NamedJsonFormatter : IMessagePackFormatter<NamedJson?>
{
    public void Serialize(ref MessagePackWriter writer, NamedJson? value, MessagePackSerializerOptions options)
    {
        writer.Write(value!.Name);
        writer.Write(value.Json.RootElement.GetRawText());
    }

    public NamedJson? Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        new(reader.ReadString()!, JsonDocument.Parse(reader.ReadStringSequence() ?? ReadOnlySequence<byte>.Empty));
}

[ReplicatedStateMachine("archive")]
public sealed partial class Archive
{
    [State]
    private NamedJson? _record;

    [State]
    private int _number;

    [Command]
    public void Store(NamedJson record, int number) => (_record, _number) = (record, number);

    [Command]
    public void Clear() => _record = null;

    [Query]
    public string Text() => $"{_record?.Name} {_record?.Json.RootElement.GetRawText()} {_number}";
}
