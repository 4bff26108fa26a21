using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Wire;
using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Transport.Clients;
using ReplicatedState.Transport.Tests.Hosts;

namespace ReplicatedState.Transport.Tests.Clients;

public sealed class ReplyStreamTests
{
    [Fact]
    public async Task A_client_that_does_not_read_its_replies_is_refused_and_then_disconnected()
    {
        var replies = new ReplyStream(unansweredMax: 10);
        var network = new StuckWriter();
        Task writing = replies.RunAsync(network, CancellationToken.None);

        for (ulong id = 0; id < 10; id++)
            Assert.Equal(Admission.Submit, replies.Admit());
        replies.Write(0, default);
        await Wait.UntilAsync(() => network.Writes == 1, "a write has begun");
        var refusal = new NodeReply { Status = ReplyStatus.Overloaded, Message = new string('x', 1024) };
        ulong refused = 0;
        while (refused < 100_000 && replies.Admit() == Admission.Refuse)
            replies.Write(++refused, refusal);

        // A burst of calls is only refused: the stream ends when 32 MiB of replies wait.
        Assert.InRange(refused, 31_000UL, 33_000UL);
        Assert.Equal(Admission.CloseStream, replies.Admit());

        replies.End();
        network.Release();
        await writing.WaitAsync(TimeSpan.FromSeconds(30));
        Assert.Equal(1, network.Writes);
    }

    [Theory]
    [InlineData(RequestKind.Query, 32)]
    [InlineData(RequestKind.Query, 3)]
    [InlineData(RequestKind.Watch, 32)]
    public void Large_results_for_a_slow_client_are_refused_beyond_the_limit_but_never_those_of_commands(RequestKind read, int limitMiB)
    {
        var replies = new ReplyStream(unansweredMax: 1000, queuedBytesMax: limitMiB << 20);
        byte[] result = new byte[1024 * 1024];
        foreach (RequestKind kind in Enumerable.Repeat(read, 100).Append(RequestKind.Command))
        {
            StreamCall call = StreamCall.Read(default, new PayloadSlab([]), 0);
            (call.Kind, call.Replies, call.ReplySizeMax) = (kind, replies, int.MaxValue);
            call.Complete(new NodeReply { Body = result });
        }

        (int large, int all) = (0, 0);
        while (replies.Take() is { } message)
        {
            using (message)
                (large, all) = (large + (message.Length / result.Length), all + message.Items);
        }

        Assert.Equal((limitMiB + 1, 101), (large, all));
    }

    [Fact]
    public void Slow_clients_share_half_of_the_budget_and_the_rest_serves_one_result_for_each_further_client()
    {
        var budget = new ReplyBudget(16 << 20, TimeProvider.System, NullLogger.Instance);
        ReplyStream[] streams = [.. Enumerable.Range(0, 11).Select(_ => new ReplyStream(unansweredMax: 1000, budget: budget))];
        foreach (ReplyStream stream in streams)
            WriteResults(stream, 20);

        Assert.True(streams[1].LacksRoomFor(new TestRequest { Kind = RequestKind.Query, InPages = true }));
        Assert.False(streams[1].LacksRoomFor(new TestRequest { Kind = RequestKind.Command }));
        Assert.False(streams[^1].LacksRoomFor(new TestRequest { Kind = RequestKind.Query, InPages = true }));
        Assert.Equal([8, 1, 1, 1, 1, 1, 1, 1, 1, 0, 0], streams.Select(TakeResults));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_result_takes_room_in_the_budget_until_it_is_written_or_its_stream_ends(bool isWritten)
    {
        var budget = new ReplyBudget(1 << 20, TimeProvider.System, NullLogger.Instance);
        var replies = new ReplyStream(unansweredMax: 10, budget: budget);
        var network = new StuckWriter();
        Task writing = replies.RunAsync(network, CancellationToken.None);
        WriteResults(replies, 1);
        await Wait.UntilAsync(() => network.Writes == 1, "the write has begun");
        replies.Admit();
        replies.Write(2, default);
        Assert.False(budget.HasRoomFor(1 << 20, bytesOfStream: 0));

        if (isWritten)
            replies.EndWhenAnswered();
        else
            replies.End();
        network.Release();
        await writing.WaitAsync(Wait.Limit);

        budget.Add((1 << 20) - 1);
        Assert.True(budget.HasRoomFor(1 << 20, bytesOfStream: 0));
        budget.Add(1);
        Assert.False(budget.HasRoomFor(1 << 20, bytesOfStream: 0));
    }

    [Fact]
    public async Task A_stream_counts_as_stalled_only_while_it_holds_large_replies_and_writes_none()
    {
        var time = new FakeTimeProvider();
        var replies = new ReplyStream(unansweredMax: 10, budget: new ReplyBudget(1 << 20, time, NullLogger.Instance));
        var network = new StuckWriter();
        Task writing = replies.RunAsync(network, CancellationToken.None);
        time.Advance(StallEviction.StallTimeout);
        for (ulong id = 1; id <= 2; id++)
        {
            Assert.Equal(TimeSpan.Zero, replies.StalledFor);
            replies.Admit();
            replies.Write(id, new NodeReply { Body = new byte[100_000] });
        }

        time.Advance(StallEviction.StallTimeout);
        Assert.Equal(StallEviction.StallTimeout, replies.StalledFor);

        await Wait.UntilAsync(() => network.Writes == 1, "the first write has begun");
        network.ReleaseOne();
        await Wait.UntilAsync(() => network.Writes == 2, "the second write has begun");
        Assert.Equal(TimeSpan.Zero, replies.StalledFor);

        replies.EndWhenAnswered();
        network.Release();
        await writing.WaitAsync(Wait.Limit);
        time.Advance(StallEviction.StallTimeout);
        Assert.Equal(TimeSpan.Zero, replies.StalledFor);
    }

    [Fact]
    public async Task A_stream_ends_although_one_of_its_replies_could_not_be_queued()
    {
        var replies = new ReplyStream(unansweredMax: 10, members: static () => throw new InsufficientMemoryException());
        Task writing = replies.RunAsync(new StuckWriter(), CancellationToken.None);
        replies.Admit();
        replies.EndWhenAnswered();

        Assert.Throws<InsufficientMemoryException>(() => replies.Write(1, default));

        await writing.WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task Replies_that_arrive_during_a_write_are_sent_together()
    {
        var replies = new ReplyStream(unansweredMax: 1000);
        var network = new StuckWriter();
        Task writing = replies.RunAsync(network, CancellationToken.None);
        for (ulong id = 1; id <= 100; id++)
        {
            replies.Admit();
            replies.Write(id, new NodeReply());
            await Wait.UntilAsync(() => network.Writes == 1, "the first write has begun");
        }

        replies.EndWhenAnswered();
        network.Release();
        await writing.WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal([1, 99], network.Items);
    }

    [Fact]
    public void The_first_reply_contains_the_members_addresses_and_so_does_the_next_one_after_a_change()
    {
        string members = "a:1,b:1";
        var replies = new ReplyStream(unansweredMax: 10, () => members);
        string[] told = [Told(), Told(), Told(() => members = "a:1,b:2"), Told()];

        Assert.Equal(["a:1,b:1", "", "a:1,b:2", ""], told);

        string Told(Action? before = null)
        {
            before?.Invoke();
            replies.Admit();
            replies.Write(1, new NodeReply());
            using WireMessage message = replies.Take()!;
            var batch = new ProtoReader(message.Bytes);
            batch.TryReadField(out _);
            return System.Text.Encoding.UTF8.GetString(ClientReplyFields.Parse(batch.Bytes()).Members);
        }
    }

    private static void WriteResults(ReplyStream replies, int count)
    {
        byte[] result = new byte[1 << 20];
        for (int i = 0; i < count; i++)
        {
            replies.Admit();
            replies.WriteRepeatable((ulong)i, new NodeReply { Body = result });
        }
    }

    private static int TakeResults(ReplyStream replies)
    {
        int results = 0;
        while (replies.Take() is { } message)
        {
            using (message)
                results += message.Length >> 20;
        }

        return results;
    }

    private sealed class TestRequest : NodeRequest
    {
        public override void Complete(in NodeReply reply) => throw new NotSupportedException();
    }

    private sealed class StuckWriter : IMessageStream
    {
        private TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public List<int> Items { get; } = [];

        public int Writes => Items.Count;

        public Metadata Headers => Metadata.Empty;

        public void Release() => _release.SetResult();

        public void ReleaseOne() => Interlocked.Exchange(ref _release, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();

        public ValueTask<bool> ReadAsync(IMessageReceiver receiver, CancellationToken cancellation) => throw new NotSupportedException();

        public ValueTask WriteAsync(IOutgoingMessage message, CancellationToken cancellation)
        {
            Task released = Volatile.Read(ref _release).Task;
            Items.Add(((WireMessage)message).Items);
            return new ValueTask(released);
        }
    }
}
