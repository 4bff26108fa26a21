using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Recovery;
using ReplicatedState.Runtime.SystemGroup;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Administers a cluster through a node, with methods to await.</summary>
public sealed class ClusterAdmin(ReplicatedNode node) : IClusterAdmin
{
    /// <summary>
    /// How long a request may take before its caller is told that the outcome is unknown, in milliseconds: 1 or more, or
    /// <see cref="Timeout.Infinite"/>.
    /// </summary>
    public int TimeoutMs { get; init; } = 30_000;

    /// <inheritdoc/>
    public NodeStatus Status => node.Status;

    private int LimitMs => TimeoutMs == Timeout.Infinite ? int.MaxValue : TimeoutMs;

    /// <inheritdoc/>
    public ValueTask AddMemberAsync(string name, bool asLearner = false, CancellationToken cancellationToken = default) =>
        DoAsync(new AdministrationOrder(AdministrationAction.AddMember) { Member = Named(name), AsLearner = asLearner }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask AddMemberAtAsync(
        string name, string address, bool asLearner = false, CancellationToken cancellationToken = default) =>
        DoAsync(
            new AdministrationOrder(AdministrationAction.AddMember)
            {
                Member = Named(name),
                Address = Named(address),
                AsLearner = asLearner
            },
            cancellationToken);

    /// <inheritdoc/>
    public ValueTask RemoveMemberAsync(string name, bool force = false, CancellationToken cancellationToken = default) =>
        DoAsync(new AdministrationOrder(AdministrationAction.RemoveMember) { Member = Named(name), Force = force }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask PromoteMemberAsync(string name, CancellationToken cancellationToken = default) =>
        DoAsync(new AdministrationOrder(AdministrationAction.PromoteMember) { Member = Named(name) }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask ReplaceMemberAsync(string name, CancellationToken cancellationToken = default) =>
        DoAsync(new AdministrationOrder(AdministrationAction.ReplaceMember) { Member = Named(name) }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask TransferLeadershipAsync(string target, string? group = null, CancellationToken cancellationToken = default) =>
        DoAsync(
            new AdministrationOrder(AdministrationAction.TransferLeadership) { Member = Named(target), Group = group }, cancellationToken);

    /// <inheritdoc/>
    public ValueTask StepDownAsync(string? group = null, CancellationToken cancellationToken = default) =>
        DoAsync(new AdministrationOrder(AdministrationAction.TransferLeadership) { Group = group }, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<ulong> TakeSnapshotAsync(string? group = null, CancellationToken cancellationToken = default)
    {
        AdministrationOutcome outcome = await AskAsync(
            new AdministrationOrder(AdministrationAction.TakeSnapshot) { Group = group }, cancellationToken).ConfigureAwait(false);
        return outcome.Index;
    }

    /// <inheritdoc/>
    public async ValueTask<ulong> CompareStatesAsync(string? group = null, CancellationToken cancellationToken = default)
    {
        AdministrationOutcome outcome = await AskAsync(
            new AdministrationOrder(AdministrationAction.CompareStates) { Group = group }, cancellationToken).ConfigureAwait(false);
        return outcome.Index;
    }

    /// <inheritdoc/>
    public ValueTask ActivateVersionAsync(int version, string? group = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, 2);
        return DoAsync(
            new AdministrationOrder(AdministrationAction.ActivateVersion) { Version = version, Group = group }, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<string> ActivateBehaviorLevelAsync(int? level = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(level ?? BehaviorLevels.Newest, BehaviorLevels.Oldest + 1, nameof(level));
        var order = new AdministrationOrder(AdministrationAction.ActivateBehaviorLevel) { Version = level ?? BehaviorLevels.Newest };
        return (await AskAsync(order, cancellationToken).ConfigureAwait(false)).Message;
    }

    /// <inheritdoc/>
    public ValueTask RetireMachineAsync(string group, CancellationToken cancellationToken = default) =>
        DoAsync(new AdministrationOrder(AdministrationAction.RetireMachine) { Group = Named(group) }, cancellationToken);

    /// <summary>
    /// Drains this node, or ends that, and returns at once. A drained node transfers its leaderships and leads only while no other voter
    /// can. It still votes, stores and answers calls. A restart ends the drain.
    /// </summary>
    /// <exception cref="NodeStoppedException">The node doesn't run.</exception>
    public void SetDrained(bool isDrained) => node.RunningParts.Node.IsDrained = isDrained;

    /// <summary>
    /// Writes a snapshot of every group on this node, and opens them as one file for <c>rsctl snapshot restore</c>. It holds every write
    /// that was acknowledged before the call. <see cref="TimeoutMs"/> applies to each group.
    /// </summary>
    /// <param name="allowStale">Whether what this node has applied is enough. Then no quorum is needed.</param>
    /// <param name="cancellationToken">Ends the waiting.</param>
    /// <exception cref="NoLeaderException">No leader confirmed that this node's state is recent.</exception>
    /// <exception cref="AdministrationRefusedException">A machine doesn't run here, or its state isn't trusted.</exception>
    public ValueTask<Backup> OpenBackupAsync(bool allowStale = false, CancellationToken cancellationToken = default) =>
        OpenAsync(withLog: false, allowStale, cancellationToken);

    /// <summary>
    /// Opens the newest snapshot of every group and the log since then as one file, which can be restored to any of these entries. It holds
    /// every write that was acknowledged before the call. The log is applied to a copy of each state, which needs memory for that copy.
    /// </summary>
    /// <inheritdoc cref="OpenBackupAsync"/>
    public ValueTask<Backup> OpenBackupWithLogAsync(bool allowStale = false, CancellationToken cancellationToken = default) =>
        OpenAsync(withLog: true, allowStale, cancellationToken);

    /// <summary>Describes entries of this node's log. It reads from the disk on the caller's thread, at most about 4 MiB.</summary>
    /// <param name="group">The machine instance, "system" for group 0; null for the only machine.</param>
    /// <param name="from">The first index, or the log's first if that is higher; null for the last entries.</param>
    /// <param name="count">How many entries at most; 1 or more. A page ends after 1000.</param>
    /// <param name="withArguments">Whether the arguments of commands are included.</param>
    /// <exception cref="AdministrationRefusedException">The node has no such group, or the entries can't be read.</exception>
    public LogPage ReadLog(string? group, ulong? from, int count, bool withArguments)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        return node.RunningParts.Data.ReadLog(group, from, count, withArguments);
    }

    private async ValueTask<Backup> OpenAsync(bool withLog, bool allowStale, CancellationToken cancellationToken)
    {
        NodeParts parts = node.RunningParts;
        if (parts.View.State.ClusterId is null)
            throw new NoLeaderException(parts.Supervisor.WaitReason ?? "The node hasn't read the cluster's records yet.");
        BackupBuilder backup = parts.BeginBackup();
        try
        {
            if (withLog)
                backup.HoldLog();
            foreach (ClusterGroup group in parts.View.State.Groups.Values)
                await AddAsync(group.Id, group.Name, withLog).ConfigureAwait(false);
            // The records come last, so that they know the machine versions of the other groups.
            await AddAsync(GroupId.System, SystemMachine.MachineName, hasLog: false).ConfigureAwait(false);
            return backup.Finish(allowStale, cancellationToken);
        }
        catch (Exception failure)
        {
            string reason = backup.Explain(failure);
            backup.Dispose();
            if (failure is LogReadException or InvalidSnapshotException or TimeoutException)
                throw new AdministrationRefusedException(AdministrationRefusal.Rejected, $"The backup failed: {reason}");
            throw;
        }

        async Task AddAsync(GroupId id, string group, bool hasLog)
        {
            // A follower without a trusted state would refer the barrier to the leader, and so hide the cause.
            backup.RefuseLastingHalt(id);
            long deadlineMs = parts.Node.Clock.MonotonicMs + LimitMs;
            ulong recent = allowStale
                ? 0
                : await ReadBarrier.PassAsync(node, group, deadlineMs).WaitAsync(cancellationToken).ConfigureAwait(false);
            var order = new AdministrationOrder(AdministrationAction.TakeSnapshot) { Group = group, IndexMin = recent };
            if (hasLog)
                await AddLogAsync(backup, group, cancellationToken).ConfigureAwait(false);
            else
                backup.AddSnapshot(id, (await AskAsync(order, cancellationToken).ConfigureAwait(false)).Index);
        }
    }

    private async Task AddLogAsync(BackupBuilder backup, string group, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeoutMs);
        try
        {
            GroupStatus end;
            while (!backup.TryAddLog(end = await StateInspection.RunAsync(node.Carry, group).WaitAsync(limit.Token).ConfigureAwait(false)))
                await PauseAsync().ConfigureAwait(false);
            while (!backup.IsWritten(end))
                await PauseAsync().ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException($"The state and the log of '{group}' couldn't be read within {TimeoutMs} ms.");
        }

        Task PauseAsync() => Task.Delay(TimeSpan.FromMilliseconds(10), TimeProvider.System, limit.Token);
    }

    private static string Named(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return name;
    }

    private async ValueTask DoAsync(AdministrationOrder order, CancellationToken cancellationToken) =>
        await AskAsync(order, cancellationToken).ConfigureAwait(false);

    private async ValueTask<AdministrationOutcome> AskAsync(AdministrationOrder order, CancellationToken cancellationToken)
    {
        var request = new AwaitedRequest(order with { TimeoutMs = LimitMs });
        node.Administer(request);
        AdministrationOutcome outcome = await request.Outcome.WaitAsync(cancellationToken).ConfigureAwait(false);
        return outcome.Status switch
        {
            AdministrationStatus.Done => outcome,
            AdministrationStatus.NoLeader => throw new NoLeaderException(outcome.Message),
            AdministrationStatus.NodeStopped => throw new NodeStoppedException(outcome.Message),
            AdministrationStatus.OutcomeUnknown => throw new CommandOutcomeUnknownException(outcome.Message),
            _ => throw new AdministrationRefusedException(outcome.Reason, outcome.Message),
        };
    }

    private sealed class AwaitedRequest(AdministrationOrder order) : AdministrationRequest(order)
    {
        private readonly TaskCompletionSource<AdministrationOutcome> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<AdministrationOutcome> Outcome => _outcome.Task;

        public override void Complete(AdministrationOutcome outcome) => _outcome.SetResult(outcome);
    }
}
