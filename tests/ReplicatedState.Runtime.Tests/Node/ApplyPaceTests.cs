using ReplicatedState.Runtime.Groups;

namespace ReplicatedState.Runtime.Tests.Node;

public sealed class ApplyPaceTests
{
    private const long TickUs = 50_000;
    private const long SecondUs = 1_000_000;

    [Fact]
    public void A_new_machine_runs_on_the_shard_once_it_has_been_fast_for_a_while()
    {
        var pace = new ApplyPace(isTrusted: false, TickUs);
        for (int call = 0; call < ApplyPace.ProbationCalls; call++)
        {
            Assert.True(pace.IsSlow(call));
            pace.Count(1, longestUs: ApplyPace.StretchUsMax, nowUs: call);
        }

        Assert.False(pace.IsSlow(ApplyPace.ProbationCalls));
    }

    [Fact]
    public void A_slow_call_restarts_the_probation_of_a_machine()
    {
        var pace = new ApplyPace(isTrusted: false, TickUs);
        pace.Count(ApplyPace.ProbationCalls - 1, 10, nowUs: 0);
        pace.Count(1, ApplyPace.StretchUsMax + 1, nowUs: 0);
        pace.Count(ApplyPace.ProbationCalls - 1, 10, nowUs: SecondUs);
        Assert.True(pace.IsSlow(SecondUs));
        pace.Count(1, 10, nowUs: SecondUs);
        Assert.False(pace.IsSlow(SecondUs));
    }

    [Fact]
    public void Garbage_collections_do_not_move_a_fast_machine_off_the_shard()
    {
        var pace = new ApplyPace(isTrusted: true, TickUs);
        for (long now = 0; now < 60 * SecondUs; now += SecondUs / 8)
        {
            pace.Count(16, 1_000, now);
            Assert.False(pace.IsSlow(now));
        }
    }

    [Fact]
    public void A_machine_that_uses_more_than_one_percent_of_the_time_moves_to_a_worker_until_it_is_fast_again()
    {
        var pace = new ApplyPace(isTrusted: true, TickUs);
        long now = 0;
        for (; !pace.IsSlow(now); now += 10_000)
        {
            Assert.True(now < SecondUs, "3 % of the time is too much");
            pace.Count(1, 300, now);
        }

        pace.Count(1000, 10, now);
        Assert.True(pace.IsSlow(now + (SecondUs / 10)), "a few fast calls do not make up for the slow ones");
        Assert.False(pace.IsSlow(now + SecondUs));
    }

    [Fact]
    public void A_busy_quick_machine_stays_on_the_shard_when_it_is_interrupted_but_not_when_it_turns_slow()
    {
        var pace = new ApplyPace(isTrusted: true, graveUs: 50_000);
        for (long now = 1_000; now < SecondUs; now += 1_000)
        {
            pace.Count(16, now % 30_000 == 0 ? 3_000 : 30, now);
            Assert.False(pace.IsSlow(now));
        }

        pace.Count(1, 10_001, SecondUs);
        Assert.True(pace.IsSlow(SecondUs));
    }

    [Fact]
    public void An_hour_of_harmless_slow_stretches_is_forgotten_within_ten_seconds()
    {
        var pace = new ApplyPace(isTrusted: true, TickUs);
        for (long now = 0; now < 3600 * SecondUs; now += 10_000)
            pace.Count(16, 500, now);
        pace.Count(ApplyPace.ProbationCalls, 10, 3600 * SecondUs);

        Assert.True(pace.IsSlow(3609 * SecondUs));
        Assert.False(pace.IsSlow(3610 * SecondUs));
    }

    [Fact]
    public void A_command_slow_enough_to_cause_an_election_moves_the_machine_to_a_worker_for_a_long_time()
    {
        var pace = new ApplyPace(isTrusted: true, TickUs);
        pace.Count(1, SecondUs, nowUs: SecondUs);
        pace.Count(1000, 10, nowUs: SecondUs);
        Assert.True(pace.IsSlow(900 * SecondUs));
        Assert.False(pace.IsSlow(1002 * SecondUs));
    }
}
