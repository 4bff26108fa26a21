using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>A node with a client that gets no further than the beginning of a large reply, and a healthy one.</summary>
internal sealed class StalledStream : IAsyncDisposable
{
    private readonly SilencingProxy _proxy;
    private readonly GrpcEndpoint _stalling;
    private readonly GrpcEndpoint _healthy;

    public StalledStream(NodeHost host, FakeTimeProvider time)
    {
        (Host, Time) = (host, time);
        var options = new ReplicatedStateClientOptions { ConnectTimeout = Wait.Limit, KeepAlive = false, MaxMessageSize = 32 << 20 };
        _proxy = new SilencingProxy(host.Port) { BytesBeforeStall = 100_000 };
        _stalling = new GrpcEndpoint(_proxy.Address, options, NullLogger<GrpcEndpoint>.Instance);
        _healthy = new GrpcEndpoint(host.Address, options, NullLogger<GrpcEndpoint>.Instance);
    }

    public NodeHost Host { get; }

    public FakeTimeProvider Time { get; }

    public bool HoldsRoom => !Host.Transport.Shared.Replies.HasRoomFor(1, bytesOfStream: 1);

    public void SendCommand() => _ = _stalling.SendAsync(new ClientRequest { Kind = ClientCallKind.Command }, default).AsTask();

    public async Task<ReplyStatus> CallOfAnotherAsync(ClientCallKind kind) =>
        (await _healthy.SendAsync(new ClientRequest { Kind = kind, Machine = "small" }, default)).Status;

    public async ValueTask DisposeAsync()
    {
        await _healthy.DisposeAsync();
        await _stalling.DisposeAsync();
        _proxy.Dispose();
        await Host.DisposeAsync();
    }
}
