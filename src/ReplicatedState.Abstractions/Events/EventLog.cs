using System.Buffers;
using MessagePack;

namespace ReplicatedState.Events;

/// <summary>
/// The most recent events of one machine. They are replicated state, which snapshots and hashes include. Events of a command are added only
/// if it doesn't throw.
/// </summary>
/// <remarks>
/// Not safe for concurrent use, except for concurrent readers without a writer. The limits are constants, because equal calls must leave
/// equal logs on every replica.
/// </remarks>
internal sealed partial class EventLog
{
    /// <summary>The maximum number of kept events. Adding one more drops the oldest.</summary>
    public const int CountMax = 65_536;

    /// <summary>The maximum size of all kept events, in bytes.</summary>
    public const long BytesMax = 16 * 1024 * 1024;

    /// <summary>The maximum number of events that one command can emit.</summary>
    public const int EmittedCountMax = 4_096;

    /// <summary>
    /// The maximum size of all events of one command, in bytes. It also ensures that every event fits into a page of a watch.
    /// </summary>
    public const int EmittedBytesMax = 1024 * 1024;

    private readonly List<(uint Id, int End)> _emitted = [];
    private readonly Ring<LoggedEvent> _events = new();
    private readonly Dictionary<uint, TypeIndex> _types = [];
    private EventOffset _restoredFloor;
    private RequestBuffer? _bytesEmitted;
    private int _oldestNumber;
    private long _bytes;

    /// <summary>The number of kept events.</summary>
    public int Count => _events.Count;

    /// <summary>The offset from which on all events are kept.</summary>
    public EventOffset Floor { get; private set; }

    /// <summary>The offset after the last event that was ever emitted.</summary>
    public EventOffset End { get; private set; }

    /// <summary>The encoded values of the running command's events, concatenated.</summary>
    public ReadOnlySpan<byte> Emitted => _bytesEmitted is null ? default : _bytesEmitted.Written.Span;

    /// <summary>Adds an event of the running command.</summary>
    /// <exception cref="CommandRejectedException">The command has emitted too many events or bytes.</exception>
    /// <exception cref="InvalidOperationException">The machine declares no event of the type.</exception>
    public void Emit<TEvent>(IStateMachine machine, int machineVersion, TEvent value)
    {
        // Encoded into a separate buffer: a command may catch an exception from here or from the encoding and continue, and no part of the
        // refused event may remain.
        using RequestBuffer encoding = RequestBuffer.Rent();
        var writer = new MessagePackWriter(encoding);
        if (!machine.WriteEvent(value, machineVersion, ref writer, out uint id))
            return;
        writer.Flush();
        ReadOnlySpan<byte> encoded = encoding.Written.Span;
        int bytes = Emitted.Length + encoded.Length;
        if (_emitted.Count == EmittedCountMax)
            throw new CommandRejectedException("too_many_events", $"A command may emit {EmittedCountMax} events.");
        if (bytes > EmittedBytesMax)
            throw new CommandRejectedException(
                "too_many_events",
                $"The events of a command may have {EmittedBytesMax} bytes together, and with one of {encoded.Length} bytes more "
                + $"these would have {bytes}.");
        (_bytesEmitted ??= RequestBuffer.Rent()).Write(encoded);
        _emitted.Add((id, bytes));
    }

    /// <summary>Adds the events of the running command to the log, after it has run.</summary>
    public void Commit(ulong index, long timeMs)
    {
        if (_emitted.Count == 0)
            return;
        int start = 0;
        foreach ((uint id, int end) in _emitted)
        {
            EventOffset offset = End.Index == index ? End : new EventOffset(index, 0);
            Add(new LoggedEvent(offset, timeMs, id, Emitted[start..end].ToArray()));
            start = end;
        }

        Rollback();
    }

    /// <summary>Discards the events of the running command, after it has thrown.</summary>
    public void Rollback()
    {
        _emitted.Clear();
        _bytesEmitted?.Dispose();
        _bytesEmitted = null;
    }

    private void Add(in LoggedEvent added)
    {
        if (Count == CountMax)
            DropOldest();
        if (!_types.TryGetValue(added.Id, out TypeIndex? type))
            _types.Add(added.Id, type = new TypeIndex { Floor = _restoredFloor });
        type.Numbers.Add(_oldestNumber + Count);
        _events.Add(added);
        _bytes += added.SizeBytes;
        End = added.Offset.Next;
        while (_bytes > BytesMax)
            DropOldest();
    }

    private void DropOldest()
    {
        LoggedEvent oldest = _events.RemoveOldest();
        TypeIndex type = _types[oldest.Id];
        type.Numbers.RemoveOldest();
        _oldestNumber++;
        Floor = type.Floor = oldest.Offset.Next;
        _bytes -= oldest.SizeBytes;
    }

    /// <summary>Keeps the events of other types from slowing down or ending the watches of a rare one.</summary>
    private sealed class TypeIndex
    {
        /// <summary>The running numbers of the type's kept events. They may overflow.</summary>
        public Ring<int> Numbers { get; } = new();

        /// <summary>The offset from which on all its events are kept. Snapshots lack it, so replicas may differ in it.</summary>
        public EventOffset Floor { get; set; }
    }
}
