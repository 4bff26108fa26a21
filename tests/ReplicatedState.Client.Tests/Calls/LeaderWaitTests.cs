using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>When the delay before a retry ends early. Delays are at least an hour, which the clock never reaches.</summary>
public sealed class LeaderWaitTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    [Theory]
    [InlineData(ReplyStatus.NoLeader, true)]
    [InlineData(ReplyStatus.NoLeader, false)]
    [InlineData(ReplyStatus.NotLeader, true)]
    [InlineData(ReplyStatus.NodeStopped, true)]
    [InlineData(null, true)]
    public async Task Calls_without_a_leader_are_retried_when_a_later_command_finds_one(ReplyStatus? refusal, bool isCommand)
    {
        bool isElected = false;
        var cluster = new ScriptedCluster(_ =>
            isElected ? Reply.Ok() : refusal is { } status ? Reply.Of(status) : EndpointReply.NotSent("connection refused"));
        await using TestClient client = Patient(cluster);
        Task<string>[] waiting = [.. Enumerable.Range(0, 3).Select(_ => isCommand ? client.CommandAsync("x") : client.QueryAsync("x"))];

        isElected = true;
        await client.CommandAsync("later");
        Assert.DoesNotContain(waiting, call => call.IsCompleted);
        client.Time.Advance(Moment);

        await TestClient.UntilAsync(() => waiting.All(call => call.IsCompletedSuccessfully));
    }

    [Theory]
    [InlineData(ConsistencyLevel.Linearizable, true)]
    [InlineData(ConsistencyLevel.Lease, true)]
    [InlineData(ConsistencyLevel.Local, false)]
    public async Task A_query_whose_result_needs_a_leader_ends_the_delays_of_queries_only(ConsistencyLevel level, bool ends)
    {
        ReadConsistency[] levels = [ReadConsistency.Linearizable, ReadConsistency.Lease, ReadConsistency.Local];
        var cluster = new ScriptedCluster(sent => sent.Payload == "x" ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok());
        await using TestClient client = Patient(cluster);
        _ = client.CommandAsync("x");
        _ = client.QueryAsync("x");

        await client.QueryAsync("later", levels.Single(consistency => consistency.Level == level));
        await Task.Run(() => client.Time.Advance(Moment));

        Assert.Equal(ends ? 2 : 1, cluster.Log.Count(sent => sent is { Kind: ClientCallKind.Query, Payload: "x" }));
        Assert.Single(cluster.Commands);
    }

    [Theory]
    [InlineData(ReplyStatus.Overloaded, 1)]
    [InlineData(ReplyStatus.OutcomeUnknown, 1)]
    [InlineData(ReplyStatus.NoLeader, 2)]
    public async Task A_call_that_fails_where_others_succeed_backs_off(ReplyStatus refusal, int attempts)
    {
        var cluster = new ScriptedCluster(sent => sent.Payload == "x" ? Reply.Of(refusal) : Reply.Ok());
        await using TestClient client = Patient(cluster);
        Task<string> failing = client.CommandAsync("x");

        for (int i = 0; i < 10; i++)
        {
            await client.CommandAsync("other");
            await Task.Run(() => client.Time.Advance(Moment)); // without the test's context, the timer continues the call at once
        }

        Assert.False(failing.IsCompleted);
        Assert.Equal(attempts, cluster.Commands.Count(sent => sent.Payload == "x"));
    }

    [Fact]
    public async Task The_opening_of_a_session_is_retried_when_a_command_finds_the_leader()
    {
        var cluster = new ScriptedCluster(sent => sent.Kind == ClientCallKind.OpenSession ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok())
        {
            OpensSessions = false,
        };
        await using TestClient client = Patient(cluster);
        Task<string> waiting = client.CommandAsync("x");

        cluster.OpensSessions = true;
        await client.KeyedCommandAsync("key", "later");
        client.Time.Advance(Moment);

        await TestClient.UntilAsync(() => waiting.IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_watch_is_retried_when_a_command_finds_the_leader()
    {
        var cluster = new ScriptedCluster(sent => sent.Kind == ClientCallKind.Watch ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok());
        await using TestClient client = Patient(cluster);
        _ = EventWatch.WatchAsync(client.Client.Machine(), 1, "texts", static (ref _) => 0, EventPosition.Now, default).AnyAsync().AsTask();

        await client.CommandAsync("later");
        await Task.Run(() => client.Time.Advance(Moment));

        Assert.Equal(2, cluster.Log.Count(sent => sent.Kind == ClientCallKind.Watch));
    }

    [Fact]
    public async Task A_waiting_call_ends_when_it_is_cancelled()
    {
        await using TestClient client = Patient(new ScriptedCluster(_ => Reply.Of(ReplyStatus.NoLeader)));
        using var cancellation = new CancellationTokenSource();
        Task<string> call = client.CommandAsync("x", cancellation.Token);

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
    }

    private static TestClient Patient(ScriptedCluster cluster) =>
        new(cluster, options => options.Resilience.RetryDelay = options.Resilience.MaxRetryDelay = TimeSpan.FromHours(2));
}
