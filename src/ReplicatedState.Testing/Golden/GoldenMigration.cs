namespace ReplicatedState.Testing.Golden;

/// <summary>The result of migrating the golden file of an older version.</summary>
/// <param name="File">That file's path in the directory of golden files, with slashes.</param>
/// <param name="Hash">The hash of the state after the migration, and of its events and timers.</param>
internal sealed record GoldenMigration(string File, UInt128 Hash);
