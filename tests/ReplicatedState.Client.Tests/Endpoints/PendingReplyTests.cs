namespace ReplicatedState.Client.Tests.Endpoints;

/// <summary>A wrapper around an endpoint may misuse its tasks. That must not give one call's reply to another.</summary>
public sealed class PendingReplyTests
{
    [Fact]
    public async Task A_result_that_is_read_too_early_leaves_the_attempt_as_it_is()
    {
        PendingReply pending = PendingReply.Rent();
        ValueTask<EndpointReply> task = pending.Task;

        Assert.Throws<InvalidOperationException>(() => task.GetAwaiter().GetResult());
        pending.SettleCancelled(default);

        await Assert.ThrowsAsync<OperationCanceledException>(task.AsTask);
    }

    [Fact]
    public void A_result_that_is_read_twice_does_not_put_the_object_into_the_pool_again()
    {
        PendingReply pending = PendingReply.Rent();
        ValueTask<EndpointReply> task = pending.Task;
        pending.SettleCancelled(default);
        Assert.True(SpinWait.SpinUntil(() => task.IsCompleted, TimeSpan.FromSeconds(60)));
        Assert.Throws<OperationCanceledException>(() => task.GetAwaiter().GetResult());
        Assert.Same(pending, PendingReply.Rent()); // each thread has a pool of its own, which gives out the newest object first

        Assert.Throws<InvalidOperationException>(() => task.GetAwaiter().GetResult());

        Assert.NotSame(pending, PendingReply.Rent());
    }
}
