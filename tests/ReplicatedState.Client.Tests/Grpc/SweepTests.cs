using System.Buffers;
using Microsoft.Extensions.Time.Testing;
using ReplicatedState.Client.Connections;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Grpc;

/// <summary>The timer with which a stream notices overdue calls and a silent node.</summary>
public sealed class SweepTests : IDisposable
{
    private static readonly ClientRequest Query =
        new() { Kind = ClientCallKind.Query, Timeout = TimeSpan.FromSeconds(10), TimeoutInQueue = TimeSpan.FromSeconds(30) };

    private readonly CountingTime _time = new();
    private readonly CallStream _stream;
    private int _silences;
    private Silence _last;

    public SweepTests() =>
        _stream = new CallStream(_time, resultSizeMax: 1024, onSilence: silence => (_last, _silences) = (silence, _silences + 1));

    public void Dispose() => _stream.Dispose();

    /// <summary>The transport answers a cancellation even if its node hangs. Older releases refuse it.</summary>
    [Theory]
    [InlineData(ReplyStatus.Ok, 1)]
    [InlineData(ReplyStatus.InvalidCommand, 1)]
    [InlineData(ReplyStatus.NoLeader, 0)]
    public async Task The_transports_answer_to_a_cancellation_is_no_sign_of_life(ReplyStatus status, int silences)
    {
        using var caller = new CancellationTokenSource();
        _ = Send(ClientCallKind.Query, timeoutMs: 10_000);
        _ = Send(ClientCallKind.Query, timeoutMs: 10_000, cancellation: caller.Token);
        await caller.CancelAsync();
        Pass(900);

        Answer(id: 3, status);
        Pass(200);

        Assert.Equal(silences, _silences);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_node_is_avoided_only_after_a_call_has_timed_out_on_its_own_stream(bool isReported)
    {
        Open();
        _ = Send(ClientCallKind.Query, timeoutMs: 500);
        _stream.AvoidNode();
        Assert.False(_stream.IsNodeUnavailable);

        if (isReported)
            Answer(id: 1, ReplyStatus.DeadlineExceeded);
        else
            Pass(1000);
        _stream.AvoidNode();

        Assert.True(_stream.IsNodeUnavailable);
    }

    [Theory]
    [InlineData(ClientCallKind.Query, true)]
    [InlineData(ClientCallKind.Watch, false)]
    [InlineData(ClientCallKind.Command, false)]
    public async Task Of_cancelled_calls_only_a_query_counts_against_its_node(ClientCallKind kind, bool counts)
    {
        Open();
        using var caller = new CancellationTokenSource();
        _ = Send(kind, timeoutMs: 50_000, cancellation: caller.Token);
        await caller.CancelAsync();

        _stream.AvoidNode();

        Assert.Equal(counts, _stream.IsNodeUnavailable);
    }

    [Fact]
    public async Task Watches_wake_the_client_only_at_their_deadlines()
    {
        Open();
        Task<EndpointReply> late = Send(ClientCallKind.Watch, timeoutMs: 20_000);
        Task<EndpointReply> early = Send(ClientCallKind.Watch, timeoutMs: 10_000);

        Pass(9_990);
        Assert.Equal(0, _time.Callbacks);
        Pass(10);
        await AssertOverdueAsync(early);
        Pass(10_000);
        await AssertOverdueAsync(late);
        Pass(120_000);

        Assert.Equal((2, 0), (_time.Callbacks, _silences));
    }

    [Fact]
    public void A_watch_finds_a_node_silent_only_until_the_stream_is_open()
    {
        _ = Send(ClientCallKind.Watch, timeoutMs: 50_000);
        Pass(1_100);
        Assert.Equal(1, _silences);

        Open();
        Pass(100);
        int callbacks = _time.Callbacks;
        Pass(30_000);

        Assert.Equal((callbacks, 1), (_time.Callbacks, _silences));
    }

    [Fact]
    public async Task A_call_beside_a_watch_times_out_in_time_and_the_client_rests_again()
    {
        Open();
        _ = Send(ClientCallKind.Watch, timeoutMs: 50_000);
        Pass(5_000);
        Task<EndpointReply> query = Send(ClientCallKind.Query, timeoutMs: 300);

        Pass(400);
        await AssertOverdueAsync(query);
        int callbacks = _time.Callbacks;
        Pass(30_000);

        Assert.Equal(callbacks, _time.Callbacks);
    }

    /// <summary>Otherwise the client looks for another leader, and ends its calls to a healthy follower.</summary>
    [Fact]
    public void The_wait_of_a_watch_does_not_count_as_silence_for_a_later_call()
    {
        Open();
        _ = Send(ClientCallKind.Watch, timeoutMs: 50_000);
        Pass(5_000);
        _ = Send(ClientCallKind.Query, timeoutMs: 10_000);

        Pass(900);
        Assert.Equal(0, _silences);
        Pass(200);
        Assert.Equal(1, _silences);
    }

    /// <summary>After a change of leader, the client would close the stream, with the executed commands' results on it.</summary>
    [Fact]
    public void A_node_is_not_silent_while_parts_of_a_long_reply_arrive()
    {
        Open();
        _ = Send(ClientCallKind.Command, timeoutMs: 10_000);
        for (int part = 0; part < 5; part++)
        {
            Pass(900);
            ((IMessageReceiver)_stream).OnPartOfMessage();
        }

        Assert.Equal(0, _silences);
        Pass(1_100);
        Assert.Equal(1, _silences);
    }

    [Theory]
    [InlineData(100, 10_100, "didn't answer in time")]
    [InlineData(60_000, 30_100, "needs a longer CallTimeout")]
    public async Task An_attempt_lasts_until_the_call_timeout_only_behind_a_slow_reply(int msPerReply, int endsByMs, string reason)
    {
        Open();
        Task<EndpointReply> query = Send(Query);

        for (int passed = 100; passed <= endsByMs; passed += 100)
        {
            ((IMessageReceiver)_stream).OnPartOfMessage();
            if (passed % msPerReply == 0)
                Answer(id: 99, ReplyStatus.NoLeader);
            Pass(100);
        }

        Assert.Contains(reason, (await query.WaitAsync(TimeSpan.FromSeconds(30))).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_download_that_outlasts_the_attempt_timeout_delivers_its_result()
    {
        Open();
        Task<EndpointReply> query = Send(Query);

        for (int second = 0; second < 25; second++)
        {
            ((IMessageReceiver)_stream).OnPartOfMessage();
            Pass(1_000);
        }

        Answer(id: 1, ReplyStatus.Ok);
        Assert.Equal(Delivery.Answered, (await query).Delivery);
    }

    [Fact]
    public async Task A_node_is_found_silent_after_a_watch_was_cancelled()
    {
        Open();
        using var watcher = new CancellationTokenSource();
        _ = Send(ClientCallKind.Watch, timeoutMs: 50_000, cancellation: watcher.Token);
        await watcher.CancelAsync();
        _ = Send(ClientCallKind.Query, timeoutMs: 10_000);

        Pass(1_100);

        Assert.Equal(1, _silences);
    }

    [Fact]
    public void Calls_that_are_cancelled_between_sweeps_while_the_stream_opens_add_up_to_a_silence()
    {
        for (int call = 0; call < 6; call++)
        {
            using var caller = new CancellationTokenSource(TimeSpan.FromMilliseconds(50), _time);
            _ = Send(ClientCallKind.Query, timeoutMs: 10_000, cancellation: caller.Token);
            Pass(200);
        }

        Assert.Equal(1, _silences);
    }

    [Theory]
    [InlineData(false, new[] { "given up", "waits", "watches" })]
    [InlineData(true, new[] { "asks", "waits" })]
    public void A_silence_names_the_machines_that_another_leader_would_help(bool isOpen, string[] machines)
    {
        _ = Send(ClientCallKind.Query, timeoutMs: 300, machine: "given up");
        _ = Send(ClientCallKind.CloseSession, timeoutMs: 300, machine: "has asked");
        _ = Send(ClientCallKind.CloseSession, timeoutMs: 10_000, machine: "asks");
        _ = Send(ClientCallKind.Command, timeoutMs: 10_000, machine: "waits");
        _ = Send(ClientCallKind.Watch, timeoutMs: 10_000, machine: "watches");
        _ = Send(ClientCallKind.Page, timeoutMs: 10_000);
        Pass(500);
        if (isOpen)
            Open();

        Pass(1_100);

        Assert.Equal(machines, _last.Waiting.Order(StringComparer.Ordinal));
        Assert.Equal(isOpen ? ["waits"] : machines, _last.Stuck.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_query_that_may_be_slow_excuses_the_silence_towards_queries_but_not_towards_commands()
    {
        Open();
        _ = Send(new ClientRequest { Kind = ClientCallKind.Query, Machine = "slow", MayBeSlow = true, Timeout = TimeSpan.FromSeconds(10) });
        _ = Send(ClientCallKind.Query, timeoutMs: 10_000, machine: "reads");
        _ = Send(ClientCallKind.Command, timeoutMs: 10_000, machine: "writes");

        Pass(1_100);

        Assert.Equal(["writes"], _last.Waiting);
    }

    private static async Task AssertOverdueAsync(Task<EndpointReply> call) =>
        Assert.Equal(Delivery.NotSent, (await call.WaitAsync(TimeSpan.FromSeconds(30))).Delivery);

    private void Open() => _stream.Attach(new BreakingStream());

    private Task<EndpointReply> Send(
        ClientCallKind kind, int timeoutMs, string? machine = null, CancellationToken cancellation = default) =>
        Send(new ClientRequest { Kind = kind, Machine = machine, Timeout = TimeSpan.FromMilliseconds(timeoutMs) }, cancellation);

    private Task<EndpointReply> Send(ClientRequest request, CancellationToken cancellation = default)
    {
        ValueTask<EndpointReply> reply = _stream.SendAsync(request, cancellation);
        return reply.AsTask();
    }

    private void Answer(ulong id, ReplyStatus status)
    {
        int size = ProtoWriter.SizeOfField(id) + ProtoWriter.SizeOfField((ulong)status);
        byte[] bytes = new byte[ProtoWriter.SizeOfFrame(size)];
        var writer = new ProtoWriter(bytes);
        writer.Frame(ClientProtocol.BatchItem, size);
        writer.Field(1, id);
        writer.Field(2, (ulong)status);
        ((IMessageReceiver)_stream).OnMessage(new ReadOnlySequence<byte>(bytes));
    }

    private void Pass(int milliseconds)
    {
        for (int passed = 0; passed < milliseconds; passed += 10)
            _time.Advance(TimeSpan.FromMilliseconds(10));
    }

    private sealed class CountingTime : FakeTimeProvider
    {
        public int Callbacks { get; private set; }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => base.CreateTimer(
            given =>
            {
                Callbacks++;
                callback(given);
            },
            state,
            dueTime,
            period);
    }
}
