namespace ReplicatedState.Generators.Tests.Releases;

/// <summary>A machine of any release, used only through bytes, because each release has its own assembly of abstractions.</summary>
/// <remarks>Public, because the compiled machines implement it. Each method uses a new machine at behaviour level 1.</remarks>
public interface IDrivenMachine
{
    /// <summary>Whether a leader would log the command.</summary>
    bool Admits(byte[] command);

    /// <summary>Executes a command.</summary>
    Execution Execute(byte[] command);

    /// <summary>Executes a command, copies the state as a migration does, and executes it again. Null if the copy fails.</summary>
    Execution? ExecuteAroundMigration(byte[] command);

    /// <summary>The state hash after a restore, or the name of its exception.</summary>
    string Restore(byte[] snapshot);
}

/// <summary>What a command left behind.</summary>
/// <param name="Failure">The name of its exception, or null.</param>
/// <param name="Reply">Its encoded result.</param>
/// <param name="Hash">The state hash.</param>
/// <param name="Snapshot">The encoded state; null if the machine refuses to write it.</param>
public sealed record Execution(string? Failure, byte[] Reply, string Hash, byte[]? Snapshot)
{
    public override string ToString() => $"{Failure ?? Convert.ToHexString(Reply)}, state {Hash}";
}
