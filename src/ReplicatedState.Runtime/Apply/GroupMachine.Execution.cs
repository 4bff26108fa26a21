using System.Buffers;
using System.Buffers.Binary;
using MessagePack;
using ReplicatedState.Batches;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply.Sessions;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Apply;

/// <summary>The execution of each kind of entry. Every method that returns a bool returns false if it halted the machine.</summary>
public sealed partial class GroupMachine
{
    private bool TryExecute(in Entry entry, out ReplicatedReply reply, out uint commandId, out string? localMessage)
    {
        reply = default;
        commandId = 0;
        localMessage = null;
        try
        {
            switch (entry.Kind)
            {
                case EntryKind.NoOp or EntryKind.Config:
                    return true;
                case EntryKind.Tick:
                    TickPayload.Check(entry);
                    return true;
                case EntryKind.OpenSession:
                    RequireNoPayload(entry);
                    reply = new ReplicatedReply(_history.TryOpen(entry.Index) ? ReplyStatus.Ok : ReplyStatus.Overloaded, default);
                    return true;
                case EntryKind.CloseSession:
                    _history.Close(CloseSessionPayload.Read(entry.Payload.Span));
                    return true;
                case EntryKind.Version:
                    return TryActivate(entry, EffectiveVersion.Decode(VersionPayload.Read(entry.Payload.Span)));
                case EntryKind.Command:
                    CommandEnvelope call = CommandEnvelope.Read(entry.Payload.Memory);
                    commandId = ReadCommandId(call.Command);
                    return TryCall(entry, call, commandId, out reply, out localMessage);
                default:
                    return Halt(
                        entry.Index, $"it is of kind {entry.Kind}, which this binary can't apply; install a binary that can, and restart");
            }
        }
        catch (InvalidCommandException exception)
        {
            return Halt(
                entry.Index,
                "it can't be decoded, so what the other replicas made of it is not known; install the binary that wrote it, and restart",
                exception);
        }
    }

    private bool TryCall(
        in Entry entry, scoped in CommandEnvelope call, uint commandId, out ReplicatedReply reply, out string? localMessage)
    {
        localMessage = null;
        AppliedCommand = new AppliedCommand(commandId, Status: null, _timersUs);
        if (_history.Decide(call, out reply) == CallDecision.Answer)
            return true;
        string caller = _callers.NameOf(call.Caller);
        if (commandId == BatchFormat.Id)
        {
            if (!TryRunBatch(entry, caller, call.Command))
                return false;
            reply = new ReplicatedReply(ReplyStatus.Ok, _batchReply.WrittenSpan);
        }
        else
        {
            if (!TryRun(entry, ordinal: 0, timer: null, caller, call.Command, out ReplyStatus status, out localMessage))
                return false;
            Counts?.Add(commandId, status);
            reply = new ReplicatedReply(status, _reply.WrittenSpan);
        }

        AppliedCommand = new AppliedCommand(commandId, reply.Status, _timersUs, reply.Bytes.Length);
        _history.Remember(call, reply, InEffect.Level >= BehaviorLevels.PlacesKept ? new LogPosition(entry.Index, entry.Term) : default);
        return true;
    }

    /// <summary>Runs the application's command; its replicated reply is then in <see cref="_reply"/>.</summary>
    private bool TryRun(
        in Entry entry,
        int ordinal,
        TimerId? timer,
        string caller,
        ReadOnlyMemory<byte> command,
        out ReplyStatus status,
        out string? localMessage)
    {
        status = ReplyStatus.Ok;
        localMessage = null;
        int version = MachineVersion;
        UInt128 secret = SecretAt(entry.Index, entry.Term, InEffect.Level);
        _context.Begin(secret, entry.Index, entry.Term, ordinal, entry.LogTimeMs, version, caller, timer, InEffect.Level);
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        try
        {
            var reader = new MessagePackReader(command);
            var writer = new MessagePackWriter(Emptied(ref _reply));
            Machine.Apply(ref reader, _context, ref writer);
            writer.Flush();
            if (!reader.End)
                throw new InvalidCommandException("Bytes follow the command.");
            CommitEffects(entry);
            return true;
        }
        catch (CommandRejectedException rejection)
        {
            status = ReplyStatus.Rejected;
            ReplicatedReply.WriteRejection(Emptied(ref _reply), rejection.RejectionCode, rejection.Message);
        }
        catch (UnknownCommandException exception) when (!IsUnderstood(command, timer))
        {
            return Halt(entry.Index, "this binary doesn't know its command; install a binary that does, and restart", exception);
        }
        catch (Exception exception) when (exception is not InvalidCommandException || IsUnderstood(command, timer))
        {
            if (ReplicaLocalFailure.Explains(exception, InEffect.Level))
                return Halt(
                    entry.Index,
                    $"its command threw {exception.GetType()}, which other replicas may not have thrown; remove the cause and restart",
                    exception);
            status = ReplyStatus.Failed;
            localMessage = ReplicatedReply.MessageOf(exception);
            ReplicatedReply.WriteFailure(Emptied(ref _reply), exception);
            _observer.OnCommandFailed(entry.Index, exception);
        }

        _effects.RollbackCommand(InEffect.Level);
        return true;
    }

    private bool IsUnderstood(ReadOnlyMemory<byte> command, TimerId? timer) =>
        _definition.IsUnderstood(new(command), InEffect.Level, isTimer: timer is not null);

    /// <summary>
    /// Versions and levels only go up: an activation that was overtaken by a higher one does nothing, and one that raises only the level
    /// runs no migration.
    /// </summary>
    private bool TryActivate(in Entry entry, EffectiveVersion ordered)
    {
        EffectiveVersion version = InEffect.RaisedTo(ordered);
        if (version == InEffect || !version.IsPossible)
            return true;
        if (HaltWhereUnknown(entry.Index, version))
            return false;
        int next = 0;
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        try
        {
            IStateMachine machine = Migrate(version, entry.Index, entry.Term, entry.LogTimeMs, Heap, out next);
            CommitEffects(entry);
            _effects.Machine = machine;
            InEffect = version;
            return true;
        }
        catch (Exception exception)
        {
            _effects.Rollback();

            // Every exception halts the machine: no replica may be in a version whose state it doesn't have. The migration worked on a
            // copy, so a corrected migration finds the state unchanged.
            return Halt(
                entry.Index,
                $"its migration to version {next} threw {exception.GetType()}; install a binary whose migration doesn't, and restart",
                exception);
        }
    }

    /// <summary>
    /// Runs the migrations to a version on a copy of the state, and discards the result. This comes before an activation, because a
    /// migration that throws there would halt every replica.
    /// </summary>
    /// <returns>What went wrong, as the end of a sentence; null if nothing did, or there is nothing to try.</returns>
    internal string? TryMigrations(int version, HeapGuard? heap = null)
    {
        if (HaltReason is not null || version <= MachineVersion || version > _definition.Manifest.Version)
            return null;
        int next = 0;
        using InvariantCultureScope culture = InvariantCultureScope.Enter();
        _context.IsTrial = true;
        try
        {
            Migrate(InEffect with { Machine = version }, AppliedIndex + 1, AppliedTerm, LogTimeMs, heap, out next);
            return null;
        }
        catch (Exception exception)
        {
            return $"the migration to version {next} threw {exception.GetType()} on the state behind entry {AppliedIndex}: "
                + $"{ReplicatedReply.MessageOf(exception)}";
        }
        finally
        {
            _context.IsTrial = false;
            _effects.Rollback();
        }
    }

    /// <summary>
    /// The machine at a version; the current one is left unchanged. <paramref name="next"/> is the version under way, also if its migration
    /// throws.
    /// </summary>
    private IStateMachine Migrate(EffectiveVersion version, ulong index, ulong term, long logTimeMs, HeapGuard? heap, out int next)
    {
        IStateMachine machine = Machine;
        for (next = MachineVersion + 1; next <= version.Machine; next++)
        {
            // Commands and timers have no negative ordinals, so a migration gets ids and random numbers of its own.
            UInt128 secret = SecretAt(index, term, version.Level);
            _context.Begin(secret, index, term, ordinal: -next, logTimeMs, next, CommandHeader.Anonymous, timer: null, version.Level);
            machine = StateMigration.Run(_definition, machine, next, _context, heap);
        }

        return machine;
    }

    /// <summary>The context mixes the index and the ordinal into the secret. The term takes the bits between them.</summary>
    private UInt128 SecretAt(ulong index, ulong term, int level) =>
        (_earlier?.At(index) ?? _secret) ^ (level >= BehaviorLevels.TermInSeed ? ulong.RotateLeft(term, 32) : 0);

    private void CommitEffects(in Entry entry)
    {
        if (!_effects.Events.Emitted.IsEmpty)
            _hash.AppendEvents(entry, _effects.Events.Emitted);
        _effects.Commit(entry.Index, entry.LogTimeMs);
    }

    internal static uint ReadCommandId(ReadOnlyMemory<byte> command)
    {
        // Each replica reads an id several times. Most ids are hashes, for which this saves creating a reader.
        ReadOnlySpan<byte> bytes = command.Span;
        if (bytes is [> MessagePackCode.MinFixArray and <= MessagePackCode.MaxFixArray, MessagePackCode.UInt32, _, _, _, _, ..]
            && bytes[0] - MessagePackCode.MinFixArray < bytes.Length)
            return BinaryPrimitives.ReadUInt32BigEndian(bytes[2..]);
        var reader = new MessagePackReader(command);
        return CallFormat.ReadHeader(ref reader, out _);
    }

    private static void RequireNoPayload(in Entry entry)
    {
        if (entry.Payload.Length > 0)
            throw new InvalidCommandException(
                $"An entry of kind {entry.Kind} has no payload, and this one has {entry.Payload.Length} bytes.");
    }
}
