using ReplicatedState.Consensus;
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
internal sealed partial class GroupMachineSlot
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

    /// <summary>The same for its queries alone, whose callers may run them while slow commands go to the worker.</summary>
    public bool HasQuickQueries { get; set; }

    /// <summary>False if the binary lacks the machine, and until its snapshot has been read.</summary>
    public bool IsFilled => _current is not null;

    /// <summary>The machine; null if there is none, and while it is lent.</summary>
    public GroupMachine? Machine => IsLent ? null : _current?.Machine;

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

    private string WaitsFor =>
        _isHeld
            ? "The binary is new to the data: it waits for a leader, to compare how the machine is encoded."
            : "The group is being read from its snapshot.";

    /// <summary>Why the machine has halted or is missing; null while it can apply, even if its state may be wrong.</summary>
    public string? OwnHaltReason => Missing ?? (Machine is { } machine ? machine.HaltReason : _seen.HaltReason);

    /// <summary>Why the state could not be read from the disk; null if it could, or has been replaced.</summary>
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

    /// <summary>The machine with its lock. Only valid while the machine isn't lent.</summary>
    public GatedMachine Owned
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
        Replace(new GatedMachine(machine));
    }

    /// <summary>Records why this binary can't run the machine.</summary>
    public void Miss(string why, ulong applied)
    {
        _missing = why;
        _seen = new MachinePosition { Applied = applied };
    }

    /// <summary>Gives up the state to make room for the next <see cref="Fill"/>. Its position stays known.</summary>
    public void Drop()
    {
        _seen = MachinePosition.Of(Owned.Machine);
        Replace(null);
    }

    /// <summary>Records why there is no state, until a snapshot brings one.</summary>
    public void LoseState(string why, ulong applied)
    {
        Invariant.Holds(!IsLent, "a machine is not dropped while it is lent");
        Replace(null);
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
        // In this order, a paged query that reads the new count also finds the objection.
        Volatile.Write(ref _distrust, why);
        if (why is not null)
            Interlocked.Increment(ref _distrusts);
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

    /// <summary>Applies the next entry; false if the machine has halted. Call it under the machine's lock.</summary>
    public bool Apply(in Entry entry) => Owned.Machine.Apply(entry);

    /// <summary>Why queries of a machine are refused; null if they are allowed. Any thread.</summary>
    private string? ObjectionTo(GatedMachine machine) => Volatile.Read(ref _distrust) ?? machine.Flaw ?? Volatile.Read(ref _difference);

    /// <summary>A query may still wait for the old machine when the new one is trusted, so the old one keeps its distrust.</summary>
    private void Replace(GatedMachine? machine)
    {
        _current?.Flaw = _distrust;
        Volatile.Write(ref _current, machine);
    }
}
