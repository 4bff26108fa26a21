using ReplicatedState.Runtime.Node;

namespace ReplicatedState.Runtime.Administration;

/// <summary>An operation that an order needs. Its success shows in the group's status; a refusal ends the order.</summary>
/// <param name="supervisor">Owns the order.</param>
/// <param name="open">The order.</param>
/// <param name="refused">What a refusal means.</param>
internal sealed class OrderedOperation(SupervisorQueue supervisor, OpenOrder open, AdministrationRefusal refused) : GroupOperation
{
    /// <inheritdoc/>
    public override void Complete(GroupStatus? status, string? refusal)
    {
        if (refusal is not null)
            supervisor.Post(() => (open.Obstacle, open.IsObstaclePassing) =
                (AdministrationOutcome.Refuse(refused, refusal), IsRefusalPassing));
    }
}
