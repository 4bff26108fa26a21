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
    private static readonly Ring<int> NoNumbers = new();

    /// <summary>Whether an event of a type may have been dropped at an offset or after it.</summary>
    public bool MayHaveDropped(uint id, EventOffset from) =>
        from < (_types.TryGetValue(id, out TypeIndex? type) ? type.Floor : _restoredFloor);

    /// <summary>Whether there is an event of a type at an offset or after it.</summary>
    public bool Has(uint id, EventOffset from) =>
        NumbersOf(id) is { Count: > 0 } numbers && EventOf(numbers[numbers.Count - 1]).Offset >= from;

    /// <summary>Writes a page of events of one type, starting at an offset.</summary>
    /// <param name="writer">Receives the page.</param>
    /// <param name="id">The id of the event's type.</param>
    /// <param name="from">The first offset; see <see cref="MayHaveDropped"/>.</param>
    /// <param name="applied">The index of the last entry that the machine has applied.</param>
    /// <param name="replySizeMax">The size in bytes that only a page with a single event may exceed.</param>
    public void WritePage(ref MessagePackWriter writer, uint id, EventOffset from, ulong applied, int replySizeMax = int.MaxValue)
    {
        Ring<int> numbers = NumbersOf(id);
        int begin = Find(numbers, from);
        int end = begin;
        for (long bytes = 0; end < numbers.Count && end - begin < PageCountMax && bytes < PageBytesMax; end++)
        {
            // An event's size includes more overhead than its encoding and the page's header take.
            bytes += EventOf(numbers[end]).SizeBytes;
            if (end > begin && bytes > replySizeMax)
                break;
        }

        EventOffset next = end < numbers.Count ? EventOf(numbers[end]).Offset : Max(from, Max(End, new EventOffset(applied + 1, 0)));
        WritePageHeader(ref writer, end - begin, next);
        for (int at = begin; at < end; at++)
        {
            ref LoggedEvent written = ref EventOf(numbers[at]);
            writer.WriteArrayHeader(PageEventPartsCount);
            writer.Write(written.Offset.Index);
            writer.Write(written.Offset.Ordinal);
            writer.Write(written.TimeMs);
            writer.WriteRaw(written.Value.Span);
        }
    }

    /// <summary>Writes the number of a page's events, which follow, and where the next page begins.</summary>
    internal static void WritePageHeader(ref MessagePackWriter writer, int events, EventOffset next)
    {
        writer.WriteArrayHeader(PageHeaderCount + events);
        writer.Write(next.Index);
        writer.Write(next.Ordinal);
    }

    private static EventOffset Max(EventOffset a, EventOffset b) => a > b ? a : b;

    private Ring<int> NumbersOf(uint id) => _types.TryGetValue(id, out TypeIndex? type) ? type.Numbers : NoNumbers;

    private ref LoggedEvent EventOf(int number) => ref _events[number - _oldestNumber];

    /// <summary>Returns the position of the first of these events that is at an offset or after it.</summary>
    private int Find(Ring<int> numbers, EventOffset from)
    {
        int low = 0;
        int high = numbers.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (EventOf(numbers[middle]).Offset < from)
                low = middle + 1;
            else
                high = middle;
        }

        return low;
    }
}
