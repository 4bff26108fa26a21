using ReplicatedState.Consensus;
using static ReplicatedState.Testing.CoreLevel.Violations;

namespace ReplicatedState.Testing.CoreLevel;

/// <summary>The invariants of changes of members, for <see cref="CoreInvariants"/>.</summary>
internal sealed class MembershipInvariants(CommitLedger ledger, CoreNode[] nodes)
{
    /// <summary>Configuration entries that were in any log. Each one is compared with the one before it once.</summary>
    private readonly HashSet<LogPosition> _configurationsSeen = [];

    /// <summary>
    /// Whether a node may campaign. Voters may, and until a configuration is committed, so may those of the previous one.
    /// </summary>
    public static bool MayCampaign(CoreNode node, in CoreStatus status)
    {
        ConfigurationMirror mirror = node.Configurations;
        return status.Configuration.IsVoter(node.Id)
            || (mirror.CurrentPosition.Index > node.Seen.Commit && mirror.Previous is { } previous && previous.IsVoter(node.Id));
    }

    /// <summary>I15, and the part of I9 that concerns changes of members.</summary>
    public void ConfigurationChanged(CoreNode node, in CoreStatus status)
    {
        ConfigurationMirror mirror = node.Configurations;
        Holds(
            status.Configuration.Equals(mirror.Current),
            "I15",
            node,
            $"uses the configuration {status.Configuration}, but the latest one in its log is {mirror.Current}");
        int uncommitted = mirror.Positions.Count(position =>
            position.Index > ledger.LastCommitted || (position.Term != 0 && ledger.TermAt(position.Index) != position.Term));
        Holds(uncommitted <= 1, "I15", node, $"has {uncommitted} configurations in its log that aren't committed");
        if (mirror.Previous is { } previous && previous != Configuration.Empty && _configurationsSeen.Add(mirror.CurrentPosition))
        {
            Holds(
                Majorities.AlwaysMeet(previous, mirror.Current),
                "I9",
                node,
                $"appends the configuration {mirror.Current} after {previous}, although their quorums may not intersect");
            if (status.Role == RaftRole.Leader && mirror.CurrentPosition.Term == status.HardState.Term)
                MayChangeMembers(node, status, previous);
        }
    }

    /// <summary>
    /// A leader may change members only after an entry of its own term is committed (Ongaro 2015), and may only make nodes voters that have
    /// the log.
    /// </summary>
    private void MayChangeMembers(CoreNode node, in CoreStatus status, Configuration previous)
    {
        LogPosition change = node.Configurations.CurrentPosition;
        ulong committed = Math.Min(status.HardState.Commit, change.Index - 1);
        Holds(
            node.Log.TermAt(committed) == change.Term,
            "I15",
            node,
            $"changes the members at {change} before it has committed an entry of its term");
        foreach (RaftId voter in node.Configurations.Current.Voters)
        {
            CoreNode promoted = nodes[(int)voter.Value - 1];
            if (previous.IsVoter(voter) || promoted.DurableHardState.Term > change.Term)
                continue;
            ulong stored = promoted.Durable.LastIndex;
            Holds(
                stored > 0 && stored + (ulong)node.Config.CaughtUpEntriesMax >= change.Index - 1,
                "promotion", node, $"makes {voter} a voter at {change}, although its log ends at {stored}");
        }
    }
}
