using ReplicatedState.Client.Tests.Scripted;

namespace ReplicatedState.Client.Tests.Sessions;

/// <summary>The client moves to another cluster while calls are under way.</summary>
public sealed class AbandonedSessionTests
{
    [Fact]
    public async Task An_endpoint_can_tell_that_the_session_of_a_command_or_a_closing_was_abandoned()
    {
        var cluster = new ScriptedCluster(_ => Reply.Ok());
        await using (var client = new TestClient(cluster))
            await client.CommandAsync("a");

        cluster.Move();

        Assert.Equal(
            [(ClientCallKind.Command, true), (ClientCallKind.CloseSession, true)],
            cluster.Log.Skip(1).Select(sent => (sent.Kind, sent.Owner!.IsAbandoned)));
    }

    [Fact]
    public async Task A_late_result_from_the_former_cluster_leaves_the_outcome_unknown()
    {
        TaskCompletionSource<EndpointReply> attempt = new();
        var cluster = new ScriptedCluster(_ => attempt.Task);
        await using var client = new TestClient(cluster);
        Task command = client.CommandAsync("a");
        await TestClient.UntilAsync(() => cluster.Commands.Length == 1);

        cluster.Commands[0].Late!.Offer(Reply.Ok());
        cluster.Move();
        attempt.SetResult(Reply.Lost());
        await client.AdvanceUntilEndAsync(command);

        await Assert.ThrowsAsync<CommandOutcomeUnknownException>(() => command);
    }

    [Fact]
    public async Task A_command_with_a_key_is_sent_to_the_next_cluster_despite_a_late_result_from_the_former()
    {
        TaskCompletionSource<EndpointReply> first = new();
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => ++attempts == 1 ? first.Task : Task.FromResult(Reply.Ok("next")));
        await using var client = new TestClient(cluster);
        Task<string> command = client.KeyedCommandAsync("key", "a");
        await TestClient.UntilAsync(() => cluster.Commands.Length == 1);

        cluster.Commands[0].Late!.Offer(Reply.Ok("former"));
        cluster.Move();
        first.SetResult(Reply.Lost());
        await client.AdvanceUntilEndAsync(command);

        Assert.Equal("next", await command);
    }

    [Fact]
    public async Task A_command_with_a_key_takes_a_late_result_from_the_next_cluster()
    {
        TaskCompletionSource<EndpointReply>[] replies = [new(), new()];
        int attempts = 0;
        var cluster = new ScriptedCluster(_ => attempts < 2 ? replies[attempts++].Task : Task.FromResult(Reply.Ok("repeated")));
        await using var client = new TestClient(cluster);
        Task<string> command = client.KeyedCommandAsync("key", "a");
        await TestClient.UntilAsync(() => cluster.Commands.Length == 1);
        cluster.Move();
        replies[0].SetResult(Reply.Lost());
        await TestClient.UntilAsync(() => cluster.Commands.Length == 2);

        cluster.Commands[0].Late!.Offer(Reply.Ok("former"));
        cluster.Commands[1].Late!.Offer(Reply.Ok("next"));
        replies[1].SetResult(Reply.Lost());
        await client.AdvanceUntilEndAsync(command);

        Assert.Equal("next", await command);
    }

    [Fact]
    public async Task A_command_keeps_its_timeout_when_it_needs_a_second_opening()
    {
        TaskCompletionSource<EndpointReply>[] openings = [new(), new()];
        int opened = 0;
        var cluster = new ScriptedCluster(_ => openings[opened++].Task) { OpensSessions = false };
        await using var client = new TestClient(cluster, options => options.CallTimeout = TimeSpan.FromSeconds(30));
        Task command = client.CommandAsync("a");
        client.Time.Advance(TimeSpan.FromSeconds(29));

        cluster.Move();
        openings[0].SetResult(Reply.Ok(index: 7));
        await TestClient.UntilAsync(() => cluster.Log.Count == 2);
        client.Time.Advance(TimeSpan.FromSeconds(1));

        await Assert.ThrowsAsync<ClusterUnreachableException>(() => command.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.Empty(cluster.Commands);
    }
}
