using ReplicatedState.Client;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.InProcess;

/// <summary>The node of this process as a client endpoint, without a network or a second encoding in between.</summary>
internal sealed class InProcessEndpoint(string address, IRequestSink node, IClock clock) : IClientEndpoint
{
    /// <inheritdoc/>
    public string Address => address;

    /// <inheritdoc/>
    public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return InProcessCall.SendAsync(request, node, clock, cancellationToken);
    }

    /// <inheritdoc/>
    public void Encourage()
    {
        // There is no connection that could fail, and so no backoff to end.
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
