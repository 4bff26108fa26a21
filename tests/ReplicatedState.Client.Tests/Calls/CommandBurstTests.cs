using System.Collections.Concurrent;
using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Many commands at once. Each names the size of its result, and the leader keeps results as a group does.</summary>
public sealed class CommandBurstTests : IAsyncLifetime
{
    private const int SessionBytesMax = 1024 * 1024;

    /// <summary>The longest result that a group keeps.</summary>
    private const int Large = 64 * 1024;
    private const int LargeAtOnce = 32;
    private readonly ConcurrentQueue<(Sent Command, TaskCompletionSource<EndpointReply> Reply)> _unanswered = new();
    private readonly List<(ulong Session, ulong Sequence, int Bytes)> _kept = [];
    private readonly ScriptedCluster _cluster;
    private readonly TestClient _client;
    private string _leader = "a:1";
    private ulong _expiredThrough;
    private int _refused;

    public CommandBurstTests()
    {
        _cluster = new ScriptedCluster(sent =>
        {
            if (sent.Kind == ClientCallKind.CloseSession && sent.Address != _leader)
                return Task.FromResult(Reply.NotLeader(_leader));
            if (sent.Kind != ClientCallKind.Command)
                return Task.FromResult(sent.Kind == ClientCallKind.OpenSession ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok());
            var reply = new TaskCompletionSource<EndpointReply>();
            _unanswered.Enqueue((sent, reply));
            return reply.Task;
        });
        _client = new TestClient(_cluster);
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Theory]
    [InlineData(3000, 2000)]
    [InlineData(300, Large)]
    public async Task Commands_with_large_results_are_refused_only_until_their_size_is_known(int count, int resultBytes)
    {
        await AnswerAsync(Begin(count, resultBytes));
        Assert.InRange(_refused, 1, count);
        _refused = 0;

        await AnswerAsync(Begin(count, resultBytes));

        Assert.Equal(0, _refused);
    }

    [Fact]
    public void Commands_that_a_node_would_refuse_wait_in_the_client()
    {
        Begin(9000, resultBytes: 1);

        Assert.Equal(8000, _unanswered.Count);
    }

    [Fact]
    public async Task Small_results_widen_the_window_for_commands_that_wait_already()
    {
        await AnswerAsync(Begin(8, Large));
        Begin(1000, resultBytes: 1);
        Assert.Equal(LargeAtOnce, _unanswered.Count);

        await AnswerRoundAsync();

        await _client.AdvanceUntilAsync(() => _unanswered.Count == 4 * LargeAtOnce);
    }

    [Fact]
    public async Task A_few_results_that_the_group_does_not_keep_hold_up_no_commands()
    {
        await AnswerAsync(Begin(20, Large + 1));

        Begin(1000, resultBytes: 1);

        Assert.Equal((1000, 1), (_unanswered.Count, _cluster.SessionsOpened));
    }

    [Theory]
    [InlineData(256 * 1024, 64)]
    [InlineData(1024 * 1024, 16)]
    [InlineData(4_000_000, 8)]
    [InlineData(4 * 1024 * 1024, 4)]
    public async Task Results_that_the_group_does_not_keep_limit_the_commands_under_way(int resultBytes, int atOnce)
    {
        await AnswerAsync(Begin(atOnce, resultBytes));

        Task[] commands = Begin(2 * atOnce, resultBytes);

        Assert.Equal(atOnce, _unanswered.Count);
        await AnswerAsync(commands);
    }

    [Fact]
    public async Task Dropped_results_do_not_widen_the_window()
    {
        await AnswerAsync(Begin(8, Large));
        for (int i = 0; i < 100; i++)
        {
            Task dropped = Begin(1, resultBytes: 1)[0];
            Assert.True(_unanswered.TryDequeue(out (Sent Command, TaskCompletionSource<EndpointReply> Reply) next));
            next.Reply.SetResult(Reply.Of(ReplyStatus.ReplyUnavailable));
            await Assert.ThrowsAsync<CommandReplyUnavailableException>(() => dropped);
        }

        Begin(1000, resultBytes: 1);

        Assert.Equal(LargeAtOnce, _unanswered.Count);
    }

    [Fact]
    public async Task Commands_that_wait_for_a_leader_do_not_use_up_the_sessions()
    {
        await AnswerAsync(Begin(8, Large));
        Task[] commands = Begin(600, resultBytes: 1);
        HashSet<(ulong, ulong)> tried = [];

        await _client.AdvanceUntilAsync(() =>
        {
            while (_unanswered.TryDequeue(out (Sent Command, TaskCompletionSource<EndpointReply> Reply) next))
            {
                tried.Add((next.Command.Session, next.Command.Sequence));
                next.Reply.SetResult(Reply.Of(ReplyStatus.NoLeader));
            }

            return tried.Count == commands.Length;
        });

        await AnswerAsync(commands);
        Assert.Equal(16, _cluster.SessionsOpened);
    }

    [Fact]
    public async Task Commands_use_the_present_session_while_no_other_can_be_opened()
    {
        await AnswerAsync(Begin(8, Large));
        _cluster.OpensSessions = false;

        Begin(LargeAtOnce, resultBytes: 1);

        await TestClient.UntilAsync(() => _unanswered.Count == LargeAtOnce);
        Assert.Equal(1, _cluster.SessionsOpened);
    }

    [Fact]
    public async Task The_expired_sessions_of_a_burst_cost_one_retry()
    {
        await AnswerAsync(Begin(8, Large));
        await AnswerAsync(Begin(LargeAtOnce, Large));
        _expiredThrough = _cluster.Commands.Max(static sent => sent.Session);

        await AnswerAsync(Begin(1, resultBytes: 1));

        Assert.Equal((1, 5), (_refused, _cluster.SessionsOpened));
    }

    [Fact]
    public async Task The_sessions_of_a_burst_are_closed_at_the_next_leader()
    {
        await AnswerAsync(Begin(8, Large));
        await AnswerAsync(Begin(LargeAtOnce, Large));
        _leader = "c:1";

        _client.Time.Advance(TimeSpan.FromSeconds(30));

        await TestClient.UntilAsync(() => _cluster.Log.Count(sent => sent is { Kind: ClientCallKind.CloseSession, Address: "c:1" }) == 3);
    }

    [Fact]
    public async Task A_command_whose_turn_comes_too_late_is_refused_unsent()
    {
        await AnswerAsync(Begin(8, Large));
        Task late = Begin(LargeAtOnce + 1, Large)[^1];

        _client.Time.Advance(TimeSpan.FromDays(7.5));

        await Assert.ThrowsAsync<OverloadedException>(() => late.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.Equal(LargeAtOnce, _unanswered.Count);
    }

    private Task[] Begin(int count, int resultBytes) => [.. Enumerable.Range(0, count).Select(_ => _client.CommandAsync($"{resultBytes}"))];

    private async Task AnswerAsync(Task[] commands)
    {
        Task all = Task.WhenAll(commands);
        while (!all.IsCompleted)
        {
            await AnswerRoundAsync();
            await _client.AdvanceUntilAsync(() => all.IsCompleted || !_unanswered.IsEmpty);
        }

        await all;
    }

    /// <summary>Without the test's synchronization context, the client handles the replies in their order.</summary>
    private Task AnswerRoundAsync() => Task.Run(() =>
    {
        for (int left = _unanswered.Count; left > 0; left--)
        {
            Assert.True(_unanswered.TryDequeue(out (Sent Command, TaskCompletionSource<EndpointReply> Reply) next));
            EndpointReply reply = Apply(next.Command);
            _refused += reply.Status == ReplyStatus.Ok ? 0 : 1;
            next.Reply.SetResult(reply);
        }
    });

    private EndpointReply Apply(Sent command)
    {
        if (command.Session <= _expiredThrough)
            return Reply.Of(ReplyStatus.SessionExpired);
        _kept.RemoveAll(kept => kept.Session == command.Session && kept.Sequence <= command.AcknowledgedUpTo);
        if (_kept.Sum(kept => kept.Session == command.Session ? kept.Bytes : 0) >= SessionBytesMax)
            return Reply.Of(ReplyStatus.WindowExceeded);
        int bytes = int.Parse(command.Payload, provider: null);
        if (bytes <= Large)
            _kept.Add((command.Session, command.Sequence, bytes));
        return Reply.Ok(new string('r', bytes));
    }
}
