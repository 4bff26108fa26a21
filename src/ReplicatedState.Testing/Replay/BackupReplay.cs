using ReplicatedState.Runtime.Encryption;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Testing.Replay;

namespace ReplicatedState.Testing;

/// <summary>Tries the present build of a machine on the log in a backup, as <c>rsctl replay</c> does.</summary>
public static class BackupReplay
{
    /// <summary>Checks that each instance gives the recorded answers, reaches the recorded state, and can migrate it.</summary>
    /// <param name="path">A file from <c>rsctl backup create</c> or from the schedule.</param>
    /// <param name="encryptionKey">Its key, as in <c>security.encryption_key</c>; null if it isn't encrypted.</param>
    /// <returns>How many commands were replayed. A batch counts as one.</returns>
    /// <exception cref="ReplayDifferenceException">This build differs. The message names the command and its arguments.</exception>
    /// <exception cref="InvalidSnapshotException">The file is damaged, or has no command of this machine after its snapshot.</exception>
    /// <exception cref="StorageFailedException">The key is missing or wrong.</exception>
    public static long Verify<TMachine>(string path, string? encryptionKey = null)
        where TMachine : class, IReplicatedStateMachine<TMachine>
    {
        if (Directory.Exists(path))
            throw new InvalidSnapshotException($"{path} is a folder. Name one backup in it.");
        using var stream = new FileStream(path, FileMode.Open, FileAccess.Read);
        BackupFile backup = BackupFile.Read(stream, path, encryptionKey is null ? [] : [EncryptionKey.Read(encryptionKey)]);
        ILookup<string, SavedGroup> machines = backup.Groups.Skip(1).ToLookup(static saved => saved.Snapshot.Header.MachineName);
        if (!machines.Contains(TMachine.Manifest.Name))
            throw new InvalidSnapshotException(
                $"The backup {path} has no machine '{TMachine.Manifest.Name}', only: {string.Join(", ", machines.Select(m => m.Key))}.");
        long commands = machines[TMachine.Manifest.Name].Sum(saved =>
        {
            var replay = new LogReplay(backup.Cluster.Groups[saved.Name], saved, StateMachineDefinition.Of<TMachine>());
            return replay.Run() is { } difference
                ? throw new ReplayDifferenceException(difference, replay.Index, replay.Thrown)
                : replay.Commands;
        });
        return commands > 0 ? commands : throw LogReplay.NothingReplayed();
    }
}
