using System.Globalization;
using ReplicatedState.Runtime.Apply;
using ReplicatedState.Testing.Replay;
using ReplicatedState.Timers;

namespace ReplicatedState.Testing.Determinism;

/// <summary>Executes calls on one machine, under the culture that nodes use or under a foreign one.</summary>
internal sealed class ProbeReplay(StateMachineDefinition definition, CultureInfo? culture = null)
{
    private readonly MachineReplica _replica = new(definition);

    /// <summary>Whether it throws for the faults that all executions would repeat alike, so that no comparison finds them.</summary>
    public bool FindsFaults { get; init; }

    /// <summary>Executes recorded calls. If the machine can't be restored from a snapshot, it stops there.</summary>
    /// <param name="definition">The machine.</param>
    /// <param name="calls">The calls.</param>
    /// <param name="snapshotEvery">The number of commands after which the machine is restored from its own snapshot; 0 for never.</param>
    /// <param name="isForeign">Whether to use a foreign culture.</param>
    /// <param name="restoreFailure">Why the restore after the last outcome failed; null if none failed.</param>
    public static ProbeOutcome[] Run(
        StateMachineDefinition definition, IReadOnlyList<ProbeCall> calls, int snapshotEvery, bool isForeign, out string? restoreFailure)
    {
        restoreFailure = null;
        var replay = new ProbeReplay(definition, isForeign ? ForeignCulture.Make() : null);
        var outcomes = new ProbeOutcome[calls.Count];
        int commands = 0;
        for (int i = 0; i < outcomes.Length; i++)
        {
            outcomes[i] = replay.Execute(calls[i].Payload, calls[i].IsQuery, calls[i].InPages, calls[i].Stamp);
            bool isDue = !calls[i].IsQuery && snapshotEvery > 0 && ++commands % snapshotEvery == 0;
            if (!isDue && !(snapshotEvery > 0 && i == outcomes.Length - 1))
                continue;
            restoreFailure = replay.Restore(outcomes[i].StateHash);
            if (restoreFailure is not null)
                return outcomes[..(i + 1)];
        }

        return outcomes;
    }

    /// <summary>
    /// Restores the machine from its own snapshot. Any exception of a constructor, setter or comparer is a failure, because it would keep a
    /// node from starting.
    /// </summary>
    private string? Restore(UInt128 expected)
    {
        try
        {
            _replica.RestoreFromSnapshot();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"its snapshot can't be {(e is InvalidSnapshotException ? "read" : "written")}: {e.Message}";
        }

        return ComputeHash() == expected ? null : "the state that was restored from its snapshot is a different one";
    }

    private UInt128 ComputeHash() => _replica.ComputeStateHash() ^ _replica.ComputeEffectsHash();

    /// <summary>The timers that commands have set.</summary>
    public TimerQueue Timers => _replica.Timers;

    /// <inheritdoc cref="MachineReplica.LastException"/>
    public Exception? LastException => _replica.LastException;

    public ProbeOutcome Execute(byte[] payload, bool isQuery, bool inPages, in CommandStamp stamp)
    {
        CultureInfo before = CultureInfo.CurrentCulture;
        CultureInfo.CurrentCulture = culture ?? CultureInfo.InvariantCulture;
        try
        {
            return isQuery ? Query(payload, inPages) : Apply(payload, stamp);
        }
        catch (InsufficientExecutionStackException endless)
        {
            throw new InvalidOperationException(
                $"After {CallText.OfCall(definition, payload)} the state has a cycle: "
                + "an object in it is reached from itself, such as a parent from its child. A snapshot can't contain a cycle. "
                + "Store the key of one object in the other, instead of a reference.",
                endless);
        }
        finally
        {
            CultureInfo.CurrentCulture = before;
        }
    }

    private ProbeOutcome Query(byte[] payload, bool inPages)
    {
        UInt128? before = FindsFaults ? ComputeHash() : null;
        var outcome = new ProbeOutcome(_replica.Query(payload, inPages), ComputeHash());
        if (FindsFaults && outcome.StateHash != before)
            throw Fault(payload, "changes the state, but only one replica runs a query");
        return outcome;
    }

    private ProbeOutcome Apply(byte[] payload, in CommandStamp stamp)
    {
        RecordedReply reply;
        try
        {
            reply = _replica.Apply(payload, stamp);
        }
        catch (SimulationViolationException notDue) when (!FindsFaults)
        {
            // An earlier command has set or cancelled this timer differently, and the comparison names that command.
            reply = MachineReplica.OfException(notDue);
        }

        if (FindsFaults && reply.Status == ReplyStatus.Failed && ReplicaLocalFailure.Explains(_replica.LastException!, stamp.BehaviorLevel))
            throw Fault(payload, $"throws {reply.Code}, which halts a replica, because the others may not have thrown it");
        return new ProbeOutcome(reply, ComputeHash());
    }

    private NondeterminismException Fault(byte[] payload, string what) =>
        new(definition.Manifest.Name, [$"{CallText.OfCall(definition, payload)} {what}."], _replica.LastException);
}
