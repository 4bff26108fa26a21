using System.Text;
using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>Linearizable queries that begin in the shared reads of a node's own client.</summary>
public sealed class SharedReadCallTests
{
    private readonly ScriptedCluster _cluster = new(sent => sent switch
    {
        { Payload: "unanswered" } => new TaskCompletionSource<EndpointReply>().Task,
        { Payload: "write", Address: "a:1" } => Task.FromResult(Reply.NotLeader("b:1")),
        _ => Task.FromResult(Reply.Ok()),
    });

    private readonly HeldReads _reads = new();

    private IEnumerable<string> Asked => _cluster.Log.Where(sent => sent.Kind == ClientCallKind.Query).Select(sent => sent.Address);

    [Fact]
    public async Task An_answer_ends_the_query_without_a_call_and_advances_the_session()
    {
        await using TestClient client = Connect();
        Task<string> query = client.QueryAsync("q");

        _reads.Settle(Reply.Ok("shared", index: 9) with { Group = 2 });

        Assert.Equal("shared", await query);
        Assert.Equal(9ul, client.Client.Machine().SessionToken.Index);
        Assert.Empty(Asked);
    }

    [Fact]
    public async Task A_rejection_ends_the_query()
    {
        await using TestClient client = Connect();
        Task<string> query = client.QueryAsync("q");

        _reads.Settle(Reply.Of(ReplyStatus.Rejected, "no"));

        Assert.Equal("no", (await Assert.ThrowsAsync<CommandRejectedException>(() => query)).RejectionCode);
        Assert.Empty(Asked);
    }

    [Fact]
    public async Task A_redirect_is_followed()
    {
        await using TestClient client = Connect();
        Task<string> query = client.QueryAsync("q");

        _reads.Settle(Reply.NotLeader("c:1"));

        Assert.Equal("done", await query);
        Assert.Equal(["c:1"], Asked);
    }

    [Fact]
    public async Task A_query_that_is_handed_back_goes_to_the_same_node_and_needs_no_retry()
    {
        await using TestClient client = Connect(options => options.Resilience.MaxRetries = 0);
        Task<string> query = client.QueryAsync("q");

        _reads.Settle(Reply.NotSent());

        Assert.Equal("done", await query);
        Assert.Equal(["a:1"], Asked);
    }

    [Fact]
    public async Task The_wait_counts_towards_the_timeout_of_the_call()
    {
        await using TestClient client = Connect(options => options.CallTimeout = TimeSpan.FromSeconds(5));
        Task<string> query = client.QueryAsync("unanswered");
        Assert.Equal(TimeSpan.FromSeconds(5), _reads.Timeout);
        client.Time.Advance(TimeSpan.FromSeconds(4));

        _reads.Settle(Reply.NotSent());

        await TestClient.UntilAsync(() => Asked.Any());
        client.Time.Advance(TimeSpan.FromSeconds(1));
        await Assert.ThrowsAsync<ClusterUnreachableException>(() => query.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task Queries_at_a_node_that_lags_follow_the_leader_that_a_command_has_found()
    {
        await using TestClient client = Connect();
        await client.CommandAsync("write");

        await client.QueryAsync("q");

        Assert.Equal(["b:1"], Asked);
    }

    [Fact]
    public async Task Queries_at_a_follower_stay_there_after_a_command_and_leave_it_for_ten_seconds_after_a_redirect()
    {
        await using TestClient client = Connect(static options => ((ScriptedOwnNode)options.OwnNode!).IsServing = true);
        await client.CommandAsync("write");

        Task<string> redirected = client.QueryAsync("q");
        _reads.Settle(Reply.NotLeader("b:1"));
        await redirected;
        await client.QueryAsync("q");
        client.Time.Advance(TimeSpan.FromSeconds(10));
        Task<string> shared = client.QueryAsync("q");
        _reads.Settle(Reply.Ok("shared"));

        Assert.Equal("shared", await shared);
        Assert.Equal(["b:1", "b:1"], Asked);
    }

    [Fact]
    public async Task Queries_leave_an_overloaded_follower_for_the_leader_that_a_command_has_found()
    {
        await using TestClient client = Connect(static options => ((ScriptedOwnNode)options.OwnNode!).IsServing = true);
        await client.CommandAsync("write");
        Task<string> refused = client.QueryAsync("q");
        _reads.Settle(Reply.Of(ReplyStatus.Overloaded));
        await client.AdvanceUntilAsync(() => refused.IsCompleted, stepMs: 1); // after ten seconds the client would return

        Assert.Equal("done", await client.QueryAsync("q").WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact]
    public async Task A_cancelled_query_keeps_its_bytes_for_the_node()
    {
        await using TestClient client = Connect();
        RequestBuffer request = TestClient.Request("q");

        await CancelAsync(client, request);

        Assert.Equal("q", Encoding.UTF8.GetString(request.Written.Span));
    }

    [Fact]
    public async Task The_client_leaves_a_node_whose_queries_are_only_cancelled()
    {
        await using TestClient client = Connect();
        await CancelAsync(client, TestClient.Request("q"));
        client.Time.Advance(TimeSpan.FromSeconds(3));
        await CancelAsync(client, TestClient.Request("q"));

        await client.QueryAsync("q").WaitAsync(TimeSpan.FromSeconds(30));

        Assert.Equal(["b:1"], Asked);
    }

    private static async Task CancelAsync(TestClient client, RequestBuffer request)
    {
        using var caller = new CancellationTokenSource();
        Task query = client.Client.Machine().QueryAsync(request, default, caller.Token).AsTask();
        await caller.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => query);
    }

    private TestClient Connect(Action<ReplicatedStateClientOptions>? configure = null) => new(_cluster, options =>
    {
        options.OwnNode = new ScriptedOwnNode { SharedReads = _reads };
        configure?.Invoke(options);
    });

    private sealed class HeldReads : ISharedReads
    {
        private PendingReply? _last;

        public TimeSpan Timeout { get; private set; }

        public PendingReply TryBegin(ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken cancellationToken)
        {
            (_last, Timeout) = (PendingReply.Rent(), timeout);
            _last.SettleOnCancellation(cancellationToken);
            return _last;
        }

        public void Settle(in EndpointReply reply) => Assert.True(_last!.TrySettle(reply));
    }
}
