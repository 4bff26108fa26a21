using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Sessions;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>Calls that end before they leave the client. A token provider holds up the opening of the stream.</summary>
public sealed class UnsentCallTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private readonly ScriptedNode _node = new(static (node, request) => node.Kept.Enqueue(request));
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource<string> _token = new();

    [Theory]
    [InlineData(1)]
    [InlineData(30_000)]
    [InlineData(200_000)]
    public async Task Commands_that_end_while_the_stream_opens_never_reach_the_node(int bytes)
    {
        await using NodeHost host = await NodeHost.StartAsync(_node);
        await using GrpcEndpoint endpoint = EndpointOf(host);
        using var caller = new CancellationTokenSource();
        Task<EndpointReply>[] calls = [.. Enumerable.Range(1, 9).Select(SendAsync)];

        await caller.CancelAsync();
        _time.Advance(Second);
        _token.SetResult("token");

        await Wait.UntilAsync(() => _node.Kept.Any(call => call.Sequence == 9), "the last command arrived");
        Assert.Equal([(3, bytes), (6, bytes), (9, bytes)], _node.Kept.Select(call => ((int)call.Sequence, call.Payload.Length)));
        Assert.Equal(Delivery.NotSent, (await calls[0]).Delivery);
        Assert.Equal(PendingReply.CancelledUnsent, (await Assert.ThrowsAsync<OperationCanceledException>(() => calls[1])).Message);

        Task<EndpointReply> SendAsync(int number) => endpoint.SendAsync(
            Command(number) with { Payload = new byte[bytes], Timeout = number % 3 == 1 ? Second : default },
            number % 3 == 2 ? caller.Token : default).AsTask();
    }

    [Fact]
    public async Task A_command_that_times_out_after_it_was_sent_is_lost()
    {
        await using NodeHost host = await NodeHost.StartAsync(_node);
        await using GrpcEndpoint endpoint = EndpointOf(host);
        _token.SetResult("token");
        Task<EndpointReply> call = endpoint.SendAsync(Command(1) with { Timeout = Second }, default).AsTask();
        await Wait.UntilAsync(() => !_node.Kept.IsEmpty, "the command arrived");

        _time.Advance(Second);

        Assert.Equal(Delivery.Lost, (await call).Delivery);
    }

    [Fact]
    public async Task A_command_that_expires_while_the_stream_opens_is_known_not_to_be_executed()
    {
        await using NodeHost host = await NodeHost.StartAsync(_node);
        ReplicatedStateClientOptions options = OptionsFor(host);
        (options.CallTimeout, options.TimeProvider) = (Second, TimeProvider.System);
        await using var client = new ReplicatedStateClient(options);
        IStateMachineChannel channel = client.Machine().WithIdempotencyKey("key");

        await Assert.ThrowsAsync<ClusterUnreachableException>(() => channel.CommandAsync(channel.RentRequest(), default).AsTask());
    }

    [Fact]
    public async Task A_command_is_not_sent_in_a_session_of_a_cluster_that_the_client_has_left()
    {
        await using NodeHost host = await NodeHost.StartAsync(_node);
        await using GrpcEndpoint endpoint = EndpointOf(host);
        var session = new ClientSession(7) { IsAbandoned = true };

        ValueTask<EndpointReply> call = endpoint.SendAsync(Command(1) with { Owner = session }, default);

        Assert.True(call.IsCompleted);
        Assert.Equal(Delivery.NotSent, (await call).Delivery);
    }

    private static ClientRequest Command(int sequence) => new() { Kind = ClientCallKind.Command, Session = 7, Sequence = (ulong)sequence };

    private GrpcEndpoint EndpointOf(NodeHost host) => new(host.Address, OptionsFor(host), NullLogger<GrpcEndpoint>.Instance);

    private ReplicatedStateClientOptions OptionsFor(NodeHost host) => new()
    {
        Endpoints = { host.Address },
        TimeProvider = _time,
        KeepAlive = false,
        Security = { TokenProvider = async cancellation => await _token.Task.WaitAsync(cancellation) },
    };
}
