using System.Text;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Testing.Replay;

/// <summary>Applies one machine's log from a backup with another build, and compares every answer with the recorded one.</summary>
internal sealed class LogReplay(ClusterGroup group, SavedGroup saved, StateMachineDefinition definition)
{
    /// <summary>The entry that was applied last.</summary>
    public ulong Index { get; private set; } = saved.Snapshot.Header.Meta.Index;

    /// <summary>The entries with a command or a batch that have given the recorded answer.</summary>
    public long Commands { get; private set; }

    /// <summary>What the build threw at the difference; null if nothing.</summary>
    public Exception? Thrown { get; private set; }

    /// <summary>A replay without a command would pass with any build.</summary>
    public static InvalidSnapshotException NothingReplayed() =>
        new("The backup has no command after its snapshot, so the build wasn't tried. Use a backup that was taken after some commands.");

    /// <summary>Describes the first difference; null if there is none.</summary>
    /// <exception cref="InvalidSnapshotException">The backup has no log.</exception>
    public string? Run()
    {
        SavedLog log = saved.Log ?? throw new InvalidSnapshotException(
            $"The backup {saved.Part.Path} has only snapshots, and no log to replay. Take one with 'rsctl backup create'.");
        OfflineReplica replica;
        try
        {
            replica = new OfflineReplica(group, definition, saved.Part);
        }
        catch (InvalidSnapshotException unreadable)
        {
            return $"This build can't read the state of '{group.Name}' at entry {Index}. {unreadable.Message}";
        }

        return replica.Machine.HaltReason ?? CompareAnswers(replica, log) ?? CompareState(replica, log);
    }

    private string? CompareAnswers(OfflineReplica replica, SavedLog log)
    {
        foreach ((Entry entry, SavedAnswer recorded) in log.Read().SkipWhile(covered => covered.Entry.Index <= Index))
        {
            Index = entry.Index;
            SavedAnswer? answer = replica.Apply(entry);
            if (answer?.ApplyHash != recorded.ApplyHash)
            {
                Thrown = replica.Thrown;
                return Describe(entry, recorded, answer, replica);
            }

            Commands += entry.Kind == EntryKind.Command ? 1 : 0;
        }

        return null;
    }

    private string? CompareState(OfflineReplica replica, SavedLog log)
    {
        if (replica.ComputeStateHash() != log.StateHash)
            return $"The state of '{group.Name}' differs after entry {Index}, although all answers are the same: "
                + "a command stores something else, or the state is encoded differently.";
        return replica.Machine.TryMigrations(definition.Manifest.Version) is { } failure
            ? $"'{group.Name}' answers the same, but {failure}"
            : null;
    }

    private string Describe(Entry entry, SavedAnswer recorded, SavedAnswer? answer, OfflineReplica replica)
    {
        ReadOnlyMemory<byte> call = entry.Kind == EntryKind.Command ? CommandEnvelope.Read(entry.Payload.Memory).Command : default;
        string now = answer is { } given ? Show(call, given) : $"halts. {replica.Machine.HaltReason}";
        if (answer?.Status == recorded.Status && answer.Value.Reply.SequenceEqual(recorded.Reply))
            now = $"{(recorded.Reply is null ? "another answer, or" : "the same answer, but")} other events"
                + (replica.TimersFired > 0 ? $", or another result of the {replica.TimersFired} timers that fired before" : " or timers");
        return $"Entry {entry.Index} of '{group.Name}', of {BackupSummary.TimeOf(entry.LogTimeMs)}, differs: "
            + $"{(call.IsEmpty ? $"an entry of the kind {entry.Kind}" : CallText.OfCall(definition, call))}\n"
            + $"  recorded:   {Show(call, recorded)}\n"
            + $"  this build: {now}";
    }

    private string Show(ReadOnlyMemory<byte> call, SavedAnswer answer) => (answer.Status, answer.Reply) switch
    {
        (ReplyStatus.Ok, null) => $"a result of more than {SavedAnswer.ReplyBytesMax} bytes",
        (ReplyStatus.Ok, []) => "no result",
        (ReplyStatus.Ok, { } body) => CallText.OfReply(definition, call, new RecordedReply(ReplyStatus.Ok, null, null, body)),
        (ReplyStatus.Rejected, { } text) => $"rejected as {Encoding.UTF8.GetString(text)}",
        (ReplyStatus.Failed, { } type) => $"throws {Encoding.UTF8.GetString(type)}",
        _ => $"{answer.Status}",
    };
}
