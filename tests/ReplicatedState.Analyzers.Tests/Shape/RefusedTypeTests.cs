using ReplicatedState.Analyzers.Shape;

namespace ReplicatedState.Analyzers.Tests.Shape;

/// <summary>Types that can't be encoded without loss are reported with the member that prevents it and the reason.</summary>
public sealed class RefusedTypeTests
{
    private const string Head = "[ReplicatedStateMachine(\"m\")] public sealed partial class M { [Command] public void Go() { } ";

    [Theory]
    [InlineData(
        "IEnumerable<int>", "can return other elements each time it is enumerated; use IReadOnlyList, IReadOnlySet or IReadOnlyDictionary")]
    [InlineData(
        "System.Collections.Concurrent.ConcurrentDictionary<int, int>",
        "is a collection for several threads, but a machine runs on one; use a collection of System.Collections.Generic")]
    [InlineData(
        "System.Collections.ObjectModel.ObservableCollection<int>",
        "has event handlers, which no snapshot contains; use Collection or List")]
    [InlineData("System.Collections.Hashtable", "doesn't specify the type of its elements; use a generic collection")]
    [InlineData("System.Collections.ArrayList", "doesn't specify the type of its elements; use a generic collection")]
    [InlineData("System.Collections.Specialized.NameValueCollection", "doesn't specify the type of its elements; use a generic collection")]
    [InlineData("System.Collections.IEnumerable", "doesn't specify the type of its elements; use a generic collection")]
    [InlineData("nint", "has a size that depends on the processor; use long or ulong")]
    [InlineData("Lazy<int>", "contains code to compute a value; use the value itself")]
    [InlineData("WeakReference<string>", "loses its target when garbage is collected; use the object itself")]
    [InlineData("ReadOnlyMemory<char>", "is a framework type without a fixed encoding")]
    [InlineData("int[,]", "is an array of more than one dimension; use an array of arrays")]
    public Task RSM0010_an_unsupported_framework_type_is_reported_with_a_replacement(string type, string why)
    {
        string name =
            type[(type.LastIndexOf('.', type.IndexOf('<', StringComparison.Ordinal) is var i and >= 0 ? i : type.Length - 1) + 1)..];
        return ReportsAsync(
            "RSM0010",
            $"The parameter 'x' of 'Do' can't be encoded: {name} {why}",
            $"{Head} [Command] public void Do({type} ⟦x⟧) {{ }} }}");
    }

    [Theory]
    [InlineData(
        "public sealed class Order : List<int> { }",
        "derives from List<int>, whose content would be lost; use a member of that type instead")]
    [InlineData(
        "public sealed class Order { public event Action? Changed; public int Number { get; set; } "
        + "public void Raise() => Changed?.Invoke(); }",
        "has the event 'Changed', whose handlers would be lost")]
    [InlineData(
        "public struct Order(int number) { public readonly int Twice() => 2 * number; }",
        "has the primary constructor parameter 'number', whose value no member stores, so it would be lost; store it in a public property")]
    [InlineData(
        "public sealed class Order(int aB, int Ab) { public int ab { get; } = Ab; public int AB { get; } = aB; }",
        "has constructor parameters that differ only in case; name each exactly as its member")]
    [InlineData(
        "[System.Runtime.CompilerServices.InlineArray(4)] public struct Order { public int First; }",
        "is an [InlineArray]; use an ordinary array")]
    [InlineData(
        "[MessagePackObject] public sealed class Order { [Key(\"a\")] public int A { get; set; } [Key(1)] public int B { get; set; } }",
        "has the member 'B' with a number as key, and others with names; use one or the other")]
    [InlineData(
        "[MessagePackObject(true)] public sealed class Order { [Key(\"B\")] public int A { get; set; } public int B { get; set; } }",
        "has the key 'B' twice")]
    [InlineData(
        "[MessagePackObject(true)] public sealed class Order { public int A { get; set; } private int _b; public int B() => _b; }",
        "has the member '_b', which is private and would be lost; make it public, or mark it [IgnoreMember] if it can be computed again")]
    [InlineData(
        "[Union(0, typeof(string))] public abstract class Order;",
        "has the [Union] case string, which isn't a concrete type that derives from it")]
    [InlineData("[Union(0, \"Other\")] public abstract class Order;", "has a [Union] that doesn't specify its type with typeof")]
    [InlineData(
        "[Union(0, typeof(A)), Union(0, typeof(B))] public abstract class Order; public sealed class A : Order; "
        + "public sealed class B : Order;",
        "has two [Union] cases with the number 0, or the case B twice")]
    [InlineData(
        "[Union(0, typeof(A))] public abstract class Order; public sealed class A : Order { public Stream? S { get; set; } }",
        "has the [Union] case A, which has the member 'S', which is of type Stream, "
        + "which is abstract and has no [Union] that lists its derived types")]
    [InlineData(
        "[MessagePackFormatter(typeof(string))] public sealed class Order;",
        "has the formatter string, which doesn't implement IMessagePackFormatter<Order>")]
    [InlineData(
        "[MessagePackFormatter(typeof(F), 1)] public sealed class Order; "
        + "public abstract class F : MessagePack.Formatters.IMessagePackFormatter<Order> { "
        + "public abstract void Serialize(ref MessagePackWriter writer, Order value, MessagePackSerializerOptions options); "
        + "public abstract Order Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options); }",
        "has the formatter F with arguments; give it a constructor without parameters")]
    [InlineData(
        "[MessagePackFormatter(typeof(F))] public sealed class Order; "
        + "public abstract class F : MessagePack.Formatters.IMessagePackFormatter<Order> { "
        + "public abstract void Serialize(ref MessagePackWriter writer, Order value, MessagePackSerializerOptions options); "
        + "public abstract Order Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options); }",
        "has the formatter F, which has neither an accessible constructor without parameters nor a static Instance")]
    [InlineData(
        "public sealed class Order { public int Id { get; set; } [IgnoreMember] public required string Display { get; init; } }",
        "has the required member 'Display', which isn't encoded; remove 'required'")]
    [InlineData(
        "public class Item { public int Id { get; set; } public required int Twice { get => 2 * Id; set => Id = value / 2; } } "
        + "public sealed class Order : Item;",
        "has the required member 'Twice', which isn't encoded; remove 'required'")]
    [InlineData(
        "public sealed class Order { public int Id { get; set; } [IgnoreMember] public required string Display { get; init; } "
        + "public Order() { } [System.Diagnostics.CodeAnalysis.SetsRequiredMembers] public Order(Guid seed) => Display = \"\"; }",
        "has the required member 'Display', which isn't encoded; remove 'required'")]
    [InlineData(
        "public sealed class Order { [Obsolete(\"Gone.\", error: true)] public int Id { get; set; } }",
        "has the member 'Id', which is [Obsolete] as an error, so the generated code can't read it; make that a warning")]
    [InlineData("public union Order(int, Action);", "has the case Action, which is a delegate: code can't be replicated")]
    [InlineData("public union Order(int?, string);", "has the nullable case int?; use Order?, or a case for no value")]
    [InlineData("public union Order(int, string?);", "has the nullable case string?; use Order?, or a case for no value")]
    [InlineData(
        "public union Order(List<int>, IReadOnlyList<int>);",
        "has the cases List<int> and IReadOnlyList<int>, and one value can be both; wrap one of them in a record")]
    [InlineData(
        "public union Order(IList<int>, IReadOnlySet<int>);",
        "has the cases IList<int> and IReadOnlySet<int>, and one value can be both; wrap one of them in a record")]
    [InlineData(
        "public union Order(Either<int, int>); public union Either<A, B>(A, B) where A : notnull where B : notnull;",
        "has the case Either<int, int>, which has the cases int and int, and one value can be both; wrap one of them in a record")]
    [InlineData(
        "public union Order(A, B); public record A; public record B : A;",
        "has the cases A and B, and one value can be both; wrap one of them in a record")]
    [InlineData(
        "[System.Runtime.CompilerServices.Union] public readonly struct Order { private readonly int _number, _time; "
        + "public Order(int number) => (_number, _time) = (number, 1); public object? Value => _number + _time; }",
        "is a union with storage of its own; declare it with 'union', or give it a [MessagePackFormatter]")]
    [InlineData(
        "[Union(0, typeof(A))] public abstract class Order; file sealed class A : Order;",
        "has the [Union] case A, which is visible only in its own file; declare it 'internal' instead of 'file'")]
    [InlineData(
        "[MessagePackFormatter(typeof(F))] public sealed class Order; "
        + "file sealed class F : MessagePack.Formatters.IMessagePackFormatter<Order> { "
        + "public void Serialize(ref MessagePackWriter writer, Order value, MessagePackSerializerOptions options) { } "
        + "public Order Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) => new(); }",
        "has the formatter F, which is visible only in its own file; declare it 'internal' instead of 'file'")]
    public Task RSM0010_a_type_that_would_lose_data_is_reported(string type, string why) =>
        ReportsAsync(
            "RSM0010",
            $"The parameter 'order' of 'Do' can't be encoded: Order {why}",
            $"{Head} [Command] public void Do(Order ⟦order⟧) {{ }} }} {type}");

    [Theory]
    [InlineData("System.Collections.ObjectModel.ReadOnlyDictionary<string, int>")]
    [InlineData("System.Collections.ObjectModel.ReadOnlySet<string>")]
    public Task RSM0010_a_view_that_hides_its_comparer_is_reported(string type) => ReportsAsync(
        "RSM0010",
        $"The state member '_view' can't be encoded: {type["System.Collections.ObjectModel.".Length..]} hides its comparer, "
        + "which a snapshot would lose; use a frozen or an immutable collection",
        $"{Head} [Command] public void Do({type} view) => _view = view; [State] private {type}? ⟦_view⟧; }}");

    [Theory]
    [InlineData("System.Collections.BitArray ⟦_x⟧ = new(8);")]
    [InlineData(
        "System.Collections.Immutable.ImmutableDictionary<string, int> ⟦_x⟧ = "
        + "System.Collections.Immutable.ImmutableDictionary<string, int>.Empty;")]
    [InlineData("System.Collections.Frozen.FrozenSet<string> ⟦_x⟧ = System.Collections.Frozen.FrozenSet<string>.Empty;")]
    public Task RSM0015_read_only_state_that_cannot_be_refilled_is_reported(string member) => ReportsAsync(
        "RSM0015",
        "The state member '_x' can't be restored from a snapshot, because it is read-only and not a collection that can be refilled; "
        + "remove 'readonly' or add a setter, or mark it [Transient] if it never changes",
        $"{Head} [State] private readonly {member} }}");

    private static Task ReportsAsync(string id, string message, string marked) =>
        Diagnosis.ReportsAsync(new MachineShapeAnalyzer(), id, message, marked);
}
