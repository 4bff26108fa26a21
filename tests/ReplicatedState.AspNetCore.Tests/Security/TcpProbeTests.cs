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

    /// <summary>A connection that times out is closed in order, so the reset shows that the node didn't wait for that.</summary>
    [Theory]
    [InlineData(new byte[0])]
    [InlineData(new byte[] { 0x16, 3 })]
    public async Task A_node_that_stops_aborts_connections_that_have_not_ended_their_handshake(byte[] sent)
    {
        using var authority = new TestAuthority();
        string file = authority.Issue("n1.pem", ["n1"]);
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1, (_, node) => (node.Security.EnableTls, node.Security.CertFile) = (true, file));
        using var probe = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await probe.ConnectAsync(IPEndPoint.Parse(cluster.PeerAddress(0)));
        await probe.SendAsync(sent);
        await cluster.WriteAsync(0, client => client.CaFile = authority.CaFile); // accepted after the probe

        await cluster.StopAsync(0);

        SocketException ended = await Assert.ThrowsAsync<SocketException>(() => probe.ReceiveAsync(new byte[1]));
        Assert.Equal(SocketError.ConnectionReset, ended.SocketErrorCode);
        Assert.DoesNotContain(cluster.Warnings, static warning => warning.Contains("Unhandled exception"));
    }
}
