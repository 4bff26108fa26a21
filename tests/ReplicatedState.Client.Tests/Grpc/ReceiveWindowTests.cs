using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace ReplicatedState.Client.Tests.Grpc;

public sealed class ReceiveWindowTests
{
    // RFC 9113, 3.4 and 6.5: the preface is followed by a frame of settings.
    private const int PrefaceBytes = 24, FrameHeaderBytes = 9, SettingBytes = 6, InitialWindowSize = 4;

    [Fact]
    public async Task A_new_grpc_client_takes_a_mebibyte_of_results_in_one_round_trip()
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var node = new TcpListener(IPAddress.Loopback, 0);
        node.Start();
        await using var client = new ReplicatedStateClient(new ReplicatedStateClientOptions { Endpoints = { $"{node.LocalEndpoint}" } });
        Task query = client.Machine().QueryAsync(Scripted.TestClient.Request("q"), default, limit.Token).AsTask();

        using TcpClient connection = await node.AcceptTcpClientAsync(limit.Token);
        byte[] start = new byte[PrefaceBytes + FrameHeaderBytes];
        await connection.GetStream().ReadExactlyAsync(start, limit.Token);
        byte[] settings = new byte[start[PrefaceBytes + 2]];
        await connection.GetStream().ReadExactlyAsync(settings, limit.Token);

        byte[] window = settings.Chunk(SettingBytes).Single(static setting => setting is [0, InitialWindowSize, ..]);
        Assert.Equal(1024 * 1024, BinaryPrimitives.ReadInt32BigEndian(window.AsSpan(2)));
        await limit.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => query);
    }
}
