using System.Net;
using System.Net.Sockets;
using ReplicatedState.Client.Connections;

namespace ReplicatedState.Client.Tests.Grpc;

/// <summary>How much can stand in a socket before a heartbeat or a call that is written next.</summary>
public sealed class UnsentBytesTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Little_waits_in_the_socket_of_http2_or_of_a_tcp_client_whose_link_is_full(bool isHttp2)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux limits the unsent bytes.");
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 8 * 1024 };
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var address = new DnsEndPoint("127.0.0.1", ((IPEndPoint)listener.LocalEndPoint!).Port);
        ConnectionSettings? settings = isHttp2 ? null : new ReplicatedStateClientOptions().Connections;
        await using var connection =
            (NetworkStream)await new NodeConnector(tls: null).ConnectAsync(address, settings, isHttp2, limit.Token);

        Assert.InRange(Fill(connection.Socket), 1, 256 * 1024);
    }

    /// <summary>Writes until the socket accepts no more, and returns the number of bytes.</summary>
    private static int Fill(Socket socket)
    {
        socket.Blocking = false;
        byte[] frame = new byte[16 * 1024];
        int accepted = 0;
        SocketError error;
        do
            accepted += socket.Send(frame, SocketFlags.None, out error);
        while (error == SocketError.Success);
        Assert.Equal(SocketError.WouldBlock, error);
        return accepted;
    }
}
