using MessagePack;
using ReplicatedState.Serialization;

namespace ReplicatedState.Batches;

/// <summary>
/// The format of a batch on the wire and in the log: <c>[0, [id, argument…]…]</c>. It is a call with the id 0, which no command has, and
/// its arguments are calls. The reply is an array with one outcome for each command.
/// </summary>
internal static class BatchFormat
{
    /// <summary>The id of a batch, in place of a command's id.</summary>
    public const uint Id = 0;

    /// <summary>The maximum number of commands in a batch. It is limited because other calls wait while a batch is executed.</summary>
    public const int CountMax = 1024;

    /// <summary>The maximum size of all results in a reply, in bytes. The messages of rejections don't count.</summary>
    public const int ResultBytesMax = 1024 * 1024;

    /// <summary>Writes a batch.</summary>
    public static void Write(ref MessagePackWriter writer, scoped ReadOnlySpan<MachineCommand> commands)
    {
        CallFormat.WriteHeader(ref writer, Id, commands.Length);
        foreach (ref readonly MachineCommand command in commands)
            writer.WriteRaw(command.Bytes.Span);
    }

    /// <summary>Whether a call is a batch. Doesn't advance the reader. Returns false for bytes that aren't a call.</summary>
    public static bool IsBatch(in MessagePackReader call)
    {
        MessagePackReader peek = call.CreatePeekReader();
        return CallFormat.ReadHeader(ref peek, out _) == Id;
    }

    /// <summary>Reads the header of a batch and leaves the reader at the first command.</summary>
    /// <exception cref="InvalidCommandException">The batch has no commands or too many.</exception>
    public static int ReadHeader(ref MessagePackReader reader)
    {
        CallFormat.ReadHeader(ref reader, out int count);
        return count is > 0 and <= CountMax
            ? count
            : throw new InvalidCommandException($"A batch has 1 to {CountMax} commands, and this one has {count}.");
    }

    /// <summary>Checks that a command of a batch is not itself a batch.</summary>
    /// <exception cref="InvalidCommandException">The next command is a batch.</exception>
    public static void CheckCommand(in MessagePackReader command)
    {
        if (IsBatch(command))
            throw new InvalidCommandException("it is a batch, and a batch holds commands");
    }

    /// <summary>
    /// Checks that a command's decoder stopped where <see cref="BatchReader"/> will cut the batch. Otherwise every replica would get a part
    /// of the command, and halt.
    /// </summary>
    /// <exception cref="InvalidCommandException">The command isn't exactly one value.</exception>
    public static void CheckEnd(MessagePackReader command, long end)
    {
        try
        {
            ValueFormat.Skip(ref command);
            if (command.Consumed == end)
                return;
        }
        catch (Exception error) when (CallFormat.IsDecodingError(error))
        {
            // The decoder accepted these bytes, so a formatter read fewer values than the headers claim.
        }

        throw new InvalidCommandException(
            "a formatter of its arguments doesn't read exactly one MessagePack value. Send the command alone.");
    }

    /// <summary>Decodes a reply that <see cref="BatchReplyWriter"/> wrote.</summary>
    public static BatchOutcome[] ReadReply(ReadOnlyMemory<byte> body)
    {
        var reader = new MessagePackReader(body);
        int count = reader.ReadArrayHeader();
        if (count > CountMax)
            throw new MessagePackSerializationException($"{count} outcomes are more than a batch has commands");
        var outcomes = new BatchOutcome[count];
        for (int i = 0; i < count; i++)
            outcomes[i] = ReadOutcome(ref reader, body);
        return reader.End ? outcomes : throw new MessagePackSerializationException("bytes follow the outcomes");
    }

    private static BatchOutcome ReadOutcome(ref MessagePackReader reader, ReadOnlyMemory<byte> body)
    {
        int parts = reader.ReadArrayHeader();
        var status = (ReplyStatus)reader.ReadByte();
        switch (status, parts)
        {
            case (ReplyStatus.Ok, 2):
                int start = (int)reader.Consumed;
                ValueFormat.Skip(ref reader);
                return new BatchOutcome(status, body[start..(int)reader.Consumed], null, null);
            case (ReplyStatus.Rejected, 3):
                return new BatchOutcome(status, default, reader.ReadString() ?? "", reader.ReadString() ?? "");
            case (ReplyStatus.Failed, 2):
                return new BatchOutcome(status, default, reader.ReadString() ?? "", null);
            case (ReplyStatus.ReplyUnavailable, 1):
                return new BatchOutcome(status, default, null, null);
            default:
                throw new MessagePackSerializationException($"{status} with {parts} parts is no outcome of a command");
        }
    }
}
