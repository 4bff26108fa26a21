using ReplicatedState.Analyzers.Shape;

namespace ReplicatedState.Analyzers.Tests.Shape;

public sealed class MachineShapeAnalyzerTests
{
    private const string Head = "[ReplicatedStateMachine(\"shop\")] public sealed partial class Shop { [State] private int _a; ";
    private const string Versioned =
        "[ReplicatedStateMachine(\"shop\", Version = 3)] public sealed partial class Shop { [State] private int _a; ";
    private const string Command = "[Command] public int Set(int a) => _a = a; ";

    [Fact]
    public Task A_valid_machine_is_not_reported() => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(),
        Head
        + Command
        + "[State] public List<string> Names { get; } = []; [Transient] private readonly Action _hook = () => { }; "
        + "private static int s; }");

    [Fact]
    public Task A_class_without_the_attribute_is_not_reported() => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(), "public class Other<T> { private readonly Stream? _stream; }");

    [Fact]
    public Task RSM0001_a_machine_must_be_partial() => ReportsAsync(
        "RSM0001",
        "The machine 'Shop' must be declared partial in all of its parts, so that its generated half can be added",
        "[ReplicatedStateMachine(\"shop\")] public sealed class ⟦Shop⟧ { [Command] public void Do() { } }");

    [Theory]
    [InlineData("public static partial class ⟦Shop⟧ { }", "is static; remove 'static', because every replica creates an instance")]
    [InlineData(
        "public abstract partial class ⟦Shop⟧ { [Command] public void Do() { } }",
        "is abstract; remove 'abstract', because every replica creates an instance")]
    [InlineData(
        "public partial class ⟦Shop⟧<T> { [Command] public void Do() { } }",
        "is generic; remove the type parameters, because the machine's name must identify a single class")]
    [InlineData(
        "public partial record ⟦Shop⟧ { [Command] public void Do() { } }",
        "is a record; declare it as a class, because commands change it in place")]
    [InlineData(
        "public partial class ⟦Shop⟧ : List<int> { [Command] public void Do() { } }",
        "has a base class, whose state no snapshot would contain; declare all state in the machine itself")]
    [InlineData(
        "file partial class ⟦Shop⟧ { [Command] public void Do() { } }",
        "is local to its file; remove 'file', because the generated half is in another file")]
    public Task RSM0002_a_machine_is_a_plain_class(string declaration, string why) =>
        ReportsAsync("RSM0002", $"The machine 'Shop' {why}", $"[ReplicatedStateMachine(\"shop\")] {declaration}");

    [Fact]
    public Task RSM0002_a_machine_is_not_nested() => ReportsAsync(
        "RSM0002",
        "The machine 'Shop' is nested in another type; move it into a namespace",
        "public static class Outer { [ReplicatedStateMachine(\"shop\")] public sealed partial class ⟦Shop⟧ { "
        + "[Command] public void Do() { } } }");

    [Fact]
    public Task RSM0003_a_machine_has_a_public_constructor_without_parameters() => ReportsAsync(
        "RSM0003",
        "The machine 'Shop' needs a public constructor without parameters: it runs on every replica and at every restart",
        "[ReplicatedStateMachine(\"shop\")] public sealed partial class ⟦Shop⟧(int seed) { [Command] public int Do() => seed; }");

    [Theory]
    [InlineData("⟦ReplicatedStateMachine(\"\")⟧", "the name must not be empty")]
    [InlineData("⟦ReplicatedStateMachine(\"shop\", Version = 0)⟧", "Version must be 1 or more")]
    [InlineData("⟦ReplicatedStateMachine(\"shop\", OldestVersion = 0)⟧", "OldestVersion must be 1 or more, and at most Version")]
    [InlineData("⟦ReplicatedStateMachine(\"shop\", OldestVersion = 2)⟧", "OldestVersion must be 1 or more, and at most Version")]
    public Task RSM0004_a_machine_has_a_name_and_a_version(string attribute, string why) => ReportsAsync(
        "RSM0004",
        $"The [ReplicatedStateMachine] attribute is not valid: {why}",
        $"[{attribute}] public sealed partial class Shop {{ [Command] public void Do() {{ }} }}");

    [Fact]
    public Task RSM0005_a_machine_has_a_command() => ReportsAsync(
        "RSM0005",
        "The machine 'Shop' has no [Command], so its state can never change; mark the methods that change the state with [Command]",
        "[ReplicatedStateMachine(\"shop\")] public sealed partial class ⟦Shop⟧ { [Query] public int Get() => 1; }");

    [Fact]
    public Task RSM0006_a_method_is_either_command_or_query() => ReportsAsync(
        "RSM0006",
        "'Both' is both [Command] and [Query]; remove [Query] if it changes the state, and [Command] if it doesn't",
        Head + Command + "[Command, Query] public void ⟦Both⟧() { } }");

    [Theory]
    [InlineData("public static int ⟦Do⟧() => 1;", "static")]
    [InlineData("public int ⟦Do⟧<T>() => 1;", "generic")]
    [InlineData("[Obsolete(\"Gone.\", true)] public int ⟦Do⟧() => 1;", "[Obsolete] as an error, so the generated code can't call it")]
    public Task RSM0007_a_command_is_an_ordinary_instance_method(string method, string what) => ReportsAsync(
        "RSM0007", $"'Do' is {what}; a command or query is an ordinary instance method", Head + Command + $"[Command] {method} }}");

    [Theory]
    [InlineData("[Command, Obsolete(null, true)] public void Do() { } }")]
    [InlineData(
        "[Command] public void Do(Order order) { } } public class Item { public virtual int Id { get; set; } } "
        + "public sealed class Order : Item { [Obsolete(\"Gone.\", true)] public override int Id { get; set; } }")]
    [InlineData(
        "[Command] public void Do(Order order) { } } public class Item { [Obsolete(\"Gone.\", true)] public int Id { get; set; } } "
        + "public sealed class Order : Item { [IgnoreMember, Obsolete] public new int Id { get => base.Id; set => base.Id = value; } }")]
    public Task An_obsolete_member_that_the_compiler_only_warns_of_is_accepted(string rest) =>
        Diagnosis.IsSilentAsync(new MachineShapeAnalyzer(), Head + Command + rest);

    [Fact]
    public Task RSM0007_a_query_has_no_context() => Diagnosis.FindsAsync(
        new MachineShapeAnalyzer(), "RSM0007", Head + Command + "[Query] public int ⟦Hour⟧(CommandContext context) => 1; }");

    [Theory]
    [InlineData("public async Task<int> ⟦Do⟧() { await Task.Yield(); return _a; }", "Task<int>")]
    [InlineData("public Task ⟦Do⟧() => Task.CompletedTask;", "Task")]
    [InlineData("public ValueTask<int> ⟦Do⟧() => new(_a);", "ValueTask<int>")]
    [InlineData("public async void ⟦Do⟧() => await Task.Yield();", "async void")]
    [InlineData("public IAsyncEnumerable<int> ⟦Do⟧() => null!;", "IAsyncEnumerable<int>")]
    public Task RSM0008_a_command_is_synchronous(string method, string what) => ReportsAsync(
        "RSM0008",
        $"'Do' is asynchronous ({what}), but a command or query must be complete when its method returns; "
        + "do the asynchronous work before the call, and pass its result as an argument",
        Head + Command + $"[Command] {method} }}");

    [Theory]
    [InlineData("public async Task<int> ⟦Do⟧() { await Task.Yield(); return _a; }", "Task<int>")]
    [InlineData("public async IAsyncEnumerator<int> ⟦Do⟧() { yield return _a; }", "IAsyncEnumerator<int>")]
    [InlineData("public Task<IAsyncEnumerable<int>> ⟦Do⟧() => null!;", "Task<IAsyncEnumerable<int>>")]
    public Task RSM0008_a_query_returns_a_value_or_a_sequence_and_no_task(string method, string what) => ReportsAsync(
        "RSM0008",
        $"'Do' is asynchronous ({what}), but a command or query must be complete when its method returns; "
        + "do the asynchronous work before the call, and pass its result as an argument",
        Head + Command + $"[Query] {method} }}");

    [Theory]
    [InlineData("public async IAsyncEnumerable<int> Do(int from = 0) { for (int i = from; i < _a; i++) yield return i; }")]
    [InlineData("public IAsyncEnumerable<string?> Do(params int[] numbers) => AsyncEnumerable.Empty<string?>();")]
    public Task A_query_can_return_a_sequence(string method) =>
        Diagnosis.IsSilentAsync(new MachineShapeAnalyzer(), Head + Command + $"[Query] {method} }}");

    [Theory]
    [InlineData(
        "RSM0010",
        "public async IAsyncEnumerable<int> Do(System.Threading.CancellationToken ⟦x⟧) { yield return 1; }",
        "The parameter 'x' of 'Do' can't be encoded: CancellationToken is a framework type without a fixed encoding")]
    [InlineData(
        "RSM0010",
        "public IAsyncEnumerable<Stream> ⟦Do⟧() => null!;",
        "The result of 'Do' can't be encoded: Stream is abstract and has no [Union] that lists its derived types")]
    public Task A_sequence_of_unsupported_items_is_reported(string id, string method, string message) =>
        ReportsAsync(id, message, Head + Command + $"[Query] {method} }}");

    [Theory]
    [InlineData("public void Do(ref int ⟦x⟧) { }", "parameter 'x'")]
    [InlineData("public void Do(out int ⟦x⟧) => x = 1;", "parameter 'x'")]
    [InlineData("public void Do(in int ⟦x⟧) { }", "parameter 'x'")]
    [InlineData("public ref int ⟦Do⟧() => ref _a;", "result")]
    public Task RSM0009_parameters_are_not_passed_by_reference(string method, string what) => ReportsAsync(
        "RSM0009",
        $"The {what} of 'Do' is passed by reference, which can't be replicated; pass it by value, and return a tuple for several results",
        Head + Command + $"[Command] {method} }}");

    [Theory]
    [InlineData(
        "public void Do(Stream ⟦x⟧) { }",
        "The parameter 'x' of 'Do' can't be encoded: Stream is abstract and has no [Union] that lists its derived types")]
    [InlineData(
        "public void Do(object ⟦x⟧) { }",
        "The parameter 'x' of 'Do' can't be encoded: object can be a value of any type; use a specific type")]
    [InlineData(
        "public void Do(Func<int> ⟦x⟧) { }",
        "The parameter 'x' of 'Do' can't be encoded: Func<int> is a delegate: code can't be replicated")]
    [InlineData(
        "public void Do(int[,] ⟦x⟧) { }",
        "The parameter 'x' of 'Do' can't be encoded: int[,] is an array of more than one dimension; use an array of arrays")]
    [InlineData(
        "public void Do(System.Threading.CancellationToken ⟦x⟧) { }",
        "The parameter 'x' of 'Do' can't be encoded: CancellationToken is a framework type without a fixed encoding")]
    [InlineData(
        "public void Do(IFormattable ⟦x⟧) { }",
        "The parameter 'x' of 'Do' can't be encoded: IFormattable is an interface that is neither a supported collection nor a [Union]")]
    [InlineData(
        "public List<Dictionary<string, CultureInfo>> ⟦Do⟧() => [];",
        "The result of 'Do' can't be encoded: List<Dictionary<string, CultureInfo>> holds Dictionary<string, CultureInfo>, "
        + "which holds CultureInfo, which is a framework type without a fixed encoding")]
    public Task RSM0010_a_type_that_cannot_be_encoded_is_reported(string method, string message) =>
        ReportsAsync("RSM0010", message, Head + Command + $"[Command] {method} }}");

    [Theory]
    [InlineData(
        "public sealed record Order(string Id, Stream Body);",
        "has the member 'Body', which is of type Stream, which is abstract and has no [Union] that lists its derived types")]
    [InlineData(
        "public sealed class Order { private int _secret; public int Get() => _secret; }",
        "has the member '_secret', which is private and would be lost; make it public, "
        + "or mark it [IgnoreMember] if it can be computed again")]
    [InlineData(
        "public sealed class Order { private int _count; public int Count { get => _count; set => _count = Math.Max(value, 0); } }",
        "has the member '_count', which is private and would be lost; use the keyword 'field' in the accessors of 'Count' instead, "
        + "make it public, or mark it [IgnoreMember] if it can be computed again")]
    [InlineData(
        "public sealed class Order { public int Number { get; } }",
        "has the member 'Number', which can neither be set nor passed to the constructor, and would be lost; "
        + "give it a setter that the machine can access, or a constructor parameter of its name and type")]
    [InlineData(
        "public sealed class Order { public Order(int other) { } public int Number { get; set; } }",
        "has no constructor whose parameters are all named after members")]
    [InlineData(
        "[MessagePackObject] public sealed class Order { public int Number { get; set; } }",
        "has the member 'Number' without a [Key(0…1023)]; give it one, or [IgnoreMember]")]
    [InlineData(
        "[MessagePackObject] public sealed class Order { [Key(1)] public int A { get; set; } [Key(1)] public int B { get; set; } }",
        "has the key 1 twice")]
    [InlineData(
        "public record Order(int A, [property: IgnoreMember] int B = 5);",
        "has the constructor parameter 'B', whose member is ignored, so the decoder has no value for it; "
        + "declare that member outside the constructor")]
    [InlineData(
        "public sealed class Order { public Order(IEnumerable<int> lines) => Lines = [.. lines]; "
        + "public IReadOnlyList<int> Lines { get; } }",
        "has the constructor parameter 'lines', whose type differs from that of the member with its name; "
        + "give both the same type, or add a constructor without parameters")]
    [InlineData("public abstract record Order(int Id);", "is abstract and has no [Union] that lists its derived types")]
    public Task RSM0010_the_member_that_cannot_be_encoded_is_named(string type, string why) => ReportsAsync(
        "RSM0010",
        $"The parameter 'order' of 'Buy' can't be encoded: Order {why}",
        Head + Command + $"[Command] public void Buy(Order ⟦order⟧) {{ }} }} {type}");

    [Fact]
    public Task RSM0024_a_property_whose_field_is_ignored_is_reported() => ReportsAsync(
        "RSM0024",
        "Order loses 'Count' at every call and restart, because '_count' is ignored; "
        + "use the keyword 'field' in the accessors instead of '_count', or mark 'Count' as ignored too",
        Head
        + Command
        + "[Command] public void Buy(Order ⟦order⟧) { } } public sealed class Order { public int Id { get; set; } "
        + "[IgnoreMember] private int _count; public int Count { get => _count; set => _count = Math.Max(value, 0); } }");

    [Fact]
    public Task RSM0024_a_partial_property_without_an_encoded_field_is_reported() => ReportsAsync(
        "RSM0024",
        "Order loses the partial property 'Count' at every call and restart; declare it without 'partial', "
        + "number all members with [MessagePackObject] and [Key], or mark it [IgnoreMember] if it is computed from other members",
        Head
        + Command
        + "[Command] public void Buy(Order ⟦order⟧) { } } public sealed partial class Order { public int Id { get; set; } "
        + "public partial int Count { get; set; } public partial int Next { get; } } public partial class Order { "
        + "public partial int Count { get => field; set => field = value; } public partial int Next { get => Id + 1; } }");

    [Fact]
    public Task RSM0024_a_property_hidden_by_a_differently_named_ignored_field_is_reported() => ReportsAsync(
        "RSM0024",
        "Order loses 'Count' at every call and restart, because '_raw' is ignored; "
        + "use the keyword 'field' in the accessors instead of '_raw', or mark 'Count' as ignored too",
        Head
        + Command
        + "[Command] public void Buy(Order ⟦order⟧) { } } public sealed class Order { public int Id { get; set; } "
        + "[IgnoreMember] private string _raw = \"0\"; public int Count { get => int.Parse(_raw); set => _raw = value.ToString(); } }");

    [Theory]
    [InlineData("[IgnoreMember] private decimal _sum; public decimal Sum => _sum; public void Pay(decimal sum) => _sum += sum;", "_sum")]
    [InlineData("[IgnoreMember] private readonly List<int> _lines = []; public void Put(int line) { _lines.Add(line); }", "_lines")]
    public Task RSM0024_an_ignored_field_that_methods_change_is_reported(string members, string field) => ReportsAsync(
        "RSM0024",
        $"Order loses '{field}' at every call and restart, because it is ignored, although methods change it; "
        + "store the value in a public property with a setter or a constructor parameter",
        Head
        + Command
        + $"[Command] public void Buy(Order ⟦order⟧) {{ }} }} public sealed class Order {{ public int Id {{ get; set; }} {members} }}");

    [Fact]
    public Task RSM0024_an_ignored_cache_is_not_reported() => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(),
        Head
        + Command
        + "[Command] public void Buy(Order order) { } } public sealed class Order { public int Id { get; set; } "
        + "[IgnoreMember] private string? _text; public string Text() => _text ??= $\"{Id}\"; public void Renew() => _text = null; }");

    [Fact]
    public Task RSM0024_a_cache_of_the_base_class_that_a_setter_empties_is_not_reported() => Diagnosis.IsSilentAsync(
        new MachineShapeAnalyzer(),
        Head
        + Command
        + "[State] private Order? _order; } public abstract class Entity { [IgnoreMember] protected string? Text; } "
        + "public sealed class Order : Entity { public int Count { get; set { field = value; Text = null; } } }");

    [Fact]
    public Task RSM0024_serialization_callbacks_that_are_never_called_are_reported() => ReportsAsync(
        "RSM0024",
        "Order implements IMessagePackSerializationCallbackReceiver, whose methods are never called; "
        + "compute the values that they set in the getter of a property",
        Head
        + Command
        + "[Command] public void Buy(Order ⟦order⟧) { } } public sealed class Order : IMessagePackSerializationCallbackReceiver { "
        + "public int Id { get; set; } public void OnBeforeSerialize() { } public void OnAfterDeserialize() { } }");

    [Fact]
    public Task RSM0010_state_that_cannot_be_encoded_is_reported() => ReportsAsync(
        "RSM0010",
        "The state member '_clock' can't be encoded: TimeProvider is abstract and has no [Union] that lists its derived types",
        Head + Command + "[State] private TimeProvider? ⟦_clock⟧; }");

    [Fact]
    public Task RSM0011_types_in_client_methods_are_as_accessible_as_the_client() => ReportsAsync(
        "RSM0011",
        "The parameter 'x' of 'Do' has the type Hidden, which is less accessible than the machine, so the generated client can't use it; "
        + "make the two equally accessible",
        Head + Command + "private sealed record Hidden(int A); [Command] private void Do(Hidden ⟦x⟧) { } }");

    [Theory]
    [InlineData("[⟦Command(Id = -1)⟧] public void Do() { } }", "Do", "an explicit Id must be 1 to 2147483647")]
    [InlineData("[⟦Command(Since = 0)⟧] public void Do() { } }", "Do", "Since must be a version of the machine, 1 to 1")]
    [InlineData("[⟦Command(Since = 2)⟧] public void Do() { } }", "Do", "Since must be a version of the machine, 1 to 1")]
    [InlineData("[⟦State(Since = 2)⟧] private int _b; }", "_b", "Since must be a version of the machine, 1 to 1")]
    [InlineData("[⟦State(Until = 2)⟧] private int _b; }", "_b", "Until must be above Since (1) and at most the machine's Version (1)")]
    [InlineData("[⟦State(0)⟧] private int _b; }", "_b", "an explicit key must be 1 to 2147483647")]
    public Task RSM0012_numbers_are_within_their_range(string member, string name, string why) =>
        ReportsAsync("RSM0012", $"The declaration of '{name}' is not valid: {why}", Head + Command + member);

    [Theory]
    [InlineData("[⟦Migrate(1, 3)⟧] private void Do() { } }", "it leads from 1 to 3; write a separate migration for each version")]
    [InlineData("[⟦Migrate(3, 4)⟧] private void Do() { } }", "it leads from 3 to 4, and the machine has the versions 1 to 3")]
    [InlineData("[⟦Migrate(1, 2)⟧] private static void Do() { } }", "it is not an ordinary instance method")]
    [InlineData(
        "[⟦Migrate(1, 2)⟧, Obsolete(\"Gone.\", true)] private void Do() { } }",
        "it is [Obsolete] as an error, so the generated code can't call it")]
    [InlineData("[⟦Migrate(1, 2)⟧] private int Do() => 1; }", "it must return void and must not be async")]
    [InlineData("[⟦Migrate(1, 2)⟧] private void Do(int a) { } }", "its only parameter can be a CommandContext")]
    [InlineData("[⟦Migrate(1, 2)⟧, Command] public void Do() { } }", "it is also a command or query")]
    [InlineData("[Migrate(1, 2)] private void To() { } [⟦Migrate(1, 2)⟧] private void Do() { } }", "'To' leads to version 2 already")]
    public Task RSM0020_a_migration_leads_to_a_valid_version(string member, string why) =>
        ReportsAsync("RSM0020", $"The migration 'Do' is not valid: {why}", Versioned + Command + member);

    [Theory]
    [InlineData(
        "[Command] public void Do([⟦Since(2)⟧] int a) { } }",
        "a parameter with [Since] needs a default value, which older log entries use")]
    [InlineData(
        "[Command] public void Do([⟦Since(1)⟧] int a = 0) { } }",
        "its version must be above the command's (1) and at most the machine's (3)")]
    [InlineData(
        "[Command] public void Do([⟦Since(4)⟧] int a = 0) { } }",
        "its version must be above the command's (1) and at most the machine's (3)")]
    [InlineData(
        "[Command] public void Do([Since(3)] int b = 0, [⟦Since(2)⟧] int a = 0) { } }",
        "parameters must be in the order of their versions")]
    [InlineData(
        "[Command] public void Do([Since(2)] int b = 0, int ⟦a⟧ = 0) { } }",
        "it follows a parameter with [Since], so it needs [Since] too")]
    [InlineData(
        "[Query] public int Do([⟦Since(2)⟧] int a = 0) => 1; }",
        "parameters of a query must not have [Since]; nodes ignore arguments that they don't know")]
    public Task RSM0021_a_later_parameter_is_optional(string member, string why) =>
        ReportsAsync("RSM0021", $"The parameter 'a' of 'Do' is not valid: {why}", Versioned + Command + member);

    [Theory]
    [InlineData("Consistency = (ConsistencyLevel)9", "ConsistencyLevel has no member with the number 9")]
    [InlineData("Consistency = ConsistencyLevel.BoundedStaleness", "BoundedStaleness needs MaxStalenessMs, from 1 to 86400000")]
    [InlineData(
        "Consistency = ConsistencyLevel.BoundedStaleness, MaxStalenessMs = 86400001",
        "BoundedStaleness needs MaxStalenessMs, from 1 to 86400000")]
    [InlineData("Consistency = ConsistencyLevel.Lease, MaxStalenessMs = 5", "MaxStalenessMs is allowed only with BoundedStaleness")]
    public Task RSM0019_a_staleness_bound_requires_the_matching_consistency(string consistency, string why) =>
        ReportsAsync(
            "RSM0019",
            $"The consistency of 'Ask' is not valid: {why}",
            Head + Command + $"[⟦Query({consistency})⟧] public int Ask() => 1; }}");

    [Fact]
    public Task RSM0023_only_one_query_is_the_default() => ReportsAsync(
        "RSM0023",
        "'Second' and 'First' are both marked as the default query; remove Default from one of them",
        Head + Command + "[Query(Default = true)] public int First() => 1; [⟦Query(Default = true)⟧] public int Second() => 2; }");

    [Fact]
    public Task RSM0013_two_commands_do_not_share_a_number() => ReportsAsync(
        "RSM0013",
        "'Two' has the same identity as 'One' (5); give one of them another name or an explicit number",
        Head + "[Command(Id = 5)] public void One() { } [⟦Command(Id = 5)⟧] public void Two() { } }");

    [Fact]
    public Task RSM0013_two_commands_do_not_share_a_name() => ReportsAsync(
        "RSM0013",
        "'Two' has the same identity as 'One' (3143612358); give one of them another name or an explicit number",
        Head + "[Command] public void One() { } [⟦Command(Name = \"One\")⟧] public void Two() { } }");

    [Fact]
    public Task RSM0013_a_command_and_a_query_do_not_share_a_name() => ReportsAsync(
        "RSM0013",
        "'Two' has the same identity as 'One' (3143612358); give one of them another name or an explicit number",
        Head + "[Command] public void One() { } [⟦Query(Name = \"One\")⟧] public int Two() => 1; }");

    [Fact]
    public Task RSM0013_two_state_members_do_not_share_a_key() => ReportsAsync(
        "RSM0013",
        "'_c' has the same identity as '_b' (3); give one of them another name or an explicit number",
        Head + Command + "[State(3)] private int _b; [⟦State(3)⟧] private int _c; }");

    [Fact]
    public Task RSM0014_overloads_have_distinct_names() => ReportsAsync(
        "RSM0014",
        "'Set' is overloaded; set Name in the [Command] or [Query] attribute of this overload",
        Head + Command + "[Command] public void ⟦Set⟧(string a) { } [Command(Name = \"SetBoth\")] public void Set(int a, int b) { } }");

    [Theory]
    [InlineData("[State, Obsolete(\"Gone.\", true)] private int ⟦_b⟧; }", "_b", "is [Obsolete] as an error; make that a warning")]
    [InlineData(
        "[State] private int ⟦this⟧[int i] { get => i; set { } } }", "this[]", "is an indexer; put [State] on the member that it uses")]
    [InlineData(
        "[State] int IStock.⟦Count⟧ { get; set; } } "
        + "public partial class Shop : IStock; public interface IStock { int Count { get; set; } }",
        "IStock.Count",
        "implements an interface explicitly; let it use an ordinary member with [State]")]
    public Task RSM0010_the_generated_code_can_name_a_state_member(string member, string name, string why) =>
        ReportsAsync("RSM0010", $"The state member '{name}' can't be encoded: it {why}", Head + Command + member);

    [Fact]
    public Task RSM0015_read_only_state_is_a_collection_that_can_be_refilled() => ReportsAsync(
        "RSM0015",
        "The state member '_b' can't be restored from a snapshot, because it is read-only and not a collection that can be refilled; "
        + "remove 'readonly' or add a setter, or mark it [Transient] if it never changes",
        Head + Command + "[State] private readonly int ⟦_b⟧ = 3; }");

    [Theory]
    [InlineData("private int ⟦_b⟧; }", "_b", "neither [State] nor [Transient]")]
    [InlineData("public int ⟦B⟧ { get; set; } }", "B", "neither [State] nor [Transient]")]
    [InlineData("[State, Transient] private int ⟦_b⟧; }", "_b", "both [State] and [Transient]")]
    public Task RSM0016_every_member_is_marked_as_state_or_transient(string member, string name, string what) => ReportsAsync(
        "RSM0016",
        $"'{name}' is {what}; mark it [State] if snapshots must contain it, or [Transient] if they must not",
        Head + Command + member);

    [Fact]
    public Task RSM0017_names_of_generated_types_are_not_taken() => ReportsAsync(
        "RSM0017",
        "The generated code for the machine 'Shop' needs the name 'ShopClient'; rename this declaration",
        Head + Command + "} public sealed class ⟦ShopClient⟧ { }");

    [Theory]
    [InlineData("IShop")]
    [InlineData("InMemoryShop")]
    public Task RSM0017_the_clients_of_two_machines_have_distinct_names(string name) => ReportsAsync(
        "RSM0017", $"The generated code for the machine 'Shop' needs the name '{name}Client'; rename this declaration",
        Head
        + Command
        + $"}} [ReplicatedStateMachine(\"other\")] public sealed partial class ⟦{name}⟧ {{ [State] private int _b; "
        + "[Command] public int Set(int b) => _b = b; }");

    [Theory]
    [InlineData("SnapshotCodecs")]
    [InlineData("StateHashing")]
    [InlineData("JsonTable")]
    [InlineData("ShopWire")]
    public Task RSM0017_names_of_generated_members_are_not_taken(string name) => ReportsAsync(
        "RSM0017",
        $"The generated code for the machine 'Shop' needs the name '{name}'; rename this declaration",
        Head + Command + $"private static void ⟦{name}⟧() {{ }} }}");

    [Fact]
    public Task RSM0017_the_name_of_an_overload_is_not_that_of_another_method() => ReportsAsync(
        "RSM0017",
        "The generated code for the machine 'Shop' needs the name 'PutManyCommand'; rename this declaration",
        Head + Command + "[Command] public void Put(int one) { } [Command(Name = \"PutMany\")] public void Put(int[] many) { } "
        + "[Command(Name = \"PutManyV2\")] public void ⟦PutMany⟧(long[] many) { } }");

    [Fact]
    public Task RSM0017_only_a_partial_client_interface_can_have_its_name() => ReportsAsync(
        "RSM0017",
        "The generated code for the machine 'Shop' needs the name 'IShopClient'; rename this declaration",
        Head + Command + "} public interface ⟦IShopClient⟧;");

    [Fact]
    public Task The_client_interface_can_be_declared_as_partial() =>
        Diagnosis.IsSilentAsync(new MachineShapeAnalyzer(), Head + Command + "} public partial interface IShopClient;");

    [Fact]
    public Task Errors_of_the_compiler_are_not_reported_again() =>
        Diagnosis.IsSilentAsync(new MachineShapeAnalyzer(), Head + Command + "[Command] public void Do(Misspelt x) { } }");

    private static Task ReportsAsync(string id, string message, string marked) =>
        Diagnosis.ReportsAsync(new MachineShapeAnalyzer(), id, message, marked);
}
