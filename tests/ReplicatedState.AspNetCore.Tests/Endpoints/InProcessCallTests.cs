using ReplicatedState.AspNetCore.InProcess;
using ReplicatedState.Client;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Scheduling;

namespace ReplicatedState.AspNetCore.Tests.Endpoints;

public sealed class InProcessCallTests : IRequestSink
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private readonly SystemClock _clock = new();
    private readonly List<NodeRequest> _kept = [];

    [Fact]
    public async Task A_call_that_the_node_answers_at_once_changes_no_thread_and_allocates_nothing()
    {
        var query = new ClientRequest { Kind = ClientCallKind.Query, Payload = new byte[100] };
        long allocated = 0;
        for (int call = 0; call < 3; call++)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            ValueTask<EndpointReply> reply = InProcessCall.SendAsync(query, this, _clock, default);
            Assert.True(reply.IsCompletedSuccessfully);
            (await reply).Body.Dispose();
            allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        }

        Assert.Equal(0, allocated);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5000)]
    public async Task A_cancelled_call_keeps_its_payload_and_its_late_reply_reaches_no_other_caller(int size)
    {
        byte[] reused = new byte[size];
        var command = new ClientRequest { Kind = ClientCallKind.Command, Payload = reused };
        using var cancel = new CancellationTokenSource();
        Task<EndpointReply> first = InProcessCall.SendAsync(command, this, _clock, cancel.Token).AsTask();
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        reused[0] = 2;
        Task<EndpointReply> second = InProcessCall.SendAsync(command, this, _clock, default).AsTask();

        Assert.Equal([0, 2], _kept.Select(call => (int)call.Payload.Span[0]));
        Assert.Equal([true, false], _kept.Select(call => call.IsAbandoned));
        _kept.ForEach(Echo);
        Assert.Equal(reused, (await second).Body.Bytes.ToArray());
    }

    [Fact]
    public async Task A_call_that_is_cancelled_before_it_waits_ends_without_the_nodes_reply()
    {
        Task<EndpointReply> reply =
            InProcessCall.SendAsync(new ClientRequest { Kind = ClientCallKind.Command }, this, _clock, new(canceled: true)).AsTask();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reply.WaitAsync(Patience));
        Assert.True(Assert.Single(_kept).IsAbandoned);
    }

    [Fact]
    public async Task Each_call_ends_with_its_own_reply_or_its_cancellation_however_they_race()
    {
        var node = new PoolNode();
        await Task.WhenAll(Enumerable.Range(0, 8).Select(caller => Task.Run(async () =>
        {
            for (int call = 0; call < 5000; call++)
            {
                byte[] payload = [(byte)caller, (byte)call, (byte)(call >> 8)];
                var cancel = new CancellationTokenSource();
                if (call % 2 == 0)
                    ThreadPool.QueueUserWorkItem(_ => cancel.Cancel());
                try
                {
                    var command = new ClientRequest { Kind = ClientCallKind.Command, Payload = payload };
                    using ReplyBuffer body = (await InProcessCall.SendAsync(command, node, _clock, cancel.Token)).Body;
                    Assert.Equal(payload, body.Bytes.ToArray());
                }
                catch (OperationCanceledException cancelled)
                {
                    Assert.Equal(cancel.Token, cancelled.CancellationToken);
                }
            }
        }))).WaitAsync(Patience);
    }

    void IRequestSink.Submit(NodeRequest request)
    {
        if (request.Kind == RequestKind.Query)
            Echo(request);
        else
            _kept.Add(request);
    }

    private static void Echo(NodeRequest request) => request.Complete(new NodeReply { Body = request.Payload.Span });

    private sealed class PoolNode : IRequestSink
    {
        public void Submit(NodeRequest request) => ThreadPool.QueueUserWorkItem(Echo, request, preferLocal: false);
    }
}
