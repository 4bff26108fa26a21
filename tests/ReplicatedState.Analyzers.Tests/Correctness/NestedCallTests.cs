using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Correctness;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Correctness;

public sealed class NestedCallTests
{
    private const string Other = """
        [ReplicatedStateMachine("stock")]
        public sealed partial class Stock
        {
            [State] private long _left;
            [Command] public long Take(long count) => _left -= count;
            [Query] public long Left() => _left;
        }

        """;

    private const string Head = Other + """
        [ReplicatedStateMachine("shop")]
        public sealed partial class Shop
        {
            [State] private long _sold;

        """;

    [Theory]
    [InlineData("[Transient] private readonly IStockClient? ⟦_stock⟧; [Command] public void Do() => _sold++;")]
    [InlineData("[Transient] private InMemoryStockClient ⟦Stock⟧ { get; } = new(); [Command] public void Do() => _sold++;")]
    [InlineData("[Transient] private IStateMachineChannel? ⟦_channel⟧; [Command] public void Do() => _sold++;")]
    [InlineData("[Transient] private Lazy<IShopClient>? ⟦_self⟧; [Command] public void Do() => _sold++;")]
    public Task A_client_held_by_a_machine_is_reported(string members) =>
        Diagnosis.FindsWithClientsAsync(new HeldClientAnalyzer(), "RSM2004", Head + members + "}");

    [Theory]
    [InlineData(
        "[Command] public void Do() { _sold++; _ = ⟦new StockClient(Channels.Default).TakeAsync(1)⟧; } } "
        + "static class Channels { public static readonly IStateMachineChannel Default = null!; }")]
    [InlineData(
        "[Command] public void Do() { _sold++; Notifier.Tell(1); } } static class Notifier { "
        + "public static readonly IStockClient Stock = null!; public static void Tell(long count) => _ = ⟦Stock.TakeAsync(count)⟧; }")]
    [InlineData(
        "[Command] public void Do() => _sold++; [Query] public long Count() { Notifier.Tell(1); return _sold; } } static class Notifier { "
        + "public static readonly IStockClient Stock = null!; public static void Tell(long count) => _ = ⟦Stock.TakeAsync(count)⟧; }")]
    [InlineData(
        "[Command] public void Do() { _sold++; Notifier.Tell(1); } [Query] public long Count() { Notifier.Tell(1); return _sold; } "
        + "} static class Notifier { public static readonly IStockClient Stock = null!; "
        + "public static void Tell(long count) => _ = ⟦Stock.TakeAsync(count)⟧; }")]
    public Task A_client_that_a_command_reaches_is_reported(string members) =>
        Diagnosis.FindsWithClientsAsync(new DeterminismAnalyzer(), "RSM2004", Head + members);

    [Fact]
    public async Task A_client_that_a_query_and_a_partial_command_reach_is_one_error()
    {
        const string Members = "[Command] public partial void Do(); public partial void Do() => Notifier.Tell(++_sold); "
            + "[Query] public long Count() { Notifier.Tell(1); return _sold; } } static class Notifier { "
            + "public static readonly IStockClient Stock = null!; public static void Tell(long count) => _ = Stock.TakeAsync(count); }";

        Diagnostic found = Assert.Single(
            await Diagnosis.AnalyzeAsync(Diagnosis.Generate(Diagnosis.Compile(Head + Members)), [], new DeterminismAnalyzer()));

        Assert.Equal(("RSM2004", DiagnosticSeverity.Error), (found.Id, found.Severity));
    }

    [Theory]
    [InlineData(
        "[Command] public void Do() => _sold++; } class Desk(IStockClient stock, IShopClient shop) { "
        + "public async Task Sell() { await stock.TakeAsync(1); await shop.DoAsync(); } }")]
    [InlineData(
        "[Command] public void Do(CommandContext context) { _sold++; context.Schedule(TimeSpan.FromHours(1), ShopCommands.Do()); } }")]
    public async Task Client_calls_outside_of_a_machine_are_not_reported(string members)
    {
        await Diagnosis.IsSilentWithClientsAsync(new DeterminismAnalyzer(), Head + members);
        await Diagnosis.IsSilentWithClientsAsync(new HeldClientAnalyzer(), Head + members);
    }

    [Fact]
    public async Task The_message_names_the_calls_that_lead_to_the_client()
    {
        string source = Head
            + "[Command] public void Do() { _sold++; Notifier.Tell(1); } } static class Notifier { "
            + "public static readonly IStockClient Stock = null!; public static void Tell(long count) => _ = Stock.TakeAsync(count); }";

        Diagnostic only = Assert.Single(
            await Diagnosis.AnalyzeAsync(Diagnosis.Generate(Diagnosis.Compile(source)), [], new DeterminismAnalyzer()));

        Assert.StartsWith(
            "'Stock.TakeAsync(count)' calls a replicated machine from inside a machine, ", only.GetMessage(null), StringComparison.Ordinal);
        Assert.EndsWith(" (Shop.Do → Notifier.Tell)", only.GetMessage(null), StringComparison.Ordinal);
    }
}
