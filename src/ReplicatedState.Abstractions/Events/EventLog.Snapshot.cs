using System.Buffers;
using MessagePack;

namespace ReplicatedState.Events;

// Snapshot format: one array of the floor and the end, each as index and ordinal, followed by the events. Each event is an array of index,
// ordinal, time, id and value.
internal sealed partial class EventLog
{
    private const int HeaderCount = 4;
    private const int EventPartsCount = 5;

    /// <summary>Writes all kept events. Call it only between commands.</summary>
    public void Write(ref MessagePackWriter writer)
    {
        writer.WriteArrayHeader(HeaderCount + Count);
        writer.Write(Floor.Index);
        writer.Write(Floor.Ordinal);
        writer.Write(End.Index);
        writer.Write(End.Ordinal);
        for (int i = 0; i < Count; i++)
        {
            ref LoggedEvent written = ref _events[i];
            writer.WriteArrayHeader(EventPartsCount);
            writer.Write(written.Offset.Index);
            writer.Write(written.Offset.Ordinal);
            writer.Write(written.TimeMs);
            writer.Write(written.Id);
            writer.Write(written.Value.Span);
        }
    }

    /// <summary>Reads events that <see cref="Write"/> wrote.</summary>
    /// <exception cref="InvalidSnapshotException">The data is inconsistent.</exception>
    /// <exception cref="MessagePackSerializationException">The data can't be decoded.</exception>
    /// <exception cref="EndOfStreamException">The data is truncated.</exception>
    public static EventLog Read(ref MessagePackReader reader)
    {
        int parts = reader.ReadArrayHeader();
        Require(parts is >= HeaderCount and <= HeaderCount + CountMax, "their number exceeds the maximum");
        EventOffset floor = ReadOffset(ref reader);
        EventOffset end = ReadOffset(ref reader);
        var log = new EventLog { Floor = floor, _restoredFloor = floor };
        for (int i = HeaderCount; i < parts; i++)
        {
            Require(reader.ReadArrayHeader() == EventPartsCount, "an event doesn't have five parts");
            EventOffset offset = ReadOffset(ref reader);
            Require(offset >= floor && offset >= log.End, "they are not in ascending order");
            log.Add(new LoggedEvent(
                offset,
                reader.ReadInt64(),
                reader.ReadUInt32(),
                reader.ReadBytes()?.ToArray() ?? throw new MessagePackSerializationException("An event is missing.")));
        }

        Require(log.Floor == floor, "their size exceeds the maximum");
        Require(end >= floor && (log.Count == 0 ? end == floor : end == log.End), "their end doesn't match the last event");
        log.End = end;
        return log;
    }

    private static EventOffset ReadOffset(ref MessagePackReader reader)
    {
        var offset = new EventOffset(reader.ReadUInt64(), reader.ReadInt32());
        Require(offset.Ordinal >= 0, "an event has a negative ordinal");
        return offset;
    }

    private static void Require(bool condition, string sentence)
    {
        if (!condition)
            throw new InvalidSnapshotException($"The snapshot's events are damaged: {sentence}.");
    }
}
