using ReplicatedState.Client;
using ReplicatedState.Runtime.Node;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>
/// Sends calls of this process to a node. If this binary encodes the machine differently from the cluster, calls would be executed with
/// wrong values, so they are refused here.
/// </summary>
internal sealed class MatchingEndpoint(IClientEndpoint endpoint, ReplicatedNode self) : IRemoteEndpoint
{
    private readonly IRemoteEndpoint? _remote = endpoint as IRemoteEndpoint;

    /// <inheritdoc/>
    public Action<Silence>? OnSilence
    {
        set => _remote?.OnSilence = value;
    }

    /// <inheritdoc/>
    public Action<NamedMembers>? OnMembers
    {
        set => _remote?.OnMembers = value;
    }

    /// <inheritdoc/>
    public Action? OnMove
    {
        set => _remote?.OnMove = value;
    }

    /// <inheritdoc/>
    public bool IsDirect => _remote is { IsDirect: true };

    /// <inheritdoc/>
    public string Address => endpoint.Address;

    /// <inheritdoc/>
    public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken) =>
        self.WhyMisunderstood(request.Machine) is { } why
            ? ValueTask.FromResult(new EndpointReply { Delivery = Delivery.Answered, Status = ReplyStatus.MachineHalted, Message = why })
            : endpoint.SendAsync(request, cancellationToken);

    /// <inheritdoc/>
    public void EndCalls(string reason) => _remote?.EndCalls(reason);

    /// <inheritdoc/>
    public void AvoidNode() => _remote?.AvoidNode();

    /// <inheritdoc/>
    public void Encourage() => endpoint.Encourage();

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => endpoint.DisposeAsync();
}
