using System.Diagnostics;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Tcp;

/// <summary>A client that has reached a node only over gRPC, although the node announces TCP.</summary>
public sealed class ClientFallbackTests : IAsyncLifetime
{
    /// <summary>The dialler tries TCP twice before it gives up.</summary>
    private const int DialsPerAttempt = 2;

    private readonly FakeTimeProvider _time = new();
    private readonly ScriptedNode _node = new(static (node, request) =>
    {
        if (request.Kind == RequestKind.Watch)
            node.Kept.Enqueue(request);
        else
            ScriptedNode.Answer(request);
    });

    private NodeHost _host = null!;
    private LoggerFactory _loggers = null!;
    private GrpcEndpoint _endpoint = null!;
    private volatile Tcp _tcp = Tcp.Closed;
    private int _blockedDials;
    private int _openConnections;

    private enum Tcp
    {
        Closed,
        Unanswered,
        Passed,
    }

    public async ValueTask InitializeAsync()
    {
        _host = await NodeHost.StartAsync(_node, isTcp: true, listen: FilterTcp);
        _loggers = new LoggerFactory([_host.Log]);
        var options = new ReplicatedStateClientOptions { TimeProvider = _time, ConnectTimeout = TimeSpan.FromDays(1), KeepAlive = false };
        _endpoint = new GrpcEndpoint(_host.Address, options, _loggers.CreateLogger<GrpcEndpoint>());
        await CallAsync();
        await _host.LoggedAsync("is open (gRPC)");
    }

    public async ValueTask DisposeAsync()
    {
        await _endpoint.DisposeAsync();
        _loggers.Dispose();
        await _host.DisposeAsync();
    }

    [Fact]
    public async Task It_keeps_its_stream_while_TCP_fails_and_moves_when_TCP_passes()
    {
        await AdvanceUntilAsync(() => Volatile.Read(ref _blockedDials) >= 3 * DialsPerAttempt, "the client has probed twice");
        Assert.Equal((1, 1), (Logged("is open"), Logged("is reached only over gRPC")));
        await _host.LoggedAsync("the probe of its announced transport failed");

        _tcp = Tcp.Passed;

        await AdvanceUntilAsync(() => Logged("is open (TCP)") == 1, "the client has moved");
        Assert.Equal(2, Logged("is open"));
    }

    [Fact]
    public async Task A_call_under_way_outlasts_the_move_and_then_the_former_connection_is_closed()
    {
        Task<EndpointReply> watch =
            _endpoint.SendAsync(new ClientRequest { Kind = ClientCallKind.Watch, Timeout = TimeSpan.FromDays(1) }, default).AsTask();
        await Wait.UntilAsync(() => !_node.Kept.IsEmpty, "the node has the call");
        _tcp = Tcp.Passed;
        await AdvanceUntilAsync(() => Logged("is open (TCP)") == 1, "the client has moved");

        ScriptedNode.Answer(_node.Kept.Single());

        Assert.Equal((Delivery.Answered, ReplyStatus.Ok), ((await watch).Delivery, (await watch).Status));
        await AdvanceUntilAsync(() => Volatile.Read(ref _openConnections) == 1, "only the TCP connection is left");
    }

    [Fact]
    public async Task Its_calls_do_not_wait_for_an_unanswered_probe_and_disposing_ends_that_probe()
    {
        _tcp = Tcp.Unanswered;
        await AdvanceUntilAsync(() => Volatile.Read(ref _blockedDials) > DialsPerAttempt, "the client probes");

        await CallAsync();
        await _endpoint.DisposeAsync();

        await Wait.UntilAsync(() => Volatile.Read(ref _openConnections) == 0, "the probe's connection is closed too");
    }

    private int Logged(string text) => _host.Log.Lines.Count(line => line.Text.Contains(text, StringComparison.Ordinal));

    private async Task CallAsync()
    {
        var query = new ClientRequest { Kind = ClientCallKind.Query, Payload = new byte[1] };
        Assert.Equal(ReplyStatus.Ok, (await _endpoint.SendAsync(query, default).AsTask().WaitAsync(Wait.Limit)).Status);
    }

    private async Task AdvanceUntilAsync(Func<bool> condition, string what)
    {
        for (var waited = Stopwatch.StartNew(); !condition();)
        {
            Assert.True(waited.Elapsed < Wait.Limit, $"It did not happen: {what}");
            _time.Advance(TimeSpan.FromSeconds(5));
            await CallAsync();
            await Task.Delay(5);
        }
    }

    private void FilterTcp(ListenOptions endpoint) => endpoint.Use(next => async connection =>
    {
        PipeReader input = connection.Transport.Input;
        ReadResult read = await input.ReadAsync();
        Tcp fate = read.Buffer.FirstSpan.StartsWith("PRI"u8) ? Tcp.Passed : _tcp;
        input.AdvanceTo(read.Buffer.Start);
        Interlocked.Increment(ref _openConnections);
        if (fate == Tcp.Passed)
            await next(connection);
        else
            Interlocked.Increment(ref _blockedDials);
        if (fate == Tcp.Unanswered)
            await input.CopyToAsync(Stream.Null).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Decrement(ref _openConnections);
    });
}
