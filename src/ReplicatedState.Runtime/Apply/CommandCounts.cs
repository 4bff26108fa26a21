namespace ReplicatedState.Runtime.Apply;

/// <summary>How often a replica has executed a command since the node started, by the outcome.</summary>
internal sealed record CommandCount(string Name, long Succeeded, long Rejected, long Failed);

/// <summary>Counts the commands that a replica executes. The counts are local: no snapshot or hash contains them.</summary>
/// <remarks>Only the thread that applies writes, so counting needs no lock and no atomic addition. Any thread reads.</remarks>
internal sealed class CommandCounts(IReadOnlyList<ManifestMember> commands)
{
    private readonly uint[] _ids = [.. commands.Select(static command => command.Id)];
    private readonly long[] _succeeded = new long[commands.Count];
    private readonly long[] _rejected = new long[commands.Count];
    private readonly long[] _failed = new long[commands.Count];

    public void Add(uint id, ReplyStatus status)
    {
        int position = _ids.AsSpan().IndexOf(id);
        if (position < 0)
            return;
        long[] counts = status == ReplyStatus.Ok ? _succeeded : status == ReplyStatus.Rejected ? _rejected : _failed;
        Volatile.Write(ref counts[position], counts[position] + 1);
    }

    /// <summary>All commands of the machine, in the order of their names.</summary>
    public IReadOnlyList<CommandCount> Read() => [.. commands
        .Select((command, i) => new CommandCount(
            command.Name, Volatile.Read(ref _succeeded[i]), Volatile.Read(ref _rejected[i]), Volatile.Read(ref _failed[i])))
        .OrderBy(static count => count.Name, StringComparer.Ordinal)];
}
