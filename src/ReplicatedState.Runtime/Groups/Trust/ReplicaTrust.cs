using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Options;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>Whether this replica's own state is trusted, and what it does while it isn't.</summary>
/// <remarks>
/// While in doubt, the replica answers nothing. If the state was found wrong, the replica is in quarantine, also after a restart: it votes
/// and stores, applies and answers nothing, and asks the leader for a snapshot. From that snapshot it applies again, but it still answers
/// nothing until its hash was found right. Until then it leads only for a <see cref="LogHandover"/>.
/// </remarks>
internal sealed class ReplicaTrust(
    NodeContext node,
    ClusterGroup group,
    ClusterView view,
    RaftCore core,
    GroupMachineSlot machine,
    OwnHashes own,
    HashConfirmation confirmation,
    DistrustSentences sentences,
    PendingCalls calls,
    Completions completions,
    SnapshotWorker files,
    GroupMail mail)
{
    /// <summary>The pause between reinstalls doubles each time the state diverges again, up to this limit.</summary>
    private const long ReinstallPauseMsMax = 10 * 60 * 1000;

    private QuarantineRecord? _quarantine;
    private bool _isQuarantineKept;
    private bool _isReleasing;
    private bool _wasProving;
    private ulong _replacedAt;
    private ulong _proveAt;
    private int _reinstalls;
    private long _probationEndsMs = long.MinValue;
    private bool _claimsSpaced;
    private (RaftId From, Verdict Verdict)? _unchecked;

    /// <summary>Whether the state is trusted.</summary>
    public ReplicaStanding Standing { get; private set; }

    /// <summary>True from the verdict until a reinstalled state was found right.</summary>
    public bool IsInQuarantine => _quarantine is not null;

    /// <summary>How often the replica went into quarantine since the node started.</summary>
    public long Quarantines { get; private set; }

    /// <summary>
    /// The standing as the leader is told. A quarantine that isn't durable yet is reported as doubt, because a restart could undo it.
    /// A replica that was proving its state still reports that, because the hashes of one in doubt count.
    /// </summary>
    public ReplicaStanding ReportedStanding =>
        Standing != ReplicaStanding.Quarantined || _isQuarantineKept ? Standing
        : _wasProving ? ReplicaStanding.Proving
        : ReplicaStanding.Doubted;

    /// <summary>What the standing refers to; see <see cref="ReplicaReport.Since"/>. 0 if it refers to nothing.</summary>
    public ulong Since => Standing switch
    {
        ReplicaStanding.Proving => _proveAt,
        ReplicaStanding.Doubted => (ulong)DoubtOf,
        ReplicaStanding.Trusted => confirmation.Awaited,
        _ => 0,
    };

    /// <summary>Why the state isn't trusted, as a message; empty while it is.</summary>
    public string Sentence { get; private set; } = "";

    /// <summary>Doubted: the hash that is in doubt.</summary>
    public HashKind DoubtOf { get; private set; }

    /// <summary>Doubted: the index from which on an equal hash ends the doubt.</summary>
    public ulong DoubtAt { get; private set; }

    /// <summary>No snapshot is asked for before this time.</summary>
    public long ReinstallAfterMs { get; private set; }

    /// <summary>The pause before a snapshot is asked for again.</summary>
    public static long ReinstallPauseMs(RaftOptions raft, int attempts) =>
        Math.Min(ReinstallPauseMsMax, (long)raft.ElectionTimeoutMaxMs << Math.Min(attempts, 20));

    /// <summary>Handles the leader's verdict on this replica's state.</summary>
    public void OnVerdict(RaftId from, in Verdict verdict)
    {
        CoreStatus status = core.Status;
        // A verdict on a state that a snapshot has replaced since is void. A lack of a majority concerns the whole group.
        if (status.Leader != from
            || status.HardState.Term != verdict.Term
            || (verdict.At.Index <= _replacedAt && verdict.Kind is not (VerdictKind.Equal or VerdictKind.NoMajority)))
            return;
        switch (verdict.Kind)
        {
            case VerdictKind.Equal when machine.IsLent:
                _unchecked = (from, verdict);
                break;
            case VerdictKind.Equal:
                OnFoundEqual(verdict);
                break;
            case VerdictKind.Doubt when Standing == ReplicaStanding.Trusted && IsContradicted(verdict):
                Doubt(verdict, view.NameOf(from));
                break;
            case VerdictKind.Minority when Standing != ReplicaStanding.Quarantined && IsContradicted(verdict):
                Quarantine(verdict.At.Index, sentences.Minority(verdict));
                break;
            case VerdictKind.NoMajority when Standing != ReplicaStanding.Quarantined:
                Quarantine(verdict.At.Index, sentences.NoMajority(verdict));
                break;
        }
    }

    /// <summary>Handles a verdict that needed the machine's hashes while it was lent. A busy machine nearly always is.</summary>
    public void OnMachineBack()
    {
        if (_unchecked is not var (from, verdict))
            return;
        _unchecked = null;
        OnVerdict(from, verdict);
    }

    /// <summary>Resumes a quarantine that began before the restart.</summary>
    public void Resume(QuarantineRecord record)
    {
        _quarantine = record;
        _isQuarantineKept = true;
        core.AllowLeading(false);
        Quarantines++;
        node.Log.Quarantined(record.Sentence);
        SetStanding(ReplicaStanding.Quarantined, record.Sentence);
    }

    /// <summary>The state was found wrong, or no majority agrees on a hash.</summary>
    public void Quarantine(ulong index, string sentence)
    {
        _wasProving = Standing == ReplicaStanding.Proving;

        // A state that only some commands spoil passes its proof each time.
        if (_wasProving || core.Clock.MonotonicMs < _probationEndsMs)
            ReinstallAfterMs = core.Clock.MonotonicMs + ReinstallPauseMs(node.Options.Raft, _reinstalls);
        else
            _reinstalls = 0;
        _quarantine = new QuarantineRecord(group.Id, index, sentence);
        _isQuarantineKept = _isReleasing = false;
        core.AllowLeading(false);
        Quarantines++;
        node.Log.Quarantined(sentence);
        // The quarantine takes effect at once. The leader is told only when the record is durable, because until then a restart would undo
        // it.
        SetStanding(ReplicaStanding.Quarantined, sentence);
        files.Keep(mail, _quarantine);
    }

    /// <summary>The state differs from another replica's, and it isn't known yet which one is right.</summary>
    public void Doubt(in Verdict verdict, string other)
    {
        if (Standing != ReplicaStanding.Trusted)
            return;
        DoubtAt = verdict.At.Index;
        DoubtOf = verdict.Hash;
        string sentence = sentences.Doubt(verdict, other);
        node.Log.Doubted(sentence);
        SetStanding(ReplicaStanding.Doubted, sentence);
    }

    /// <summary>The state was found right at an index.</summary>
    public void Clear(ulong index)
    {
        node.Log.Trusted(group.Id, group.Name, index);
        SetStanding(ReplicaStanding.Trusted, "");
    }

    /// <summary>The quarantine record is durable.</summary>
    public void OnQuarantineKept(QuarantineRecord record) => _isQuarantineKept |= ReferenceEquals(record, _quarantine);

    /// <summary>The quarantine record has been deleted from the disk.</summary>
    public void OnQuarantineReleased(QuarantineRecord record)
    {
        if (!ReferenceEquals(record, _quarantine))
            return;
        _quarantine = null;
        _isReleasing = false;
        core.AllowLeading(true);
        Clear(_replacedAt);
    }

    /// <summary>The leader's state has replaced this replica's own.</summary>
    public void OnStateReplaced(ulong index)
    {
        _replacedAt = index;
        own.State = default;
        confirmation.OnStateReplaced(index);
        // Clients may have seen everything that the old state had applied. The new state has to reach that index before it answers, because
        // sessions and staleness bounds rely on it.
        _proveAt = Math.Max(index, core.Status.Applied);
        if (Standing != ReplicaStanding.Quarantined || index < _quarantine!.Index)
            return;
        _reinstalls++;
        _probationEndsMs = core.Clock.MonotonicMs + ReinstallPauseMsMax;
        node.Log.Reinstalled(group.Id, group.Name, index);
        SetStanding(ReplicaStanding.Proving, _quarantine.Sentence);
    }

    /// <summary>
    /// Whether this leader may send its snapshot. In doubt it sends one from before the difference, because the member that needs it may be
    /// the voter that decides.
    /// </summary>
    public bool MaySend(ulong snapshotIndex) =>
        Standing == ReplicaStanding.Trusted
        || (Standing == ReplicaStanding.Doubted
            && DoubtOf == HashKind.Apply
            && snapshotIndex < DoubtAt
            && confirmation.IsConfirmed(snapshotIndex));

    /// <summary>The lowest index of a snapshot that ends the quarantine; 0 if none is wanted.</summary>
    public ulong WantedSnapshot(ulong newestSnapshot) =>
        Standing == ReplicaStanding.Quarantined && _isQuarantineKept && node.Options.Raft.ReinstallQuarantined
            ? Math.Max(1, Math.Max(_quarantine!.Index, newestSnapshot))
            : 0;

    /// <summary>
    /// The apply hash that this replica reports to the leader. It alternates between the last applied index, which the replicas of an idle
    /// group share, and the last index that all replicas of a busy group remember.
    /// </summary>
    public HashCheckpoint Claim()
    {
        if (Standing == ReplicaStanding.Quarantined || !machine.IsFilled)
            return default;
        MachinePosition position = machine.Position;
        _claimsSpaced = !_claimsSpaced;
        return _claimsSpaced && position.Spaced.Index > 0 ? position.Spaced : new HashCheckpoint(position.Applied, position.ApplyHash);
    }

    private void OnFoundEqual(in Verdict verdict)
    {
        HashCheckpoint at = verdict.At;
        if (own.At(verdict.Hash, at.Index) != at.Hash)
            return;
        if (Standing == ReplicaStanding.Doubted && verdict.Hash == DoubtOf && at.Index >= DoubtAt)
        {
            Clear(at.Index);
        }
        else if (Standing == ReplicaStanding.Proving && verdict.Hash == HashKind.Apply && at.Index >= _proveAt && !_isReleasing)
        {
            _isReleasing = true;
            files.Release(mail, _quarantine!);
        }
        else if (Standing == ReplicaStanding.Trusted && verdict.Hash == HashKind.Apply)
        {
            confirmation.OnFoundEqual(at.Index);
        }
    }

    private void SetStanding(ReplicaStanding standing, string sentence)
    {
        if (standing == ReplicaStanding.Quarantined && Standing != standing)
            node.OnReplicaChanged(new ReplicaChange(ReplicaChangeKind.QuarantineStarted, group.Name, Reason: sentence));
        else if (standing == ReplicaStanding.Trusted && Standing is ReplicaStanding.Quarantined or ReplicaStanding.Proving)
            node.OnReplicaChanged(new ReplicaChange(ReplicaChangeKind.QuarantineEnded, group.Name));
        Standing = standing;
        Sentence = sentence;
        if (standing != ReplicaStanding.Trusted && core.Role == RaftRole.Leader)
            completions.ExpectOtherLeader(core.Clock.MonotonicMs); // the doubt ends, or this replica hands its leadership over
        machine.Distrust(sentence.Length == 0 ? null : sentence, freeze: standing == ReplicaStanding.Quarantined);
        if (standing != ReplicaStanding.Trusted)
            calls.Abandon(ReplyStatus.MachineHalted, sentence);
    }

    /// <summary>
    /// Whether this replica's hash differs from the verdict's. An apply hash that isn't remembered any more counts as different.
    /// </summary>
    private bool IsContradicted(in Verdict verdict)
    {
        UInt128? hash = own.At(verdict.Hash, verdict.At.Index);
        return verdict.Hash == HashKind.Apply ? hash != verdict.At.Hash : hash is { } state && state != verdict.At.Hash;
    }
}
