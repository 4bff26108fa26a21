using ReplicatedState.Runtime.Memory;
using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Groups;

/// <summary>
/// Operators' requests to a group. Some wait until the machine is free: inspections, which hash the state, and trials of versions.
/// </summary>
/// <param name="machine">The machine.</param>
/// <param name="loans">Lends the machine.</param>
/// <param name="capture">Takes snapshots.</param>
/// <param name="comparison">Compares the replicas' states.</param>
/// <param name="succession">Transfers leadership.</param>
/// <param name="heap">Ends a trial before it fills the heap.</param>
/// <param name="publish">Publishes the group's status, with the hash of the state if there is one, and returns it.</param>
internal sealed class OperatorRequests(
    GroupMachineSlot machine,
    MachineLoans loans,
    SnapshotCapture capture,
    LeaderComparison comparison,
    Succession succession,
    HeapGuard? heap,
    Func<UInt128?, GroupStatus> publish)
{
    private readonly List<GroupOperation> _inspections = [];
    private readonly List<GroupOperation> _trials = [];

    /// <summary>Whether a trial waits or runs.</summary>
    public bool HasTrial => _trials.Count > 0;

    /// <summary>
    /// Carries out a request and completes it. An inspection completes when the state has been hashed, a trial when it has ended.
    /// </summary>
    public void Carry(GroupOperation operation)
    {
        if (operation.Kind == GroupOperationKind.Inspect)
        {
            _inspections.Add(operation);
            return;
        }

        if (operation.Kind == GroupOperationKind.TryVersion)
        {
            _trials.Add(operation);
            return;
        }

        bool isPassing = false;
        string? refusal = operation.Kind switch
        {
            GroupOperationKind.Snapshot =>
                capture.TryRequest(isOrdered: true) ? null : "There is nothing new to take a snapshot of, or one is being taken.",
            GroupOperationKind.CompareStates => comparison.OrderStateHash(),
            GroupOperationKind.TransferLeadership => succession.TransferTo(operation.Target, operation.NeedsReadySuccessor, out isPassing),
            _ => $"There is no operation {operation.Kind}.",
        };
        operation.IsRefusalPassing = isPassing;
        operation.Complete(publish(null), refusal);
    }

    /// <summary>
    /// Lends the machine for the next trial: the migrations to a version are tried before it is activated, because a migration that throws
    /// after that halts every replica. If there is no machine to try it on, the trial reports no failure.
    /// </summary>
    public bool TryBeginTrial()
    {
        if (!HasTrial)
            return false;
        if (machine.HaltReason is not null)
        {
            EndTrials(null);
            return false;
        }

        if (!machine.IsFilled)
            return false; // the trial waits for the snapshot that is being read
        loans.GiveWithMachine(new MigrationTrial(machine.Lend(), _trials[0].Version, heap));
        return true;
    }

    /// <summary>Lends the machine to hash its state, if an inspection waits for that.</summary>
    public bool TryBeginInspection()
    {
        if (_inspections.Count == 0)
            return false;
        if (!machine.IsFilled || machine.HaltReason is not null)
        {
            AnswerInspections(stateHash: null);
            return false;
        }

        loans.GiveWithMachine(new StateHashing(machine.Lend()));
        return true;
    }

    /// <summary>A trial has ended.</summary>
    public void OnTried(MigrationTrial trial)
    {
        GroupOperation asked = _trials[0];
        _trials.RemoveAt(0);
        asked.Complete(publish(null), trial.Failure);
    }

    /// <summary>Completes the inspections.</summary>
    public void AnswerInspections(UInt128? stateHash)
    {
        GroupStatus status = publish(stateHash);
        foreach (GroupOperation inspection in _inspections)
            inspection.Complete(status, null);
        _inspections.Clear();
    }

    /// <summary>Ends the requests that wait, because the node stops or the group was retired.</summary>
    public void Abandon(string why)
    {
        foreach (GroupOperation inspection in _inspections)
            inspection.Complete(null, why);
        _inspections.Clear();
        EndTrials(why);
    }

    private void EndTrials(string? why)
    {
        foreach (GroupOperation trial in _trials)
            trial.Complete(publish(null), why);
        _trials.Clear();
    }
}
