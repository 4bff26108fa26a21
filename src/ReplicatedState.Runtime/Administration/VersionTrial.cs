using ReplicatedState.Runtime.Groups;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.Runtime.Administration;

/// <summary>
/// Tries a machine version on this node's own replica before the version is ordered. The state is nearly the one at the activation, so a
/// migration that would throw then mostly throws now, when it does no harm. Owned by the supervisor.
/// </summary>
/// <remarks>A read barrier comes first. The replica may lag, most of all after the restart that has brought the new binary.</remarks>
internal sealed class VersionTrial(IRequestSink calls, GroupDirectory replicas, SupervisorQueue supervisor) : GroupOperation
{
    private const int BarrierMsMax = 10_000;
    private const int RepeatAfterMs = 1000;
    private volatile Stage _stage;
    private long _repeatAtMs;
    private string? _failure;

    private enum Stage
    {
        NeedsBarrier,
        AwaitsBarrier,
        AwaitsTurn,
        Migrates,
        Done,
    }

    /// <summary>What the migration threw, once the trial has ended; null if it threw nothing.</summary>
    public string? Failure => _stage == Stage.Done ? _failure : null;

    /// <summary>Why the trial hasn't ended.</summary>
    public string Delay => _stage is Stage.AwaitsTurn or Stage.Migrates
        ? "the migrations are still running"
        : "its replica lags, is halted or in quarantine, or the group has no leader";

    /// <summary>Whether the replica has been asked to migrate a copy of its state, and hasn't finished.</summary>
    public bool Migrates => _stage == Stage.Migrates;

    /// <summary>Whether the trial only waits for <see cref="Advance"/> to let it migrate.</summary>
    public bool AwaitsTurn => _stage == Stage.AwaitsTurn;

    /// <summary>Advances the trial, and returns whether it has ended.</summary>
    public bool Advance(long nowMs, bool mayMigrate = true)
    {
        if (_stage == Stage.NeedsBarrier && nowMs >= _repeatAtMs)
        {
            (_stage, _repeatAtMs) = (Stage.AwaitsBarrier, nowMs + RepeatAfterMs);
            calls.Submit(new ReadBarrier(Machine, nowMs + BarrierMsMax, OnBarrier));
        }

        if (_stage == Stage.AwaitsTurn && mayMigrate)
        {
            GroupReplica? replica = replicas.Find(Machine);
            _stage = replica is null ? Stage.NeedsBarrier : Stage.Migrates;
            replica?.Shard.Post(ShardMail.Operation(replica, this));
        }

        return _stage == Stage.Done;
    }

    /// <inheritdoc/>
    public override void Complete(GroupStatus? status, string? refusal)
    {
        _failure = refusal;

        // A replica that has halted since the barrier has tried nothing. Nor has a leaving member whose binary lacks the version.
        bool wasSkipped = status?.HaltReason is not null || status?.BinaryVersion < Version;
        _stage = refusal is null && wasSkipped ? Stage.NeedsBarrier : Stage.Done;
        supervisor.CheckNow();
    }

    private void OnBarrier(in NodeReply reply)
    {
        _stage = reply.Status == ReplyStatus.Ok ? Stage.AwaitsTurn : Stage.NeedsBarrier;
        supervisor.CheckNow();
    }
}
