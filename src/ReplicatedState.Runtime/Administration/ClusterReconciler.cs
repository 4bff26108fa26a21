using System.Buffers.Binary;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Runtime.Formation;
using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Peers;
using ReplicatedState.Runtime.Scheduling;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;
using ReplicatedState.Runtime.SystemGroup.Commands;
using ReplicatedState.Runtime.Wire;

namespace ReplicatedState.Runtime.Administration;

/// <summary>
/// On the leader of the system group, keeps the cluster's records up to date: groups for machines that have none, new addresses and
/// binaries of members, members that have left every group, and machine versions that are activated automatically. Owned by the supervisor.
/// </summary>
/// <remarks>Every command is idempotent and is proposed again until the records show its effect, so it needs no answer.</remarks>
internal sealed class ClusterReconciler(
    NodeContext node,
    ClusterView view,
    MachineCatalog machines,
    GroupDirectory replicas,
    PeerRegistry peers,
    Handshake handshake,
    GroupReconciler groups,
    VersionOrders versions,
    UnattendedTrials trials,
    IEntropy entropy)
{
    private const int RepeatAfterMs = 1000;
    private const int ReportAfterMs = 60_000;
    private long _nextMs;
    private long _reportAtMs;

    /// <summary>The records that lacked no group and no change of a member, and the greetings that they were compared with.</summary>
    private (SystemState? Cluster, int Greetings) _complete;

    /// <summary>Proposes the commands that the records need.</summary>
    public void Look(long nowMs)
    {
        if (nowMs < _nextMs || replicas.Find(GroupId.System) is not { } system || system.LastStatus.Role != RaftRole.Leader)
            return;
        SystemState cluster = view.State;
        if (cluster.ClusterId is null)
            return;
        bool proposed = false;
        int greetings = handshake.Heard.Changes;
        if (!ReferenceEquals(cluster, _complete.Cluster) || greetings != _complete.Greetings)
        {
            // A new group takes its version from the records, for good.
            bool mayCreate = ReachesMajority(cluster, system.LastStatus.CommittedConfiguration) && versions.AreRecordsCurrent(cluster);
            proposed = (mayCreate && CreateMissingGroups(system, cluster)) | UpdateMembers(system, cluster);
            _complete = proposed || !mayCreate ? default : (cluster, greetings);
        }

        proposed |= ForgetMembers(system, cluster);
        proposed |= ActivateVersions(system, cluster, nowMs);
        if (proposed)
            _nextMs = nowMs + RepeatAfterMs;
    }

    /// <summary>
    /// A new group's voters include a node that is still being added. If the group needs that node for a quorum and it is lost, the group
    /// gets no leader, and so can't remove it.
    /// </summary>
    private bool ReachesMajority(SystemState cluster, Configuration arrived) =>
        Configuration.Of(MembershipPlan.IdsOf(cluster, MemberStanding.Voter))
            .HasQuorum(voter => voter == node.Identity.RaftId || (arrived.IsVoter(voter) && peers.Find(voter) is { IsConnected: true }));

    private bool CreateMissingGroups(GroupReplica system, SystemState cluster)
    {
        bool proposed = false;
        foreach (MachineRegistration machine in machines.Registrations)
        {
            if (cluster.Groups.ContainsKey(machine.Name))
                continue;
            // The group begins with the oldest version among the members' binaries: an upgrade may be under way, and no member's machine
            // may halt for a version that it lacks.
            string name = machine.Definition.Manifest.Name;
            int version = cluster.VersionOnAll(name) is var common and > 0 ? common : machine.Definition.Manifest.Version;
            Propose(system, new CreateGroup(machine.Name, name, new GroupGenesis(DrawSecret(), version, SessionLimits.Default)));
            proposed = true;
        }

        return proposed;
    }

    private bool UpdateMembers(GroupReplica system, SystemState cluster)
    {
        bool proposed = UpdateMember(system, cluster, handshake.Own());
        foreach (Greeting heard in handshake.Heard.NewerThan(cluster))
            proposed |= UpdateMember(system, cluster, heard);
        return proposed;
    }

    private static bool UpdateMember(GroupReplica system, SystemState cluster, Greeting greeting)
    {
        if (!cluster.Members.TryGetValue(greeting.Node, out Member? recorded))
            return false;
        Member described = Founding.Describe(greeting) with { Labels = greeting.Labels, Standing = recorded.Standing };
        if (described.Equals(recorded))
            return false;
        Propose(system, new UpdateMember(described));
        return true;
    }

    private bool ForgetMembers(GroupReplica system, SystemState cluster)
    {
        bool proposed = false;
        foreach ((_, Member member) in cluster.Members)
        {
            if (member.Standing != MemberStanding.Leaving || !groups.HaveAllArrived(cluster))
                continue;
            Propose(system, new ForgetMember(member.Id));
            proposed = true;
        }

        return proposed;
    }

    private bool ActivateVersions(GroupReplica system, SystemState cluster, long nowMs)
    {
        if (!node.Options.Upgrade.AutoActivate || !versions.AreRecordsCurrent(cluster))
            return false;
        int level = groups.Level;
        bool proposed = ActivateLevel(system, cluster, level, nowMs);
        foreach (ClusterGroup group in cluster.Groups.Values)
        {
            int version = cluster.VersionOnAll(group.Machine);
            if (version <= group.MachineVersion
                || (!EffectiveVersion.HasRoom(version) && GroupReconciler.LevelFor(group, level) > BehaviorLevels.Oldest)
                || !trials.HasPassed(group, version, nowMs))
                continue;
            Propose(system, new ActivateVersion(group.Name, version));
            proposed = true;
        }

        return proposed;
    }

    private bool ActivateLevel(GroupReplica system, SystemState cluster, int level, long nowMs)
    {
        int known = Math.Min(node.Options.KnownBehaviorLevel, cluster.LevelOnAll());
        if (known <= level || !RunsItsMachines(known, nowMs))
            return false;
        system.Shard.Post(ShardMail.Activate(system, new EffectiveVersion(SystemMachine.Version, known)));
        return true;
    }

    /// <summary>A higher level shuts the way back to the earlier binary, which is the remedy if this one halts on the data.</summary>
    private bool RunsItsMachines(int level, long nowMs)
    {
        foreach (GroupReplica replica in replicas.All)
        {
            GroupStatus status = replica.Status;
            if (status is { BinaryVersion: 0 } or { HasCaughtUp: true, HaltReason: null })
                continue;
            if (status.HaltReason is { } reason && nowMs >= _reportAtMs)
            {
                _reportAtMs = nowMs + ReportAfterMs;
                node.Log.LevelDelayed(level, status.Name, reason);
            }

            return false;
        }

        return true;
    }

    private static void Propose<TCommand>(GroupReplica system, TCommand command)
        where TCommand : ISystemCommand<TCommand> => system.Shard.Post(ShardMail.Propose(system, Founding.Encode(command)));

    private UInt128 DrawSecret()
    {
        Span<byte> bytes = stackalloc byte[16];
        entropy.Fill(bytes);
        return BinaryPrimitives.ReadUInt128LittleEndian(bytes);
    }
}
