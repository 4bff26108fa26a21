using Microsoft.Extensions.Hosting;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Security;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Health;

/// <summary>Decides whether the node should be restarted, and whether it should get calls.</summary>
internal sealed class NodeHealth(
    ReplicatedNode node,
    NodeConfiguration configuration,
    IEnumerable<MachineRegistration> machines,
    NodeSecurity security,
    CallerAuthentication callers,
    IClock clock,
    IHostApplicationLifetime lifetime)
{
    /// <summary>The longest time in milliseconds that committed entries may wait to be applied.</summary>
    private const long BehindMsMax = 10_000;

    /// <summary>The most committed entries that may wait longer than <see cref="PauseMsMax"/> to be applied.</summary>
    private const ulong LagMax = 10_000;

    /// <summary>A busy machine passes that number in every pause for a snapshot or a hash, and all replicas may pause at once.</summary>
    private const long PauseMsMax = 2000;

    /// <summary>
    /// Returns why the process should be restarted; null if it shouldn't. This never depends on other nodes, because restarting this node
    /// wouldn't bring them back.
    /// </summary>
    public static string? LivenessFailure(NodeStatus status) =>
        status.State is NodeState.Failed or NodeState.Stopped ? status.Failure?.Sentence ?? "The node has stopped." : null;

    /// <summary>Returns why calls should go to other nodes; null if this node can take them.</summary>
    public string? ReadinessFailure(NodeStatus status)
    {
        if (status.State != NodeState.Running)
            return status.Failure?.Sentence ?? status.WaitReason ?? $"The node is {status.State.ToString().ToLowerInvariant()}.";
        if ((status.WaitReason ?? status.LowSpace) is { } trouble)
            return trouble;
        if (status.IsDrained && lifetime.ApplicationStopping.IsCancellationRequested)
            return "The application is stopping."; // a slow stop drains the node
        if (status.IsDrained)
            return $"The node is drained. A restart ends that, or: rsctl node undrain {configuration.NodeName}";
        foreach (GroupStatus group in status.Groups.Where(group => !LacksMachine(group, status)))
        {
            if (GroupFailure(group, status) is { } reason)
                return reason;
        }

        return RunsMachines(status)
            ? null
            : "The node doesn't run its machines yet: it is still reading them from its disk, or the cluster hasn't created their groups.";
    }

    /// <summary>Whether the node's start is over: its machines have caught up once. It needn't be ready at this moment.</summary>
    public bool HasStarted(NodeStatus status) => status.State == NodeState.Running
        && RunsMachines(status)
        && status.Groups.All(group => group.HasCaughtUp || LacksMachine(group, status));

    /// <summary>A node that has just joined a cluster runs no group yet, not even the system group.</summary>
    private bool RunsMachines(NodeStatus status) => machines.Any()
        ? machines.Any(machine => status.Groups.Any(group => group.Name == machine.Name))
        : status.Groups.Count > 0;

    /// <summary>
    /// Whether this binary lacks the group's machine but has others. This happens after a rollback of a deployment that added the machine;
    /// the other machines go on. A node whose binary has none of the machines isn't ready.
    /// </summary>
    private static bool LacksMachine(GroupStatus group, NodeStatus status) =>
        group.BinaryVersion == 0 && status.Groups.Any(static other => other.Group != GroupId.System && other.BinaryVersion > 0);

    /// <summary>Returns problems that an operator should look at although the node can take calls; null if there are none.</summary>
    public string? Warning() => WarningOf(node.Status);

    /// <summary>Open connections outlive a certificate, so nothing else shows its expiry until one of them ends.</summary>
    public string? CertificateWarning() => security.ExpiryWarning(DateTimeOffset.FromUnixTimeMilliseconds(clock.WallMs));

    /// <inheritdoc cref="TokenValidator.Warning"/>
    public string? TokenWarning() => callers.Tokens?.Warning;

    private string? WarningOf(NodeStatus status) => status.Groups
        .Where(static group => group.HaltReason is null || group.BinaryVersion == 0)
        .Select(static group => group.HaltReason ?? group.SnapshotTrouble?.Sentence ?? group.EncodingDifference)
        .Append(status.Groups.Select(group => GroupSelection.WhyNothingCommits(status, group)).OfType<string>().FirstOrDefault())
        .Append(CertificateWarning())
        .Append(TokenWarning())
        .OfType<string>().ToArray() is { Length: > 0 } sentences ? string.Join(' ', sentences) : null;

    private string? GroupFailure(GroupStatus group, NodeStatus status)
    {
        if (group.Quarantine is { } quarantine)
            return quarantine;
        if (group.HaltReason is { } halted)
            return $"The machine of group '{group.Name}' halted: {halted}";
        if (group.Leader == RaftId.None)
            return $"Group '{group.Name}' has no leader that this node knows of.{DisconnectedMembers(status)}";
        if (group is { IsLeaderSilent: true, Role: RaftRole.Leader })
            return $"This node leads group '{group.Name}', but no majority has stored an entry of its term.{DisconnectedMembers(status)}";
        if (group.Role == RaftRole.Leader && !configuration.Options.Raft.CheckQuorum && !GroupSelection.HasQuorum(group))
            return $"This node leads group '{group.Name}', but no majority answers.{DisconnectedMembers(status)}";
        if (group.IsLeaderSilent)
            return $"This node has received nothing from '{group.LeaderName}', the leader of group '{group.Name}', "
                + $"for {group.LeaderSilenceMs / 1000} s.";

        // The leader sends no entries to a follower whose replies don't arrive, and an earlier release's heartbeats hide that lag.
        if (status.Members.Any(member => member.Id == group.Leader && member.IsUnreachable))
            return $"This node can't reach '{group.LeaderName}', the leader of group '{group.Name}'.{DisconnectedMembers(status)}";
        return LagOf(group);
    }

    /// <summary>Why a group's machine doesn't keep up with its log; null if it does.</summary>
    public static string? LagOf(GroupStatus group)
    {
        if (group.CallMs > BehindMsMax)
            return $"The machine of group '{group.Name}' has been in one command or query for {group.CallMs / 1000} s.";
        if (!group.HasCaughtUp && group.ReadsSnapshotAt is { } index)
            return $"Group '{group.Name}' restores its state: it reads the snapshot at entry {index}. A large one takes long.";
        ulong committed = Math.Max(group.Commit, group.LeaderCommit);
        if (!group.HasCaughtUp && group.Applied >= committed)
            return $"Group '{group.Name}' restores its state: it waits to learn from its leader how many entries are committed.";
        if (!group.HasCaughtUp)
            return $"Group '{group.Name}' restores its state: it has applied {group.Applied} of {committed} entries.";
        if (group.BehindMs > (committed > group.Applied + LagMax ? PauseMsMax : BehindMsMax))
            return $"Group '{group.Name}' is behind: it has applied {group.Applied} of {committed} committed entries, "
                + $"and the next one has waited for {group.BehindMs / 1000} s.";
        return null;
    }

    /// <summary>Describes each member to which this node has no stream.</summary>
    public static string[] Disconnected(NodeStatus status) => [.. status.Members
        .Where(static member => !member.IsConnected)
        .Select(static member => $"'{member.Name}' at {member.PeerAddress} ({WhyDisconnected(member)})")];

    /// <summary>A member is blamed only after an attempt has failed or taken long, which isn't so when this node starts.</summary>
    private static string WhyDisconnected(MemberStatus member) =>
        member.Trouble ?? (member.IsUnreachable ? "it doesn't answer" : "this node is still connecting to it");

    /// <summary>Names the disconnected members, because a group without a leader usually lacks a majority.</summary>
    private static string DisconnectedMembers(NodeStatus status)
    {
        string[] disconnected = Disconnected(status);
        return disconnected.Length == 0
            ? ""
            : $" {disconnected.Length} of {status.Members.Count} members are disconnected: {string.Join(", ", disconnected)}.";
    }
}
