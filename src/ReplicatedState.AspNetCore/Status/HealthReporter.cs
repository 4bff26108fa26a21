using ReplicatedState.AspNetCore.Health;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Status;

/// <summary>Explains the health of this node by single checks. <see cref="HealthMonitor"/> decides whether it can take calls.</summary>
internal sealed class HealthReporter(ReplicatedNode node, HealthMonitor health, NodeHealth findings, IClock clock)
{
    /// <summary>Checks the node.</summary>
    public ConsensusHealth Report()
    {
        NodeStatus status = node.Status;
        GroupStatus? main = GroupSelection.Main(status.Groups);
        string? notReady = health.Failure();
        DateTimeOffset now = DateTimeOffset.FromUnixTimeMilliseconds(clock.WallMs);
        int active = status.Members.Count(static member => member.IsConnected);
        string? noQuorum = NoQuorumOf(status);
        ConsensusHealthCheck[] checks =
        [
            Check("raft_node", $"the node is {GroupSelection.Lower(status.State)}", status.State == NodeState.Running
                ? health.LoopStall(status) ?? status.WaitReason
                : status.Failure?.Sentence ?? status.WaitReason ?? "The node doesn't take part in a cluster."),
            Check("leader", $"'{main?.LeaderName}' leads", NoLeaderOf(status)),
            Check("quorum", "a majority of the voters can commit", noQuorum),
            Check("storage", "the data directory takes writes", health.DiskStall(status) ?? status.LowSpace),
            Check("transport", $"{active} of {status.Members.Count} members are connected", TransportTroubleOf(status)),
            Check("replication", "committed entries are applied", LagOf(status)),
            Check("machines", "all machines answer", TroubleOf(status)),
        ];
        bool isSound = health.Warning() is null && checks.All(static check => check.Healthy);
        return new ConsensusHealth
        {
            Healthy = notReady is null,
            Status = notReady is not null ? "unhealthy" : isSound ? "healthy" : "degraded",
            Error = notReady,
            Leader = ClusterLeads(status, main),
            HasQuorum = noQuorum is null,
            TotalNodes = status.Members.Count,
            ActiveNodes = active,
            Details = checks,
            LastCheck = now,
            Checks = checks.ToDictionary(static check => check.Name, static check => check.Healthy),
        };

        ConsensusHealthCheck Check(string name, string finding, string? error) => new()
        {
            Name = name,
            Healthy = error is null,
            Message = error is null ? finding : null,
            Error = error,
            CheckedAt = now,
        };
    }

    private static bool ClusterLeads(NodeStatus status, GroupStatus? main) =>
        main?.Role == RaftRole.Leader && GroupSelection.IsActive(status, main);

    /// <summary>Names the first group without a known leader; null if there is none.</summary>
    public static string? NoLeaderOf(NodeStatus status) =>
        status.Groups.Count == 0 ? "No leader is known."
        : status.Groups.FirstOrDefault(static group => group.LeaderName is null || !GroupSelection.HasLeader(group)) is { } lacking
            ? $"No leader is known for group '{lacking.Name}'."
        : null;

    /// <summary>Names the first group that can commit nothing, as far as this node knows; null if there is none.</summary>
    public static string? NoQuorumOf(NodeStatus status) => status.Groups.Count == 0
        ? "No majority of the voters is known to be there."
        : status.Groups
            .Select(group => GroupSelection.HasQuorum(status, group)
                ? GroupSelection.WhyNothingCommits(status, group)
                : $"No majority of the voters is known to be there for group '{group.Name}'.")
            .FirstOrDefault(static trouble => trouble is not null);

    private string? TransportTroubleOf(NodeStatus status) =>
        new[] { DisconnectedOf(status), findings.CertificateWarning(), findings.TokenWarning() }.OfType<string>().ToArray()
            is { Length: > 0 } sentences ? string.Join(' ', sentences) : null;

    private static string? DisconnectedOf(NodeStatus status) =>
        NodeHealth.Disconnected(status) is { Length: > 0 } missing ? $"Not connected: {string.Join(", ", missing)}." : null;

    private static string? LagOf(NodeStatus status) => status.Groups
        .Where(static group => group.HaltReason is null)
        .Select(NodeHealth.LagOf)
        .FirstOrDefault(static lag => lag is not null);

    private static string? TroubleOf(NodeStatus status) => status.Groups
        .Select(static group => group.Quarantine ?? group.HaltReason ?? group.SnapshotTrouble?.Sentence ?? group.EncodingDifference)
        .FirstOrDefault(static trouble => trouble is not null);
}
