using MessagePack;
using ReplicatedState.Runtime.Memory;
using ReplicatedState.Serialization;

namespace ReplicatedState.Runtime.Apply;

/// <summary>Migrates a machine's state from one version to the next.</summary>
internal static class StateMigration
{
    /// <summary>
    /// The machine at <paramref name="version"/>, which is the next one after its own. If the state changes with the version, the result is
    /// another object.
    /// </summary>
    /// <remarks>
    /// Before and after the migration, the state is converted to its snapshot form and back. So the result is the same on a replica that
    /// has run until here, one that was restored just before, and one that gets the next snapshot. It doesn't depend on what the machine
    /// kept beside its state, wrote too early, or shared between an old member and a new one. This costs as much as a snapshot and a
    /// restore. Only copies pass <paramref name="heap"/>: a replica's own migration has to go on while there is any memory.
    /// </remarks>
    public static IStateMachine Run(
        StateMachineDefinition definition, IStateMachine machine, int version, CommandContext context, HeapGuard? heap = null)
    {
        if (!machine.ChangesStateAt(version))
            return machine;
        IStateMachine migrated = Copy(definition, machine, version - 1, context, heap);
        migrated.Migrate(version, context);
        return Copy(definition, migrated, version, context, heap);
    }

    private static IStateMachine Copy(
        StateMachineDefinition definition, IStateMachine machine, int version, CommandContext context, HeapGuard? heap)
    {
        // An array would end at 2 GiB. The pieces don't return to their pool, because a formatter may keep the bytes that it has read.
        var bytes = new SnapshotBuffer(heap);
        var writer = new MessagePackWriter(bytes);
        DecodeOrigin origin = LevelOrigins.OfMigration(context.BehaviorLevel);
        machine.WriteSnapshot(ref writer, version, origin);
        writer.Flush();
        IStateMachine copy = definition.Create();
        var reader = new MessagePackReader(heap?.Watch(bytes.AsSequence()) ?? bytes.AsSequence());
        copy.ReadSnapshot(ref reader, version, origin);
        return copy;
    }
}
