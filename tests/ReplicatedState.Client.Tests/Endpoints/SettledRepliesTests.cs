namespace ReplicatedState.Client.Tests.Endpoints;

public sealed class SettledRepliesTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    [Fact]
    public void A_caller_that_blocks_holds_up_no_other()
    {
        var replies = new SettledReplies();
        for (int round = 0; round < 50; round++)
        {
            var others = new CountdownEvent(300);
            for (int i = 0; i < others.InitialCount; i++)
            {
                if (i == round)
                    replies.Add(new Caller(() => others.Wait(2 * Limit)));
                replies.Add(new Caller(() => others.Signal()));
            }

            Assert.True(others.Wait(Limit));
        }
    }

    [Fact]
    public void No_reply_is_left_waiting_when_several_threads_add_them()
    {
        var replies = new SettledReplies();
        for (int round = 1; round < 1000; round++)
        {
            var left = new CountdownEvent(round);
            Parallel.For(0, round, _ => replies.Add(new Caller(() => left.Signal())));

            Assert.True(left.Wait(Limit));
        }
    }

    private sealed class Caller(Action continuation) : IThreadPoolWorkItem
    {
        public void Execute() => continuation();
    }
}
