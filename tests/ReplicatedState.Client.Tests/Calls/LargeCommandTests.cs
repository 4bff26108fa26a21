using System.Collections.Concurrent;
using ReplicatedState.Client.Calls;
using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Commands that together exceed a client's window, at a leader that answers only when the test says so.</summary>
public sealed class LargeCommandTests : IAsyncLifetime
{
    private const int Fitting = 8;
    private readonly ConcurrentQueue<TaskCompletionSource<EndpointReply>> _unanswered = new();
    private readonly ScriptedCluster _cluster;
    private readonly TestClient _client;
    private Task<string>[] _first = [];

    public LargeCommandTests()
    {
        _cluster = new ScriptedCluster(sent =>
        {
            if (sent.Kind != ClientCallKind.Command || sent.Payload == "small")
                return Task.FromResult(Reply.Ok("done"));
            var reply = new TaskCompletionSource<EndpointReply>();
            _unanswered.Enqueue(reply);
            return reply.Task;
        });
        _client = new TestClient(_cluster);
    }

    private string Sent => string.Concat(_cluster.Commands.Skip(Fitting).Select(static sent => sent.Payload[0]));

    public async ValueTask InitializeAsync()
    {
        _first = [.. Enumerable.Range(0, Fitting).Select(_ => _client.CommandAsync(Large('-')))];
        await TestClient.UntilAsync(() => _unanswered.Count == Fitting);
    }

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Theory]
    [InlineData(ReplyStatus.Ok)]
    [InlineData(ReplyStatus.Rejected)]
    public async Task Further_commands_are_sent_in_their_order_as_earlier_ones_end(ReplyStatus status)
    {
        _ = _client.CommandAsync(Large('a'));
        _ = _client.KeyedCommandAsync("key", Large('b'));
        _ = _client.CommandAsync(Large('c'));
        Assert.Equal("", Sent);

        foreach (string expected in new[] { "a", "ab", "abc" })
        {
            Answer(Reply.Of(status));
            await _client.AdvanceUntilAsync(() => Sent.Length >= expected.Length);
            Assert.Equal(expected, Sent);
        }
    }

    [Fact]
    public async Task Small_commands_and_those_for_another_machine_do_not_wait()
    {
        Assert.Equal("done", await _client.CommandAsync("small"));

        _ = _client.Client.Machine("other").CommandAsync(TestClient.Request(Large('a')), default).AsTask();

        await TestClient.UntilAsync(() => Sent == "sa");
    }

    [Fact]
    public async Task A_command_keeps_its_room_for_its_retries()
    {
        _ = _client.CommandAsync(Large('a'));

        Answer(Reply.Of(ReplyStatus.Overloaded));
        await _client.AdvanceUntilAsync(() => Sent != "");

        Assert.Equal("-", Sent);
    }

    [Fact]
    public async Task A_command_that_waits_for_a_leader_lets_later_ones_look_for_it()
    {
        _ = _client.CommandAsync(Large('a'));

        Answer(Reply.Of(ReplyStatus.NoLeader));
        await _client.AdvanceUntilAsync(() => Sent != "");
        Assert.Equal("a", Sent);

        Answer(Reply.Ok("done"));
        await _client.AdvanceUntilAsync(() => Sent.Length > 1);
        Assert.Equal("a-", Sent);
    }

    [Fact]
    public async Task A_waiting_command_is_not_sent_after_the_client_was_disposed()
    {
        Task<string> waiting = _client.CommandAsync(Large('a'));
        await _client.DisposeAsync();

        Answer(Reply.Ok("done"));
        await _client.AdvanceUntilEndAsync(waiting);

        await Assert.ThrowsAsync<ClusterUnreachableException>(() => waiting);
        Assert.Equal("", Sent);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cancelled_command_is_not_sent_and_leaves_its_room_to_the_next(bool hasRoom)
    {
        using var cancel = new CancellationTokenSource();
        Task<string> cancelled = _client.CommandAsync(Large('a'), cancel.Token);
        _ = _client.CommandAsync(Large('b'));
        if (hasRoom)
            await AnswerFirstAsync();

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cancelled);
        if (!hasRoom)
            await AnswerFirstAsync();

        await _client.AdvanceUntilAsync(() => Sent != "");
        Assert.Equal("b", Sent);
    }

    [Fact]
    public async Task A_command_that_finds_no_room_in_half_its_time_is_refused_unsent()
    {
        Task<string> late = _client.CommandAsync(Large('a'));
        _client.Time.Advance(TimeSpan.FromDays(5));

        OverloadedException refusal = await Assert.ThrowsAsync<OverloadedException>(() => late.WaitAsync(TimeSpan.FromSeconds(30)));

        Assert.StartsWith("The command has waited too long behind 16 MiB", refusal.Message, StringComparison.Ordinal);
        await AnswerFirstAsync();
        _ = _client.CommandAsync(Large('b'));
        Assert.Equal("b", Sent);
    }

    [Fact]
    public async Task A_command_that_has_waited_for_room_ends_in_its_time_while_no_session_opens()
    {
        TaskCompletionSource<EndpointReply> first = new(), never = new();
        var cluster = new ScriptedCluster(sent => sent.Kind == ClientCallKind.Command ? first.Task : never.Task) { OpensSessions = false };
        await using var client = new TestClient(cluster, static options => options.MaxMessageSize = CallWindow.Bytes);
        _ = client.KeyedCommandAsync("key", new string('-', CallWindow.Bytes));
        Task<string> queued = client.CommandAsync(Large('a'));
        client.Time.Advance(TimeSpan.FromDays(4));
        first.SetResult(Reply.Ok());
        await client.AdvanceUntilAsync(() => cluster.Log.Any(static sent => sent.Kind == ClientCallKind.OpenSession));

        client.Time.Advance(TimeSpan.FromDays(6));

        await Assert.ThrowsAsync<ClusterUnreachableException>(() => queued.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    private static string Large(char letter) => new(letter, CallWindow.Bytes / Fitting);

    private void Answer(EndpointReply reply)
    {
        Assert.True(_unanswered.TryDequeue(out TaskCompletionSource<EndpointReply>? first));
        first.SetResult(reply);
    }

    private async Task AnswerFirstAsync()
    {
        Answer(Reply.Ok("done"));
        await Task.WhenAny(_first);
    }
}
