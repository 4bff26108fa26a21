using Microsoft.Extensions.Logging;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Node;

/// <summary>All log messages of a node. They are source-generated, so a message that is switched off costs nothing.</summary>
internal sealed partial class NodeLog(ILogger logger)
{
    private readonly ILogger _logger = logger;

    [LoggerMessage(33, LogLevel.Information, "Node {Name} opens and checks its log. The larger the log is, the longer this takes.")]
    public partial void OpeningLog(string name);

    [LoggerMessage(1, LogLevel.Information, "Node {Name} ({RaftId}) starts: cluster {Cluster}, data in {Path}")]
    public partial void Starting(string name, RaftId raftId, string cluster, string path);

    [LoggerMessage(2, LogLevel.Information, "Group {Group} ({GroupName}): {Role} in term {Term}, leader {Leader}")]
    public partial void RoleChanged(GroupId group, string groupName, RaftRole role, ulong term, string leader);

    [LoggerMessage(49, LogLevel.Information, "Group {Group} ({GroupName}): this leader transfers leadership to '{Node}'{Remark}.")]
    public partial void Transferring(GroupId group, string groupName, string node, string remark);

    [LoggerMessage(3, LogLevel.Warning, "Group {Group} ({GroupName}): the command at {Index} threw")]
    public partial void CommandFailed(Exception exception, GroupId group, string groupName, ulong index);

    [LoggerMessage(4, LogLevel.Critical, "Group {Group} ({GroupName}): the machine has halted: {Reason}")]
    public partial void MachineHalted(Exception? exception, GroupId group, string groupName, string reason);

    [LoggerMessage(5, LogLevel.Information, "Group {Group} ({GroupName}): state captured at {Index}, {Bytes} bytes, in {Us} µs")]
    public partial void SnapshotCaptured(GroupId group, string groupName, ulong index, long bytes, long us);

    [LoggerMessage(6, LogLevel.Information, "Group {Group} ({GroupName}): snapshot at {Index} from {From} ({FromName}) installed")]
    public partial void SnapshotInstalled(GroupId group, string groupName, ulong index, RaftId from, string fromName);

    [LoggerMessage(
        36, LogLevel.Warning, "Group {Group} ({GroupName}): the snapshot at {Index} is damaged or missing, so it is written again")]
    public partial void SnapshotLost(GroupId group, string groupName, ulong index);

    [LoggerMessage(7, LogLevel.Debug, "Group {Group} ({GroupName}): log compacted up to {Base}, snapshot at {Index}")]
    public partial void LogCompacted(GroupId group, string groupName, ulong @base, ulong index);

    [LoggerMessage(
        35,
        LogLevel.Information,
        "Group {Group} ({GroupName}): the snapshot at {Index} replaces the log, although no majority has confirmed its hash")]
    public partial void SnapshotUnconfirmed(GroupId group, string groupName, ulong index);

    [LoggerMessage(8, LogLevel.Critical, "The node stops: {Sentence}")]
    public partial void Failed(Exception? cause, string sentence);

    [LoggerMessage(9, LogLevel.Warning, "{Sentence}")]
    public partial void Refused(string sentence);

    [LoggerMessage(46, LogLevel.Warning, "Member '{Name}' at {Address} hasn't answered for {Seconds} s: {Reason}")]
    public partial void MemberAway(string name, string address, int seconds, string reason);

    [LoggerMessage(47, LogLevel.Information, "Member '{Name}' is back")]
    public partial void MemberBack(string name);

    [LoggerMessage(10, LogLevel.Information, "{Sentence}")]
    public partial void Formation(string sentence);

    [LoggerMessage(11, LogLevel.Information, "Group {Group} ({GroupName}) runs on {Shard}, applied through {Applied}")]
    public partial void GroupStarted(GroupId group, string groupName, string shard, ulong applied);

    [LoggerMessage(45, LogLevel.Information, "Group {Group} ({GroupName}) was retired")]
    public partial void GroupEnded(GroupId group, string groupName);

    [LoggerMessage(12, LogLevel.Warning, "{Sentence}")]
    public partial void SpaceLow(string sentence);

    [LoggerMessage(13, LogLevel.Information, "The disk has space again: {FreeBytes} bytes are free")]
    public partial void SpaceBack(long freeBytes);

    [LoggerMessage(14, LogLevel.Warning, "Snapshot transfer of group {Group} with {Node} ({NodeName}): {Sentence}")]
    public partial void TransferTrouble(GroupId group, RaftId node, string nodeName, string sentence);

    [LoggerMessage(
        32, LogLevel.Information, "Snapshot transfer of group {Group} to {Node} ({NodeName}): it has {Bytes} of {SizeBytes} bytes")]
    public partial void TransferProgress(GroupId group, RaftId node, string nodeName, long bytes, long sizeBytes);

    [LoggerMessage(16, LogLevel.Information, "Node {Name} has stopped")]
    public partial void Stopped(string name);

    [LoggerMessage(17, LogLevel.Warning, "Closing {What} failed while the node stopped")]
    public partial void CloseFailed(Exception exception, string what);

    [LoggerMessage(18, LogLevel.Error, "The reply callback of a call to group {Group} threw")]
    public partial void AnswerFailed(Exception exception, GroupId group);

    [LoggerMessage(90, LogLevel.Warning,
        "The log of group {Group} ends at entry {LastIndex}, before one of its snapshots. That is harmless after a crash. If the log is an "
        + "older copy, stop the node and put the right one back. The snapshot stays as {Path} until another is due or offered")]
    public partial void SnapshotSetAside(GroupId group, ulong lastIndex, string path);

    [LoggerMessage(59, LogLevel.Error, "A callback of the application threw")]
    public partial void CallbackFailed(Exception exception);

    [LoggerMessage(19, LogLevel.Warning, "{Sentence}")]
    public partial void ClocksChanged(string sentence);

    [LoggerMessage(
        20,
        LogLevel.Information,
        "Group {Group} ({GroupName}): the command of timer {Timer}, which fired before the entry at {Index}, "
        + "refused with '{Code}': {Reason}")]
    public partial void TimerRejected(GroupId group, string groupName, ulong timer, ulong index, string? code, string? reason);

    [LoggerMessage(
        21,
        LogLevel.Error,
        "Version {Version} of the machine '{Machine}' isn't activated, because every replica of the group '{Group}' would halt: {Failure}. "
        + "It is tried again every minute")]
    public partial void VersionNotActivated(int version, string machine, string group, string failure);

    [LoggerMessage(22, LogLevel.Error, "{Sentence}")]
    public partial void SnapshotFlawed(string sentence);

    [LoggerMessage(23, LogLevel.Information, "Group {Group} ({GroupName}): snapshots can be read again since the one at {Index}")]
    public partial void SnapshotMended(GroupId group, string groupName, ulong index);

    [LoggerMessage(24, LogLevel.Critical, "{Sentence}")]
    public partial void StateUnreadable(string sentence);

    [LoggerMessage(
        25,
        LogLevel.Error,
        "Group {Group} ({GroupName}): its snapshot behind entry {Index} can't be read, so the whole log is applied instead, "
        + "which is still there: {Flaw}")]
    public partial void ReplaysWholeLog(GroupId group, string groupName, ulong index, string flaw);

    [LoggerMessage(37, LogLevel.Warning, "{Sentence}")]
    public partial void WaitsForState(string sentence);

    [LoggerMessage(26, LogLevel.Error, "{Sentence}")]
    public partial void EncodingDiffers(string sentence);

    [LoggerMessage(
        27, LogLevel.Error, "Group {Group} ({GroupName}): the state behind entry {Index} can't be hashed, so it isn't compared: {Flaw}")]
    public partial void StateNotHashed(GroupId group, string groupName, ulong index, string flaw);

    [LoggerMessage(
        28,
        LogLevel.Warning,
        "Work has waited in the thread pool for {WaitedMs} ms, so clients get no answers. If that lasts, the node transfers its "
        + "leadership. Look for code that blocks the pool's threads")]
    public partial void ThreadPoolStarved(long waitedMs);

    [LoggerMessage(
        29,
        LogLevel.Warning,
        "Group {Group} ({GroupName}): a majority answers heartbeats, but has stored no entry for {WaitedMs} ms, so commands wait. That "
        + "is expected while a follower that the majority needs catches up. Otherwise check the followers' disks and their free space, and "
        + "whether large packets reach them (MTU). Large commands can also take this long to compress or to cross a slow link")]
    public partial void CommitStandsStill(GroupId group, string groupName, long waitedMs);

    [LoggerMessage(
        31,
        LogLevel.Warning,
        "Group {Group} ({GroupName}): this node gives up leadership. '{Member}' answers heartbeats, but the connection for its entries "
        + "broke, and nothing is committed. Check whether large packets reach it (MTU)")]
    public partial void Resigning(GroupId group, string groupName, string member);

    [LoggerMessage(30, LogLevel.Information, "Group {Group} ({GroupName}): members become {Configuration}, with the entry at {Index}")]
    public partial void ConfigurationProposed(GroupId group, string groupName, string configuration, ulong index);

    [LoggerMessage(
        34,
        LogLevel.Warning,
        "Version {Version} of the machine '{Machine}' isn't activated yet, because its trial in the group '{Group}' hasn't ended on this "
        + "node: {Delay}")]
    public partial void VersionDelayed(int version, string machine, string group, string delay);

    [LoggerMessage(
        38,
        LogLevel.Warning,
        "Behaviour level {Level} isn't activated yet, because the machine of the group '{Group}' is halted on this node: {Reason}")]
    public partial void LevelDelayed(int level, string group, string reason);

    [LoggerMessage(
        39,
        LogLevel.Information,
        "Group {Group} ({GroupName}): this node has lost leadership or an election, so its rank doesn't count for {Seconds} s.")]
    public partial void PrioritySuspended(GroupId group, string groupName, long seconds);

    [LoggerMessage(40, LogLevel.Critical, "{Sentence}")]
    public partial void Quarantined(string sentence);

    [LoggerMessage(41, LogLevel.Error, "{Sentence}")]
    public partial void Doubted(string sentence);

    [LoggerMessage(
        42,
        LogLevel.Warning,
        "Group {Group} ({GroupName}): the state in quarantine was replaced by the leader's at {Index}; "
        + "it applies entries again, and is trusted once its hash is confirmed")]
    public partial void Reinstalled(GroupId group, string groupName, ulong index);

    [LoggerMessage(43, LogLevel.Warning, "Group {Group} ({GroupName}): the hash was confirmed at {Index}, so the state is trusted again")]
    public partial void Trusted(GroupId group, string groupName, ulong index);

    [LoggerMessage(44, LogLevel.Warning, "Group {Group} ({GroupName}): verdict on the hash of '{Member}' at {Index}: {Verdict}")]
    public partial void Judged(GroupId group, string groupName, string member, VerdictKind verdict, ulong index);

    [LoggerMessage(
        48, LogLevel.Warning, "Group {GroupName}: a listener for spans threw, so traces are incomplete. This warning is logged once")]
    public partial void TraceListenerFailed(Exception failure, string groupName);

    [LoggerMessage(51, LogLevel.Warning, "A listener for measurements threw, so metrics are incomplete. This warning is logged once")]
    public partial void MeterListenerFailed(Exception failure);

    [LoggerMessage(
        52,
        LogLevel.Warning,
        "Group {GroupName} has as many {What} as it may keep, and refuses new ones until old ones expire. "
            + "This warning is logged at most once a minute")]
    public partial void HistoryFull(string groupName, string what);

    [LoggerMessage(
        53,
        LogLevel.Warning,
        "Group {Group} ({GroupName}): the heap has no room for the leader's snapshot at {Index} beside the old state. "
            + "The node drops the old state, and answers no queries of the group until it has read the snapshot")]
    public partial void DropsOldState(GroupId group, string groupName, ulong index);

    [LoggerMessage(54, LogLevel.Warning, "Group {GroupName} is overloaded. {Cause} This warning is logged at most once a minute")]
    public partial void Overloaded(string groupName, string cause);

    [LoggerMessage(
        55,
        LogLevel.Warning,
        "Group {GroupName}: {Call} took {ElapsedMs} ms on the thread that sends heartbeats, which can cause an election. "
            + "Unless the process was paused, give the slow case a method of its own, outside batches, or split its work")]
    public partial void HeldShard(string groupName, string call, long elapsedMs);

    [LoggerMessage(
        56,
        LogLevel.Information,
        "Group {GroupName}: {Call} took {ElapsedMs} ms, which delays the group's other calls. This is logged at most once a minute")]
    public partial void SlowCall(string groupName, string call, long elapsedMs);

    [LoggerMessage(
        57,
        LogLevel.Warning,
        "A write to the log took {ElapsedMs} ms, which delays commands and votes. Unless the process was paused or its thread pool "
            + "starved, check the disk, or the database that holds the log. This warning is logged at most once a minute")]
    public partial void SlowWrite(long elapsedMs);

    [LoggerMessage(58, LogLevel.Warning, "Group {Group} ({GroupName}): a query threw. This warning is logged at most once a minute")]
    public partial void QueryFailed(Exception exception, GroupId group, string groupName);

    [LoggerMessage(91, LogLevel.Warning, "Member '{Name}' moved from {Before} to {Address}.")]
    public partial void MemberMoved(string name, string before, string address);

    [LoggerMessage(
        92,
        LogLevel.Warning,
        "Group {Group} ({GroupName}): this node gives up leadership. Its thread pool is starved, and its entries don't reach '{Member}'")]
    public partial void ResigningStarved(GroupId group, string groupName, string member);

    [LoggerMessage(
        93,
        LogLevel.Warning,
        "Group {Group} ({GroupName}): more than {Count} commands have failed within a minute. The rest of that minute's aren't logged")]
    public partial void FailuresOmitted(GroupId group, string groupName, int count);

    [LoggerMessage(
        94,
        LogLevel.Warning,
        "Member '{Name}' announces {Address}, but this node reaches it only at {Detour}. Clients may be sent to the announced address, "
            + "so check that member's own entry in peers, or its advertise_addr. Reason: {Reason}")]
    public partial void MemberDetoured(string name, string address, string detour, string reason);

    [LoggerMessage(
        95,
        LogLevel.Warning,
        "Live objects took {LiveMiB} of the heap's {LimitMiB} MiB at the last full collection. Snapshots need room for two more copies "
            + "of the state, and a full heap stops the node. Raise the process's memory limit.")]
    public partial void HeapNearlyFull(long liveMiB, long limitMiB);
}
