using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Persistence;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Snapshots;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Groups;

/// <summary>The kinds of mail for a shard. The numbers are used only within the process.</summary>
internal enum ShardMailKind : byte
{
    /// <summary>Messages of other nodes arrived.</summary>
    Frame,

    /// <summary>A client's call was admitted.</summary>
    Request,

    /// <summary>An operation of a group is durable.</summary>
    Persisted,

    /// <summary>A read of older entries has ended.</summary>
    Fetched,

    /// <summary>The metadata of a snapshot of the own state is durable.</summary>
    SnapshotRecorded,

    /// <summary>The file of a snapshot of the own state is durable.</summary>
    SnapshotSaved,

    /// <summary>A snapshot of the own state couldn't be read back and was not kept.</summary>
    SnapshotFlawed,

    /// <summary>A snapshot of the own state was larger than the free space and was not written.</summary>
    SnapshotUnfitting,

    /// <summary>A snapshot arrived from another node, whole and durable.</summary>
    SnapshotReceived,

    /// <summary>The transfer of a snapshot to another node ended.</summary>
    SnapshotSent,

    /// <summary>The file of a snapshot that another node needs is damaged or missing.</summary>
    SnapshotLost,

    /// <summary>The apply worker has finished a task.</summary>
    TaskDone,

    /// <summary>The shard starts to run a group.</summary>
    StartGroup,

    /// <summary>The group was retired.</summary>
    EndGroup,

    /// <summary>Frames to a node were lost.</summary>
    Unreachable,

    /// <summary>A command of the node itself, proposed if this node leads the group.</summary>
    Propose,

    /// <summary>An operator's request.</summary>
    Operation,

    /// <summary>The group's configuration has to follow the cluster's records, if this node leads it.</summary>
    Reconfigure,

    /// <summary>The leader puts a machine version or a behaviour level into effect.</summary>
    Activate,

    /// <summary>The node stops gracefully and transfers leadership.</summary>
    HandOver,

    /// <summary>This node should win the group's next election: see <see cref="LeaderPairing"/>.</summary>
    HastenElection,

    /// <summary>A quiescent group has to tick again, or a group is next to take a snapshot.</summary>
    Wake,

    /// <summary>A member's report to its leader.</summary>
    Report,

    /// <summary>A leader's verdict on a member's state machine.</summary>
    Verdict,

    /// <summary>A quarantine record is durable.</summary>
    QuarantineKept,

    /// <summary>A quarantine record has been deleted from the disk.</summary>
    QuarantineReleased,
}

/// <summary>One piece of mail for a shard.</summary>
internal readonly struct ShardMail
{
    public ShardMailKind Kind { get; private init; }

    /// <summary>The group concerned, where the sender knows its replica.</summary>
    public GroupReplica? Replica { get; private init; }

    /// <summary>Frame: the frame. Request: the request. Others: see the factory methods.</summary>
    public object? Subject { get; private init; }

    /// <summary>
    /// Persisted: the token. SnapshotFlawed, SnapshotUnfitting, SnapshotLost: the index. Unreachable, SnapshotSent, Report, Verdict: the
    /// node. Activate: the version.
    /// </summary>
    public ulong Number { get; private init; }

    /// <summary>Persisted: where the log ended after the operation.</summary>
    public ulong Last { get; private init; }

    /// <summary>SnapshotSent: whether it arrived.</summary>
    public bool Flag { get; private init; }

    public static ShardMail Frame(InboundFrame frame) => new() { Kind = ShardMailKind.Frame, Subject = frame };

    public static ShardMail Request(GroupReplica replica, NodeRequest request) =>
        new() { Kind = ShardMailKind.Request, Replica = replica, Subject = request };

    public static ShardMail Persisted(GroupReplica replica, Persist operation) =>
        new() { Kind = ShardMailKind.Persisted, Replica = replica, Number = operation.Token, Last = operation.Attested.Index };

    public static ShardMail Fetched(GroupReplica replica, LogFetch fetch) =>
        new() { Kind = ShardMailKind.Fetched, Replica = replica, Subject = fetch };

    public static ShardMail SnapshotRecorded(GroupReplica replica, SnapshotMeta snapshot) =>
        new() { Kind = ShardMailKind.SnapshotRecorded, Replica = replica, Subject = snapshot };

    public static ShardMail SnapshotSaved(GroupReplica replica, StoredSnapshot snapshot) =>
        new() { Kind = ShardMailKind.SnapshotSaved, Replica = replica, Subject = snapshot };

    public static ShardMail SnapshotFlawed(GroupReplica replica, ulong index, SnapshotFlaw flaw) =>
        new() { Kind = ShardMailKind.SnapshotFlawed, Replica = replica, Number = index, Subject = flaw };

    public static ShardMail SnapshotUnfitting(GroupReplica replica, ulong index) =>
        new() { Kind = ShardMailKind.SnapshotUnfitting, Replica = replica, Number = index };

    public static ShardMail SnapshotReceived(GroupReplica replica, ReceivedSnapshot snapshot) =>
        new() { Kind = ShardMailKind.SnapshotReceived, Replica = replica, Subject = snapshot };

    public static ShardMail SnapshotSent(GroupReplica replica, RaftId to, bool arrived) =>
        new() { Kind = ShardMailKind.SnapshotSent, Replica = replica, Number = to.Value, Flag = arrived };

    public static ShardMail SnapshotLost(GroupReplica replica, ulong index) =>
        new() { Kind = ShardMailKind.SnapshotLost, Replica = replica, Number = index };

    public static ShardMail TaskDone(GroupReplica replica, MachineTask task) =>
        new() { Kind = ShardMailKind.TaskDone, Replica = replica, Subject = task };

    public static ShardMail StartGroup(ClusterGroup description) => new() { Kind = ShardMailKind.StartGroup, Subject = description };

    public static ShardMail EndGroup(GroupReplica replica) => new() { Kind = ShardMailKind.EndGroup, Replica = replica };

    public static ShardMail Unreachable(RaftId node) => new() { Kind = ShardMailKind.Unreachable, Number = node.Value };

    public static ShardMail Operation(GroupReplica replica, GroupOperation operation) =>
        new() { Kind = ShardMailKind.Operation, Replica = replica, Subject = operation };

    public static ShardMail Propose(GroupReplica replica, byte[] payload) =>
        new() { Kind = ShardMailKind.Propose, Replica = replica, Subject = payload };

    public static ShardMail Report(GroupReplica replica, RaftId from, ReplicaReport report) =>
        new() { Kind = ShardMailKind.Report, Replica = replica, Number = from.Value, Subject = report };

    public static ShardMail Verdict(GroupReplica replica, RaftId from, Verdict verdict) =>
        new() { Kind = ShardMailKind.Verdict, Replica = replica, Number = from.Value, Subject = verdict };

    public static ShardMail QuarantineKept(GroupReplica replica, QuarantineRecord record) =>
        new() { Kind = ShardMailKind.QuarantineKept, Replica = replica, Subject = record };

    public static ShardMail QuarantineReleased(GroupReplica replica, QuarantineRecord record) =>
        new() { Kind = ShardMailKind.QuarantineReleased, Replica = replica, Subject = record };

    public static ShardMail Reconfigure(GroupReplica replica, MembershipStep step) =>
        new() { Kind = ShardMailKind.Reconfigure, Replica = replica, Subject = step };

    public static ShardMail Activate(GroupReplica replica, EffectiveVersion version) =>
        new() { Kind = ShardMailKind.Activate, Replica = replica, Number = (ulong)version.Encode() };

    public static ShardMail HastenElection(GroupReplica replica) => new() { Kind = ShardMailKind.HastenElection, Replica = replica };

    public static ShardMail Wake(GroupReplica replica) => new() { Kind = ShardMailKind.Wake, Replica = replica };

    public static ShardMail HandOver() => new() { Kind = ShardMailKind.HandOver };
}
