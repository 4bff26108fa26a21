using MessagePack;
using ReplicatedState.Pages;
using ReplicatedState.Serialization;

namespace ReplicatedState;

/// <summary>
/// The interface between the runtime and a machine. The source generator implements it explicitly on the annotated class.
/// </summary>
/// <remarks>
/// Not thread-safe: the runtime calls it from one thread at a time, and never runs <see cref="Query"/> concurrently with
/// <see cref="Apply"/>. With <see cref="StateMachineManifest.ConcurrentQueries"/>, a query may overlap with every call that only reads.
/// </remarks>
public interface IStateMachine
{
    /// <summary>Executes one command, a flat array <c>[id, argument…]</c>, and writes its result (nil for void).</summary>
    /// <exception cref="UnknownCommandException">No command of this binary has the id.</exception>
    /// <exception cref="InvalidCommandException">
    /// The arguments can't be decoded, or there are more than the command has parameters.
    /// </exception>
    void Apply(ref MessagePackReader command, CommandContext context, ref MessagePackWriter reply);

    /// <summary>Answers one query, a flat array <c>[id, argument…]</c>.</summary>
    /// <exception cref="UnknownCommandException">No query of this binary has the id.</exception>
    /// <exception cref="InvalidCommandException">The arguments can't be decoded.</exception>
    void Query(ref MessagePackReader query, ref MessagePackWriter reply);

    /// <summary>
    /// Answers one query that returns a sequence, a flat array <c>[id, argument…]</c>, item by item. The threading rules of
    /// <see cref="Query"/> apply.
    /// </summary>
    /// <exception cref="UnknownCommandException">No query of this binary that returns a sequence has the id.</exception>
    /// <exception cref="InvalidCommandException">The arguments can't be decoded.</exception>
    /// <exception cref="InvalidOperationException">The sequence did not complete synchronously.</exception>
    void QueryPages(ref MessagePackReader query, PageWriter pages) =>
        throw new UnknownCommandException("No query of the machine answers in pages.");

    /// <summary>
    /// Writes the state members as one map of key → value: the members that machine version <paramref name="version"/>, the one in effect,
    /// knows.
    /// </summary>
    /// <remarks>
    /// A member that a later version introduces is omitted until that version is in effect. Older binaries can therefore read the snapshot,
    /// and a rollback to them stays possible until then. A member that ends with a version is omitted from that version on.
    /// </remarks>
    void WriteSnapshot(ref MessagePackWriter writer, int version);

    /// <summary>
    /// Writes the state for a migration that reads it with this origin. At behaviour level 1, a collection that a command has replaced is
    /// written without its comparer and isn't checked, as on the replicas that executed the migration first.
    /// </summary>
    void WriteSnapshot(ref MessagePackWriter writer, int version, DecodeOrigin origin) => WriteSnapshot(ref writer, version);

    /// <summary>
    /// Replaces all state members with the values that <see cref="WriteSnapshot(ref MessagePackWriter, int)"/> wrote while machine
    /// version <paramref name="version"/> was in effect.
    /// </summary>
    /// <remarks>
    /// Call it on a newly created machine: members that an older snapshot lacks keep their initial value. Discard the machine after an
    /// exception.
    /// </remarks>
    /// <exception cref="InvalidSnapshotException">A key is unknown or missing, or a value can't be decoded.</exception>
    void ReadSnapshot(ref MessagePackReader reader, int version);

    /// <summary>
    /// Reads state as <see cref="ReadSnapshot(ref MessagePackReader, int)"/> does, from another origin. A migration that is executed at
    /// an earlier behaviour level must get the same state as on the replicas that executed it first.
    /// </summary>
    /// <exception cref="InvalidSnapshotException">A key is unknown or missing, or a value can't be decoded.</exception>
    void ReadSnapshot(ref MessagePackReader reader, int version, DecodeOrigin origin) => ReadSnapshot(ref reader, version);

    /// <summary>
    /// Computes a hash that is equal on replicas with equal state, independent of the order of unordered collections. Members that a
    /// version after <paramref name="version"/>, the one in effect, introduces are not included, because replicas of older binaries lack
    /// them.
    /// </summary>
    UInt128 ComputeStateHash(int version);

    /// <summary>Encodes an event that a command emits.</summary>
    /// <param name="value">The event.</param>
    /// <param name="version">The machine version in effect.</param>
    /// <param name="writer">Receives the encoded event.</param>
    /// <param name="id">The id of the event's type within the machine.</param>
    /// <returns>
    /// False if a later machine version introduces the event: then it is neither written nor emitted, because replicas of older binaries
    /// don't know it.
    /// </returns>
    /// <exception cref="InvalidOperationException">The machine declares no event of the type.</exception>
    bool WriteEvent<TEvent>(TEvent value, int version, ref MessagePackWriter writer, out uint id) =>
        throw CallFormat.UndeclaredEvent(GetType().Name, typeof(TEvent));

    /// <summary>Whether activating a machine version changes the state: it adds or ends state members, or has a migration.</summary>
    bool ChangesStateAt(int version) => false;

    /// <summary>
    /// Runs the migration to a machine version from the version before it, if there is one. Discard the machine after an exception.
    /// </summary>
    void Migrate(int version, CommandContext context)
    {
    }
}
