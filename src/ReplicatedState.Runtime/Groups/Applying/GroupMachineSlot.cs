using System.Buffers;
using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Events;
using ReplicatedState.Pages;
using ReplicatedState.Runtime.Apply;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Holds a group's machine on this node, and knows its current owner: the shard, or the group's apply worker while the machine is lent.
/// </summary>
/// <remarks>
/// Only the shard's thread uses this object, except for the members marked "any thread". While the machine is lent, the shard doesn't touch
/// it and only knows the position at which it was lent. A replica whose binary lacks the machine still stores entries and votes; it applies
/// nothing and reports why.
/// </remarks>
internal sealed class GroupMachineSlot
{
    private GatedMachine? _current;
    private string? _missing;
    private string? _unreadable;
    private string? _distrust;
    private string? _difference;
    private bool _isHeld;
    private bool _isFrozen;
    private int _distrusts;
    private MachinePosition _seen;

    /// <summary>True while the apply worker has the machine. For other threads it is only a hint.</summary>
    public bool IsLent { get; private set; }

    /// <summary>Whether <see cref="ApplyPace"/> last let the machine run on the shard. For other threads it is only a hint.</summary>
    public bool IsQuick { get; set; }

    /// <summary>False if the binary lacks the machine, and until its snapshot has been read.</summary>
    public bool IsFilled => _current is not null;

    /// <summary>The machine; null if there is none, and while it is lent.</summary>
    public GroupMachine? Machine => IsLent ? null : _current?.Machine;

    /// <summary>The machine's lock. Only valid while the machine isn't lent.</summary>
    public Lock Gate => Owned.Gate;

    /// <summary>The last applied index, as far as the shard knows.</summary>
    public ulong Applied => Machine?.AppliedIndex ?? _seen.Applied;

    /// <summary>Why the machine answers nothing; null while it is healthy.</summary>
    public string? HaltReason => _distrust ?? _difference ?? OwnHaltReason;

    /// <summary>Why this binary has the machine but doesn't run it; null if it runs. Any thread.</summary>
    public string? Difference => Volatile.Read(ref _difference);

    /// <summary>True if the machine applies nothing more.</summary>
    public bool IsStopped => _isFrozen || _isHeld || _difference is not null || OwnHaltReason is not null;

    /// <summary>The machine, for queries of any thread.</summary>
    private GatedMachine? Readable => Volatile.Read(ref _isHeld) ? null : Volatile.Read(ref _current);

    /// <summary>Why queries are refused although there is a state; null if they are allowed.</summary>
    private string? Objection => Volatile.Read(ref _distrust) ?? Volatile.Read(ref _difference);

    private string WaitsFor =>
        _isHeld
            ? "The binary is new to the data: it waits for a leader, to compare how the machine is encoded."
            : "The group is being read from its snapshot.";

    /// <summary>Why the machine has halted or is missing; null while it can apply, even if its state may be wrong.</summary>
    public string? OwnHaltReason => Missing ?? (Machine is { } machine ? machine.HaltReason : _seen.HaltReason);

    /// <summary>Why the state could not be read from its snapshot; null if it could, or has been replaced.</summary>
    public string? WhyUnreadable => _unreadable;

    /// <summary>Why this replica has no state to answer from, as reported to the leader; null if it has one.</summary>
    public string? WhyStateless => _unreadable ?? Difference;

    /// <summary>
    /// Why this replica can't answer, with or without a state: the binary lacks the machine, its version or the behaviour level, or the
    /// machine halted for another reason.
    /// </summary>
    public string? WhyHalted => WhyStateless ?? OwnHaltReason;

    /// <summary>The machine's position, as far as the shard knows it.</summary>
    public MachinePosition Position => Machine is { } machine ? MachinePosition.Of(machine) : _seen;

    private string? Missing => _unreadable ?? _missing;

    private GatedMachine Owned
    {
        get
        {
            Invariant.Holds(!IsLent && _current is not null, "only the owner touches a machine");
            return _current!;
        }
    }

    /// <summary>Sets the first machine, or replaces the machine after a snapshot.</summary>
    public void Fill(GroupMachine machine)
    {
        Invariant.Holds(!IsLent, "a machine is not replaced while it is lent");
        _missing = _unreadable = null;
        Volatile.Write(ref _current, new GatedMachine(machine));
    }

    /// <summary>Records why this binary can't run the machine.</summary>
    public void Miss(string why, ulong applied)
    {
        _missing = why;
        _seen = new MachinePosition { Applied = applied };
    }

    /// <summary>Records why there is no state, until a snapshot brings one.</summary>
    public void LoseState(string why, ulong applied)
    {
        Invariant.Holds(!IsLent, "a machine is not dropped while it is lent");
        Volatile.Write(ref _current, null);
        _unreadable = why;
        _seen = new MachinePosition { Applied = applied };
    }

    /// <summary>
    /// Moves the applied index to that of a snapshot, although there is no machine: the snapshot has replaced the log below it.
    /// </summary>
    public void Skip(ulong applied)
    {
        _unreadable = null;
        _seen = _seen with { Applied = applied };
    }

    /// <summary>Refuses all queries because the state may be wrong; null trusts it again.</summary>
    /// <param name="why">The message for callers.</param>
    /// <param name="freeze">Whether the machine also stops applying.</param>
    public void Distrust(string? why, bool freeze)
    {
        if (why is not null)
            Interlocked.Increment(ref _distrusts);
        Volatile.Write(ref _distrust, why);
        _isFrozen = freeze;
    }

    /// <summary>Stops the machine because this binary encodes it differently from the group; null lets it run.</summary>
    public void Differ(string? why) => Volatile.Write(ref _difference, why);

    /// <summary>Suspends applying and answering until it is known whether the encodings agree.</summary>
    public void Hold(bool isHeld) => Volatile.Write(ref _isHeld, isHeld);

    /// <summary>Lends the machine until <see cref="TakeBack"/>.</summary>
    public GatedMachine Lend()
    {
        GatedMachine lent = Owned;
        _seen = MachinePosition.Of(lent.Machine);
        IsLent = true;
        return lent;
    }

    /// <summary>Returns the machine to the shard.</summary>
    public void TakeBack()
    {
        Invariant.Holds(IsLent, "only a lent machine is returned");
        IsLent = false;
    }

    /// <summary>Applies the next entry; false if the machine has halted. Call it under <see cref="Gate"/>.</summary>
    public bool Apply(in Entry entry) => Owned.Machine.Apply(entry);

    /// <summary>Keeps other threads from the machine, so that the members for any thread don't block. Any thread.</summary>
    public MachineHold TryHold() => Readable is { } current ? current.TryHold() : default;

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
    public ReplyStatus Query(
        in ReadOnlySequence<byte> query, IBufferWriter<byte> body, out string? code, out string? message, out ulong applied)
    {
        if (Readable is not { } current)
            return RefuseUnfilled(out code, out message, out applied);
        lock (current.Gate)
        {
            // Checked under the lock: once the state is known to be wrong and the lock has been released, no query is answered.
            if (Objection is { } objection)
                return Refuse(objection, out code, out message, out applied);
            applied = current.Machine.AppliedIndex;
            return current.Machine.Query(query, body, out code, out message);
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
        using MachineHold hold = current.TryHold();
        if (hold.IsBusy || Objection is not null || current.Machine.AppliedIndex < index)
            return null;
        applied = current.Machine.AppliedIndex;
        var reader = new MessagePackReader(query);
        ReplyStatus status = current.Machine.Query(ref reader, out ReadOnlySpan<byte> answer, out code, out message);
        body = ReplyBuffer.Copy(answer);
        return status;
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
            if (Objection is { } objection)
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
            if ((Objection ?? machine.HaltReason) is { } reason)
            {
                message = reason;
                return ReplyStatus.MachineHalted;
            }

            EventOffset from = watch.From.IsNow ? new EventOffset(applied + 1, 0) : watch.From.Offset;
            if (from < machine.EventsFloor)
            {
                oldest = new EventPosition(0, 0, machine.EventsFloor);
                message = $"The machine keeps its events from {oldest.Index}.{oldest.Ordinal} on, "
                    + $"and the watch asks for those from {from.Index}.{from.Ordinal} on. Read the state anew, and watch from there.";
                return ReplyStatus.TooFarBehind;
            }

            isEmpty = !machine.TryFindEvent(watch.EventId, ref from);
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
