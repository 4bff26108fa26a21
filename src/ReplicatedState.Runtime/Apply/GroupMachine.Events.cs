using System.Buffers;
using MessagePack;
using ReplicatedState.Events;

namespace ReplicatedState.Runtime.Apply;

/// <summary>The events from which watches are answered.</summary>
public sealed partial class GroupMachine
{
    /// <summary>The number of events that are kept.</summary>
    public int EventCount => _effects.Events.Count;

    /// <summary>The position behind the last event.</summary>
    internal EventOffset EventsEnd => _effects.Events.End;

    /// <summary>The first position from which on all events are kept.</summary>
    internal EventOffset EventsFloor => _effects.Events.Floor;

    /// <inheritdoc cref="EventLog.MayHaveDropped"/>
    internal bool MayHaveDroppedEvent(uint id, EventOffset from) => _effects.Events.MayHaveDropped(id, from);

    /// <inheritdoc cref="EventLog.Has"/>
    internal bool HasEvent(uint id, EventOffset from) => _effects.Events.Has(id, from);

    /// <summary>Writes a page of the events from a position on.</summary>
    /// <param name="id">Which of the machine's events.</param>
    /// <param name="from">The position; see <see cref="MayHaveDroppedEvent"/>.</param>
    /// <param name="body">Receives the page.</param>
    /// <param name="replySizeMax">The size in bytes that only a page with a single event may exceed.</param>
    internal void WriteEvents(uint id, EventOffset from, IBufferWriter<byte> body, int replySizeMax = int.MaxValue)
    {
        var writer = new MessagePackWriter(body);
        _effects.Events.WritePage(ref writer, id, from, AppliedIndex, replySizeMax);
        writer.Flush();
    }
}
