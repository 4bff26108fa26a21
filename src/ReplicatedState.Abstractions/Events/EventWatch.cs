using System.Runtime.CompilerServices;
using MessagePack;
using ReplicatedState.Events;
using ReplicatedState.Serialization;

namespace ReplicatedState;

/// <summary>Reads a machine's events of one type as an asynchronous stream. The generated <c>Watch{Event}Async</c> uses it.</summary>
public static class EventWatch
{
    /// <summary>Returns the events from a position on, in order and each once, until it is cancelled or fails.</summary>
    /// <remarks>
    /// It buffers one page: at most 1 024 events, and at most 256 KiB plus one event. The next page is requested only after the current one
    /// is consumed, so a slow consumer falls behind but needs no more memory.
    /// </remarks>
    /// <param name="channel">The channel to the machine.</param>
    /// <param name="eventId">The id of the event's type.</param>
    /// <param name="name">The event's name, for error messages.</param>
    /// <param name="decode">Decodes the event's value.</param>
    /// <param name="from">The position of the first event.</param>
    /// <param name="cancellationToken">Cancels the watch, which then throws an <see cref="OperationCanceledException"/>.</param>
    /// <exception cref="TooFarBehindException">Events from the position on are no longer kept.</exception>
    /// <exception cref="ConsensusException">
    /// The watch could not start, or failed with an error that a retry can't resolve. Once started, it survives outages of any length.
    /// </exception>
    public static async IAsyncEnumerable<MachineEvent<TEvent>> WatchAsync<TEvent>(
        IStateMachineChannel channel,
        uint eventId,
        string name,
        EventDecoder<TEvent> decode,
        EventPosition from,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(channel);
        ArgumentNullException.ThrowIfNull(decode);
        var events = new List<MachineEvent<TEvent>>();
        int? moves = null; // until the first page
        CancellationToken ends = default;
        InvalidReplyException? invalid = null;
        while (invalid is null)
        {
            try
            {
                using EventPage page = await channel.ReadEventsAsync(
                    new EventRequest(eventId, from) { Moves = moves }, cancellationToken).ConfigureAwait(false);
                ends = page.WatchEnds;
                from = Decode(page, from, name, decode, events);
                moves = page.Moves;
            }
            catch (InvalidReplyException error)
            {
                invalid = error; // the events before the one that can't be decoded come first
            }
            catch (ConsensusException outage) when (moves is not null && (outage.IsRetryable || outage is NotLeaderException))
            {
                continue; // the channel's own retries are used up; events of the outage follow later
            }

            foreach (MachineEvent<TEvent> next in events)
            {
                cancellationToken.ThrowIfCancellationRequested();
                ends.ThrowIfCancellationRequested();
                yield return next;
            }

            events.Clear();
        }

        throw invalid;
    }

    private static EventPosition Decode<TEvent>(
        in EventPage page, EventPosition from, string name, EventDecoder<TEvent> decode, List<MachineEvent<TEvent>> into)
    {
        EventPosition? decoding = null;
        try
        {
            var reader = new MessagePackReader(page.Bytes);
            int count = reader.ReadArrayHeader() - EventLog.PageHeaderCount;
            var next = new EventPosition(page.Group, page.Epoch, reader.ReadUInt64(), reader.ReadInt32());
            EventOffset before = from.Offset;
            for (int i = 0; i < count; i++)
            {
                if (reader.ReadArrayHeader() != EventLog.PageEventPartsCount)
                    throw new MessagePackSerializationException("An event has four parts.");
                var position = new EventPosition(page.Group, page.Epoch, reader.ReadUInt64(), reader.ReadInt32());
                DateTimeOffset time = DateTimeOffset.FromUnixTimeMilliseconds(reader.ReadInt64());
                if (position.Offset < before)
                    throw new MessagePackSerializationException(
                        $"The event at {position} comes after the one at {before.Index}.{before.Ordinal}.");
                before = position.Offset.Next;
                decoding = position;
                into.Add(new MachineEvent<TEvent>(position, time, decode(ref reader)));
                decoding = null;
            }

            return count >= 0 && next.Offset >= before && reader.End
                ? next
                : throw new MessagePackSerializationException("The end position of the page doesn't match its events.");
        }
        catch (Exception error) when (CallFormat.IsDecodingError(error))
        {
            if (decoding is null)
                into.Clear(); // the page itself is malformed
            throw CallFormat.InvalidReply($"the watch of '{name}'{(decoding is null ? "" : $" at the position {decoding}")}", error);
        }
    }
}
