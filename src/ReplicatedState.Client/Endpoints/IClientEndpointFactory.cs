namespace ReplicatedState.Client;

/// <summary>Creates endpoints for the addresses that a client was configured with or learned.</summary>
/// <remarks>
/// If a factory wraps the endpoints of <see cref="Grpc.GrpcEndpointFactory"/>, the client learns no members from them, leaves a silent node
/// only after a timeout, and must be restarted after a restore or a forced recovery.
/// </remarks>
public interface IClientEndpointFactory
{
    /// <summary>Creates an endpoint that connects on first use.</summary>
    /// <param name="address">The node's address, <c>host:port</c>.</param>
    IClientEndpoint Create(string address);
}
