using System.Buffers;
using MessagePack;
using ReplicatedState.Serialization;

namespace ReplicatedState;

/// <summary>The request of a watch to a node. The payload is a flat array of id, group, epoch, index and ordinal.</summary>
/// <param name="EventId">The id of the event's type.</param>
/// <param name="From">The position of the first event.</param>
public readonly record struct EventRequest(uint EventId, EventPosition From)
{
    private const int PartsCount = 5;

    /// <summary>The <see cref="EventPage.Moves"/> of the page that gave the position; null for the caller's position. Not sent.</summary>
    internal int? Moves { get; init; }

    /// <summary>Writes the payload.</summary>
    public void Write(IBufferWriter<byte> into)
    {
        var writer = new MessagePackWriter(into);
        writer.WriteArrayHeader(PartsCount);
        writer.Write(EventId);
        writer.Write(From.Group);
        writer.Write(From.Epoch);
        writer.Write(From.Index);
        writer.Write(From.Ordinal);
        writer.Flush();
    }

    /// <summary>Reads the payload.</summary>
    /// <exception cref="InvalidCommandException">The payload is no event request.</exception>
    public static EventRequest Read(ReadOnlyMemory<byte> payload)
    {
        try
        {
            var reader = new MessagePackReader(payload);
            int parts = reader.ReadArrayHeader();
            if (parts == PartsCount)
            {
                var request = new EventRequest(
                    reader.ReadUInt32(),
                    new EventPosition(reader.ReadUInt32(), reader.ReadUInt32(), reader.ReadUInt64(), reader.ReadInt32()));
                if (reader.End && request.From.Ordinal >= 0 && (!request.From.IsNow || request.From == EventPosition.Now))
                    return request;
            }
        }
        catch (Exception error) when (CallFormat.IsDecodingError(error))
        {
            throw new InvalidCommandException(
                $"A watch request must be an array of an event id and a position of four numbers: {error.Message}", error);
        }

        throw new InvalidCommandException("A watch request must be an array of an event id and a position of four numbers.");
    }
}
