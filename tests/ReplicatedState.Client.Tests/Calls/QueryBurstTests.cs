using System.Collections.Concurrent;
using ReplicatedState.Client.Calls;
using ReplicatedState.Client.Tests.Scripted;
using ReplicatedState.Client.Wire;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Queries with large results. The node drops the first result of each, and answers its retry when the test says so.</summary>
public sealed class QueryBurstTests : IAsyncLifetime
{
    private const int Fitting = 8;
    private const int ResultBytes = CallWindow.Bytes / Fitting * 11 / 10;
    private readonly ConcurrentDictionary<string, bool> _refused = new();
    private readonly ConcurrentQueue<TaskCompletionSource<EndpointReply>> _retries = new();
    private readonly TestClient _client;
    private string _refusal = ClientProtocol.SlowClient;

    public QueryBurstTests() => _client = new TestClient(new ScriptedCluster(sent =>
    {
        if (sent.Payload == "answered")
            return Task.FromResult(Reply.Ok(new string('r', ResultBytes)));
        if (_refused.TryAdd(sent.Payload, true))
            return Task.FromResult(new EndpointReply { Status = ReplyStatus.Overloaded, Message = _refusal });
        var reply = new TaskCompletionSource<EndpointReply>();
        _retries.Enqueue(reply);
        return reply.Task;
    }));

    /// <summary>A client reads the results that have filled the node's queue before it reads a refusal.</summary>
    public async ValueTask InitializeAsync() =>
        await Task.WhenAll(Enumerable.Range(0, 2 * Fitting).Select(_ => _client.QueryAsync("answered")));

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    [Theory]
    [InlineData(ReplyStatus.Ok, false)]
    [InlineData(ReplyStatus.Ok, true)]
    [InlineData(ReplyStatus.Rejected, false)]
    public async Task Retries_are_sent_only_as_earlier_ones_end(ReplyStatus status, bool inPages)
    {
        Task[] queries = await BeginAsync(3 * Fitting, inPages);

        for (int wave = 0; wave < 3; wave++)
        {
            await _client.AdvanceUntilAsync(() => _retries.Count >= Fitting);
            TaskCompletionSource<EndpointReply>[] sent = [.. _retries];
            Assert.Equal(Fitting, sent.Length);
            _retries.Clear();
            Array.ForEach(sent, retry => retry.SetResult(Reply.Of(status)));
        }

        await TestClient.UntilAsync(() => queries.All(static query => query.IsCompleted));
        Assert.All(queries, query => Assert.Equal(status == ReplyStatus.Ok, query.IsCompletedSuccessfully));
    }

    [Fact]
    public async Task Smaller_results_widen_the_window_for_retries_that_wait_already()
    {
        await BeginAsync(5 * Fitting);

        await AnswerAllAsync(static () => Reply.Ok(new string('r', 5000)));

        Assert.Equal(4 * Fitting, _retries.Count);
    }

    [Theory]
    [InlineData(ReplyStatus.NoLeader, null, Fitting)]
    [InlineData(ReplyStatus.Overloaded, ClientProtocol.SlowClient, 0)]
    public async Task A_retry_that_fails_keeps_its_turn_only_if_its_result_was_dropped(ReplyStatus status, string? message, int admitted)
    {
        await BeginAsync(2 * Fitting);

        await AnswerAllAsync(() => new EndpointReply { Status = status, Message = message });

        Assert.Equal(admitted, _retries.Count);
    }

    [Fact]
    public async Task First_attempts_and_retries_for_other_reasons_do_not_wait_behind_them()
    {
        await BeginAsync(2 * Fitting);
        _refusal = "The mailbox is full.";

        await BeginAsync(1);

        Assert.Equal(Fitting + 1, _retries.Count);
    }

    [Fact]
    public async Task A_retry_that_has_waited_for_a_quarter_of_its_time_is_sent_without_a_turn()
    {
        await BeginAsync(Fitting + 1);
        await Task.Run(() => _client.Time.Advance(TimeSpan.FromDays(2.4)));
        Assert.Equal(Fitting, _retries.Count);

        _client.Time.Advance(TimeSpan.FromDays(0.1));

        await TestClient.UntilAsync(() => _retries.Count == Fitting + 1);
    }

    private Task AnswerAllAsync(Func<EndpointReply> reply) => Task.Run(() =>
    {
        while (_retries.TryDequeue(out TaskCompletionSource<EndpointReply>? retry))
            retry.SetResult(reply());
        _client.Time.Advance(TimeSpan.FromMilliseconds(1));
    });

    /// <summary>Begins queries, and lets their first delay pass. Without the test's context, the timers continue them at once.</summary>
    private Task<Task[]> BeginAsync(int count, bool inPages = false) => Task.Run(() =>
    {
        Task[] queries = [.. Enumerable.Range(_refused.Count, count).Select(number => inPages
            ? (Task)_client.Client.Machine().QueryPagesAsync(TestClient.Request($"{number}"), default, default).CountAsync().AsTask()
            : _client.QueryAsync($"{number}"))];
        _client.Time.Advance(TimeSpan.FromSeconds(1));
        return queries;
    });
}
