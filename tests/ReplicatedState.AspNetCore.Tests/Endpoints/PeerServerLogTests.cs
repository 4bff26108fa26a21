using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ReplicatedState.AspNetCore.Endpoints;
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

    [Theory]
    [InlineData(SocketError.TimedOut, false, 0)]
    [InlineData(SocketError.TimedOut, true, 0)]
    [InlineData(SocketError.HostUnreachable, false, 0)]
    [InlineData(SocketError.NoBufferSpaceAvailable, false, 1)]
    public void Kestrels_report_of_a_socket_error_is_logged_unless_the_client_was_lost(SocketError error, bool isBelowTls, int lines)
    {
        using var log = new RecordedWarnings();
        using var loggers = new PeerServerLoggers(log);
        var cause = new SocketException((int)error);
        Exception reported = isBelowTls ? new IOException("The write operation failed.", cause) : cause;

        loggers.CreateLogger("Microsoft.AspNetCore.Server.Kestrel")
            .Log(LogLevel.Critical, default, "Unexpected exception.", reported, static (text, _) => text);

        Assert.Equal(lines, log.Messages.Count);
    }

    private sealed class FailingNode(Exception failure) : IRequestSink
    {
        public void Submit(NodeRequest request) => throw failure;
    }
}
