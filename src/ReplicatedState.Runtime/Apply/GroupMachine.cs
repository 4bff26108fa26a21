using System.Buffers;
using System.Globalization;
using MessagePack;
using ReplicatedState.Consensus;
using ReplicatedState.Pages;
using ReplicatedState.Runtime.Apply.Sessions;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Apply;

/// <summary>
/// One replica of a group above its log: the application's machine, the client sessions, log time and the apply hash. Deterministic: equal
/// entries lead to equal states, replies and hashes on every replica. No I/O and no clock.
/// </summary>
/// <remarks>
/// Used by one thread at a time, queries included unless the machine has <see cref="StateMachineManifest.ConcurrentQueries"/>. The thread
/// that applies runs with <see cref="CultureInfo.InvariantCulture"/>; queries may come on any thread. If the result of an entry could
/// differ from that of the other replicas, the machine halts before the entry and applies nothing more.
/// </remarks>
public sealed partial class GroupMachine
{
    /// <summary>A reply buffer that has grown beyond this is released.</summary>
    private const int BufferKeptMax = 1024 * 1024;

    /// <summary>The same while the group has little work.</summary>
    private const int BufferKeptAtRestMax = 16 * 1024;

    private readonly GroupId _group;
    private readonly StateMachineDefinition _definition;
    private readonly UInt128 _secret;
    private readonly EarlierSecret? _earlier;
    private readonly IApplyObserver _observer;
    private readonly CommandContext _context = new();
    private readonly CallerNames _callers = new();
    private readonly ApplyHashChain _hash = new();
    private readonly Dictionary<uint, int> _laterQueries;
    private CallHistory _history;
    private CommandEffects _effects;
    private ArrayBufferWriter<byte> _reply = new();

    /// <summary>A group's machine in its initial state, before entry 1.</summary>
    /// <exception cref="ArgumentException">The genesis has a limit out of range.</exception>
    public GroupMachine(GroupId group, StateMachineDefinition definition, GroupGenesis genesis, IApplyObserver observer)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(genesis.MachineVersion, 1);
        _group = group;
        _definition = definition;
        _secret = genesis.Secret;
        _earlier = genesis.Earlier;
        _observer = observer;
        _laterQueries = definition.Manifest.Queries
            .Where(static query => query.Since > 1)
            .ToDictionary(static query => query.Id, static query => query.Since);
        _history = new CallHistory(genesis.Limits, genesis.Secret);
        InEffect = new EffectiveVersion(genesis.MachineVersion, genesis.BehaviorLevel);
        _effects = _context.Effects = new CommandEffects(definition, definition.Create());
        HaltWhereUnknown(1, InEffect);
    }

    /// <summary>The application's machine. <see cref="ReadSnapshot(in ReadOnlySequence{byte})"/> replaces it: don't keep it.</summary>
    public IStateMachine Machine => _effects.Machine;

    /// <summary>The last entry that was applied; 0 before the first.</summary>
    public ulong AppliedIndex { get; private set; }

    /// <summary>That entry's term.</summary>
    public ulong AppliedTerm { get; private set; }

    /// <summary>That entry's log time in Unix milliseconds.</summary>
    public long LogTimeMs { get; private set; }

    /// <summary>That entry's command; null if it has none.</summary>
    internal AppliedCommand? AppliedCommand { get; private set; }

    /// <summary>The chained hash of everything that was applied: equal on all replicas with equal <see cref="AppliedIndex"/>.</summary>
    public UInt128 ApplyHash => _hash.Value;

    /// <summary>The chained hash at earlier indexes, to be compared with other replicas'.</summary>
    internal CheckpointRing Checkpoints { get; } = new();

    /// <summary>Counts the executed commands for operators; null if nobody reads the counts.</summary>
    internal CommandCounts? Counts { get; init; }

    /// <summary>The machine version in effect.</summary>
    public int MachineVersion => InEffect.Machine;

    /// <summary>The machine version in effect, and the behaviour level.</summary>
    internal EffectiveVersion InEffect { get; private set; }

    /// <summary>The newest behaviour level that this replica knows. Tests lower it to simulate an earlier release.</summary>
    internal int KnownLevel
    {
        get;
        init
        {
            field = value;
            if (HaltReason is null)
                HaltWhereUnknown(1, InEffect);
        }
    } = BehaviorLevels.Newest;

    /// <summary>Why nothing more is applied, as a message that says what to do; null while the machine is healthy.</summary>
    public string? HaltReason { get; private set; }

    /// <summary>Open client sessions.</summary>
    public int SessionCount => _history.SessionCount;

    /// <summary>Idempotency keys that are remembered.</summary>
    public int IdempotencyKeyCount => _history.KeyCount;

    /// <summary>Bytes of replies and keys that are kept for retries.</summary>
    public long KeptReplyBytes => _history.KeptBytes;

    /// <summary>
    /// The log time from which on the next entry, of any kind, makes a session or an idempotency key expire; <see cref="long.MaxValue"/> if
    /// there is none.
    /// </summary>
    public long NextExpiryMs => _history.NextExpiryMs;

    /// <summary>Timers that are set.</summary>
    public int TimerCount => _effects.Timers.Count;

    /// <summary>
    /// The log time in Unix milliseconds from which on the next entry, of any kind, makes a timer fire; <see cref="long.MaxValue"/> if
    /// there is none.
    /// </summary>
    public long NextTimerMs => _effects.Timers.NextDueMs;

    /// <summary>
    /// Whether a command of a session would currently be refused with <see cref="ReplyStatus.WindowExceeded"/>. A leader then refuses it
    /// before proposing. This is only a hint: the decision is made when the entry is applied.
    /// </summary>
    public bool IsWindowFull(ulong session, ulong sequence, ulong acknowledgedUpTo) =>
        _history.IsWindowFull(session, sequence, acknowledgedUpTo);

    /// <inheritdoc cref="CallHistory.LacksRoomFor"/>
    internal bool LacksRoomFor(ReadOnlySpan<byte> key) => _history.LacksRoomFor(key);

    /// <summary>Applies the next entry and reports it to the observer.</summary>
    /// <returns>False if the machine is halted, possibly by this entry. The entry was not applied then.</returns>
    /// <exception cref="InvariantViolationException">
    /// The entry isn't the next one, log time goes back, or the thread's culture isn't the invariant one.
    /// </exception>
    public bool Apply(in Entry entry)
    {
        if (HaltReason is not null)
            return false;

        // Not in the constructor: a new machine may still read a snapshot of a later version.
        if (AppliedIndex == 0 && MachineVersion < _definition.Manifest.OldestVersion)
            return Halt(
                entry.Index,
                $"its log begins at machine version {MachineVersion}, and this binary's OldestVersion is "
                + $"{_definition.Manifest.OldestVersion}; begin with a snapshot of that version");
        Invariant.Holds(
            ReferenceEquals(CultureInfo.CurrentCulture, CultureInfo.InvariantCulture), "commands run with the invariant culture");
        Invariant.Holds(entry.Index == AppliedIndex + 1, "entries are applied in order, without a gap, once");
        Invariant.Holds(entry.Term >= AppliedTerm, "terms never go back along a log");
        Invariant.Holds(entry.LogTimeMs >= LogTimeMs, "log time never goes back");

        UInt128 hashBefore = _hash.Value;
        if (entry.Term > AppliedTerm)
            _history.BeginTerm(entry.LogTimeMs, InEffect.Level);
        _history.Advance(entry.LogTimeMs);
        AppliedCommand = null;
        scoped ReplicatedReply reply;
        uint commandId;
        string? localMessage;
        try
        {
            if (!TryFireTimers(entry) || !TryExecute(entry, out reply, out commandId, out localMessage))
                return false;
            AppliedIndex = entry.Index;
        }
        finally
        {
            if (AppliedIndex != entry.Index)
            {
                // The effects of timers before the entry belong to the entry. A halted replica continues to report its hash, which has to
                // be that of the last entry that it applied.
                _hash.Value = hashBefore;

                // In a full heap even the halt can throw. The node then stops, but a query could see the half-changed state first.
                HaltReason ??= "The machine stopped within an entry; restart the node.";
            }
        }

        AppliedTerm = entry.Term;
        LogTimeMs = entry.LogTimeMs;
        _hash.Append(entry, commandId, reply);
        Checkpoints.Add(entry.Index, _hash.Value);
        _observer.OnApplied(entry.Index, entry.Term, reply.ToNodeReply(entry.Index, entry.Term, localMessage));
        return true;
    }

    /// <summary>Frees the room that a large reply has left. Queries don't use it, so they may run meanwhile.</summary>
    internal void TrimExcess()
    {
        Emptied(ref _reply, BufferKeptAtRestMax);
        Emptied(ref _batchReply, BufferKeptAtRestMax);
    }

    /// <summary>Empties a buffer for reuse, or replaces it if one large reply has made it grow too much.</summary>
    private static ArrayBufferWriter<byte> Emptied(ref ArrayBufferWriter<byte> buffer, int keptMax = BufferKeptMax)
    {
        if (buffer.Capacity > keptMax)
            buffer = new ArrayBufferWriter<byte>();
        else
            buffer.ResetWrittenCount();
        return buffer;
    }

    /// <summary>
    /// Halts the machine. <paramref name="why"/> gives the reason and what to do. Returns false, so that callers can return the result.
    /// </summary>
    private bool Halt(ulong index, string why, Exception? cause = null)
    {
        HaltReason = $"Group {_group}, machine '{_definition.Manifest.Name}', stopped before entry {index}: "
            + $"{why}.{(cause is null ? "" : $" {ReplicatedReply.MessageOf(cause)}")}";
        _observer.OnHalted(index, HaltReason, cause);
        return false;
    }

    /// <summary>
    /// Halts if this binary lacks the machine version, or the behaviour level, that is in effect from an entry on. True if it halted.
    /// </summary>
    private bool HaltWhereUnknown(ulong index, EffectiveVersion version)
    {
        if (version.Machine > _definition.Manifest.Version)
            Halt(
                index,
                $"machine version {version.Machine} is in effect and this binary has version {_definition.Manifest.Version}; "
                + "install a binary with that version and restart");
        else if (version.Level > KnownLevel)
            Halt(
                index,
                $"behaviour level {version.Level} is in effect and this binary's release of ReplicatedState knows level {KnownLevel}; "
                + "install a binary with a later release and restart");
        else
            return false;
        return true;
    }
}
