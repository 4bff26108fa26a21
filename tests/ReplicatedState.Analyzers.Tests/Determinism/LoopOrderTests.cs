using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>Loops and queries over the objects in a hash table, as a queue of jobs has them.</summary>
public sealed class LoopOrderTests
{
    private const string Head = """
        [ReplicatedStateMachine("jobs")]
        public sealed partial class Jobs
        {
            public sealed class Job { public int Id { get; set; } public int Load { get; set; } public bool Done { get; set; } }
            public sealed class Team { public HashSet<string> Members { get; set; } = []; }
            [State] private readonly Dictionary<int, Job> _jobs = [];
            [State] private readonly Dictionary<string, Team> _teams = [];
            [State] private readonly Dictionary<string, HashSet<string>> _groups = [];
            [State] private readonly OrderedDictionary<int, int> _ordered = [];
            [State] private readonly HashSet<string> _names = [];
            [State] private readonly List<string> _list = [];
            [State] private readonly Dictionary<string, Hold> _holds = [];
            [State] private int _last;
            public sealed record Hold(int Days);
            private int Next() => ++_last;
            private int Twice(Job job) => job.Load * 2 + _last;
            private IEnumerable<string> Long => _names.Where(name => name.Length > 3);

        """;

    [Theory]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) if (!job.Done) { job.Done = true; break; }")]
    [InlineData("bool", "foreach (var pair in ⟦_jobs⟧) if (pair.Value.Load < 3) { pair.Value.Load++; return true; } return false;")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) { int share = Math.Min(n, job.Load); job.Load -= share; n -= share; }")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) if (n > 0) { n--; job.Done = true; }")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) { _last = _last + 1; job.Load += _last; }")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) job.Id = Next();")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) _ordered[job.Id] = job.Load;")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) _last = _last + _last * job.Load;")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) if (job.Load > n) { n = job.Load; _last = job.Id; }")]
    [InlineData("void", "List<string> all = []; foreach (var one in ⟦_names⟧) all.Add(one); foreach (var one in all) _list.Add(one);")]
    [InlineData("string", "List<string> all = []; foreach (var one in ⟦_names⟧) all.Add(one); return all[0];")]
    [InlineData("void", "List<int> ids = []; foreach (int id in ⟦_jobs.Keys⟧) if (ids.Count < n) ids.Add(id); "
        + "foreach (int id in ids) _jobs.Remove(id);")]
    [InlineData("void", "List<int> ids = []; foreach (int id in ⟦_jobs.Keys⟧) ids.Add(id); "
        + "foreach (int id in ids) if (_jobs.Count > n) _jobs.Remove(id);")]
    [InlineData("void", "foreach (int id in ⟦_jobs.Keys⟧) _jobs[id].Load = ++_last;")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) { if (job.Load > n) n = job.Load; if (job.Load == n) job.Done = true; }")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) { _last = _last * 31; _last += job.Load; }")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) if (!job.Done && job.Id != n) { job.Done = true; break; }")]
    [InlineData("int", "return ⟦_jobs.Values⟧.OrderBy(job => (job.Load, n)).First().Id;")]
    [InlineData("int", "return ⟦_jobs.Values⟧.MinBy(job => _jobs[job.Load].Id)!.Id;")]
    [InlineData("void", "foreach (var name in ⟦_names⟧) _holds[name] = _holds[name] with { Days = ++_last };")]
    [InlineData("void", "foreach (var name in ⟦_names⟧) _jobs.Add(name.Length, new Job { Id = ++_last });")]
    [InlineData("Job", "Job last = new(); foreach (var job in ⟦_jobs.Values⟧) last = new Job { Id = job.Id }; return last;")]
    [InlineData("void", "Job? first = null; foreach (var job in ⟦_jobs.Values⟧) first ??= new Job { Id = job.Id };")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) _holds[k] = _holds[k] with { Days = job.Id };")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) { if (job.Id == n) break; job.Done = true; }")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) if (job.Id == n || !job.Done) { job.Done = true; break; }")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) { if (job.Id.Equals(n)) continue; job.Done = true; break; }")]
    [InlineData("void", "var sum = new Job(); foreach (var job in ⟦_jobs.Values⟧) { sum.Load += job.Load; job.Id = sum?.Load ?? 0; }")]
    [InlineData("void", "Job sum = new(), same = sum; foreach (var job in ⟦_jobs.Values⟧) { same.Load += job.Load; job.Id = sum.Load; }")]
    [InlineData("void", "foreach (var job in ⟦_jobs.Values⟧) if (job.Load > _last && Twice(job) < 100) _last = job.Load;")]
    [InlineData("void", "var all = _list; foreach (var one in ⟦_names⟧) all.Add(one);")]
    [InlineData("string", "var all = _names.Where(one => one != k); if (n > 0) all = all.Reverse(); return ⟦all⟧.First();")]
    [InlineData("string", "return _groups.GetValueOrDefault(k) is { } group ? ⟦group⟧.First() : k;")]
    [InlineData("string", "if (_groups.GetValueOrDefault(k) is not { } group) return k; return ⟦group⟧.First();")]
    [InlineData("string", "return ⟦Long⟧.First();")]
    [InlineData("int", "return _jobs.Values.GroupBy(job => job.Load).Sum(group => ⟦group⟧.First().Id);")]
    [InlineData("void", "foreach (var same in _jobs.Values.GroupBy(job => job.Load).OrderBy(g => g.Key)) n += ⟦same⟧.First().Id;")]
    [InlineData("int", "return ⟦_jobs.Values⟧.MinBy(job => job.Load)!.Id;")]
    [InlineData("string", "return System.Text.Json.JsonSerializer.Serialize(⟦_names⟧);")]
    [InlineData("void", "var all = _names.ToList(); ⟦all⟧.ForEach(one => _list.Add(one));")]
    [InlineData("Team", "return ⟦_teams[k]⟧;")]
    [InlineData("(int, Team)", "return ⟦(n, _teams[k])⟧;")]
    [InlineData("Team", "return new Team { Members = ⟦_names⟧ };")]
    public Task A_command_whose_effect_depends_on_the_order_is_reported(string result, string body) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1008", Machine(result, body));

    [Theory]
    [InlineData("void", "foreach (var job in _jobs.Values) job.Done = true;")]
    [InlineData("void", "foreach (var job in _jobs.Values) if (job.Id == n) { job.Done = true; break; }")]
    [InlineData("void", "foreach (var job in _jobs.Values) { int fee = job.Load * n; job.Load -= fee; _last += fee; }")]
    [InlineData("void", "foreach (var job in _jobs.Values) { if (job.Id != n) continue; job.Done = true; break; }")]
    [InlineData("void", "foreach (var (id, job) in _jobs) if (id == n) { job.Done = true; break; }")]
    [InlineData("void", "var sum = new Job(); foreach (var job in _jobs.Values) { sum.Load += job.Id; job.Id += _jobs[n].Load; }")]
    [InlineData("void", "foreach (int id in _jobs.Keys) _jobs[id].Load = _jobs[id].Load + n;")]
    [InlineData("int", "return _jobs.MaxBy(pair => pair.Value.Id).Key;")]
    [InlineData("void", "foreach (var job in _jobs.Values) job.Load = Twice(job);")]
    [InlineData("void", "foreach (var job in _jobs.Values) _last = _last + job.Load;")]
    [InlineData("int", "foreach (var job in _jobs.Values) { if (job.Load > n) n = job.Load; } return n;")]
    [InlineData("bool", "foreach (var job in _jobs.Values) { var copy = new Job(); copy.Done = job.Done; if (copy.Done) return true; } "
        + "return false;")]
    [InlineData("int", "var ended = new List<int>(); foreach (var pair in _jobs) if (pair.Value.Done) ended.Add(pair.Key); "
        + "foreach (int id in ended) _jobs.Remove(id); return ended.Count;")]
    [InlineData("string", "var all = _names.Where(one => one != k); all = all.Order(StringComparer.Ordinal); return all.First();")]
    [InlineData("int", "return _jobs.Values.GroupBy(job => job.Load).Max(group => group.Count());")]
    [InlineData("int", "return _jobs.Values.OrderBy(job => job.Id).GroupBy(job => job.Load).Sum(group => group.First().Id);")]
    [InlineData("int", "return _jobs.Values.MinBy(job => job.Id)!.Load;")]
    [InlineData("int", "return _jobs.Values.OrderBy(job => (job.Load, job.Id)).First().Id;")]
    [InlineData("void", "var all = _names.ToList(); all.ForEach(one => _groups.Remove(one));")]
    [InlineData("void", "foreach (var name in _names) _holds[name] = _holds[name] with { Days = _holds[name].Days + 1 };")]
    [InlineData("void", "foreach (var job in _jobs.Values.ToList()) _jobs[job.Id] = new Job { Id = job.Id };")]
    [InlineData("int", "foreach (var job in _jobs.Values) if (!job.Done && job.Load < n) n = job.Load; return n;")]
    [InlineData("void", "foreach (var job in _jobs.Values) if (job.Id == n) { if (job.Done) continue; job.Done = true; break; }")]
    [InlineData("void", "foreach (var job in _jobs.Values) { bool hit = job.Id == n; if (hit) { job.Done = true; break; } }")]
    [InlineData("void", "int[] m = [0, 0]; foreach (int id in _jobs.Keys) { if (id > m[0]) m[0] = id; if (id < m[1]) m[1] = id; }")]
    [InlineData("Job", "return _jobs[n];")]
    [InlineData("Team", "return new Team { Members = [k] };")]
    public Task A_command_that_works_in_every_order_is_not_reported(string result, string body) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Machine(result, body));

    private static string Machine(string result, string body) => $"{Head}[Command] public {result} Do(int n, string k) {{ {body} }} }}";
}
