using ReplicatedState.Consensus;
using ReplicatedState.Runtime.Requests;
using ReplicatedState.Runtime.Tests.Apply.Harness;
using ReplicatedState.Runtime.Tests.Node.Harness;

namespace ReplicatedState.Runtime.Tests.Node;

/// <summary>Retries of commands whose entries still wait for the disk. Each further entry would lengthen that wait.</summary>
public sealed class RetriedCommandTests
{
    private readonly TestCluster _cluster = TestCluster.Formed(1);
    private readonly ulong _session;

    public RetriedCommandTests()
    {
        _cluster.Leader.Command(Tally.Add("b", 1)); // few calls of a command enter the log before it has run once
        TestCall open = _cluster.Leader.OpenSession();
        _cluster.RunUntil(() => open.IsComplete);
        _session = open.Index;
        _cluster.Held.Hold(static name => name == "storage");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Retries_after_timeouts_get_the_results_of_the_first_entries(bool inSession)
    {
        // More commands than the leader's list of waiting calls has room for at first.
        int[] commands = [.. Enumerable.Range(1, 100)];
        for (int attempt = 0; attempt < 3; attempt++)
        {
            TestCall[] timedOut = [.. commands.Select(number => Send(number, inSession, timeoutMs: 50))];
            _cluster.RunFor(100);
            Assert.All(timedOut, call => Assert.Equal(ReplyStatus.OutcomeUnknown, call.Status));
        }

        TestCall[] last = [.. commands.Select(number => Send(number, inSession))];
        Finish();

        Assert.Equal(commands, last.Select(call => (int)call.Number));
        Assert.Equal(last[^1].Index, _cluster.Leader.Group()!.LastIndex);
    }

    [Fact]
    public void A_retry_in_a_session_takes_the_place_of_an_attempt_that_still_waits()
    {
        TestCall first = Send(1, inSession: true);
        _cluster.RunFor(1100);
        TestCall second = Send(1, inSession: true);
        Finish();

        Assert.Equal((ReplyStatus.OutcomeUnknown, 1L), (first.Status, second.Number));
        Assert.Equal(second.Index, _cluster.Leader.Group()!.LastIndex);
    }

    [Fact]
    public void Two_callers_that_wait_with_the_same_key_both_get_the_result()
    {
        TestCall first = Send(1, inSession: false);
        _cluster.RunFor(1100);
        TestCall second = Send(1, inSession: false);
        Finish();

        Assert.Equal((1L, 1L), (first.Number, second.Number));
    }

    [Fact]
    public void A_retry_after_the_entry_was_applied_gets_the_kept_result()
    {
        Send(1, inSession: true, timeoutMs: 50);
        _cluster.RunFor(100);
        Finish();
        TestCall[] later = [Send(2, inSession: true), Send(1, inSession: true)];
        Finish();

        Assert.Equal([2L, 1L], later.Select(call => call.Number));
    }

    [Theory]
    [InlineData(1000, ReplyStatus.Ok)]
    [InlineData(200, ReplyStatus.OutcomeUnknown)]
    public void A_command_in_the_log_is_answered_until_its_grace_ends(int graceMs, ReplyStatus status)
    {
        TestCall call = Send(1, inSession: true, timeoutMs: 50, graceMs);
        _cluster.RunFor(500);
        Finish();

        Assert.Equal(status, call.Status);
    }

    [Fact]
    public void A_retry_with_a_key_takes_the_place_of_an_attempt_in_its_grace()
    {
        TestCall first = Send(1, inSession: false, timeoutMs: 50, graceMs: 10_000);
        _cluster.RunFor(100);
        TestCall second = Send(1, inSession: false);
        Finish();

        Assert.Equal((ReplyStatus.OutcomeUnknown, 1L), (first.Status, second.Number));
        Assert.Equal(second.Index, _cluster.Leader.Group()!.LastIndex);
    }

    [Fact]
    public void A_waiting_command_is_held_only_by_its_entry()
    {
        TestCall call = Send(1, inSession: true);
        _cluster.RunFor(50);

        Assert.Equal((false, 0), (call.IsComplete, call.Payload.Length));
    }

    private TestCall Send(int number, bool inSession, int timeoutMs = 10_000, int graceMs = 0)
    {
        var call = new TestCall
        {
            Kind = RequestKind.Command,
            Payload = Payload.Of(Tally.Add("a", 1)),
            DeadlineMs = _cluster.Clock.MonotonicMs + timeoutMs,
            GraceMs = graceMs,
            Session = inSession ? _session : 0,
            Sequence = inSession ? (ulong)number : 0,
            IdempotencyKey = inSession ? [] : BitConverter.GetBytes(number),
        };
        _cluster.Calls.Add(call);
        _cluster.Leader.Running!.Submit(call);
        return call;
    }

    private void Finish()
    {
        _cluster.RunFor(50);
        _cluster.Held.Release();
        _cluster.RunFor(200);
        _cluster.AssertAllCallsEnded();
    }
}
