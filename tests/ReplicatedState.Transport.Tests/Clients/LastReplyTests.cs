using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

public sealed class LastReplyTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replies_that_are_queued_when_the_node_stops_reach_their_client(bool isTcp)
    {
        // The writer may be quicker than the stop, so one round would often pass by chance.
        for (int round = 0; round < 10; round++)
        {
            var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
            await using NodeHost host = await NodeHost.StartAsync(node, isTcp: isTcp, time: new FakeTimeProvider());
            var options = new ReplicatedStateClientOptions { KeepAlive = false, ConnectTimeout = Wait.Limit };
            await using var endpoint = new GrpcEndpoint(host.Address, options, NullLogger<GrpcEndpoint>.Instance);
            Task<EndpointReply>[] calls =
                [.. Enumerable.Range(0, 20).Select(_ => endpoint.SendAsync(new() { Kind = ClientCallKind.Command }, default).AsTask())];
            await Wait.UntilAsync(() => node.Kept.Count == calls.Length, "the calls have arrived");

            foreach (NodeRequest call in node.Kept)
                ScriptedNode.Answer(call);
            host.Transport.Dispose();

            Assert.All(await Task.WhenAll(calls), static reply => Assert.Equal(Delivery.Answered, reply.Delivery));
        }
    }
}
