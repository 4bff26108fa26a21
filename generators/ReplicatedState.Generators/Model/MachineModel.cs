namespace ReplicatedState.Generators.Model;

/// <summary>The model of one machine, from which all of its code is emitted. It holds no symbol, no syntax and no location.</summary>
/// <param name="Namespace">The namespace of the class, or "" for the global one.</param>
/// <param name="ClassName">The name of the class.</param>
/// <param name="Accessibility">The accessibility of the class, and so of its client: "public" or "internal".</param>
/// <param name="Name">The name on the wire and in logs.</param>
/// <param name="Version">The version of the source.</param>
/// <param name="SchemaHash">FNV-1a over every declared name, id and type.</param>
/// <param name="IsNullableAware">Whether all reference types have nullable annotations.</param>
/// <param name="Commands">The commands, sorted by name.</param>
/// <param name="Queries">The queries, sorted by name.</param>
/// <param name="Events">The events, sorted by name.</param>
/// <param name="State">The state members, sorted by key.</param>
/// <param name="RetiredState">Former state members that old snapshots may hold and no code reads any more, sorted by key.</param>
/// <param name="Migrations">The migrations, sorted by version.</param>
/// <param name="Types">
/// Every type that parameters, results, events and state use. A <see cref="TypeUse"/> holds an index into this table.
/// </param>
internal sealed record MachineModel(
    string Namespace,
    string ClassName,
    string Accessibility,
    string Name,
    int Version,
    ulong SchemaHash,
    bool IsNullableAware,
    EquatableArray<CallModel> Commands,
    EquatableArray<CallModel> Queries,
    EquatableArray<EventModel> Events,
    EquatableArray<StateMemberModel> State,
    EquatableArray<RetiredStateModel> RetiredState,
    EquatableArray<MigrationModel> Migrations,
    EquatableArray<TypeModel> Types)
{
    /// <summary>The ids of warnings that emitted code would cause because of the types and members that the machine uses.</summary>
    public EquatableArray<string> CustomWarnings { get; init; }

    /// <summary>Whether the attribute allows queries to run at the same time.</summary>
    public bool ConcurrentQueries { get; init; }

    /// <summary>The oldest version that the source can run.</summary>
    public int OldestVersion { get; init; } = 1;

    public string HintName => (Namespace.Length == 0 ? ClassName : $"{Namespace}.{ClassName}").Replace("@", "");
}
