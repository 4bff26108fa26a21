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

    [Query]
    public string Text() => $"{_record?.Name} {_record?.Json.RootElement.GetRawText()} {_number}";
}
