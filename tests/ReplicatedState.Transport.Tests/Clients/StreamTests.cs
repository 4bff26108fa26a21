using System.Text;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

/// <summary>The pipelined stream, from the client through a real server to the node and back.</summary>
public abstract class StreamTests(bool isTcp) : EveryTransport(isTcp)
{
    public sealed class OverGrpc() : StreamTests(isTcp: false);

    public sealed class OverTcp() : StreamTests(isTcp: true);

    [Fact]
    public async Task Commands_and_queries_get_their_replies()
    {
        ScriptedNode node = ScriptedNode.Echo();
        await using NodeHost host = await StartAsync(node);
        await using ReplicatedStateClient client = ClientOf(host);
        IStateMachineChannel bank = client.Machine();

        using ReplyBuffer first = await bank.CommandAsync(Call.Of("transfer"), default);
        using ReplyBuffer second = await bank.QueryAsync(Call.Of("balance"), ReadConsistency.Local, default);

        Assert.Equal("transfer", Encoding.UTF8.GetString(first.Bytes.Span));
        Assert.Equal("balance", Encoding.UTF8.GetString(second.Bytes.Span));
        Assert.Equal([RequestKind.OpenSession, RequestKind.Command, RequestKind.Query], node.Requests.Select(asked => asked.Kind));
        Assert.All(node.Requests, asked => Assert.Equal("bank", asked.Machine));
        ScriptedNode.Asked command = node.Requests.ElementAt(1);
        Assert.Equal((7UL, 1UL, 0UL), (command.Session, command.Sequence, command.AcknowledgedUpTo));
        Assert.Equal(ReadConsistency.Local, node.Requests.ElementAt(2).Consistency);
    }

    [Fact]
    public async Task A_cancelled_paged_query_is_withdrawn_and_a_result_that_was_under_way_is_released()
    {
        var node = new ScriptedNode(static (node, request) => node.Kept.Enqueue(request));
        await using NodeHost host = await StartAsync(node);
        await using ReplicatedStateClient client = ClientOf(host);
        using var cancellation = new CancellationTokenSource();
        await using IAsyncEnumerator<ReplyBuffer> pages =
            client.Machine().QueryPagesAsync(Call.Of("all"), default, cancellation.Token).GetAsyncEnumerator();
        Task<bool> first = pages.MoveNextAsync().AsTask();
        await Wait.UntilAsync(() => !node.Kept.IsEmpty, "the query has arrived");
        NodeRequest query = node.Kept.Single();

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        await Wait.UntilAsync(() => query.IsAbandoned, "the query is withdrawn");
        query.Payload.Release();
        query.Complete(new NodeReply { Status = ReplyStatus.Ok, Cursor = 9 });
        await Wait.UntilAsync(() => node.Requests.Any(asked => asked is { Kind: RequestKind.Page, Cursor: 9, Page: 0 }), "it is released");
    }

    [Fact]
    public async Task A_rejection_whose_text_exceeds_the_message_size_arrives_shortened()
    {
        string text = new('€', 2_000_000);
        await using NodeHost host = await StartAsync(new ScriptedNode((_, request) =>
        {
            request.Payload.Release();
            request.Complete(new NodeReply { Status = ReplyStatus.Rejected, Code = "too_poor", Message = text });
        }));
        await using var client =
            new ReplicatedStateClient(new() { Endpoints = { host.Address }, ConnectTimeout = Wait.Limit, Resilience = { MaxRetries = 0 } });

        CommandRejectedException rejection = await Assert.ThrowsAsync<CommandRejectedException>(
            async () => await client.Machine().QueryAsync(Call.Of("q"), default, default));

        Assert.Equal(text[..8000] + "…", rejection.Message);
    }

    [Fact]
    public async Task Every_consistency_reaches_the_node_unchanged()
    {
        ReadConsistency[] asked =
        [
            ReadConsistency.Linearizable, ReadConsistency.Lease, ReadConsistency.BoundedStaleness(TimeSpan.FromSeconds(5)),
            ReadConsistency.Session, ReadConsistency.AtLeast(new SessionToken(2, 1, ulong.MaxValue)), ReadConsistency.Local,
        ];
        ScriptedNode node = ScriptedNode.Echo();
        await using NodeHost host = await StartAsync(node);
        await using ReplicatedStateClient client = ClientOf(host);

        foreach (ReadConsistency consistency in asked)
            (await client.Machine().WithSession().QueryAsync(Call.Of("q"), consistency, default)).Dispose();

        Assert.Equal(asked, node.Requests.Select(query => query.Consistency));
    }

    [Fact]
    public async Task A_reply_contains_the_index_for_the_session_token()
    {
        await using NodeHost host = await StartAsync(new ScriptedNode((_, request) =>
        {
            request.Payload.Release();
            request.Complete(new NodeReply { Index = 70_000, Group = 3, Epoch = 2 });
        }));
        await using ReplicatedStateClient client = ClientOf(host);

        (await client.Machine().QueryAsync(Call.Of("q"), default, default)).Dispose();

        Assert.Equal("3.2.70000", client.Machine().SessionToken.ToString());
    }

    [Fact]
    public async Task Thousands_of_calls_of_all_sizes_share_one_stream_and_each_gets_its_own_reply()
    {
        await using NodeHost host = await StartAsync(ScriptedNode.Echo());
        await using ReplicatedStateClient client = ClientOf(host);
        IStateMachineChannel bank = client.Machine();
        int[] sizes = [0, 10, 300, 5000, 70_000];

        await Task.WhenAll(Enumerable.Range(0, 3000).Select(async i =>
        {
            byte[] content = Frame.Content(i, sizes[i % sizes.Length]);
            using ReplyBuffer reply = i % 3 == 0
                ? await bank.QueryAsync(Call.Of(content), ReadConsistency.Linearizable, default)
                : await bank.CommandAsync(Call.Of(content), default);
            Assert.Equal(content, reply.Bytes.ToArray());
        }));
    }

    [Fact]
    public async Task Replies_can_arrive_in_any_order()
    {
        var node = new ScriptedNode((node, request) =>
        {
            if (request.Kind == RequestKind.Command)
                node.Kept.Enqueue(request);
            else
                ScriptedNode.Answer(request, index: 1);
        });
        await using NodeHost host = await StartAsync(node);
        await using ReplicatedStateClient client = ClientOf(host);
        IStateMachineChannel bank = client.Machine();

        Task<ReplyBuffer>[] calls = [.. Enumerable.Range(0, 100).Select(i => bank.CommandAsync(Call.Of($"{i}"), default).AsTask())];
        await Wait.UntilAsync(() => node.Kept.Count == calls.Length, "all calls arrived");
        foreach (NodeRequest request in node.Kept.Reverse())
            ScriptedNode.Answer(request, body: request.Payload.Span.ToArray());

        for (int i = 0; i < calls.Length; i++)
        {
            using ReplyBuffer reply = await calls[i];
            Assert.Equal($"{i}", Encoding.UTF8.GetString(reply.Bytes.Span));
        }
    }

    [Fact]
    public async Task A_command_whose_connection_broke_is_sent_again_under_the_same_sequence_to_the_restarted_node()
    {
        var silent = new ScriptedNode((node, request) =>
        {
            if (request.Kind == RequestKind.OpenSession)
                ScriptedNode.Answer(request, index: 42);
            else
                node.Kept.Enqueue(request);
        });
        NodeHost host = await StartAsync(silent);
        int port = host.Port;
        await using ReplicatedStateClient client = ClientOf(host);
        Task<ReplyBuffer> call = client.Machine().CommandAsync(Call.Of("x"), default).AsTask();
        await Wait.UntilAsync(() => silent.Kept.Count == 1, "the command arrived");

        await host.DisposeAsync();
        ScriptedNode answering = ScriptedNode.Echo();
        await using NodeHost again = await StartAsync(answering, port: port);

        using ReplyBuffer reply = await call;
        Assert.Equal("x", Encoding.UTF8.GetString(reply.Bytes.Span));
        ScriptedNode.Asked retried = Assert.Single(answering.Requests);
        Assert.Equal((42UL, 1UL), (retried.Session, retried.Sequence));

        // The stopped node replies late, which must do no harm.
        ScriptedNode.Answer(silent.Kept.Single());
    }

    [Fact]
    public async Task A_leader_hint_leads_to_another_node()
    {
        await using NodeHost leader = await StartAsync(ScriptedNode.Echo());
        await using NodeHost follower = await StartAsync(new ScriptedNode((_, request) =>
        {
            request.Payload.Release();
            request.Complete(new NodeReply { Status = ReplyStatus.NotLeader, LeaderName = "n1", LeaderAddress = leader.Address });
        }));
        await using ReplicatedStateClient client = ClientOf(follower);

        using ReplyBuffer reply = await client.Machine().CommandAsync(Call.Of("x"), default);
        Assert.Equal("x", Encoding.UTF8.GetString(reply.Bytes.Span));
    }

    [Fact]
    public async Task A_rejection_comes_back_typed_with_its_code_and_message()
    {
        await using NodeHost host = await StartAsync(new ScriptedNode((_, request) =>
        {
            request.Payload.Release();
            request.Complete(request.Kind == RequestKind.OpenSession
                ? new NodeReply { Index = 1 }
                : new NodeReply { Status = ReplyStatus.Rejected, Code = "insufficient_funds", Message = "Nur 3 € übrig." });
        }));
        await using ReplicatedStateClient client = ClientOf(host);

        var error =
            await Assert.ThrowsAsync<CommandRejectedException>(async () => await client.Machine().CommandAsync(Call.Of("x"), default));
        Assert.Equal(("insufficient_funds", "Nur 3 € übrig."), (error.RejectionCode, error.Message));
    }

    [Fact]
    public async Task A_cancelled_call_ends_at_once_and_its_late_reply_is_ignored()
    {
        var node = new ScriptedNode((node, request) =>
        {
            if (request.Kind == RequestKind.Query && request.Payload.Length == 4)
                node.Kept.Enqueue(request);
            else
                ScriptedNode.Answer(request, body: request.Payload.Span.ToArray());
        });
        await using NodeHost host = await StartAsync(node);
        await using ReplicatedStateClient client = ClientOf(host);
        using var cancel = new CancellationTokenSource();

        Task<ReplyBuffer> call = client.Machine().QueryAsync(Call.Of("held"), ReadConsistency.Local, cancel.Token).AsTask();
        await Wait.UntilAsync(() => node.Kept.Count == 1, "the call arrived");
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);

        ScriptedNode.Answer(node.Kept.Single(), body: "late"u8.ToArray());
        for (int i = 0; i < 100; i++)
        {
            using ReplyBuffer reply = await client.Machine().QueryAsync(Call.Of($"fresh {i}"), ReadConsistency.Local, default);
            Assert.Equal($"fresh {i}", Encoding.UTF8.GetString(reply.Bytes.Span));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_node_learns_which_call_was_cancelled_and_when_the_client_has_left(bool isCommand)
    {
        var node = new ScriptedNode(static (node, request) =>
        {
            if (request.Kind is RequestKind.OpenSession or RequestKind.CloseSession)
                ScriptedNode.Answer(request, body: [], index: 1);
            else
                node.Kept.Enqueue(request);
        });
        await using NodeHost host = await StartAsync(node);
        await using ReplicatedStateClient client = ClientOf(host);
        using var cancel = new CancellationTokenSource();
        Task wanted = client.Machine().QueryAsync(Call.Of("wanted"), ReadConsistency.Local, default).AsTask();
        await Wait.UntilAsync(() => node.Kept.Count == 1, "the first call arrived");
        Task cancelled = isCommand
            ? client.Machine().CommandAsync(Call.Of("cancelled"), cancel.Token).AsTask()
            : client.Machine().QueryAsync(Call.Of("cancelled"), ReadConsistency.Local, cancel.Token).AsTask();
        await Wait.UntilAsync(() => node.Kept.Count == 2, "the second call arrived");

        await cancel.CancelAsync();
        await Wait.UntilAsync(() => node.Kept.Last().IsAbandoned, "the cancellation arrived");
        Assert.Equal([false, true], node.Kept.Select(static call => call.IsAbandoned));

        await client.DisposeAsync();
        await Wait.UntilAsync(() => node.Kept.First().IsAbandoned, "the stream has ended");
        await Assert.ThrowsAnyAsync<Exception>(() => Task.WhenAll(wanted, cancelled));
    }

    private static ReplicatedStateClient ClientOf(NodeHost host) =>
        new(new ReplicatedStateClientOptions { Endpoints = { host.Address }, Machine = "bank", KeepAliveTimeout = Wait.Limit });
}
