using System.Globalization;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.AspNetCore.Status;

/// <summary>Converts the node's status to the format of the HTTP interface.</summary>
internal sealed class StatusReporter(StatsReporter stats, ReplicatedNode node)
{
    /// <summary>
    /// Reports the node's current status. The state hash is included only on request, because computing it reads the whole state.
    /// </summary>
    public async Task<StatusReport> ReportAsync(bool withStateHash, CancellationToken cancellationToken)
    {
        NodeStatus status = node.Status;
        GroupStatus[] groups = [.. status.Groups];
        if (withStateHash)
        {
            for (int i = 0; i < groups.Length; i++)
                groups[i] = await GroupInspection.RunAsync(node, groups[i].Name, cancellationToken).ConfigureAwait(false) ?? groups[i];
        }

        GroupStatus? main = GroupSelection.Main(groups);
        DataSizes sizes = await stats.Sizes.MeasureAsync().ConfigureAwait(false);
        GroupReport[] reports = [.. groups.Select(group => ReportOf(status, group, sizes.Newest.GetValueOrDefault(group.Group.Value)))];
        GroupReport? mainReport = main is null ? null : reports[Array.IndexOf(groups, main)];
        int active = status.Members.Count(member => member.IsConnected);
        return new StatusReport(
            stats.Describe(status, main, isNamed: false, sizes),
            new ClusterReport(
                status.ClusterLabel,
                status.Identity?.ClusterGuid?.ToString(),
                status.Identity?.Epoch ?? 0,
                mainReport?.LeaderId,
                mainReport?.Term ?? 0,
                [.. status.Members.Select(member => ReportOf(member, main))],
                status.Members.Count,
                active,
                mainReport?.HasQuorum ?? false,
                mainReport?.CommitIndex ?? 0,
                mainReport?.LastApplied ?? 0),
            mainReport?.Replication ?? [],
            reports);
    }

    private static MemberReport ReportOf(MemberStatus member, GroupStatus? group) => new(
        member.Name,
        member.Id.ToString(),
        member.PeerAddress,
        member.HttpAddress,
        member.ClientAddress,
        member.Labels,
        group is null ? "none" : member.Id == group.Leader ? "leader" : group.Configuration.IsVoter(member.Id) ? "follower" : "learner",
        member.IsConnected ? "active" : "inactive",
        member.Machines
            .GroupBy(static machine => machine.Name)
            .ToDictionary(static machine => machine.Key, static machine => machine.Max(static instance => instance.Version)),
        member.Trouble,
        GroupSelection.Lower(member.Standing));

    private static GroupReport ReportOf(NodeStatus status, GroupStatus group, FileInfo? snapshot) => new(
        group.Group.Value,
        group.Name,
        group.Machine,
        group.MachineVersion,
        group.BinaryVersion,
        group.BehaviorLevel,
        GroupSelection.Lower(group.Role),
        group.Term,
        group.LeaderName,
        group.LeaderAddress,
        group.Commit,
        group.Applied,
        group.FirstIndex,
        group.LastIndex,
        group.SnapshotIndex,
        group.SnapshotsInstalled,
        DateTimeOffset.FromUnixTimeMilliseconds(group.LogTimeMs),
        Hex(group.ApplyHash),
        group.StateHash is { } hash ? Hex(hash) : null,
        group.HaltReason,
        group.Quarantine,
        group.ClockAlarm,
        group.SnapshotTrouble?.Sentence,
        group.EncodingDifference,
        GroupSelection.HasQuorum(status, group),
        [.. group.Peers.Select(peer => new ReplicationReport(
            peer.Name ?? peer.Id.ToString(),
            peer.Next,
            peer.Match,
            group.LastIndex > peer.Match ? group.LastIndex - peer.Match : 0,
            peer.SilenceMs,
            GroupSelection.Lower(peer.State),
            peer.RecentlyActive,
            peer.Refusal,
            peer.Distrust))],
        group.LeaderCommit > group.Applied ? group.LeaderCommit - group.Applied : 0,
        group.BehindMs,
        group.HasCaughtUp,
        snapshot is null ? null : DataSizes.LengthOf(snapshot),
        snapshot?.LastWriteTimeUtc);

    private static string Hex(UInt128 hash) => hash.ToString("x32", CultureInfo.InvariantCulture);
}
