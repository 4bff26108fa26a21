namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Keys that a later version will support. If a value asks for behaviour that this version lacks, the node
/// doesn't start. If it only concerns tuning or monitoring, the node logs a warning. A value is accepted without a warning only if it
/// describes what happens anyway.
/// </summary>
internal static class PlannedKeys
{
    public static IReadOnlyList<PlannedKey> All { get; } =
    [
        new("storage.badger_options.value_log_max_entries", TunesOtherStore: true),
        new("storage.badger_options.num_level_zero_tables", TunesOtherStore: true),
        new("storage.badger_options.num_compactors", TunesOtherStore: true),
        new(
            "storage.bolt_options.no_sync",
            "false",
            "use storage.sync_writes, which determines whether entries are synced before they are acknowledged"),
        new("storage.bolt_options.no_grow_sync", TunesOtherStore: true),
        new("storage.bolt_options.initial_mmap_size", TunesOtherStore: true),

        new("discovery.auto_join", "false", "discovery never changes the members: add a node by POST /consensus/cluster/nodes"),

        // There is no other way: the members of a cluster elect their leader among themselves.
        new("election.step_down_on_remove", "true"),
    ];
}
