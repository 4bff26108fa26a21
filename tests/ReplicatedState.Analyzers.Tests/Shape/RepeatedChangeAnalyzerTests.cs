using ReplicatedState.Analyzers.Shape;

namespace ReplicatedState.Analyzers.Tests.Shape;

public sealed class RepeatedChangeAnalyzerTests
{
    private const string Machine = """
        [ReplicatedStateMachine("m")]
        public sealed partial class M { [State] private Thing? _thing; [Command] public void Put(Thing thing) => _thing = thing; }
        """;

    private const string Item = "public class Item { public virtual int Price { get; set; } } ";

    private const string Transfer = "public record Transfer(string From, string To, int Amount); ";

    private const string StateOnlyMachine = """
        [ReplicatedStateMachine("m")]
        public sealed partial class M { [State] private Thing? _thing; [Command] public void Renew() => _thing = new(); }
        """;

    [Theory]
    [InlineData("public sealed class Thing(⟦decimal value⟧) { public decimal Value { get; } = value * 1.2m; }")]
    [InlineData("public sealed class Thing { public Thing(⟦string name⟧) { Name = name + \"!\"; } public string Name { get; } }")]
    [InlineData("public sealed class Thing { public string Name { get; ⟦set => field = $\"<{value}>\";⟧ } = \"\"; }")]
    [InlineData("public sealed class Thing { public int Points { ⟦get => field + 5;⟧ set; } }")]
    [InlineData(
        "public sealed class Thing { public Thing(⟦List<string> items⟧) { Items = [.. items, \"end\"]; } "
        + "public List<string> Items { get; } }")]
    [InlineData("public sealed class Thing(⟦List<string> items⟧) { public List<string> Items { get; } = items.Append(\"end\").ToList(); }")]
    [InlineData("public sealed class Thing { public int Next { get; ⟦set { field = value + 1; }⟧ } }")]
    [InlineData(
        "[MessagePack.MessagePackObject] public sealed class Thing { [MessagePack.IgnoreMember] private int _next; "
        + "[MessagePack.Key(0)] public int Next { get => _next; ⟦set { this._next = value + 1; }⟧ } }")]
    [InlineData(Item + "public sealed class Thing : Item { public override int Price ⟦=> base.Price * 2⟧; }")]
    [InlineData(Item + "public sealed class Thing : Item { public override int Price { ⟦get { return base.Price - 1; }⟧ } }")]
    [InlineData("public sealed class Thing(⟦int debt⟧) { public int Debt { get; } = -debt; }")]
    [InlineData(Transfer + "public sealed record Thing(⟦string From⟧, ⟦string To⟧, int Amount) : Transfer(To, From, Amount);")]
    [InlineData(Transfer + "public sealed record Thing(string From, string To, ⟦int Amount⟧) : Transfer(From, To, -Amount);")]
    [InlineData(
        Transfer + "public sealed record Thing(string From, string To, ⟦int Amount⟧) : Transfer(Amount: Amount * 2, From: From, To: To);")]
    [InlineData(
        "public class Priced(int price) { public int Price { get; } = price; } "
        + "public sealed class Thing : Priced { public Thing(⟦int price⟧) : base(price + 1) { } }")]
    [InlineData(
        "public sealed record Thing(Box<(int, int), List<int>> Box); "
        + "public sealed class Box<A, B> { public int Points { ⟦get => field + 5;⟧ set; } }")]
    [InlineData("public sealed class Thing(⟦int debt⟧) { public readonly int Debt = debt + 1; }")]
    [InlineData(
        "public abstract class Priced { protected Priced(⟦int price⟧) { Price = price * 2; } public int Price { get; } } "
        + "public sealed class Thing(int price) : Priced(price);")]
    [InlineData("public record A<T>(int N); public record B<T>(⟦int N⟧) : A<T>(-N); public sealed record Thing(int N) : B<long>(N);")]
    public Task Constructors_and_setters_that_add_to_their_value_are_reported(string type) =>
        Diagnosis.FindsAsync(new RepeatedChangeAnalyzer(), "RSM0025", $"{type}\n{Machine}");

    [Theory]
    [InlineData(
        "public sealed class Thing { public int Level { get; set => field = Math.Min(value, Capacity - 1); } "
        + "public int Capacity { get; set; } }")]
    [InlineData("public sealed class Thing(string name) { public string Name { get; } = name.Trim(); }")]
    [InlineData("public sealed class Thing { public string Name { get => field ?? \"\"; set; } = \"\"; }")]
    [InlineData(
        "public sealed class Thing { public Thing(int value) { if (value < 0) throw new ArgumentException($\"{value} is below zero\"); "
        + "Value = value; } public int Value { get; } }")]
    [InlineData(
        "public sealed class Thing { public Thing() { } public Thing(int points) => Points = points + 100; "
        + "public int Points { get; set; } }")]
    [InlineData("public sealed record Thing(int A, int B) { public int Sum => A + B; }")]
    [InlineData(
        "public sealed class Thing { public Thing(List<string> items) { Items = [.. items]; } public List<string> Items { get; } }")]
    [InlineData(Item + "public sealed class Thing : Item { public override int Price => Math.Max(base.Price, 1); }")]
    [InlineData(
        Item + "public sealed class Thing : Item { public override int Price => Math.Max(base.Price, Limits.Price * 2); } "
        + "public static class Limits { public const int Price = 1; }")]
    [InlineData("public sealed class Thing { public int Angle { get; set => field = value % 360; } }")]
    [InlineData(
        "public sealed class Thing { public int N { get; set { field = value; Label = $\"#{value}\"; } } "
        + "public string? Label { get; set; } }")]
    [InlineData(
        "public sealed class Thing { public int N { get; set { if (value >= 0) { field = value; return; } "
        + "throw new ArgumentException($\"Bad: {value}\"); } } }")]
    [InlineData("public sealed class Thing(int size) { public int Size { get; } = size < 0 ? -size : size; }")]
    [InlineData(Transfer + "public sealed record Thing(string To, string From, int Amount) : Transfer(From, To, Math.Abs(Amount));")]
    [InlineData(
        Transfer + "public sealed record Thing(string From, string To, int Amount) : Transfer(To: To, From: From, Amount: Amount);")]
    [InlineData(
        "public class Priced(int price) { public int Price { get; } = price; } public sealed class Thing : Priced { "
        + "public Thing(int price) : base(Math.Abs(price)) { } public Thing(int price, int tax) : base(price + tax) { } }")]
    public Task Constructors_and_setters_that_only_assign_are_not_reported(string type) =>
        Diagnosis.IsSilentAsync(new RepeatedChangeAnalyzer(), $"{type}\n{Machine}");

    [Theory]
    [InlineData("public sealed class Thing { public int N { get => field; ⟦set => field = value + 1;⟧ } }")]
    [InlineData(
        "public sealed class Thing { public int Capacity { get; set; } "
        + "public int Level { get => field; ⟦set => field = Math.Min(value, Capacity);⟧ } }")]
    [InlineData("public sealed class Thing { public int List { get; set; } public int? Price { ⟦get => field ?? List;⟧ set; } }")]
    [InlineData("public sealed class Thing { public int A { get; set; } public int? B { ⟦get => field ??= this.A;⟧ set; } }")]
    [InlineData("public class Base { public int Points { ⟦get => field + 5;⟧ set; } } public sealed class Thing : Base;")]
    [InlineData(
        "public class Base { public virtual int A { get; set; } } "
        + "public sealed class Thing : Base { public override int A { get => base.A; ⟦set => base.A = value + 1;⟧ } }")]
    public Task Accessors_that_give_a_restored_object_another_value_are_reported(string type) =>
        Diagnosis.FindsAsync(new RepeatedChangeAnalyzer(), "RSM0025", $"{type}\n{StateOnlyMachine}");

    [Theory]
    [InlineData("public sealed class Thing { public int N { get; set => field = value + 1; } }")]
    [InlineData("public sealed class Thing { public int N { get => field; set => field = Math.Max(value, 0); } }")]
    [InlineData("public sealed class Thing { public int A { get; set; } public int N { get; set => field = Math.Min(value, A); } }")]
    [InlineData("public sealed class Thing { public int A { get; set; } public int N { get => field; set { field = value; A = 0; } } }")]
    [InlineData("public sealed class Thing { public int A { get; set; } public int N { get => field; set { field = value; A++; } } }")]
    [InlineData(
        "public sealed class Thing { public int Length { get; set; } "
        + "public string? N { get => field; set => field = value?.Length > 9 || value.Length < 2 ? null : value; } }")]
    [InlineData(
        "public sealed class Thing { public int Id { get; set; } "
        + "public string N { get => field ?? throw new InvalidOperationException($\"{Id} has no {nameof(N)}\"); set; } }")]
    [InlineData("public sealed class Thing { public int A { get; set; } [MessagePack.IgnoreMember] public int? B => field ??= A; }")]
    [InlineData(
        "[MessagePack.MessagePackObject] public sealed class Thing { [MessagePack.IgnoreMember] private long _cents; "
        + "[MessagePack.Key(0)] public decimal Price { get => _cents / 100m; set => _cents = (long)(value * 100); } }")]
    [InlineData(
        "public enum Status { None } public sealed class Thing { public Status Status { get; set; } "
        + "public Status? Before { get => field; set => field = value ?? Status.None; } }")]
    [InlineData(
        "public sealed class Thing { public int A { get; set; } "
        + "public int N { get { System.Diagnostics.Debug.Assert(A >= 0); return field; } set; } }")]
    [InlineData(
        "public sealed class Thing(int max = 9) { public int Max { get; } = max; "
        + "public int N { get => field; set => field = Math.Min(value, Max); } }")]
    public Task Accessors_that_a_restore_skips_or_can_repeat_are_not_reported(string type) =>
        Diagnosis.IsSilentAsync(new RepeatedChangeAnalyzer(), $"{type}\n{StateOnlyMachine}");

    [Theory]
    [InlineData("[State] public int N { get => field; ⟦private set => field = value + 1;⟧ }")]
    [InlineData("[State] private int _list; [State] public int? Price { ⟦get => field ?? _list;⟧ private set; }")]
    public Task Accessors_that_give_a_restored_machine_another_value_are_reported(string members) => Diagnosis.FindsAsync(
        new RepeatedChangeAnalyzer(),
        "RSM0025",
        $"[ReplicatedStateMachine(\"m\")] public sealed partial class M {{ {members} [Command] public void Do() {{ }} }}");

    [Fact]
    public Task A_setter_of_the_machine_beside_an_automatic_getter_is_not_reported() => Diagnosis.IsSilentAsync(
        new RepeatedChangeAnalyzer(),
        """
        [ReplicatedStateMachine("m")]
        public sealed partial class M { [State] public int N { get; private set => field = value + 1; } [Command] public void Do() { } }
        """);

    [Fact]
    public Task The_constructor_of_a_type_used_only_in_state_is_not_reported() => Diagnosis.IsSilentAsync(
        new RepeatedChangeAnalyzer(),
        """
        public sealed class Account(decimal balance) { public decimal Balance { get; } = balance + 5; }
        [ReplicatedStateMachine("m")]
        public sealed partial class M { [State] private Account? _account; [Command] public void Open(decimal balance) => _account = new(balance); [Query] public Account? Get() => _account; }
        """);

    [Fact]
    public Task A_state_property_whose_getter_adds_to_its_field_is_reported() => Diagnosis.FindsAsync(
        new RepeatedChangeAnalyzer(),
        "RSM0025",
        """
        [ReplicatedStateMachine("m")]
        public sealed partial class M { [State] public int Points { ⟦get => field + 5;⟧ private set => field = value; } [Command] public void Set(int points) => Points = points; }
        """);
}
