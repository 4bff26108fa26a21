using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

/// <summary>The rules hold for the forms of C# 13 and 14 as for the older ones.</summary>
public sealed class RecentLanguageTests
{
    private const string Head = """
        public sealed class Lease { public int? Holder { get; set; } public List<int> Tags { get; } = []; }
        public sealed class Job { public int Id { get; set; } public Lease? Lease { get; set; } }
        internal static class Extensions
        {
            extension(List<int> all)
            {
                public int TakeFirst() { int first = all[0]; all.RemoveAt(0); return first; }
                public int PeekFirst() => all[0];
                public void RemoveFirst() => all.RemoveAt(0);
                public List<int> Sort(bool asCopy) => [.. all.Order()];
                public List<int> Copy => [.. all];
            }

            extension(List<Job> jobs)
            {
                public List<Job> Same => [.. jobs];
                public List<Lease> Leases => [.. jobs.Select(job => job.Lease!)];
                public List<Job> Clones => [.. jobs.Select(job => new Job { Id = job.Id })];
            }

            extension(Job job)
            {
                public int NextId => ++job.Id;
                public Job Twin => new Job { Id = job.Id };
            }

            extension<T>(HashSet<T> set)
            {
                public T Pick() => set.First();
                public int Size() => set.Count;
                public T Head { get => set.First(); set => set.Add(value); }
                public bool IsEmpty => !set.Any();
            }
        }

        [ReplicatedStateMachine("m", ConcurrentQueries = true)]
        partial class M
        {
            [State] private readonly List<int> _list = [];
            [State] private readonly HashSet<string> _names = [];
            [State] private readonly Dictionary<int, Job> _jobs = [];
            [State] private int[] _samples = [];
            [State] private string _last = "";

        """;

    private const string Lists = "[State] private readonly List<Job> _open = []; [State] private List<Job> _done = []; ";

    [Theory]
    [InlineData("RSM2001", "[Query] public int Next() => ⟦_list.TakeFirst()⟧;")]
    [InlineData("RSM2001", "[Query] public int Least() { ⟦_samples.Sort()⟧; return _samples[0]; }")]
    [InlineData(
        "RSM2011", "[Transient] private readonly List<int> _seen = []; [Query] public int Q() { ⟦_seen.RemoveFirst()⟧; return 0; }")]
    [InlineData("RSM1006", "private static readonly List<int> Free = [1]; [Command] public int Do() => ⟦Free⟧.TakeFirst();")]
    [InlineData("RSM2001", "[Query] public int Next() => ⟦_jobs[0].NextId⟧;")]
    [InlineData("RSM1020", Lists + "[Command] public void Do() { _done.AddRange(⟦_open.Same⟧); _done[0].Id++; }")]
    [InlineData("RSM1020", Lists + "[Command] public void Do() { _done = ⟦_open.Same⟧; _done[0].Id++; }")]
    [InlineData(
        "RSM1020",
        Lists + "[State] private List<Lease> _held = []; [Command] public void Do() { _held = ⟦_open.Leases⟧; _held[0].Holder = 1; }")]
    [InlineData("RSM1008", "[Command] public void Do() => _last = ⟦_names⟧.Pick();")]
    [InlineData("RSM1008", "[Command] public void Do() => _last = ⟦_names⟧.Head;")]
    [InlineData(
        "RSM1008", "[Command] public void Do() { foreach (Job job in ⟦_jobs.Values⟧) { job.Lease?.Holder = 1; break; } }")]
    [InlineData(
        "RSM1008",
        "[State] private readonly Dictionary<int, List<int>> _bins = []; [Command] public void Do() "
        + "{ foreach (Job job in ⟦_jobs.Values⟧) { _bins.TryGetValue(job.Id % 2, out var bin); bin?.Add(job.Id); } }")]
    [InlineData("RSM2011", "[Transient] private int? Sum { get => ⟦field⟧ ??= _list.Sum(); set; } [Query] public int? Get() => Sum;")]
    [InlineData(
        "RSM1010", "[Command] public void Do(double price) => _last = ⟦string.Format(\"{0}{1}{2}{3}\", \"a\", \"b\", \"c\", price)⟧;")]
    [InlineData(
        "RSM1009",
        "[Command] public int Do(string other) => "
        + "⟦StringComparer.Create(CultureInfo.InvariantCulture, CompareOptions.NumericOrdering)⟧.Compare(_last, other);")]
    public Task A_hazard_is_reported(string rule, string members) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), rule, Head + members + "}");

    [Theory]
    [InlineData("[Query] public int Next() => _list.PeekFirst() + new List<int>(_list).TakeFirst();")]
    [InlineData("[Query] public int Least() { int[] copy = [.. _samples]; copy.Sort(); return copy[0]; }")]
    [InlineData("[Command] public void Do() => _names.Head = \"first\";")]
    [InlineData("[Query] public int Least() => _list.Sort(asCopy: true)[0];")]
    [InlineData("[Command] public int Do() => _names.IsEmpty ? 0 : _names.Size();")]
    [InlineData("[State] private readonly List<Job> _done = []; [Command] public void Do() { _done.Add(_jobs[0].Twin); _done[0].Id++; }")]
    [InlineData(Lists + "[Command] public void Do() { _done.AddRange(_open.Clones); _done[0].Id++; }")]
    [InlineData("[State] private List<List<int>> _past = []; [Command] public void Do() { _past.Add(_list.Copy); _past[0].Add(1); }")]
    [InlineData("[Command] public void Do() { foreach (Job job in _jobs.Values) job.Lease?.Holder = job.Id; }")]
    [InlineData("[Command] public void Do() { foreach (Job job in _jobs.Values) job.Lease?.Holder ??= job.Id; }")]
    [InlineData("[Command] public void Do() { foreach (Job job in _jobs.Values) job.Lease?.Tags.Add(job.Id); }")]
    [InlineData("[Command] public void Do(string text) => _last = text.ReplaceLineEndings(\"\\n\");")]
    public Task Harmless_code_is_not(string members) => Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Head + members + "}");

    [Theory]
    [InlineData("job.Lease ?? throw new InvalidOperationException()", true)]
    [InlineData("job.Lease ?? new Lease()", true)]
    [InlineData("(Lease)(job?.Lease)!", true)]
    [InlineData("(job.Lease as Lease)!", true)]
    [InlineData("job.Id == 0 ? new Lease() : job.Lease!", true)]
    [InlineData("job.Id switch { 0 => new Lease(), _ => job.Lease! }", true)]
    [InlineData("{ return job.Lease!; }", true)]
    [InlineData("new[] { job.Lease }.FirstOrDefault()!", true)]
    [InlineData("{ int Id() { return job.Id; } return new Lease { Holder = Id() }; }", false)]
    [InlineData("job.Id == 0 ? new Lease() : new Lease { Holder = job.Id }", false)]
    [InlineData("{ var lease = new Lease(); lease.Holder = job.Id; return lease; }", false)]
    public Task A_copy_shares_its_elements_if_its_selector_can_yield_an_existing_object(string selector, bool shares)
    {
        string source = Head + Lists + "[State] private List<Lease> _held = []; "
            + $"[Command] public void Do() {{ _held = {(shares ? "⟦_open.Chosen⟧" : "_open.Chosen")}; _held[0].Holder = 1; }} }} "
            + $"static class More {{ extension(List<Job> jobs) {{ public List<Lease> Chosen => [.. jobs.Select(job => {selector})]; }} }}";
        return shares
            ? Diagnosis.FindsAsync(new DeterminismAnalyzer(), "RSM1020", source)
            : Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), source);
    }

    [Fact]
    public async Task The_line_ends_of_the_platform_in_a_text_are_a_warning()
    {
        Diagnostic found = Assert.Single(await Diagnosis.AnalyzeAsync(
            Head + "[Command] public void Do(string text) => _last = text.ReplaceLineEndings(); }", new DeterminismAnalyzer()));

        Assert.Equal(("RSM1018", DiagnosticSeverity.Warning), (found.Id, found.Severity));
    }
}
