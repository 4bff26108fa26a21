using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>A timer keeps its command as bytes, which are part of the state's hash.</summary>
public sealed class ScheduledTableTests
{
    private const string Head = """
        public sealed record Shift(HashSet<string> Names);
        [ReplicatedStateMachine("rota")]
        public sealed partial class Rota
        {
            [State] private Shift _shift = new([]);
            [State] private readonly HashSet<string> _waiting = [];
            [State] private int _served;
            [Command] public void Serve(int extra, Shift shift) => _served += extra + shift.Names.Count;
            [Command] public int Count(HashSet<string> names) => _served += names.Count;
            [Command] public void List(List<string> names) => _served += names.Count;

        """;

    [Theory]
    [InlineData("RotaCommands.Serve(1, ⟦_shift⟧)")]
    [InlineData("RotaCommands.Serve(1, new Shift(⟦_waiting⟧))")]
    [InlineData("RotaCommands.Count(⟦_waiting⟧)")]
    [InlineData("RotaCommands.List(⟦_waiting.ToList()⟧)")]
    public Task A_hash_table_of_the_state_within_an_argument_is_reported_once(string command) =>
        Diagnosis.FindsWithClientsAsync(new DeterminismAnalyzer(), "RSM1008", Scheduling(command));

    [Theory]
    [InlineData("RotaCommands.Serve(_waiting.Count, given)")]
    [InlineData("RotaCommands.Serve(_shift.Names.Count, new Shift([\"ann\"]))")]
    [InlineData("RotaCommands.List([.. _waiting.Order(StringComparer.Ordinal)])")]
    public Task An_argument_with_the_same_order_on_every_replica_is_not_reported(string command) =>
        Diagnosis.IsSilentWithClientsAsync(new DeterminismAnalyzer(), Scheduling(command));

    private static string Scheduling(string command) =>
        $"{Head}[Command] public void Plan(Shift given, CommandContext context) => context.Schedule(TimeSpan.FromHours(1), {command}); }}";
}
