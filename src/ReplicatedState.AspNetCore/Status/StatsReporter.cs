using System.Reflection;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Status;

/// <summary>Describes this node and one of its groups in numbers.</summary>
internal sealed class StatsReporter(NodeConfiguration configuration, IClock clock)
{
    /// <summary>The version of the library.</summary>
    public static readonly string Release =
        typeof(StatsReporter).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0]
        ?? "";

    /// <summary>Measures the files of the node's data directory.</summary>
    public SizeGauge Sizes { get; } = new(() => DataSizes.Measure(configuration.Options.Storage.Path), TimeProvider.System);

    /// <summary>Describes a node.</summary>
    /// <param name="status">The node's status.</param>
    /// <param name="group">The group; null while the node runs none.</param>
    /// <param name="isNamed">Whether the group was chosen by name. If not, the operations are those of all machines.</param>
    /// <param name="sizes">The sizes of the node's files.</param>
    public ConsensusStats Describe(NodeStatus status, GroupStatus? group, bool isNamed, DataSizes sizes)
    {
        GroupActivity activity = group is { Group: var id } && (isNamed || id != GroupId.System)
            ? group.Activity
            : Sum([.. status.Groups.Where(static other => other.Group != GroupId.System).Select(static other => other.Activity)]);
        return new ConsensusStats
        {
            NodeId = configuration.NodeName,
            ClusterId = status.ClusterLabel,
            RaftId = status.Identity?.RaftId.ToString(),
            Status = GroupSelection.Lower(status.State),
            Failure = status.Failure?.Sentence,
            Role = group is null ? "none" : GroupSelection.Lower(group.Role),
            Term = group?.Term ?? 0,
            LeaderId = group?.LeaderName,
            CommitIndex = group?.Commit ?? 0,
            LastApplied = group?.Applied ?? 0,
            LastLogIndex = group?.LastIndex ?? 0,
            LastLogTerm = group?.LastTerm ?? 0,
            LogEntries = group is null ? 0 : group.LastIndex + 1 - group.FirstIndex,
            ClusterSize = status.Members.Count,
            HealthyNodes = status.Members.Count(static member => member.IsConnected),
            HasQuorum = GroupSelection.HasQuorum(status, group),
            ElectionsTotal = group?.Activity.Elections ?? 0,
            ElectionsFailed = group?.Activity.ElectionsFailed ?? 0,
            OperationsTotal = activity.Operations,
            OperationsFailed = activity.OperationsFailed,
            OperationsPerSec = activity.OperationsPerSecond,
            AverageLatencyMs = activity.AverageLatencyMs,
            ErrorRate = activity.ErrorRate,
            SnapshotsTotal = group?.Activity.Snapshots ?? 0,
            LastSnapshotTime = group is not null && sizes.Newest.TryGetValue(group.Group.Value, out FileInfo? newest)
                ? newest.LastWriteTimeUtc
                : null,
            PendingRequests = status.PendingRequests,
            SpaceLow = status.IsSpaceLow,
            LowSpace = status.LowSpace,
            LogSyncs = status.Syncs,
            LogOperations = status.PersistedOperations,
            OpenResults = status.OpenResults,
            OpenResultBytes = status.OpenResultBytes,
            WaitReason = status.WaitReason,
            Lag = group is not null && group.LeaderCommit > group.Applied ? group.LeaderCommit - group.Applied : 0,
            LogBytes = sizes.LogBytes,
            SnapshotBytes = sizes.SnapshotBytes,
            Version = Release,
            UptimeSeconds = status.UptimeMs / 1000,
            StartTime = DateTimeOffset.FromUnixTimeMilliseconds(clock.WallMs - status.UptimeMs),
        };
    }

    /// <summary>The operations of several machines together. Their rates are weighted by how much each machine does.</summary>
    private static GroupActivity Sum(GroupActivity[] machines)
    {
        double perSecond = machines.Sum(static machine => machine.OperationsPerSecond);
        return new GroupActivity
        {
            Operations = machines.Sum(static machine => machine.Operations),
            OperationsFailed = machines.Sum(static machine => machine.OperationsFailed),
            OperationsPerSecond = perSecond,
            AverageLatencyMs = Weighted(static machine => machine.AverageLatencyMs),
            ErrorRate = Weighted(static machine => machine.ErrorRate),
        };

        double Weighted(Func<GroupActivity, double> value) =>
            perSecond > 0 ? machines.Sum(machine => value(machine) * machine.OperationsPerSecond) / perSecond : 0;
    }
}
