using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace ReplicatedState.Transport.Tests;

/// <summary>The port of a node that serves only gRPC.</summary>
public sealed class KestrelPortTests
{
    [Fact]
    public async Task A_connection_uses_the_memory_pool_of_Kestrel_and_sends_without_delay()
    {
        await using WebApplication server = WebApplication.CreateSlimBuilder().Build();
        var factory = new KestrelPort(
            server.Services.GetRequiredService<IOptions<SocketTransportOptions>>().Value, NullLoggerFactory.Instance);
        await using IConnectionListener port = await factory.BindAsync(new IPEndPoint(IPAddress.Loopback, 0));
        using var dialled = new TcpClient("127.0.0.1", ((IPEndPoint)port.EndPoint).Port);

        await using ConnectionContext accepted = (await port.AcceptAsync())!;

        Assert.NotSame(MemoryPool<byte>.Shared, accepted.Features.Get<IMemoryPoolFeature>()!.MemoryPool);
        Assert.True(accepted.Features.Get<IConnectionSocketFeature>()!.Socket.NoDelay);
    }
}
