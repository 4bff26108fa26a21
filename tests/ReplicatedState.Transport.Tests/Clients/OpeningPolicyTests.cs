using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Grpc;

namespace ReplicatedState.Transport.Tests.Clients;

public sealed class OpeningPolicyTests
{
    private static readonly TimeSpan Interval = OpeningPolicy.IntervalWhileRefused;

    [Fact]
    public void Only_many_refusals_in_quick_succession_delay_an_opening()
    {
        var time = new FakeTimeProvider();
        var policy = new OpeningPolicy(new ReplicatedStateClientOptions { TimeProvider = time });
        for (int refusals = 1; refusals < OpeningPolicy.RefusalsBeforePause; refusals++)
            Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: true));

        Assert.Equal(Interval, policy.NextPause(wasRefused: true));
        time.Advance(Interval * 1.5);
        Assert.Equal(Interval / 2, policy.NextPause(wasRefused: true));
        time.Advance(Interval * 2);
        Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: true));

        Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: false));
        Assert.Equal(TimeSpan.Zero, policy.NextPause(wasRefused: true));
    }

    [Fact]
    public void Openings_are_spaced_out_only_while_a_node_has_been_down_for_longer_than_a_failover()
    {
        var time = new FakeTimeProvider();
        var policy = new OpeningPolicy(new ReplicatedStateClientOptions { TimeProvider = time });
        for (TimeSpan down = TimeSpan.Zero; down < OpeningPolicy.OutageBeforePause; down += Interval / 2)
        {
            Assert.False(policy.RepeatsFailure);
            policy.OnFailed();
            time.Advance(Interval / 2);
        }

        Assert.True(policy.RepeatsFailure);
        time.Advance(Interval / 2);
        Assert.False(policy.RepeatsFailure);
        policy.OnFailed();
        policy.OnOpened();
        Assert.False(policy.RepeatsFailure);
    }

    [Fact]
    public void Two_failures_that_are_far_apart_are_no_outage()
    {
        var time = new FakeTimeProvider();
        var policy = new OpeningPolicy(new ReplicatedStateClientOptions { TimeProvider = time });
        policy.OnFailed();
        time.Advance(TimeSpan.FromHours(1));

        policy.OnFailed();

        Assert.False(policy.RepeatsFailure);
    }

    [Fact]
    public async Task A_command_for_a_node_that_is_long_down_ends_unsent_without_waiting_for_the_next_opening()
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var time = new FakeTimeProvider();
        await using var endpoint = new GrpcEndpoint(
            $"{closed.LocalEndPoint}", new ReplicatedStateClientOptions { TimeProvider = time }, NullLogger<GrpcEndpoint>.Instance);
        await SendAsync();
        time.Advance(OpeningPolicy.OutageBeforePause);
        EndpointReply failed = await SendAsync();

        Task<EndpointReply> next = SendAsync();

        Assert.True(next.IsCompleted);
        Assert.Equal((Delivery.NotSent, failed.Message), ((await next).Delivery, (await next).Message));

        Task<EndpointReply> SendAsync() =>
            endpoint.SendAsync(new ClientRequest { Kind = ClientCallKind.Command }, default).AsTask().WaitAsync(TimeSpan.FromSeconds(30));
    }
}
