using ReplicatedState.Generators.Tests.Driver;

namespace ReplicatedState.Generators.Tests.Restoring;

/// <summary>What a constructor did to the arguments of its base class isn't done again at a restore.</summary>
public sealed class BaseConstructorTests
{
    [Theory]
    [InlineData("Transfer(To, From, Amount)", "b a 5")]
    [InlineData("Transfer(From: To, To: From, Amount: Amount)", "b a 5")]
    [InlineData("Transfer(From, To, -Amount)", "a b -5")]
    [InlineData("Transfer(From, To, Amount)", "a b 5")]
    public void A_record_keeps_what_it_has_passed_to_its_base(string call, string kept)
    {
        string source = $$"""
            public record Transfer(string From, string To, int Amount);
            public sealed record Refund(string From, string To, int Amount) : {{call}};

            [ReplicatedStateMachine("bank")]
            public sealed partial class Bank
            {
                [State] private Refund? _last;
                [Command] public Refund Refund() => _last = new Refund("a", "b", 5);
                [Query] public Refund? Last() => _last;
            }

            public static class Trial
            {
                public static string Run()
                {
                    var bank = new InMemoryBankClient();
                    Refund result = bank.RefundAsync().AsTask().Result;
                    return $"{Text(result)}; {Text(Restart.Of(bank.Machine).Last()!)}";
                }

                private static string Text(Refund refund) => $"{refund.From} {refund.To} {refund.Amount}";
            }
            """;
        Assert.Equal($"{kept}; {kept}", Trial.Run(source));
    }

    /// <summary>RSM0025 warns of such an argument. Its logged commands must still replay with the same result.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("public Refund() : this(\"\", \"\") { }")]
    public void An_argument_that_reorders_its_base_goes_through_that_constructor(string other)
    {
        string source = $$"""
            public record Transfer(string From, string To);
            public sealed record Refund(string From, string To) : Transfer(To, From) { {{other}} }

            [ReplicatedStateMachine("bank")]
            public sealed partial class Bank
            {
                [State] private Refund? _last;
                [Command] public void Keep(Refund refund) => _last = refund;
                [Query] public string Last() => $"{_last!.From} {_last.To}";
            }

            public static class Trial
            {
                public static string Run()
                {
                    var bank = new InMemoryBankClient();
                    bank.KeepAsync(new Refund("a", "b")).AsTask().Wait();
                    return $"{bank.Machine.Last()}; {Restart.Of(bank.Machine).Last()}";
                }
            }
            """;
        Assert.Equal("a b; a b", Trial.Run(source));
    }
}
