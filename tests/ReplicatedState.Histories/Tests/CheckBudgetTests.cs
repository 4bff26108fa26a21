using ReplicatedState.Testing.Histories;

namespace ReplicatedState.Histories.Tests;

/// <summary>Long histories, and histories that exceed the budget.</summary>
public sealed class CheckBudgetTests
{
    [Fact]
    public void Checking_100000_operations_on_100_keys_visits_about_as_many_states()
    {
        const int Operations = 100_000;
        List<Operation<RegisterCall, RegisterResult>> history = RandomHistory.Make(
            7, Operations, keys: 100, values: 0, spread: 500, unknownPerMille: 10);
        HistoryCheck<RegisterCall, RegisterResult> check = LinearizabilityChecker.Check(RegisterModel.Register, history);
        Assert.True(check.Verdict == HistoryVerdict.Linearizable, check.Violation?.Explanation ?? check.Doubt);
        Assert.InRange(check.StatesExplored, Operations / 10, 3L * Operations);
    }

    [Fact]
    public void Checking_100000_operations_on_a_single_key_takes_no_more_states()
    {
        const int Operations = 100_000;
        List<Operation<RegisterCall, RegisterResult>> history = RandomHistory.Make(
            8, Operations, keys: 1, values: 0, spread: 5, unknownPerMille: 0);
        HistoryCheck<RegisterCall, RegisterResult> check = LinearizabilityChecker.Check(RegisterModel.Register, history);
        Assert.True(check.Verdict == HistoryVerdict.Linearizable, check.Violation?.Explanation ?? check.Doubt);
        Assert.InRange(check.StatesExplored, Operations / 10, 3L * Operations);
    }

    [Fact]
    public void Unknown_writes_that_were_never_read_add_no_states()
    {
        List<Operation<RegisterCall, RegisterResult>> history = [.. Enumerable.Range(0, 200)
            .Select(i => Script.Parse($"{i} {i}-? w {i}")[0])];
        history.AddRange(Script.Parse("900 1000-1001 w a", "900 1002-1003 r b"));
        HistoryCheck<RegisterCall, RegisterResult> check = LinearizabilityChecker.Check(
            RegisterModel.Register, history, new CheckBudget { StatesMax = 1_000 });
        Assert.Equal(HistoryVerdict.NotLinearizable, check.Verdict);
    }

    [Fact]
    public void Orders_of_appends_that_no_client_saw_count_as_one()
    {
        HistoryCheck<RegisterCall, RegisterResult> check = LinearizabilityChecker.Check(
            RegisterModel.Register, TooHard().TakeLast(13), new CheckBudget { StatesMax = 1 << 12 });
        Assert.Equal(HistoryVerdict.NotLinearizable, check.Verdict);
        Assert.Contains("or another that no client saw", check.Violation!.Explanation, StringComparison.Ordinal);
    }

    [Fact]
    public void A_history_with_many_overwritten_appends_is_decided()
    {
        List<Operation<RegisterCall, RegisterResult>> history = RandomHistory.Make(
            1098086075827226829, operations: 130, values: 0, spread: 8, unknownPerMille: 0, appends: true);
        HistoryCheck<RegisterCall, RegisterResult> check = LinearizabilityChecker.Check(
            RegisterModel.Register, history, new CheckBudget { StatesMax = 50_000 });
        Assert.True(check.Verdict == HistoryVerdict.Linearizable, check.Violation?.Explanation ?? check.Doubt);
    }

    [Fact]
    public void An_exhausted_budget_gives_an_inconclusive_verdict_with_a_reason()
    {
        HistoryCheck<RegisterCall, RegisterResult> check = LinearizabilityChecker.Check(
            RegisterModel.Register, TooHard(), new CheckBudget { StatesMax = 10_000 });
        Assert.Equal(HistoryVerdict.Inconclusive, check.Verdict);
        Assert.Null(check.Violation);
        Assert.Contains("Key 'hard' with 41 operations is undecided: 10000 states were explored.", check.Doubt, StringComparison.Ordinal);
    }

    [Fact]
    public void A_violation_on_one_key_decides_even_if_another_key_is_inconclusive()
    {
        List<Operation<RegisterCall, RegisterResult>> history =
            [.. TooHard(), .. Script.Parse("1 0-1 w 1", "1 2-3 r 2").Select(o => o with { Key = "easy" })];
        HistoryCheck<RegisterCall, RegisterResult> check = LinearizabilityChecker.Check(
            RegisterModel.Register, history, new CheckBudget { StatesMax = 10_000 });
        Assert.Equal(HistoryVerdict.NotLinearizable, check.Verdict);
        Assert.Equal("easy", check.Violation!.Key);
    }

    [Fact]
    public void A_budget_gives_the_same_verdict_every_time()
    {
        HistoryCheck<RegisterCall, RegisterResult> first = LinearizabilityChecker.Check(
            RegisterModel.Register, TooHard(), new CheckBudget { StatesMax = 5_000 });
        HistoryCheck<RegisterCall, RegisterResult> second = LinearizabilityChecker.Check(
            RegisterModel.Register, TooHard(), new CheckBudget { StatesMax = 5_000 });
        Assert.Equal(first, second);
    }

    [Fact]
    public void A_time_limit_uses_the_given_clock()
    {
        var clock = new AdvancingClock();
        HistoryCheck<RegisterCall, RegisterResult> check = LinearizabilityChecker.Check(
            RegisterModel.Register, TooHard(), new CheckBudget { MillisecondsMax = 5, Clock = clock });
        Assert.Equal(HistoryVerdict.Inconclusive, check.Verdict);
        Assert.Contains("5 ms are over", check.Doubt, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() =>
            LinearizabilityChecker.Check(RegisterModel.Register, TooHard(), new CheckBudget { MillisecondsMax = 5 }));
    }

    /// <summary>Forty concurrent appends, and a read of a value that none of their 40! orders produces.</summary>
    private static List<Operation<RegisterCall, RegisterResult>> TooHard() =>
    [
        .. Enumerable.Range(0, 40).Select(i => new Operation<RegisterCall, RegisterResult>
        {
            Client = i,
            Call = 0,
            Return = 10,
            Key = "hard",
            Input = new RegisterCall(RegisterCallKind.Append, RegisterValue.Of($"<{i}>")),
            Status = OperationStatus.Ok,
        }),
        new Operation<RegisterCall, RegisterResult>
        {
            Client = 99,
            Call = 20,
            Return = 21,
            Key = "hard",
            Input = new RegisterCall(RegisterCallKind.Read),
            Output = new RegisterResult(RegisterValue.Of("something else")),
            Status = OperationStatus.Ok,
        },
    ];

    /// <summary>A clock that advances by a millisecond at every reading.</summary>
    private sealed class AdvancingClock : Runtime.Scheduling.IClock
    {
        private long _nowMs;

        public long WallMs => _nowMs++;

        public long MonotonicMs => _nowMs++;

        public long MonotonicUs => _nowMs++ * 1000;
    }
}
