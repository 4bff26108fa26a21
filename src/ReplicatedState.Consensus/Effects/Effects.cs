namespace ReplicatedState.Consensus;

/// <summary>
/// Everything that a core wants its executor to do since the last <see cref="RaftCore.TakeEffects"/>. The executor owns the object and
/// reuses it.
/// </summary>
/// <remarks>
/// Encode <see cref="SendNow"/> first: its messages refer to entries that <see cref="Persist"/> may remove from the log. Queue
/// <see cref="Persist"/>, send without waiting for the disk, then carry out the rest.
/// Only messages may be lost. Any other effect that is dropped breaks the group.
/// The entry that is applied at a proposal's index tells how the proposal ended: committed if the entry has the proposal's term, otherwise
/// never to be committed.
/// </remarks>
public sealed class Effects
{
    private List<Message> _sendNow = [];
    private List<ConfirmedRead> _reads = [];
    private List<ReadContext> _readsFailed = [];
    private List<SnapshotNeed> _snapshotNeeds = [];
    private Entry[] _arena = new Entry[Excess.KeptItems];
    private int _arenaUsed;

    /// <summary>The next operation for the persist queue; null where there is nothing to write.</summary>
    public Persist? Persist { get; internal set; }

    /// <summary>Messages that may be sent at once.</summary>
    public List<Message> SendNow => _sendNow;

    /// <summary>The index before the first entry to apply.</summary>
    public ulong ApplyAfter { get; internal set; }

    /// <summary>
    /// The index of the last entry to apply; equal to <see cref="ApplyAfter"/> where there are none. These entries are committed, and
    /// durable on this node. Apply them in order.
    /// </summary>
    public ulong ApplyThrough { get; internal set; }

    /// <summary>Confirmed reads. Answer each one when the state machine has applied its index.</summary>
    public List<ConfirmedRead> Reads => _reads;

    /// <summary>Reads that won't be confirmed, for example because leadership was lost or no leader is known.</summary>
    public List<ReadContext> ReadsFailed => _readsFailed;

    /// <summary>Followers that need a snapshot, because the log no longer holds their next entry.</summary>
    public List<SnapshotNeed> SnapshotNeeds => _snapshotNeeds;

    /// <summary>Role, term and leader; null where none of them changed.</summary>
    public SoftState? SoftState { get; internal set; }

    /// <summary>The configuration in force; null where it didn't change.</summary>
    public Configuration? ConfigurationChanged { get; internal set; }

    /// <summary>Set once, when the disk turns out to hold less than this node acknowledged.</summary>
    public LostEntries? LostEntries { get; internal set; }

    /// <summary>Whether there are no effects.</summary>
    public bool IsEmpty =>
        Persist is null && SendNow.Count == 0 && ApplyAfter == ApplyThrough && Reads.Count == 0 && ReadsFailed.Count == 0
        && SnapshotNeeds.Count == 0 && SoftState is null && ConfigurationChanged is null && LostEntries is null;

    /// <summary>Removes all effects, and keeps the memory for reuse.</summary>
    public void Clear()
    {
        Persist = null;
        SendNow.Clear();
        ApplyAfter = ApplyThrough = 0;
        Reads.Clear();
        ReadsFailed.Clear();
        SnapshotNeeds.Clear();
        SoftState = null;
        ConfigurationChanged = null;
        LostEntries = null;
        Array.Clear(_arena, 0, _arenaUsed);
        _arenaUsed = 0;
    }

    /// <summary>Frees unused memory that a burst has left. The effects stay valid.</summary>
    public void TrimExcess()
    {
        Excess.Trim(_sendNow);
        Excess.Trim(_reads);
        Excess.Trim(_readsFailed);
        if (_arena.Length > Excess.KeptItems)
            (_arena, _arenaUsed) = ([], 0);
    }

    /// <summary>Exchanges the contents of two objects, so that taking effects copies nothing.</summary>
    internal void SwapWith(Effects other)
    {
        (_sendNow, other._sendNow) = (other._sendNow, _sendNow);
        (_reads, other._reads) = (other._reads, _reads);
        (_readsFailed, other._readsFailed) = (other._readsFailed, _readsFailed);
        (_snapshotNeeds, other._snapshotNeeds) = (other._snapshotNeeds, _snapshotNeeds);
        (_arena, other._arena) = (other._arena, _arena);
        (_arenaUsed, other._arenaUsed) = (other._arenaUsed, _arenaUsed);
        (Persist, other.Persist) = (other.Persist, Persist);
        (ApplyAfter, other.ApplyAfter) = (other.ApplyAfter, ApplyAfter);
        (ApplyThrough, other.ApplyThrough) = (other.ApplyThrough, ApplyThrough);
        (SoftState, other.SoftState) = (other.SoftState, SoftState);
        (ConfigurationChanged, other.ConfigurationChanged) = (other.ConfigurationChanged, ConfigurationChanged);
        (LostEntries, other.LostEntries) = (other.LostEntries, LostEntries);
    }

    /// <summary>Rents memory for the entries of a message. It is valid as long as these effects.</summary>
    internal Memory<Entry> RentEntries(int count)
    {
        if (_arena.Length - _arenaUsed < count)
        {
            // Slices of the old array stay valid: the garbage collector keeps it for them.
            _arena = new Entry[Math.Max(_arena.Length * 2, count)];
            _arenaUsed = 0;
        }

        Memory<Entry> room = _arena.AsMemory(_arenaUsed, count);
        _arenaUsed += count;
        return room;
    }
}
