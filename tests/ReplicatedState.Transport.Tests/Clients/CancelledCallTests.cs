using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>Callers that give up on a node that answers nothing.</summary>
public sealed class CancelledCallTests
{
    private readonly ScriptedNode _node = new(static (node, request) => node.Kept.Enqueue(request));
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task The_node_learns_that_a_watch_was_cancelled()
    {
        await using NodeHost host = await NodeHost.StartAsync(_node);
        await using GrpcEndpoint endpoint = EndpointOf(host);

        await CancelAfterAsync(endpoint, ClientCallKind.Watch, TimeSpan.Zero);

        await Wait.UntilAsync(() => _node.Kept.Single().IsAbandoned, "the cancellation arrived");
    }

    [Theory]
    [InlineData(ClientCallKind.Command)]
    [InlineData(ClientCallKind.Query)]
    public async Task Calls_with_short_deadlines_add_up_to_a_silence(ClientCallKind kind)
    {
        await using NodeHost host = await NodeHost.StartAsync(_node);
        await using GrpcEndpoint endpoint = EndpointOf(host);
        int silences = 0;
        ((IRemoteEndpoint)endpoint).OnSilence = _ => silences++;

        foreach (int expected in new[] { 0, 0, 1 })
        {
            await CancelAfterAsync(endpoint, kind, TimeSpan.FromMilliseconds(400));
            Assert.Equal(expected, silences);
        }
    }

    private GrpcEndpoint EndpointOf(NodeHost host) =>
        new(host.Address, new() { TimeProvider = _time, KeepAlive = false }, NullLogger<GrpcEndpoint>.Instance);

    private async Task CancelAfterAsync(GrpcEndpoint endpoint, ClientCallKind kind, TimeSpan wait)
    {
        using var caller = new CancellationTokenSource();
        int before = _node.Kept.Count;
        Task call = endpoint.SendAsync(new ClientRequest { Kind = kind }, caller.Token).AsTask();
        await Wait.UntilAsync(() => _node.Kept.Count > before, "the call arrived");
        _time.Advance(wait);
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }
}
