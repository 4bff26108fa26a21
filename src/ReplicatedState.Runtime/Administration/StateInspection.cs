using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Administration;

/// <summary>Asks a group for its status with the hash of its state.</summary>
internal sealed class StateInspection : GroupOperation
{
    private readonly TaskCompletionSource<GroupStatus> _status = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static Task<GroupStatus> RunAsync(Action<GroupOperation> carry, string group)
    {
        var inspection = new StateInspection { Kind = GroupOperationKind.Inspect, Machine = group };
        carry(inspection);
        return inspection._status.Task;
    }

    public override void Complete(GroupStatus? status, string? refusal)
    {
        if (status is null)
            _status.SetException(new AdministrationRefusedException(AdministrationRefusal.Rejected, refusal!));
        else
            _status.SetResult(status);
    }
}
