using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Calls;

/// <summary>When calls ask for a leader, with the default delays and without jitter.</summary>
public sealed class ElectionPollTests
{
    private readonly List<int> _attemptsMs = [];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_single_call_repeats_its_second_delay_for_three_seconds_and_then_asks_all_nodes_between_delays(bool isCommand)
    {
        await RunAsync(client => isCommand ? client.CommandAsync("x") : client.QueryAsync("x"), electedAtMs: 5000);

        int[] polls = [.. Enumerable.Range(0, 15).Select(static poll => 100 + (200 * poll))];
        Assert.Equal([0, .. polls, 3100, 3100, 3100, 3500, 3500, 3500, 4300, 4300, 4300, 5900], _attemptsMs);
    }

    [Fact]
    public async Task One_of_many_calls_polls_and_the_others_follow_it_to_the_leader()
    {
        await RunAsync(client => Task.WhenAll(Enumerable.Range(0, 100).Select(_ => client.CommandAsync("x"))), electedAtMs: 1600);

        Assert.Equal(1701, _attemptsMs[^1]);
        Assert.Equal((100 * 6) + 4, _attemptsMs.Count);
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(9000, null)]
    public async Task A_large_call_or_one_with_limited_retries_backs_off_at_once(int bytes, int? retries)
    {
        await RunAsync(client => client.CommandAsync(new string('x', bytes)), electedAtMs: 5000, retries);

        Assert.Equal([0, 100, 300, 700, 1500, 3100, 6300], _attemptsMs);
    }

    [Fact]
    public async Task A_query_that_needs_no_leader_leaves_the_polling_to_others()
    {
        await RunAsync(client => client.QueryAsync("x", ReadConsistency.Local), electedAtMs: 1600);

        Assert.Equal([0, 100, 300, 700, 1500, 3100], _attemptsMs);
    }

    [Fact]
    public async Task A_polling_call_outlasts_a_long_election_beside_a_halted_node()
    {
        await RunAsync(client => client.CommandAsync("x"), electedAtMs: 10_000, halted: "c:1");

        Assert.InRange(_attemptsMs[^1], 10_000, 15_000);
    }

    [Fact]
    public async Task Beside_a_halted_node_a_call_asks_one_leaderless_node_for_each_delay_and_outlasts_the_outage()
    {
        await RunAsync(client => client.CommandAsync("x"), electedAtMs: 20_000, halted: "c:1", isSecondDown: false);

        Assert.InRange(_attemptsMs[^1], 20_000, 25_000);
    }

    [Theory]
    [InlineData("a:1")]
    [InlineData("b:1")]
    [InlineData("c:1")]
    public async Task After_a_long_outage_nodes_without_a_leader_cost_no_further_delay(string restored)
    {
        await RunAsync(client => client.CommandAsync("x"), electedAtMs: 6000, only: restored);

        Assert.Equal(9100, _attemptsMs[^1]);
    }

    /// <summary>Without the test's context, a timer continues its call at once.</summary>
    private Task RunAsync(
        Func<TestClient, Task> begin,
        int electedAtMs,
        int? retries = null,
        string? halted = null,
        bool isSecondDown = true,
        string? only = null) => Task.Run(async () =>
    {
        int nowMs = 0;
        var cluster = new ScriptedCluster(sent =>
        {
            if (sent.Kind != ClientCallKind.CloseSession)
                _attemptsMs.Add(nowMs);
            if (halted is not null && (sent.Address == halted || (sent.Address == "b:1" && isSecondDown)))
                return sent.Address == halted ? Reply.Of(ReplyStatus.MachineHalted) : Reply.NotSent();
            return nowMs < electedAtMs || (only ?? sent.Address) != sent.Address ? Reply.Of(ReplyStatus.NoLeader) : Reply.Ok();
        });
        await using var client =
            new TestClient(cluster, options => (options.Resilience.Jitter, options.Resilience.MaxRetries) = (static () => 1, retries));
        Task calls = begin(client);
        while (nowMs++ < electedAtMs + 10_000)
            client.Time.Advance(TimeSpan.FromMilliseconds(1));
        await TestClient.UntilAsync(() => calls.IsCompletedSuccessfully);
    });
}
