using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.AspNetCore.Tests.Security;

public sealed class TcpProbeTests
{
    [Fact]
    public async Task Connections_that_send_nothing_to_a_port_with_TLS_are_not_logged()
    {
        using var authority = new TestAuthority();
        string file = authority.Issue("n1.pem", ["n1"]);
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1, (_, node) => (node.Security.EnableTls, node.Security.CertFile) = (true, file));

        for (int i = 0; i < 20; i++)
        {
            using var probe = new Socket(SocketType.Stream, ProtocolType.Tcp) { LingerState = new LingerOption(i % 2 == 0, 0) };
            await probe.ConnectAsync(IPEndPoint.Parse(cluster.PeerAddress(0)));
        }

        await cluster.WriteAsync(0, client => client.CaFile = authority.CaFile);
        await cluster.StopAsync(0);
        Assert.DoesNotContain(cluster.Warnings, static warning => warning.Contains("Unhandled exception"));
    }
}
