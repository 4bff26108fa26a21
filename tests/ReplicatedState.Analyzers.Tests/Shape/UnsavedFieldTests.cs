using ReplicatedState.Analyzers.Shape;

namespace ReplicatedState.Analyzers.Tests.Shape;

/// <summary>The compiler declares fields for captured parameters and partial properties, which no snapshot contains.</summary>
public sealed class UnsavedFieldTests
{
    private const string Head = "[ReplicatedStateMachine(\"m\")] public sealed partial class M";

    private const string Square = "public Thing(int side) { Side = side; Area = side * side; } public int Side { get; init; } "
        + "[IgnoreMember] public int Area { get; } }";

    [Theory]
    [InlineData("public class Base(int n) { public int Next() => ++n; } public class Thing() : Base(0) { public int Id { get; set; } }")]
    [InlineData(
        "public class Base(List<int> n) { public void Put(int item) => n.Add(item); } "
        + "public class Thing() : Base([]) { public int Id { get; set; } }")]
    [InlineData(
        "public class Base(int n) { public int Number => n; } "
        + "public class Thing : Base { public Thing() : base(0) { } public Thing(int n) : base(n) { } public int Id { get; set; } }")]
    [InlineData(
        "public class Base(int n) { public int First => n; } "
        + "public class Thing(int count) : Base(count) { public int Count { get; set; } = count; }")]
    public Task A_parameter_of_a_base_class_that_a_restore_loses_is_reported(string types) => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        "Thing loses 'n', a parameter of the primary constructor of Base, at every call and restart; store it in a public property",
        $"{Head} {{ [State] private Thing? ⟦_thing⟧; [Command] public void Do() {{ }} }} {types}");

    [Theory]
    [InlineData(
        "public class Base(int n) { public int Legs => n; } public class Thing(int id) : Base(4) { public int Id { get; } = id; }")]
    [InlineData("public class Base(int n) { public int N { get; set; } = n; } public class Thing() : Base(0);")]
    [InlineData(
        "public class Base(int n) { public int Legs => n; public static int Next(int n) => ++n; } "
        + "public class Thing() : Base(4) { public int Id { get; set; } }")]
    [InlineData(
        "[MessagePack.MessagePackObject] public class Thing(int n) { "
        + "[MessagePack.Key(0)] public int N { get => n; set => n = value; } }")]
    [InlineData(
        "public class Base(DateTime n) { public DateTime After(TimeSpan time) => n.Add(time); } "
        + "public class Thing() : Base(DateTime.UnixEpoch) { public int Id { get; set; } }")]
    [InlineData(
        "public class Base(int n) { public int Legs => n; } public class Thing : Base { public Thing() : base(4) { } "
        + "public Thing(Thing other) : this() => Id = other.Id; public int Id { get; set; } }")]
    [InlineData(
        "public class Base(int n) { public int First => n; } "
        + "public class Thing(int count) : Base(count) { public int Count { get; } = count; }")]
    public Task A_parameter_that_is_stored_or_never_changes_is_not_reported(string types) => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(), $"{Head} {{ [State] private Thing? _thing; [Command] public void Do() {{ }} }} {types}");

    [Theory]
    [InlineData("struct Thing {")]
    [InlineData("class Thing { public Thing() { }")]
    public Task An_ignored_member_that_only_a_skipped_constructor_sets_is_reported(string head) => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        "Thing loses 'Area' as an argument, because it is ignored, and the decoder skips the constructor that sets it; "
        + "mark that constructor [SerializationConstructor], or compute the value in a getter",
        $"{Head} {{ [Command] public void Do(Thing ⟦thing⟧) {{ }} }} public {head} {Square}");

    [Fact]
    public Task An_ignored_member_of_a_struct_whose_initializer_is_skipped_is_reported() => Diagnosis.FindsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        Head + " { [Command] public void Do(Thing ⟦thing⟧) { } } public struct Thing(int side) { "
        + "public int Side { get; set; } = System.Math.Abs(side); [MessagePack.IgnoreMember] public int Area { get; } = side * side; }");

    [Fact]
    public Task An_ignored_member_whose_code_cannot_run_again_is_reported() => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        "Thing loses 'Parent' at every restart, because it is ignored, and the code that sets it would change encoded values if it ran "
        + "again; let that code only store its arguments, or compute the value in a getter",
        Head + " { [State] private Thing? ⟦_thing⟧; [Command] public void Do() { } } "
        + "public class Part { public int Depth { get; set; } [MessagePack.IgnoreMember] public Thing? Parent { get; set; } } "
        + "public class Thing { public Thing(Part part) { part.Parent = this; part.Depth++; Part = part; } public Part Part { get; } }");

    [Fact]
    public Task A_skipped_constructor_is_not_reported_in_the_state_because_a_restore_runs_it() => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(),
        $"{Head} {{ [State] private Thing? _thing; [Command] public void Do() {{ }} }} public struct Thing {{ {Square}");

    [Theory]
    [InlineData("struct Thing { [SerializationConstructor]")]
    [InlineData("class Thing {")]
    [InlineData("class Thing { public Thing() => Area = 1;")]
    public Task An_ignored_member_that_the_decoder_s_constructor_sets_is_not_reported(string head) => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(), $"{Head} {{ [Command] public void Do(Thing thing) {{ }} }} public {head} {Square}");

    [Fact]
    public Task A_partial_property_of_a_generic_type_is_reported() => Diagnosis.FindsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        Head + " { [State] private Box<int>? ⟦_box⟧; [Command] public void Do() { } } public partial class Box<T> { "
        + "public T? Item { get; set; } public partial int N { get; set; } public partial int N { get => field; set => field = value; } }");

    [Theory]
    [InlineData("public new int Id { get; set; }")]
    [InlineData("public new int Id;")]
    public Task An_ignored_member_that_hides_an_encoded_one_is_reported(string member) => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        "Thing loses the member 'Id' of Base at every call and restart, because the ignored one of Thing hides it; rename the ignored one",
        $"{Head} {{ [State] private Thing? ⟦_thing⟧; [Command] public void Do() {{ }} }} "
        + $"public class Base {{ public int Id {{ get; set; }} }} public class Thing : Base {{ [MessagePack.IgnoreMember] {member} }}");

    [Theory]
    [InlineData("=> base.Id / 2;")]
    [InlineData("{ get { return -base.Id; } }")]
    public Task A_computed_property_that_hides_an_encoded_one_is_reported(string getter) => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        "Thing loses the member 'Id' of Base at every call and restart, because the computed one of Thing hides it; "
        + "rename the computed one",
        $"{Head} {{ [State] private Thing? ⟦_thing⟧; [Command] public void Do() {{ }} }} "
        + $"public class Base(int id) {{ public int Id {{ get; }} = id; }} "
        + $"public class Thing(int id) : Base(id) {{ public new int Id {getter} }}");

    [Theory]
    [InlineData("public new int Id { get => base.Id; set => base.Id = value; }")]
    [InlineData("public new int Id { get { return (int)base.Id; } set => base.Id = value; }")]
    [InlineData("[MessagePack.IgnoreMember] private new int Id { get; set; }")]
    public Task A_hiding_member_that_leaves_the_encoded_one_reachable_is_not_reported(string member) => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(),
        $"{Head} {{ [State] private Thing? _thing; [Command] public void Do() {{ }} }} "
        + $"public class Base {{ public int Id {{ get; set; }} }} public class Thing : Base {{ {member} }}");

    [Fact]
    public Task A_property_that_only_casts_the_hidden_one_is_not_reported() => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(),
        $"{Head} {{ [State] private Thing? _thing; [Command] public void Do() {{ }} }} "
        + "public class Base(IReadOnlyList<int> ids) { public IReadOnlyList<int> Ids { get; } = ids; } "
        + "public class Thing(IReadOnlyList<int> ids) : Base(ids) { public new List<int> Ids => ((List<int>)base.Ids)!; }");

    [Fact]
    public Task A_parameter_of_the_machine_that_a_command_changes_is_reported() => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        "M loses 'n', a parameter of its primary constructor, at every restart; store it in a member with [State]",
        Head + "(int ⟦n⟧, int step) { public M() : this(0, 1) { } [Command] public int Take() => n += step; }");

    [Theory]
    [InlineData("n[k] = 1")]
    [InlineData("n[k]++")]
    [InlineData("n[k] -= 2")]
    [InlineData("n.TryAdd(k, 1)")]
    [InlineData("n.Remove(k)")]
    public Task A_parameter_of_the_machine_whose_items_a_command_changes_is_reported(string change) => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        "M loses 'n', a parameter of its primary constructor, at every restart; store it in a member with [State]",
        $"{Head}(Dictionary<int, int> ⟦n⟧) {{ public M() : this([]) {{ }} [Command] public void Do(int k) => {change}; }}");

    [Fact]
    public Task A_parameter_of_the_machine_that_commands_only_read_is_not_reported() => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(),
        Head + "(int[] rates, string name) { public M() : this([1], \"ab\") { } [State] private readonly Dictionary<int, int> _own = []; "
        + "[Command] public void Do(int k) { _own[rates[k]] = -rates[k]; _own.Remove(name.Remove(1).Length); } }");

    [Fact]
    public Task A_partial_property_of_the_machine_that_is_no_state_is_reported() => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0024",
        "M loses the partial property 'N' at every restart; mark it [State], or [Transient] if it can be computed again",
        Head + " { private partial int ⟦N⟧ { get; set; } private partial int N { get => field; set => field = value; } "
        + "[State] private partial int S { get; set; } private partial int S { get => field; set => field = value; } "
        + "[Command] public int Take() => ++N; }");
}
