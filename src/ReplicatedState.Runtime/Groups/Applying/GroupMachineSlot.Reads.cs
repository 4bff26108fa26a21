using System.Buffers;
using MessagePack;
using ReplicatedState.Events;
using ReplicatedState.Pages;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Transport;

namespace ReplicatedState.Runtime.Groups;

// Queries and watches, on any thread.
internal sealed partial class GroupMachineSlot
{
    /// <summary>Keeps other threads from the machine, so that the members for any thread don't block. Any thread.</summary>
    public MachineHold TryHold() => Readable is { } current ? current.TryHold() : default;

    /// <summary>The same, but waits for a long call. Any thread.</summary>
    public MachineHold Hold()
    {
        if (Readable is not { } current)
            return default;
        current.Gate.Enter();
        return new MachineHold(current.Gate);
    }

    /// <summary>True if the machine is available and has applied this index. Any thread.</summary>
    public bool HasApplied(ulong index)
    {
        if (index == 0)
            return true;
        if (Readable is not { } current)
            return false;
        lock (current.Gate)
            return current.Machine.AppliedIndex >= index;
    }

    /// <summary>Answers a query from the current state. Any thread.</summary>
    public ReplyStatus Query(ReadOnlyMemory<byte> query, FrameBuffer body, out string? code, out string? message, out ulong applied)
    {
        if (Readable is not { } current)
            return RefuseUnfilled(out code, out message, out applied);
        lock (current.Gate)
        {
            // Checked under the lock: once the state is known to be wrong and the lock has been released, no query is answered.
            if (ObjectionTo(current) is { } objection)
                return Refuse(objection, out code, out message, out applied);
            applied = current.Machine.AppliedIndex;
            var reader = new MessagePackReader(query);
            return current.Machine.Query(ref reader, body, out code, out message);
        }
    }

    /// <summary>
    /// The same with the result in pooled memory. Null, without waiting, if the machine is missing, busy, distrusted or behind the index.
    /// </summary>
    public ReplyStatus? TryQuery(
        ReadOnlyMemory<byte> query, ulong index, out ReplyBuffer body, out string? code, out string? message, out ulong applied)
    {
        (body, code, message, applied) = (default, null, null, 0);
        if (Readable is not { } current)
            return null;
        using MachineHold hold = current.TryHoldForQuery();
        if (hold.IsBusy || ObjectionTo(current) is not null || current.Machine.AppliedIndex < index)
            return null;
        applied = current.Machine.AppliedIndex;
        var reader = new MessagePackReader(query);
        using FrameBuffer answer = FrameBuffer.Rent();
        ReplyStatus status = current.Machine.Query(ref reader, answer, out code, out message);
        body = ReplyBuffer.Copy(answer.WrittenSpan);
        return status;
    }

    /// <summary>Answers a query beside others. Null, without waiting, if the machine doesn't allow that, and as above.</summary>
    public ReplyStatus? TryQueryConcurrently(
        ReadOnlyMemory<byte> query, ulong index, FrameBuffer body, out string? code, out string? message, out ulong applied)
    {
        (code, message, applied) = (null, null, 0);
        if (Readable is not { Machine.HasConcurrentQueries: true } current)
            return null;
        using MachineHold hold = current.TryHoldForQuery();
        if (hold.IsBusy || ObjectionTo(current) is not null || current.Machine.AppliedIndex < index)
            return null;
        applied = current.Machine.AppliedIndex;
        var reader = new MessagePackReader(query);
        return current.Machine.Query(ref reader, body, out code, out message);
    }

    /// <summary>Answers a query with a paged result from the current state. Any thread.</summary>
    /// <param name="query">The query.</param>
    /// <param name="pages">Receives the items.</param>
    /// <param name="code">As for a query without pages.</param>
    /// <param name="message">As for a query without pages.</param>
    /// <param name="applied">As for a query without pages.</param>
    /// <param name="distrusts">The value for <see cref="FlawSince"/>, to check the result for as long as it is used.</param>
    public ReplyStatus QueryPages(
        in ReadOnlySequence<byte> query, PageWriter pages, out string? code, out string? message, out ulong applied, out int distrusts)
    {
        distrusts = 0;
        if (Readable is not { } current)
            return RefuseUnfilled(out code, out message, out applied);
        lock (current.Gate)
        {
            distrusts = Volatile.Read(ref _distrusts);
            if (ObjectionTo(current) is { } objection)
                return Refuse(objection, out code, out message, out applied);
            applied = current.Machine.AppliedIndex;
            return current.Machine.QueryPages(query, pages, out code, out message);
        }
    }

    /// <summary>Why a result that was taken from the state can't be trusted any more; null while it can. Any thread.</summary>
    public string? FlawSince(int distrusts) => Volatile.Read(ref _distrusts) == distrusts
        ? null
        : Volatile.Read(ref _distrust)
            ?? "The state that the result was taken from was found wrong, and has been replaced. Ask the query again.";

    private ReplyStatus RefuseUnfilled(out string? code, out string? message, out ulong applied)
    {
        code = null;
        applied = _seen.Applied;
        message = _difference ?? Missing ?? WaitsFor;
        return (_difference ?? Missing) is null ? ReplyStatus.NoLeader : ReplyStatus.MachineHalted;
    }

    /// <summary>Writes a page of events, if the machine still keeps all events from the requested position on. Any thread.</summary>
    /// <param name="watch">Which events, and from which position on. From Now on there are none yet.</param>
    /// <param name="replySizeMax">The size in bytes that only a page with a single event may exceed.</param>
    /// <param name="body">Receives the page.</param>
    /// <param name="message">For every status but Ok: the message for the caller.</param>
    /// <param name="oldest">For TooFarBehind: the first position from which on all events are kept.</param>
    /// <param name="applied">The index that the machine has applied.</param>
    /// <param name="isEmpty">Whether there is no such event.</param>
    public ReplyStatus ReadEvents(
        in EventRequest watch,
        int replySizeMax,
        IBufferWriter<byte> body,
        out string? message,
        out EventPosition oldest,
        out ulong applied,
        out bool isEmpty)
    {
        message = null;
        oldest = default;
        isEmpty = true;
        if (Readable is not { } current)
            return RefuseUnfilled(out _, out message, out applied);
        lock (current.Gate)
        {
            GroupMachine machine = current.Machine;
            applied = machine.AppliedIndex;
            if ((ObjectionTo(current) ?? machine.HaltReason) is { } reason)
            {
                message = reason;
                return ReplyStatus.MachineHalted;
            }

            EventOffset from = watch.From.IsNow ? new EventOffset(applied + 1, 0) : watch.From.Offset;
            if (machine.MayHaveDroppedEvent(watch.EventId, from))
            {
                oldest = new EventPosition(0, 0, machine.EventsFloor);
                message = $"The machine keeps its events from entry {oldest.Index} (event {oldest.Ordinal}) on, and the watch asks for "
                    + $"those from entry {from.Index} (event {from.Ordinal}) on. Read the state anew, and watch from there.";
                return ReplyStatus.TooFarBehind;
            }

            isEmpty = !machine.HasEvent(watch.EventId, from);
            machine.WriteEvents(watch.EventId, from, body, replySizeMax);
            return ReplyStatus.Ok;
        }
    }

    private static ReplyStatus Refuse(string why, out string? code, out string? message, out ulong applied)
    {
        code = null;
        message = why;
        applied = 0;
        return ReplyStatus.MachineHalted;
    }
}
