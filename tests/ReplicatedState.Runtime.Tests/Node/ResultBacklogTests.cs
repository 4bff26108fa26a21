using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Commands with large results, which a node would have to drop if their callers lacked room.</summary>
public sealed class ResultBacklogTests
{
    private const int Large = 4 << 20;
    private readonly TestCluster _cluster = TestCluster.Formed(1);

    private int Unapplied => (int)(_cluster.Leader.Group()!.LastIndex - _cluster.Leader.Group()!.Applied);

    [Theory]
    [InlineData(Large, 8)]
    [InlineData(1 << 20, 32)]
    [InlineData(65_000, 40)]
    public void A_burst_enters_the_log_up_to_32_MiB_of_large_results_and_the_rest_follows(int resultBytes, int atOnce)
    {
        Await(Send(resultBytes, 1));
        _cluster.Held.Hold(static name => name == "storage");

        TestCall[] burst = Send(resultBytes, 40);
        _cluster.RunFor(20);

        Assert.Equal(atOnce, Unapplied);
        _cluster.Held.Release();
        Assert.All(Await(burst), static call => Assert.Equal(ReplyStatus.Ok, call.Status));
    }

    [Fact]
    public void The_waiting_commands_of_a_connection_that_fills_up_are_refused_unexecuted_and_hold_up_no_others()
    {
        Await(Send(Large, 1));
        TestCall[] burst = Send(Large, 100);
        TestCall[] ofAnother = Send(Large, 1);
        burst[0].OnReply = () => Array.ForEach(burst, static call => call.IsConnectionFull = true);

        Await([.. burst, .. ofAnother]);

        Assert.Equal(ReplyStatus.Ok, ofAnother[0].Status);
        Assert.All(burst[..8], static call => Assert.Equal(ReplyStatus.Ok, call.Status));
        Assert.All(burst[8..], static call => Assert.Equal(ReplyStatus.Overloaded, call.Status));
        Assert.Contains("large results", burst[^1].Message);
        Assert.Equal(burst[7].Index + 1, ofAnother[0].Index);
    }

    [Fact]
    public void A_full_connection_may_send_other_commands_and_the_same_one_once_its_results_are_small()
    {
        Await(Send(Large, 1));
        Assert.Equal([ReplyStatus.Overloaded, ReplyStatus.Ok], [OverFullConnection(Tally.Fill(1)), OverFullConnection(Tally.Add("a", 1))]);

        Await(Send(resultBytes: 1, 140));

        Assert.Equal(ReplyStatus.Ok, OverFullConnection(Tally.Fill(1)));
    }

    private ReplyStatus OverFullConnection(byte[] command)
    {
        TestCall call = _cluster.Leader.Command(command);
        call.IsConnectionFull = true;
        return Await([call])[0].Status;
    }

    private TestCall[] Send(int resultBytes, int count) =>
        [.. Enumerable.Range(0, count).Select(_ => _cluster.Leader.Command(Tally.Fill(resultBytes)))];

    private TestCall[] Await(TestCall[] calls)
    {
        _cluster.StepUntil(() => calls.All(static call => call.IsComplete));
        return calls;
    }
}
