namespace ReplicatedState.Consensus;

// What is written, in which order, and what counts as durable. Comments cite these rules by number:
// - P1: Persist operations form one queue. When an operation is durable, so are all operations before it.
// - P2: A vote request, a granted vote and an acknowledgement leave only after the sender's disk has what they state. The node counts its
//   own vote and its own entries under the same condition.
// - P3: A leader may send entries before its own disk has them. It counts itself only up to its durable index.
// - P4: Other messages wait for no entries, but they leave only after their sender's term is durable. Only a pre-vote request doesn't wait.
// - P5: An operation names the end of the log that it attests. Its acknowledgement covers only entries that no later operation removes.
// - P6: A truncation and the entries that follow it are one operation. The durable index falls at once, before anything else is
//   acknowledged.
// - P7: An operation must be synced if it has a new term or vote, entries, a truncation or a snapshot, or exists to store the commit index.
// - P8: A node applies only entries that are committed and durable on its own disk. With StoresCommit, the commit index must be too.
public sealed partial class RaftCore
{
    /// <summary>A slow sync has dozens of operations waiting, and in time each would grow to hold the largest batch.</summary>
    private const int SparesMax = 8;

    /// <summary>Operations that the executor has taken and not yet reported as durable, oldest first.</summary>
    private readonly Queue<Persist> _inFlight = new();
    private readonly Stack<Persist> _spare = new();
    private ulong _lastToken;
    private HardState _handedHardState;
    private HardState _durableHardState;
    private LogPosition _durable;
    private ulong _applyHanded;

    /// <summary>Whether <see cref="TakeEffects"/> has any effects to return.</summary>
    public bool HasEffects =>
        !_halted
        && (!_out.IsEmpty || IsWriteDue || IsReadRoundDue
            || ApplyLimit > _applyHanded || _reportedSoftState != new SoftState(_role, _term, _leader));

    /// <summary>Then messages that are repeated anyway don't wait for the disk: while it hangs, each would queue an operation.</summary>
    private bool IsDiskBehind => _inFlight.Count >= 8;

    private bool IsHardStateDirty => _handedHardState.Term != _term || _handedHardState.Vote != _vote;

    private bool IsWriteDue => _log.HasPending || IsHardStateDirty || (_config.StoresCommit && _handedHardState.Commit < _commit);

    /// <summary>
    /// The last index that may be applied: committed, and durable on this node, so that a restart never finds the state ahead of the log
    /// (P8).
    /// </summary>
    private ulong ApplyLimit => Math.Min(_config.StoresCommit ? _durableHardState.Commit : _commit, _durable.Index);

    /// <summary>Moves all effects since the last call into <paramref name="into"/>, which is cleared first.</summary>
    public void TakeEffects(Effects into)
    {
        into.Clear();
        if (_halted)
            return;
        if (IsReadRoundDue)
            BroadcastReadRound();
        if (IsWriteDue)
            CurrentPersist();
        if (_out.Persist is { } operation)
            Seal(operation);
        if (ApplyLimit > _applyHanded)
        {
            _out.ApplyAfter = _applyHanded;
            _out.ApplyThrough = _applyHanded = ApplyLimit;
        }

        var softState = new SoftState(_role, _term, _leader);
        if (softState != _reportedSoftState)
            _out.SoftState = _reportedSoftState = softState;
        into.SwapWith(_out);
    }

    /// <summary>
    /// Reports that the operation with this token, and all operations before it, are durable. The core reuses the <see cref="Persist"/>
    /// objects, so the executor must not use them after this call.
    /// </summary>
    public void OnPersisted(ulong token)
    {
        if (_halted)
            return;
        Invariant.Holds(token <= _lastToken, "only persist operations that TakeEffects returned are reported as durable");
        bool any = false;
        LogPosition attested = default;
        HardState? hardState = null;
        while (_inFlight.TryPeek(out Persist? operation) && operation.Token <= token)
        {
            _inFlight.Dequeue();
            any = true;
            attested = operation.Attested;
            hardState = operation.HardState ?? hardState;
            operation.Clear();
            if (_spare.Count < SparesMax)
                _spare.Push(operation);
        }

        if (!any)
            return;
        if (hardState is { } durableHardState)
            _durableHardState = durableHardState;
        AdvanceDurable(attested);
        OnOwnVoteDurable();
        OnOwnEntriesDurable();
    }

    /// <summary>Reports that an operation failed. The core halts: it has no further effects.</summary>
    public void OnPersistFailed(ulong token)
    {
        Invariant.Holds(token <= _lastToken, "only persist operations that TakeEffects returned are reported as failed");
        _halted = true;
    }

    /// <summary>Reports that the state machine has applied all entries up to and including this index.</summary>
    public void OnApplied(ulong index)
    {
        if (_halted)
            return;
        Invariant.Holds(index <= _applyHanded, "only entries that TakeEffects returned are reported as applied");
        if (index <= _applied)
            return;
        _applied = index;
        ReleaseUnapplied();
        AdvanceFreshness();
    }

    private Persist CurrentPersist() => _out.Persist ??= _spare.TryPop(out Persist? spare) ? spare : new Persist();

    private void Seal(Persist operation)
    {
        operation.Token = ++_lastToken;
        operation.MustSync = IsWriteDue;
        _log.HandOver(operation);
        var hardState = new HardState(_term, _vote, CommitToWrite(operation));
        if (hardState != _handedHardState || IsHardStateDirty)
        {
            operation.HardState = hardState;
            _handedHardState = hardState;
        }

        operation.Attested = _log.Last;
        _inFlight.Enqueue(operation);
    }

    /// <summary>
    /// The commit index to write with an operation. A crash may leave only the operation's hard state on the disk. So the commit index must
    /// not cover entries that the operation removes: after the restart, they would be applied in place of their replacements.
    /// </summary>
    private ulong CommitToWrite(Persist operation)
    {
        if (operation.Snapshot is not null)
            return Math.Min(_commit, _handedHardState.Commit);
        return operation.TruncateFrom is { } from ? Math.Min(_commit, from - 1) : _commit;
    }

    /// <summary>
    /// Raises the durable position. An operation attests the end that the log had when the operation was taken. Entries that a later
    /// operation removes don't count, whether that one has been taken or not. Otherwise, an old acknowledgement would cover rewritten
    /// entries (P5, etcd's append ABA).
    /// </summary>
    private void AdvanceDurable(LogPosition attested)
    {
        ulong index = attested.Index;
        foreach (Persist later in _inFlight)
        {
            if (later.TruncateFrom is { } from)
                index = Math.Min(index, from - 1);
            if (later.Snapshot is not null)
                return; // a snapshot is about to replace the whole log
        }

        if (_log.IsReplacementPending)
            return;
        if (_log.PendingTruncation is { } pending)
            index = Math.Min(index, pending - 1);
        index = Math.Min(index, _log.Last.Index);
        if (index > _durable.Index && _log.TryTermAt(index, out ulong term))
            _durable = new LogPosition(index, term);
    }

    /// <summary>Lowers the durable position at a truncation (P6).</summary>
    private void LimitDurable(ulong truncatedFrom)
    {
        if (_durable.Index >= truncatedFrom)
            _durable = new LogPosition(truncatedFrom - 1, _log.TermAt(truncatedFrom - 1));
    }
}
