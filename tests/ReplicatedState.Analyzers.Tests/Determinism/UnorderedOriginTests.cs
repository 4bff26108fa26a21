using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>Only a table that a snapshot restores, or a copy of one, has another order on another replica.</summary>
public sealed class UnorderedOriginTests
{
    private const string Head = """
        public sealed record Round(List<int> Players, Dictionary<int, int>? Scores = null)
        {
            public HashSet<int> Watchers { get; init; } = [];
            public void Kick() => Watchers.UnionWith(Scores!.Keys.ToList());
        }

        [ReplicatedStateMachine("m")]
        partial class M
        {
            [State] private readonly HashSet<int> _set = [];
            [State] private readonly Dictionary<int, int> _table = [];
            [State] private readonly List<Round> _rounds = [];
            [State] private readonly Queue<int> _queue = [];
            [State] private readonly SortedDictionary<int, List<int>> _lists = [];
            [State] private readonly SortedDictionary<int, HashSet<int>> _sets = [];
            [State] private System.Collections.Immutable.ImmutableList<int> _fixed = [];

            [Command] public void Do(Round round)
            {

        """;

    [Theory]
    [InlineData("var all = _set.ToList(); _rounds.Add(new Round(⟦all⟧));")]
    [InlineData("var all = _set.ToList(); var next = round with { Players = ⟦all⟧ }; _rounds.Add(next);")]
    [InlineData("var all = _set.ToList(); _lists.Add(1, ⟦all⟧);")]
    [InlineData("if (_sets.Remove(1, out var set)) foreach (int one in ⟦set⟧) _queue.Enqueue(one);")]
    [InlineData("_fixed = _fixed.AddRange(⟦_set⟧);")]
    [InlineData("_fixed = _fixed.AddRange(⟦_set.ToList()⟧);")]
    [InlineData("_fixed = _fixed.AddRange(⟦_set⟧).Sort(0, 1, null);")]
    [InlineData("_fixed = _fixed.AddRange(⟦_set⟧).Sort((a, b) => _rounds[0].Players.Count);")]
    [InlineData("var mine = new HashSet<int>(); mine.UnionWith(⟦_set.ToList()⟧); _queue.Enqueue(mine.First());")]
    [InlineData("round ??= _rounds[0]; _queue.Enqueue(⟦round.Scores⟧!.First().Key);")]
    [InlineData("_rounds.ForEach(old => _queue.Enqueue(⟦old.Scores⟧!.First().Key));")]
    public Task Its_order_is_reported_once(string code) => Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1008", Head + code + "}}");

    [Theory]
    [InlineData("var all = _set.ToList(); all.Sort(); _rounds.Add(new Round(all));")]
    [InlineData("var all = _set.ToList(); _queue.Enqueue(new Round(all).Players.Count);")]
    [InlineData("var all = _set.ToList(); _sets[1] = [.. all];")]
    [InlineData("_set.UnionWith(_table.Keys.ToList());")]
    [InlineData("_fixed = _fixed.AddRange(_set).Sort();")]
    [InlineData("_fixed = _fixed.AddRange(_set).Sort((a, b) => b.CompareTo(a));")]
    [InlineData("round.Kick();")]
    [InlineData("var mine = new SortedSet<int>(); mine.UnionWith(_set.ToList()); _queue.Enqueue(mine.Min);")]
    [InlineData("var mine = new HashSet<int>(round.Players); mine.ExceptWith(_set.ToList()); _queue.Enqueue(mine.Count);")]
    public Task Another_order_is_not_reported(string code) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + code + "}}");
}
