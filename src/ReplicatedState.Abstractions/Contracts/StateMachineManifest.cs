namespace ReplicatedState;

/// <summary>What a machine declares. Part of the handshake between nodes and of the header of every snapshot.</summary>
/// <param name="Name">The machine's name from <see cref="ReplicatedStateMachineAttribute"/>.</param>
/// <param name="Version">The machine version that the source declares.</param>
/// <param name="SchemaHash">A hash of every declared name, id and type. Equal sources have equal hashes.</param>
/// <param name="Commands">All commands.</param>
/// <param name="Queries">All queries.</param>
/// <param name="State">All state members.</param>
public sealed record StateMachineManifest(
    string Name,
    int Version,
    ulong SchemaHash,
    IReadOnlyList<ManifestMember> Commands,
    IReadOnlyList<ManifestMember> Queries,
    IReadOnlyList<ManifestMember> State)
{
    /// <summary>All events.</summary>
    public IReadOnlyList<ManifestMember> Events { get; init; } = [];

    /// <summary>
    /// A hash of everything that replicas must encode alike: commands, results, events and state, and the types that they consist of.
    /// Queries and names are not included. 0 if unknown.
    /// </summary>
    public ulong EncodingHash { get; init; }

    /// <summary>
    /// The parts that <see cref="EncodingHash"/> covers, each with its own hash, so that two binaries can report where they differ. Empty
    /// if unknown.
    /// </summary>
    public IReadOnlyList<ManifestShape> Shapes { get; init; } = [];

    /// <summary>The order of the members of each object, enumeration and union that logs and snapshots contain.</summary>
    public IReadOnlyList<ManifestOrder> Orders { get; init; } = [];

    /// <summary>Whether queries may run at the same time. It concerns only this process, so no hash includes it.</summary>
    public bool ConcurrentQueries { get; init; }

    /// <summary>The oldest machine version that this binary can run. It concerns only this process, so no hash includes it.</summary>
    public int OldestVersion { get; init; } = 1;
}

/// <summary>One command, query, event or state member of a machine.</summary>
/// <param name="Id">The id that identifies it on the wire and in snapshots.</param>
/// <param name="Name">Its name.</param>
/// <param name="Since">The machine version that introduced it.</param>
/// <param name="Signature">Its parameters and result, or its type, as text.</param>
public sealed record ManifestMember(uint Id, string Name, int Since, string Signature);

/// <summary>The encoding of one type, command, event or state member.</summary>
/// <param name="Type">
/// The display name: <c>Reservation</c>, <c>command Deposit</c>, <c>state _accounts</c>. Unique within a machine.
/// </param>
/// <param name="Members">The number of members or parameters.</param>
/// <param name="Hash">A hash of the encoding. Equal encodings have equal hashes.</param>
public sealed record ManifestShape(string Type, int Members, ulong Hash);

/// <summary>
/// How the encoding of a type identifies its members without their names: by position, or by a number. If two members exchange these, a
/// decoder takes each one's value for the other's.
/// </summary>
/// <param name="Type">The type's name in source.</param>
/// <param name="Members">
/// The member names in order, separated by spaces. <c>Buy=0 Sell=1</c> if they have numbers; <c>At:DateTime</c> if the encoding doesn't
/// show the type. A second order that decoders also accept follows after a <c>|</c>.
/// </param>
public sealed record ManifestOrder(string Type, string Members);
