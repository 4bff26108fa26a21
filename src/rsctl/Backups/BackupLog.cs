using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.Storage;

namespace ReplicatedState.Cli.Backups;

/// <summary>Lists the entries in a backup, so that an operator finds the index to restore.</summary>
internal static class BackupLog
{
    public static Func<ulong?, int, Task<LogPage>> PagesOf(BackupFile backup, string? name, bool withArguments)
    {
        if (backup.Groups.Skip(1).Where(group => name is null || group.Name == name).ToArray() is not [var saved])
            throw new ToolException(ExitCode.Failed, $"--group must be one of: {string.Join(", ", backup.Cluster.Groups.Keys)}.");
        (GroupId id, SnapshotMeta start) = (saved.Snapshot.Header.Group, saved.Snapshot.Header.Meta);
        start = start with { Index = start.Index - backup.Summary.Groups.First(range => range.Name == saved.Name).Trailing };
        var store = new MemoryLogStore();
        store.Rewrite(id, default, start, saved.AllEntries);
        using var content = new SnapshotContent(saved.Part);
        var listing = new LogListing(store, id, SnapshotSummary.Read(saved.Snapshot, content.Bytes).Commands, withArguments);
        ulong last = store.Load(id).LastIndex;
        return (from, count) => Task.FromResult(listing.Fill(new LogPage(saved.Name, start.Index + 1, last, last, []), from, count));
    }
}
