using System.Buffers;
using MessagePack;
using ReplicatedState.Pages;
using ReplicatedState.Serialization;
using ReplicatedState.Testing.NodeLevel;
using ReplicatedState.Testing.Replay;

namespace ReplicatedState.Testing.Cluster;

/// <summary>Wraps a user's machine. It reports every execution on every replica to the run, with the state after it.</summary>
internal sealed class WatchedMachine<TMachine> : IReplicatedStateMachine<WatchedMachine<TMachine>>
    where TMachine : class, IReplicatedStateMachine<TMachine>
{
    private static readonly StateMachineDefinition Definition = StateMachineDefinition.Of<TMachine>();
    private readonly TMachine _machine = TMachine.Create();
    private readonly ArrayBufferWriter<byte> _body = new();

    public static StateMachineManifest Manifest => TMachine.Manifest;

    public static Type ClientType => TMachine.ClientType;

    public static WatchedMachine<TMachine> Create() => new();

    public static object CreateClient(IStateMachineChannel channel) => TMachine.CreateClient(channel);

    public static int ValidateCommand(ref MessagePackReader command) => TMachine.ValidateCommand(ref command);

    public static int ValidateCommandAs(ref MessagePackReader command, scoped ReadOnlySpan<DecodeOrigin> origins) =>
        TMachine.ValidateCommandAs(ref command, origins);

    void IStateMachine.Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply)
    {
        if (CurrentRun.Value is not { } run)
        {
            _machine.Apply(ref command, context, ref reply);
            return;
        }

        // A timer's command doesn't belong to any client's call, although it is executed under the name of the caller that set the timer.
        CallName caller = context.Timer is null ? CallName.Parse(context.Caller) : new CallName(context.Caller, 0, 0);
        CommandStamp stamp = context.Stamp with { Caller = caller.Client };
        context.Begin(stamp);
        SlowCommands.OnExecuted(stamp.Index, stamp.Term);
        ReadOnlySequence<byte> encoded = command.Sequence.Slice(command.Position);
        _body.ResetWrittenCount();
        var writer = new MessagePackWriter(_body);
        try
        {
            _machine.Apply(ref command, context, ref writer);
            writer.Flush();
        }
        catch (Exception e) when (MachineReplica.IsFailure(e)
            || Definition.IsUnderstood(encoded, stamp.BehaviorLevel, isTimer: stamp.Timer is not null))
        {
            run.OnExecuted(stamp, caller, encoded, MachineReplica.OfException(e), _machine);
            throw;
        }

        run.OnExecuted(stamp, caller, encoded, new RecordedReply(ReplyStatus.Ok, null, null, _body.WrittenMemory), _machine);
        reply.WriteRaw(_body.WrittenSpan);
    }

    void IStateMachine.Query(ref MessagePackReader query, ref MessagePackWriter reply) => _machine.Query(ref query, ref reply);

    void IStateMachine.QueryPages(ref MessagePackReader query, PageWriter pages) => _machine.QueryPages(ref query, pages);

    void IStateMachine.WriteSnapshot(ref MessagePackWriter writer, int version) => _machine.WriteSnapshot(ref writer, version);

    void IStateMachine.WriteSnapshot(ref MessagePackWriter writer, int version, DecodeOrigin origin) =>
        _machine.WriteSnapshot(ref writer, version, origin);

    void IStateMachine.ReadSnapshot(ref MessagePackReader reader, int version)
    {
        _machine.ReadSnapshot(ref reader, version);
        CurrentRun.Value?.OnRestored(_machine);
    }

    void IStateMachine.ReadSnapshot(ref MessagePackReader reader, int version, DecodeOrigin origin)
    {
        _machine.ReadSnapshot(ref reader, version, origin);
        CurrentRun.Value?.OnRestored(_machine);
    }

    UInt128 IStateMachine.ComputeStateHash(int version) => _machine.ComputeStateHash(version);

    bool IStateMachine.WriteEvent<TEvent>(TEvent value, int version, ref MessagePackWriter writer, out uint id) =>
        _machine.WriteEvent(value, version, ref writer, out id);

    bool IStateMachine.ChangesStateAt(int version) => _machine.ChangesStateAt(version);

    void IStateMachine.Migrate(int version, CommandContext context)
    {
        if (!context.IsTrial)
            CurrentRun.Value?.OnMigrated(context.Stamp, version);
        _machine.Migrate(version, context);
    }
}
