using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Testing.NodeLevel;

/// <summary>
/// Checks the invariants between whole nodes by their published status: I1, I6, I11 and I12. The answers to clients (I10, I16) are checked
/// when they are given.
/// </summary>
internal sealed class NodeInvariants
{
    private readonly Dictionary<(GroupId Group, ulong Applied), UInt128> _applyHashes = [];
    private readonly Dictionary<(GroupId Group, ulong Applied), int> _versions = [];
    private readonly Dictionary<(GroupId Group, ulong Applied), int> _levels = [];
    private readonly Dictionary<(GroupId Group, ulong Term), RaftId> _leaders = [];
    private readonly Dictionary<(int Node, GroupId Group), ulong> _terms = [];
    private bool _anyDiverged;
    private int _versionExpected = 1;
    private int _levelExpected = BehaviorLevels.Oldest;

    /// <summary>A node has lost power. It may forget a term that it had heard of but not stored.</summary>
    public void OnCrash(int node)
    {
        foreach ((int Node, GroupId Group) key in _terms.Keys.Where(k => k.Node == node).ToList())
            _terms.Remove(key);
    }

    /// <summary>
    /// A node has executed a command wrongly. Call this at once, before any node is checked again: until it is clear which replica is
    /// wrong, others may be in quarantine too, and one of them may be checked first.
    /// </summary>
    public void OnDiverged() => _anyDiverged = true;

    /// <summary>
    /// A machine version was ordered, or may take effect automatically. A binary that lacks it halts when it reaches that version, and at
    /// no other place.
    /// </summary>
    public void ExpectVersion(int version) => _versionExpected = version;

    /// <summary>
    /// A behaviour level was ordered, or may rise automatically. A release that lacks it halts when it reaches that level, and at no other
    /// place.
    /// </summary>
    public void ExpectLevel(int level) => _levelExpected = level;

    /// <summary>
    /// Whether a group has the apply hash that a replica without a fault had at the same index; false if none was seen there.
    /// </summary>
    public bool IsKnownCorrect(GroupStatus group) =>
        _applyHashes.TryGetValue((group.Group, group.Applied), out UInt128 right) && right == group.ApplyHash;

    /// <summary>Checks one node.</summary>
    /// <param name="node">The number of the node.</param>
    /// <param name="status">Its published status.</param>
    /// <param name="level">The newest behaviour level that its release knows.</param>
    /// <param name="hasDiverged">Whether it has executed a command wrongly, and its state isn't right again.</param>
    /// <exception cref="SimulationViolationException">An invariant is violated.</exception>
    public void Check(int node, NodeStatus status, int level = BehaviorLevels.Newest, bool hasDiverged = false)
    {
        if (status.Failure is { } failure)
            throw new SimulationViolationException("node", $"n{node + 1} stopped itself: {failure.Sentence} {failure.Cause}");
        foreach (GroupStatus group in status.Groups)
            Check(node, status.Identity!.RaftId, group, level, hasDiverged && group.Group != GroupId.System);
    }

    private void Check(int node, RaftId id, GroupStatus group, int level, bool hasDiverged)
    {
        // After one replica went wrong, others may be in quarantine too until it is clear which one it is. The system group's machine never
        // gets this fault.
        bool mayBeQuarantined = _anyDiverged && group.Group != GroupId.System && group.Quarantine is not null;
        Holds(
            group.HaltReason is null || mayBeQuarantined || LacksVersion(group) || LacksLevel(group, level),
            "I7",
            node,
            group,
            $"has halted: {group.HaltReason}");
        Holds(
            group.SnapshotTrouble is null or { IsLackOfSpace: true },
            "snapshot",
            node,
            group,
            $"has a state that can't be restored from a snapshot: {group.SnapshotTrouble?.Sentence}");
        CheckVersion(node, group);
        CheckLevel(node, group, level);
        Holds(group.Applied <= group.Commit, "I12", node, group, $"has applied {group.Applied} of {group.Commit} committed");
        Holds(
            group.SnapshotIndex <= group.LastIndex,
            "I12",
            node,
            group,
            $"has a snapshot at {group.SnapshotIndex} above its log's end at {group.LastIndex}");
        if (group.Role == RaftRole.Leader)
        {
            _leaders.TryAdd((group.Group, group.Term), id);
            Holds(_leaders[(group.Group, group.Term)] == id, "I1", node, group, $"leads term {group.Term}, which another node led");
        }

        if (!hasDiverged)
            CheckHash(node, group);
        _terms.TryGetValue((node, group.Group), out ulong term);
        Holds(group.Term >= term, "I11", node, group, $"goes back from term {term} to {group.Term}");
        _terms[(node, group.Group)] = group.Term;
    }

    private void CheckHash(int node, GroupStatus group)
    {
        _applyHashes.TryAdd((group.Group, group.Applied), group.ApplyHash);
        Holds(
            _applyHashes[(group.Group, group.Applied)] == group.ApplyHash,
            "I6",
            node,
            group,
            $"has another apply hash at {group.Applied} than another node, or than before");
    }

    /// <summary>
    /// Whether a group reports that it has halted because its binary is older than the version in effect, and this is possible.
    /// </summary>
    private bool LacksVersion(GroupStatus group) =>
        group.BinaryVersion > 0 && group.BinaryVersion < _versionExpected && group.Quarantine is null
        && group.HaltReason!.Contains(
            $"machine version {_versionExpected} is in effect and this binary has version {group.BinaryVersion}", StringComparison.Ordinal);

    /// <summary>
    /// The log alone determines which version is in effect at an index, for any binary. A binary that lacks the version must not execute
    /// anything.
    /// </summary>
    private void CheckVersion(int node, GroupStatus group)
    {
        if (group.Applied == 0 || group.MachineVersion == 0 || group.Group == GroupId.System)
            return;
        _versions.TryAdd((group.Group, group.Applied), group.MachineVersion);
        Holds(
            _versions[(group.Group, group.Applied)] == group.MachineVersion,
            "version",
            node,
            group,
            $"has version {group.MachineVersion} in effect at {group.Applied}, "
            + $"and another node has version {_versions[(group.Group, group.Applied)]} there");
        Holds(
            group.MachineVersion <= group.BinaryVersion || group.HaltReason is not null,
            "version",
            node,
            group,
            $"continues with a binary of version {group.BinaryVersion} although version {group.MachineVersion} is in effect");
    }

    /// <summary>
    /// Whether a group reports that it has halted because its release is older than the level in effect, and this is possible.
    /// </summary>
    private bool LacksLevel(GroupStatus group, int level) =>
        level < _levelExpected && group.Quarantine is null
        && group.HaltReason!.Contains(
            $"behaviour level {_levelExpected} is in effect and this binary's release of ReplicatedState knows level {level}",
            StringComparison.Ordinal);

    /// <summary>The log alone also determines which behaviour level is in effect at an index, in the system group as in others.</summary>
    private void CheckLevel(int node, GroupStatus group, int level)
    {
        if (group.Applied == 0 || group.BehaviorLevel == 0)
            return;
        _levels.TryAdd((group.Group, group.Applied), group.BehaviorLevel);
        Holds(
            _levels[(group.Group, group.Applied)] == group.BehaviorLevel,
            "level",
            node,
            group,
            $"has behaviour level {group.BehaviorLevel} in effect at {group.Applied}, "
            + $"and another node has level {_levels[(group.Group, group.Applied)]} there");
        Holds(
            group.BehaviorLevel <= level || group.HaltReason is not null,
            "level",
            node,
            group,
            $"continues with a release of level {level} although level {group.BehaviorLevel} is in effect");
    }

    private static void Holds(bool condition, string invariant, int node, GroupStatus group, string sentence)
    {
        if (!condition)
            throw new SimulationViolationException(invariant, $"group '{group.Name}' of n{node + 1} {sentence}");
    }
}
