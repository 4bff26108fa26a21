using MessagePack;

namespace ReplicatedState.Events;

// The reply to a watch is a page: an array of the index and ordinal at which the next page begins, followed by the events. Each event is an
// array of index, ordinal, time and value.
internal sealed partial class EventLog
{
    /// <summary>The maximum number of events in a page.</summary>
    public const int PageCountMax = 1_024;

    /// <summary>The size in bytes at which a page ends. The event that reaches it is still included.</summary>
    public const int PageBytesMax = 256 * 1024;

    internal const int PageHeaderCount = 2;
    internal const int PageEventPartsCount = 4;

    /// <summary>Whether there is an event of a type at an offset or after it. Advances the offset past events of other types.</summary>
    public bool TryFind(uint id, ref EventOffset from)
    {
        for (int at = Find(from); at < _count; at++)
        {
            ref LoggedEvent found = ref this[at];
            from = found.Offset;
            if (found.Id == id)
                return true;
            from = from.Next;
        }

        return false;
    }

    /// <summary>Writes a page of events of one type, starting at an offset.</summary>
    /// <param name="writer">Receives the page.</param>
    /// <param name="id">The id of the event's type.</param>
    /// <param name="from">The first offset; not before <see cref="Floor"/>.</param>
    /// <param name="applied">The index of the last entry that the machine has applied.</param>
    /// <param name="replySizeMax">The size in bytes that only a page with a single event may exceed.</param>
    public void WritePage(ref MessagePackWriter writer, uint id, EventOffset from, ulong applied, int replySizeMax = int.MaxValue)
    {
        int begin = Find(from);
        int end = begin;
        int count = 0;
        long bytes = 0;
        for (; end < _count && count < PageCountMax && bytes < PageBytesMax; end++)
        {
            if (this[end].Id != id)
                continue;

            // An event's size includes more overhead than its encoding and the page's header take.
            if (count > 0 && bytes + this[end].SizeBytes > replySizeMax)
                break;
            count++;
            bytes += this[end].SizeBytes;
        }

        writer.WriteArrayHeader(PageHeaderCount + count);
        EventOffset next = end == _count ? Max(from, Max(End, new EventOffset(applied + 1, 0))) : this[end].Offset;
        writer.Write(next.Index);
        writer.Write(next.Ordinal);
        for (int at = begin; at < end; at++)
        {
            ref LoggedEvent written = ref this[at];
            if (written.Id != id)
                continue;
            writer.WriteArrayHeader(PageEventPartsCount);
            writer.Write(written.Offset.Index);
            writer.Write(written.Offset.Ordinal);
            writer.Write(written.TimeMs);
            writer.WriteRaw(written.Value.Span);
        }
    }

    private static EventOffset Max(EventOffset a, EventOffset b) => a > b ? a : b;
}
