using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Runtime.Transport;
using ReplicatedState.Transport.Grpc;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests;

public abstract class ThrowingLoggerTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : ThrowingLoggerTests(isTcp: false);

    public sealed class OverTcp() : ThrowingLoggerTests(isTcp: true);

    [Fact]
    public async Task A_client_whose_logger_throws_gets_its_replies()
    {
        await using NodeHost host = await StartAsync(ScriptedNode.Echo());
        await using var endpoint = new GrpcEndpoint(host.Address, new() { ConnectTimeout = Wait.Limit }, new FullLog<GrpcEndpoint>());

        EndpointReply reply = await endpoint.SendAsync(new ClientRequest { Kind = ClientCallKind.Query, Timeout = Wait.Limit }, default);

        Assert.Equal(Delivery.Answered, reply.Delivery);
    }

    [Fact]
    public async Task The_lanes_of_a_node_whose_logger_throws_carry_frames()
    {
        await using NodeHost peer = await StartAsync();
        var receiver = new RecordingReceiver();
        peer.Transport.Start(receiver);
        using var transport = new GrpcTransport(Options.Create(new GrpcTransportOptions()), new FullLog<GrpcTransport>());
        var dialler = new RecordingDialler();

        using IPeerLink link = transport.Connect(peer.Address, dialler);

        await Wait.UntilAsync(() => dialler.AllUp, "all lanes are up");
        Assert.True(link.TrySend(Lane.Control, Frame.Of("vote"u8)));
        await Wait.UntilAsync(() => receiver.Frames(Lane.Control).Any(), "the frame has arrived");
    }

    private sealed class FullLog<T> : ILogger<T>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            throw new IOException("The log's disk is full.");
    }
}
