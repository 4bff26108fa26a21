using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using ReplicatedState.AspNetCore.Tests.Security;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Requests;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

public sealed class PeerServerLogTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_failure_of_a_gRPC_handler_is_logged_unless_its_connection_caused_it(bool isOwn)
    {
        var failing = new FailingNode(isOwn ? new InsufficientMemoryException() : new SocketException());
        await using SecureCluster cluster = await SecureCluster.StartAsync(
            1, static (_, _) => { }, site: new SiteSettings(services => services.AddSingleton<IRequestSink>(failing), static _ => { }));
        var options = new ReplicatedStateClientOptions { Endpoints = { cluster.PeerAddress(0) }, Resilience = { MaxRetries = 0 } };
        await using var client = new ReplicatedStateClient(options);

        await Assert.ThrowsAnyAsync<ConsensusException>(async () => await new LedgerClient(client.Machine("ledger")).CountAsync());

        Assert.Equal(isOwn, cluster.Warnings.Any(static line => line.Contains("Error when executing", StringComparison.Ordinal)));
    }

    private sealed class FailingNode(Exception failure) : IRequestSink
    {
        public void Submit(NodeRequest request) => throw failure;
    }
}
