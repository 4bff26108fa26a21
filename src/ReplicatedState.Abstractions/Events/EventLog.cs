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
    private RequestBuffer? _bytesEmitted;
    private LoggedEvent[] _ring = [];
    private int _first;
    private int _count;
    private long _bytes;

    /// <summary>The number of kept events.</summary>
    public int Count => _count;

    /// <summary>The offset from which on all events are kept.</summary>
    public EventOffset Floor { get; private set; }

    /// <summary>The offset after the last event that was ever emitted.</summary>
    public EventOffset End { get; private set; }

    /// <summary>The encoded values of the running command's events, concatenated.</summary>
    public ReadOnlySpan<byte> Emitted => _bytesEmitted is null ? default : _bytesEmitted.Written.Span;

    private ref LoggedEvent this[int at] => ref _ring[(_first + at) & (_ring.Length - 1)];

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
        if (_count == CountMax)
            DropOldest();
        if (_count == _ring.Length)
            Grow();
        _count++;
        this[_count - 1] = added;
        _bytes += added.SizeBytes;
        End = added.Offset.Next;
        while (_bytes > BytesMax)
            DropOldest();
    }

    private void DropOldest()
    {
        ref LoggedEvent oldest = ref this[0];
        Floor = oldest.Offset.Next;
        _bytes -= oldest.SizeBytes;
        oldest = default;
        _first = (_first + 1) & (_ring.Length - 1);
        _count--;
    }

    private void Grow()
    {
        var grown = new LoggedEvent[Math.Max(16, _ring.Length * 2)];
        for (int i = 0; i < _count; i++)
            grown[i] = this[i];
        _ring = grown;
        _first = 0;
    }

    /// <summary>Returns the position of the first event at an offset or after it, counted from the oldest event.</summary>
    private int Find(EventOffset from)
    {
        int low = 0;
        int high = _count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (this[middle].Offset < from)
                low = middle + 1;
            else
                high = middle;
        }

        return low;
    }
}
