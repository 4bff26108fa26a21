using Microsoft.AspNetCore.Server.Kestrel.Core;
using ReplicatedState.Transport.Peers;

namespace ReplicatedState.Transport.Tests.Hosts;

/// <summary>Tells each connection that the port has more of them than clients may have.</summary>
internal sealed class CrowdedPort(bool admitsClients) : IPeerPortConnection
{
    public bool IsCrowded => true;

    public static Action<ListenOptions> Of(bool admitsClients) => endpoint => endpoint.Use(next => connection =>
    {
        connection.Features.Set<IPeerPortConnection>(new CrowdedPort(admitsClients));
        return next(connection);
    });

    public bool TryServeClient(bool claimsMember) => admitsClients;

    public void ServeMember()
    {
    }
}
