using ReplicatedState.Runtime.Administration;

namespace ReplicatedState.AspNetCore.Dashboard;

/// <summary>Reads the first and the last entries of a group's log for one viewer, whenever they have changed.</summary>
internal sealed class LogEnds(ClusterAdmin admin)
{
    private const int HeadEntries = 2;
    private const int TailEntries = 5;
    private const int CommandLengthMax = 80;
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(250);
    private Task _reading = Task.CompletedTask;
    private volatile LogLine[] _lines = [];
    private (ulong First, ulong Last, ulong Commit) _readAt;

    /// <summary>Returns the entries, or the previous ones if the store is slow: the page must go on while a disk hangs.</summary>
    public async Task<LogLine[]> ReadAsync(ReplicaFigures? replica, CancellationToken cancellationToken)
    {
        if (replica is not null && _reading.IsCompleted && _readAt != (replica.FirstIndex, replica.LastIndex, replica.Commit))
            _reading = Task.Factory.StartNew(() => Read(replica), cancellationToken, TaskCreationOptions.None, TaskScheduler.Default);
        await _reading.WaitAsync(ReadTimeout, TimeProvider.System, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _lines;
    }

    private void Read(ReplicaFigures replica)
    {
        try
        {
            ulong tailStart = replica.LastIndex + 1 - Math.Min(replica.LastIndex, TailEntries);
            LogPage head = admin.ReadLog(replica.Group, from: 0, HeadEntries, withArguments: false);
            LogPage tail = admin.ReadLog(replica.Group, tailStart, TailEntries, withArguments: false);
            _lines = [.. head.Entries.UnionBy(tail.Entries, static entry => entry.Index).Select(Describe)];
            _readAt = (replica.FirstIndex, replica.LastIndex, replica.Commit);
        }
        catch (ConsensusException)
        {
            // The log was compacted meanwhile, or its last entries aren't written yet. The next frame tries again.
        }
    }

    private static LogLine Describe(LogPageEntry entry)
    {
        // Only administrators may see who sent a command.
        string? command = entry.Kind == "command" ? entry.Content.Split(" by ", 2)[0] : null;
        if (command?.Length > CommandLengthMax)
            command = $"{command[..CommandLengthMax]}…";
        return new LogLine(entry.Index, entry.Term, entry.Time, entry.Kind, command, entry.Bytes);
    }
}
