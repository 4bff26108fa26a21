using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Storage;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>An application wraps the endpoints, for example to measure their calls.</summary>
public sealed class WrappedEndpointTests
{
    [Fact]
    public async Task A_client_does_not_take_its_session_to_a_restored_cluster()
    {
        ScriptedNode restored = Node(epoch: 1);
        NodeHost first = await NodeHost.StartAsync(Node(epoch: 0));
        var options = new ReplicatedStateClientOptions
        {
            Endpoints = { first.Address },
            ConnectTimeout = Wait.Limit,
            Resilience = { MaxRetries = 4, RetryDelay = TimeSpan.FromMilliseconds(1), EnableCircuitBreaker = false },
        };
        await using var client = new ReplicatedStateClient(options, new Wrapping(new GrpcEndpointFactory(options)));
        await using (first)
            (await client.Machine().CommandAsync(Call.Of("x"), default)).Dispose();
        await using NodeHost second = await NodeHost.StartAsync(restored, port: first.Port);

        ConsensusException refusal =
            await Assert.ThrowsAnyAsync<ConsensusException>(async () => await client.Machine().CommandAsync(Call.Of("y"), default));

        Assert.Contains("restart this client", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(restored.Requests);
    }

    [Fact]
    public async Task An_endpoint_does_not_take_a_watch_to_a_restored_cluster()
    {
        ScriptedNode restored = Node(epoch: 1);
        NodeHost first = await NodeHost.StartAsync(Node(epoch: 0));
        await using IClientEndpoint endpoint = new Wrapping(new GrpcEndpointFactory(new())).Create(first.Address);
        var watch = new ClientRequest { Kind = ClientCallKind.Watch };
        await using (first)
            Assert.Equal(Delivery.Answered, (await endpoint.SendAsync(watch, default)).Delivery);
        await using NodeHost second = await NodeHost.StartAsync(restored, port: first.Port);

        EndpointReply reply;
        do
        {
            endpoint.Encourage();
            reply = await endpoint.SendAsync(watch, default);
        }
        while (reply.Delivery != Delivery.Answered && !reply.Message!.Contains("restart this client", StringComparison.Ordinal));

        Assert.Empty(restored.Requests);
    }

    private static ScriptedNode Node(uint epoch) => new(static (_, request) => ScriptedNode.Answer(request, index: 3))
    {
        Identity = new NodeIdentity(Guid.NewGuid(), epoch, new RaftId(1), "n1"),
    };

    private sealed class Wrapping(IClientEndpointFactory inner) : IClientEndpointFactory
    {
        public IClientEndpoint Create(string address) => new Wrapper(inner.Create(address));
    }

    private sealed class Wrapper(IClientEndpoint inner) : IClientEndpoint
    {
        public string Address => inner.Address;

        public ValueTask<EndpointReply> SendAsync(in ClientRequest request, CancellationToken cancellationToken) =>
            inner.SendAsync(request, cancellationToken);

        public void Encourage() => inner.Encourage();

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
