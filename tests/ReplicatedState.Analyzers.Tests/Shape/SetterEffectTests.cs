using ReplicatedState.Analyzers.Shape;

namespace ReplicatedState.Analyzers.Tests.Shape;

/// <summary>Setters that use other members of their object, which a decoder sets one after the other.</summary>
public sealed class SetterEffectTests
{
    private const string Head = "[ReplicatedStateMachine(\"m\")] public sealed partial class M { [State] private Thing? _thing; ";
    private const string Sent = Head + "[Command] public void Put(Thing thing) => _thing = thing; } ";
    private const string Saved = Head + "[Command] public void Clear() => _thing = null; } ";
    private const string Thing = "public sealed class Thing { ";
    private const string History = Thing + "public List<int> History { get; set; } = []; ";
    private const string Counted = "public class Doc { public int Revision { get; set; } public virtual int N { get; set; } } ";
    private const string Override = "public sealed class Thing : Doc { public override int N { get => base.N; ";

    [Theory]
    [InlineData(Sent + History + "public int N { get; ⟦set { field = value; History.Add(value); }⟧ } }", "adds to 'History'")]
    [InlineData(Saved + History + "public int N { get => field; ⟦set { field = value; this.History.Add(1); }⟧ } }", "adds to 'History'")]
    [InlineData(Saved + Counted + Override + "⟦set { base.N = value; Revision++; }⟧ } }", "changes 'Revision'")]
    [InlineData(
        Sent + "public sealed class Thing(int edits) { public int Edits { get; private set; } = edits; "
        + "public int N { get; ⟦set { field = value; Edits += 1; }⟧ } }",
        "changes 'Edits'")]
    public Task A_setter_that_accumulates_in_another_member_is_reported(string source, string effect) => Diagnosis.ReportsAsync(
        new RepeatedChangeAnalyzer(),
        "RSM0025",
        $"The setter of 'Thing.N' {effect}, and does so again whenever the object is decoded; do that in a method instead",
        source);

    [Theory]
    [InlineData("public int N { get; ⟦init => field = Math.Min(value, Capacity);⟧ }")]
    [InlineData("public required int N { get; ⟦set => field = value <= Capacity ? value : throw new ArgumentException();⟧ }")]
    public Task An_accessor_that_runs_before_the_member_that_it_reads_is_set_is_reported(string property) => Diagnosis.ReportsAsync(
        new RepeatedChangeAnalyzer(),
        "RSM0025",
        "The setter of 'Thing.N' reads 'Capacity', which a caller's object gets only afterwards; "
        + "declare both with 'init', or both with a plain 'set'",
        $"{Sent}{Thing}public int Capacity {{ get; set; }} {property} }}");

    [Theory]
    [InlineData("Address")]
    [InlineData("this.Address")]
    public Task A_read_of_a_member_that_is_named_like_its_type_is_reported(string read) => Diagnosis.ReportsAsync(
        new RepeatedChangeAnalyzer(),
        "RSM0025",
        "The setter of 'Thing.Billing' reads 'Address', which a caller's object gets only afterwards; "
        + "declare both with 'init', or both with a plain 'set'",
        $"{Sent}public sealed record Address(string City); {Thing}public Address? Address {{ get; set; }} "
        + $"public Address? Billing {{ get; ⟦init => field = value ?? {read};⟧ }} }}");

    [Theory]
    [InlineData(Saved + History + "public int N { get; set { field = value; History.Add(value); } } }")]
    [InlineData(Sent + History + "public int N { get; set { field = value; History.Clear(); History.Add(value); } } }")]
    [InlineData(Sent + History + "public int N { get; set { field = value; if (!History.Contains(value)) History.Add(value); } } }")]
    [InlineData(Sent + History + "public int N { get; init { field = value; History.Add(value); } } }")]
    [InlineData(
        Sent + Thing + "public HashSet<int> Seen { get; set; } = []; public int N { get; set { field = value; Seen.Add(value); } } }")]
    [InlineData(Sent + Thing + "public int Edits { get; set; } public int N { get; set { field = value; Edits++; } } }")]
    [InlineData(Sent + Thing + "public int Max { get; init; } public int N { get; init => field = Math.Min(value, Max); } }")]
    [InlineData(Sent + Thing + "public int Max { get; set; } public int N { get; init { field = value; Max = value; } } }")]
    [InlineData(Sent + Thing + "public int Max { get; set; } public int N { get; init => field = Math.Max(value, 0); } }")]
    [InlineData(Saved + Thing + "public int Max { get; set; } public int N { get; init => field = Math.Min(value, Max); } }")]
    [InlineData(
        Sent + "public class Doc { public virtual int N { get; set; } public int Revision { get; set; } } "
        + Override + "set { base.N = value; Revision++; } } }")]
    [InlineData(Sent + Thing + "public int Max { get; set; } public string? Of { get; init => field = value ?? nameof(Max); } }")]
    [InlineData(
        Sent + "public enum Priority { None, Low } " + Thing + "public Priority Priority { get; set; } public int Rank { get; "
        + "init => field = Enum.IsDefined<Priority>((Priority)value) && Enum.IsDefined(typeof(Priority), value) ? value : 0; } }")]
    [InlineData(
        Sent + "public enum Priority { None, Low } " + Thing + "public Priority Priority { get; set; } "
        + "public Priority Fallback { get; init => field = value == Priority.None ? Priority.Low : value; } }")]
    public Task A_setter_whose_effect_does_not_last_is_not_reported(string source) =>
        Diagnosis.IsSilentAsync(new RepeatedChangeAnalyzer(), source);
}
