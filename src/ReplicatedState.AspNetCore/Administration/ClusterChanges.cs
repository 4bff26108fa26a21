using ReplicatedState.AspNetCore.Calls;
using ReplicatedState.AspNetCore.Configuration;
using ReplicatedState.AspNetCore.Status;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Administration;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.AspNetCore.Administration;

/// <summary>
/// Changes the cluster, whichever node leads. Each method returns when the change is done and this node knows it, so that the next question
/// to this node shows it.
/// </summary>
internal sealed class ClusterChanges(ReplicatedNode node, ClusterReader cluster, CallMachines machines)
{
    /// <summary>How long a change may take before its caller is told that it goes on.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The same for a snapshot, which takes as long as the state is large.</summary>
    public static readonly TimeSpan SnapshotTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan LearnTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Adds a node at a named address.</summary>
    public async ValueTask<NodeInfo> AddAsync(
        string name, string address, int port, bool asLearner, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await Within(timeout).AddMemberAtAsync(
            name, NodeAddresses.HostAndPort(address, port), asLearner, cancellationToken).ConfigureAwait(false);
        await LearnAsync(() => asLearner ? cluster.Find(name) is not null : Votes(name), cancellationToken).ConfigureAwait(false);
        return cluster.Find(name) ?? throw new CommandOutcomeUnknownException(
            $"'{name}' was added, and this node hasn't heard of it yet. Ask another node.");
    }

    /// <summary>Removes a node.</summary>
    public async ValueTask RemoveAsync(string name, bool force, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await Within(timeout).RemoveMemberAsync(name, force, cancellationToken).ConfigureAwait(false);
        await LearnAsync(() => cluster.Find(name) is null || node.IsRemoved, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes a learner a voter.</summary>
    public async ValueTask PromoteAsync(string name, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await Within(timeout).PromoteMemberAsync(name, cancellationToken).ConfigureAwait(false);
        await LearnAsync(() => Votes(name), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Readmits a node whose data directory was wiped.</summary>
    public ValueTask ReadmitAsync(string name, TimeSpan timeout, CancellationToken cancellationToken) =>
        Within(timeout).ReplaceMemberAsync(name, cancellationToken);

    /// <summary>Transfers leadership to a node, or to the closest voter if the target is null.</summary>
    public async ValueTask<LeadershipInfo> TransferAsync(
        string? target, string? group, TimeSpan timeout, CancellationToken cancellationToken)
    {
        string? name = NameOf(group);
        string? before = cluster.Leadership(name).LeaderId;
        ClusterAdmin admin = Within(timeout);
        if (target is null)
            await admin.StepDownAsync(name, cancellationToken).ConfigureAwait(false);
        else
            await admin.TransferLeadershipAsync(target, name, cancellationToken).ConfigureAwait(false);
        await LearnAsync(
            () => cluster.Leadership(name).LeaderId is { } leader && (target is null ? leader != before : leader == target),
            cancellationToken).ConfigureAwait(false);
        return cluster.Leadership(name);
    }

    /// <summary>Writes a snapshot on this node.</summary>
    public async ValueTask<SnapshotInfo> TakeSnapshotAsync(string? group, TimeSpan timeout, CancellationToken cancellationToken)
    {
        string? name = NameOf(group);
        ulong index = await Within(timeout).TakeSnapshotAsync(name, cancellationToken).ConfigureAwait(false);
        if (cluster.Find(node.Status, name) is not { } taken || node.Data?.FindSnapshot(taken.Group, index) is not var (path, hash))
            return new SnapshotInfo { Index = index };
        LogPosition position = SnapshotStore.PositionOf(Path.GetFileName(path)).GetValueOrDefault();
        return new SnapshotInfo
        {
            Index = position.Index,
            Term = position.Term,
            Size = DataSizes.LengthOf(new FileInfo(path)),
            Checksum = Convert.ToHexStringLower(hash),
        };
    }

    /// <summary>
    /// The group of a change. A node without machines has only the system group; with several machines, the cluster asks for the name.
    /// </summary>
    public string? NameOf(string? group) => group ?? (machines.Count == 0 ? SystemMachine.MachineName : null);

    /// <summary>Administers the cluster with a time limit for each request.</summary>
    public ClusterAdmin Within(TimeSpan timeout) => new(node) { TimeoutMs = (int)Math.Clamp(timeout.TotalMilliseconds, 1, int.MaxValue) };

    /// <summary>Waits until this node has learnt of a change that is done.</summary>
    public static async ValueTask LearnAsync(Func<bool> isKnown, CancellationToken cancellationToken)
    {
        for (TimeSpan waited = default; !isKnown() && waited < LearnTimeout; waited += LookInterval)
            await Task.Delay(LookInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
    }

    private bool Votes(string name) => cluster.Find(name) is { Role: not "learner" };
}
