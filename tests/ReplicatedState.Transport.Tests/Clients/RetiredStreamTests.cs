using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Grpc;
using ReplicatedState.Client.Wire;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>A client has replaced a stream on which the node still owes a reply, as it does while a machine hangs.</summary>
public abstract class RetiredStreamTests(bool isTcp) : EveryTransport(isTcp)
{
    private readonly ScriptedNode _node = new(static (node, request) => node.Kept.Enqueue(request));
    private readonly FakeTimeProvider _time = new();

    public sealed class OverGrpc() : RetiredStreamTests(isTcp: false);

    public sealed class OverTcp() : RetiredStreamTests(isTcp: true);

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public async Task Both_ends_close_it_when_its_last_call_has_timed_out(bool timesOutFirst, bool inPages)
    {
        await using NodeHost host = await StartAsync(_node);
        using NodeDialler dialler = DiallerOf(host);
        using var stream = new CallStream(_time, resultSizeMax: 1024, onSilence: static _ => { });
        (Task serving, Task<EndpointReply> reply) = await SendAsync(stream, dialler, inPages);

        if (timesOutFirst)
            _time.Advance(TimeSpan.FromSeconds(6));
        stream.Retire();
        _time.Advance(TimeSpan.FromSeconds(6));

        Assert.Equal(Delivery.Lost, (await reply).Delivery);
        await serving.WaitAsync(Wait.Limit);
        await Wait.UntilAsync(() => _node.Kept.Single().IsAbandoned, "the node has ended the stream");
    }

    [Fact]
    public async Task It_stays_open_for_a_call_that_still_waits()
    {
        await using NodeHost host = await StartAsync(_node);
        using NodeDialler dialler = DiallerOf(host);
        using var stream = new CallStream(_time, resultSizeMax: 1024, onSilence: static _ => { });
        (_, Task<EndpointReply> reply) = await SendAsync(stream, dialler);

        stream.Retire();
        _time.Advance(TimeSpan.FromSeconds(4));
        ScriptedNode.Answer(_node.Kept.Single());

        Assert.Equal(Delivery.Answered, (await reply).Delivery);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public async Task It_stays_open_for_the_pages_of_a_query_that_still_waited_until_they_have_expired(ulong cursor)
    {
        await using NodeHost host = await StartAsync(_node);
        using NodeDialler dialler = DiallerOf(host);
        using var stream = new CallStream(_time, resultSizeMax: 1024, onSilence: static _ => { });
        (Task serving, Task<EndpointReply> reply) = await SendAsync(stream, dialler, inPages: true);

        stream.Retire();
        _node.Kept.Single().Complete(new NodeReply { Status = ReplyStatus.Ok, Index = 1, Cursor = cursor });
        await reply;

        Assert.Equal(cursor != 0, stream.Holds(cursor));
        if (cursor != 0)
            _time.Advance(TimeSpan.FromMinutes(2));
        await serving.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task It_ends_with_a_call_that_has_outlasted_its_paged_query()
    {
        await using NodeHost host = await StartAsync(_node);
        using NodeDialler dialler = DiallerOf(host);
        using var stream = new CallStream(_time, resultSizeMax: 1024, onSilence: static _ => { });
        (Task serving, Task<EndpointReply> paged) = await SendAsync(stream, dialler, inPages: true);
        var slow = new ClientRequest { Kind = ClientCallKind.Query, Timeout = TimeSpan.FromSeconds(30) };
        Task<EndpointReply> reply = stream.SendAsync(slow, default).AsTask();
        await Wait.UntilAsync(() => _node.Kept.Count == 2, "the node has both calls");
        stream.Retire();
        _time.Advance(TimeSpan.FromSeconds(6));
        Assert.Equal(Delivery.Lost, (await paged).Delivery);

        foreach (NodeRequest call in _node.Kept)
            ScriptedNode.Answer(call);

        Assert.Equal(Delivery.Answered, (await reply).Delivery);
        await serving.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task The_node_notices_a_client_that_leaves_after_its_last_call()
    {
        await using NodeHost host = await StartAsync(_node);
        using NodeDialler dialler = DiallerOf(host);
        using IDialledStream opened = await dialler.OpenAsync(ClientProtocol.Call, [], greeting: null, default);
        using var stream = new CallStream(_time, resultSizeMax: 1024, onSilence: static _ => { });
        stream.Attach(opened);
        Task<EndpointReply> reply = stream.SendAsync(new ClientRequest { Kind = ClientCallKind.Query }, default).AsTask();
        stream.Retire();
        _ = stream.ServeAsync(); // sends the call and the end together
        await Wait.UntilAsync(() => !_node.Kept.IsEmpty, "the node has the call");

        opened.Dispose();

        Assert.Equal(Delivery.Lost, (await reply).Delivery);
        await Wait.UntilAsync(() => _node.Kept.Single().IsAbandoned, "the node has ended the stream");
    }

    [Fact]
    public async Task A_call_whose_stream_another_caller_has_just_replaced_takes_the_new_one()
    {
        await using NodeHost host = await StartAsync(new ScriptedNode(static (_, request) => ScriptedNode.Answer(request)));
        var options = new ReplicatedStateClientOptions
        {
            KeepAlive = false,
            ConnectTimeout = Wait.Limit,
            ConnectsByTls = true,
            Security = { ConnectionMaxAge = TimeSpan.FromMilliseconds(10) },
        };
        await using var endpoint = new GrpcEndpoint(host.Address, options, NullLogger<GrpcEndpoint>.Instance);
        // Callers wait for each other's copies, between choosing a stream and using it.
        var query = new ClientRequest { Kind = ClientCallKind.Query, Payload = new byte[100_000] };

        await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => Task.Run(async () =>
        {
            for (int call = 0; call < 200; call++)
            {
                EndpointReply reply = await endpoint.SendAsync(query, default);
                Assert.True(reply.Delivery == Delivery.Answered, reply.Message);
            }
        })));
    }

    private static NodeDialler DiallerOf(NodeHost host) => new(
        host.Address, new ReplicatedStateClientOptions { ConnectTimeout = Wait.Limit, KeepAlive = false }.Connections, NullLogger.Instance);

    private async Task<(Task Serving, Task<EndpointReply> Reply)> SendAsync(CallStream stream, NodeDialler dialler, bool inPages = false)
    {
        await stream.OpenAsync(dialler, new ClientSecurityOptions(), default);
        Task serving = stream.ServeAsync();
        var query = new ClientRequest { Kind = ClientCallKind.Query, Timeout = TimeSpan.FromSeconds(5), InPages = inPages };
        Task<EndpointReply> reply = stream.SendAsync(query, default).AsTask();
        await Wait.UntilAsync(() => !_node.Kept.IsEmpty, "the node has the call");
        return (serving, reply);
    }
}
