using System.Buffers;
using MessagePack;
using ReplicatedState.Serialization;

namespace ReplicatedState.Generators.Tests;

/// <summary>The check before a command enters the log.</summary>
public sealed class CommandCopyTests
{
    private delegate object? Decoder(ref MessagePackReader reader);

    [Fact]
    public void Checking_a_command_copies_neither_its_text_nor_its_bytes()
    {
        var bytes = new ArrayBufferWriter<byte>();
        var writer = new MessagePackWriter(bytes);
        BlobSizesWire.PutCommand.Write(ref writer, new string('a', 10_000), new byte[10_000]);
        writer.Flush();
        var command = new ReadOnlySequence<byte>(bytes.WrittenMemory);
        var definition = StateMachineDefinition.Of<BlobSizes>();
        definition.ValidateCommand(command);

        long before = GC.GetAllocatedBytesForCurrentThread();
        definition.ValidateCommand(command);

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    [Fact]
    public void The_check_accepts_exactly_what_can_be_read()
    {
        byte[][] rests = [[], [0], [2, 0xC3], [2, 0xC3, 0x28], [2, 0, 0xD8], [0, 1, 0xFF], [0, 0, 0, 1, 0x80], [0xFF, 0xFF, 0xFF, 0xFF, 1]];
        foreach (byte[] value in Enumerable.Range(0, 256).SelectMany(code => rests.Select(rest => (byte[])[(byte)code, .. rest])))
        {
            Assert.Equal(Outcome(ScalarFormat.ReadString, value), Outcome(ScalarFormat.CheckString, value));
            Assert.Equal(Outcome(ScalarFormat.ReadBytes, value), Outcome(ScalarFormat.CheckBytes, value));
        }
    }

    private static (bool IsNull, long Consumed)? Outcome(Decoder decode, byte[] value)
    {
        var reader = new MessagePackReader(value);
        try
        {
            return (decode(ref reader) is null, reader.Consumed);
        }
        catch (Exception error) when (CallFormat.IsDecodingError(error))
        {
            return null;
        }
    }
}

[ReplicatedStateMachine("blob-sizes")]
public sealed partial class BlobSizes
{
    [State]
    private long _bytes;

    [Command]
    public long Put(string onlyChecks, byte[]? value) => _bytes += onlyChecks.Length + (value?.Length ?? 0);
}
