using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Correctness;

public sealed class CacheRaceTests
{
    private const string Members = """
        partial class M
        {
            [Transient] private long? _total;
            [Transient] private long _reads;
            [Transient] private readonly Dictionary<string, int> _lengths = [];
            [Transient] private readonly System.Collections.Concurrent.ConcurrentDictionary<string, int> _safe = [];
            [Command] public void Do() => _total = null;

        """;

    private const string Head = """[ReplicatedStateMachine("m", ConcurrentQueries = true)]""" + Members;

    [Theory]
    [InlineData("[Query] public long Total() => ⟦_total⟧ ??= 7;")]
    [InlineData("[Query] public long Reads() => Count(); private long Count() => ++⟦_reads⟧;")]
    [InlineData("[Query] public int Length(string name) => ⟦_lengths[name]⟧ = name.Length;")]
    [InlineData("[Query] public bool Note(string name) => ⟦_lengths.TryAdd(name, 1)⟧;")]
    public Task A_query_that_fills_a_cache_is_reported(string query) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM2011", Head + query + "}");

    [Theory]
    [InlineData("[Query] public long Total() => _total ?? _lengths.Count;")]
    [InlineData("[Query] public long Reads() => System.Threading.Interlocked.Increment(ref _reads);")]
    [InlineData("[Query] public int Length(string name) => _safe.GetOrAdd(name, static key => key.Length);")]
    [InlineData("[Query] public int Length(string name) => _safe[name] = name.Length;")]
    [InlineData("[Query] public bool Note(string name) { lock (_lengths) return _lengths.TryAdd(name, 1); }")]
    public Task Reads_and_synchronized_changes_are_not(string query) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + query + "}");

    [Fact]
    public Task Queries_that_run_one_at_a_time_may_fill_a_cache() => Diagnosis.IsSilentAsync(
        new DeterminismAnalyzer(), """[ReplicatedStateMachine("m")]""" + Members + "[Query] public long Total() => _total ??= 7; }");
}
