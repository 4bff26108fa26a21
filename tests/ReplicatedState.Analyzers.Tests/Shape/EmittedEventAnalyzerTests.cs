using ReplicatedState.Analyzers.Shape;
using ReplicatedState.Analyzers.Tests.CodeFixes;
using ReplicatedState.CodeFixes.Shape;

namespace ReplicatedState.Analyzers.Tests.Shape;

public sealed class EmittedEventAnalyzerTests
{
    private const string Types = """
        public sealed record Sold(string Name);
        public sealed record Sent(string Name);
        [MessagePack.Union(0, typeof(Opened))] public interface IChange;
        public sealed record Opened(int A) : IChange;

        """;

    [Theory]
    [InlineData("[Emits<Sold>]", "⟦context.Emit(new Sent(\"a\"))⟧;", "Sent", "Sold")]
    [InlineData("", "⟦context.Emit(5)⟧;", "int", "none")]
    [InlineData("[Emits<IChange>, Emits<Sold>]", "⟦context.Emit(new Sent(\"a\"))⟧;", "Sent", "IChange, Sold")]
    [InlineData(
        "[Emits<Sold>]", "Tell(context); } private void Tell(CommandContext context) { ⟦context.Emit<Sent>(new(\"a\"))⟧;", "Sent", "Sold")]
    public Task RSM0022_an_event_that_the_machine_does_not_declare_is_refused(
        string attributes, string body, string type, string declared) => Diagnosis.ReportsAsync(
            new EmittedEventAnalyzer(),
            "RSM0022",
            $"'Shop' emits {type}, which it doesn't declare; add [Emits<{type}>] to the class (declared events: {declared})",
            Machine(attributes, body));

    [Theory]
    [InlineData("[Emits<Sold>]", "context.Emit(new Sold(\"a\"));")]
    [InlineData("[Emits<IChange>]", "context.Emit(new Opened(1)); context.Emit<IChange>(new Opened(2));")]
    [InlineData("[Emits<Opened>]", "IChange change = new Opened(1); context.Emit(change);")]
    [InlineData("[Emits<int>]", "context.Emit(1);")]
    [InlineData("[Emits<(string, long)>]", "context.Emit((item: \"a\", price: 1L));")]
    [InlineData("[Emits<Unknown>]", "context.Emit(1);")]
    public Task Declared_events_are_not_reported(string attributes, string body) =>
        Diagnosis.IsSilentAsync(new EmittedEventAnalyzer(), Machine(attributes, body));

    [Fact]
    public Task Two_events_of_one_name_are_refused_although_their_ids_differ() => Diagnosis.ReportsAsync(
        new MachineShapeAnalyzer(),
        "RSM0012",
        "The declaration of 'Sold' is not valid: another [Emits] also needs WatchSoldAsync; give one a Name",
        Machine("[Emits<Sold>(Id = 1), ⟦Emits<Sent>(Id = 2, Name = \"Sold\")⟧]", ""));

    [Theory]
    [InlineData("new Sold(\"a\")", "Sold")]
    [InlineData("(item: \"a\", (price: 1L, count: 2))", "(string, (long, int))")]
    [InlineData("new string?[1]", "string[]")]
    public async Task The_fix_declares_the_event(string value, string type)
    {
        string fixedSource = await Fixing.ApplyAsync(
            new EmittedEventAnalyzer(), new DeclareEventFix(), "using ReplicatedState;\n" + Machine("", $"context.Emit({value});"));
        Assert.Equal("using ReplicatedState;\n" + Machine($"[Emits<{type}>]", $"context.Emit({value});"), fixedSource);
    }

    [Fact]
    public async Task An_event_that_is_emitted_twice_is_declared_once()
    {
        const string Body = "context.Emit(new Sold(\"a\")); context.Emit(new Sold(\"b\"));";
        string fixedSource = await Fixing.ApplyToAllAsync(
            new EmittedEventAnalyzer(), new DeclareEventFix(), "using ReplicatedState;\n" + Machine("", Body), "Declare");
        Assert.Equal("using ReplicatedState;\n" + Machine("[Emits<Sold>]", Body), fixedSource);
    }

    private static string Machine(string attributes, string body) =>
        $"{Types}[ReplicatedStateMachine(\"shop\")]\n{(attributes.Length == 0 ? "" : attributes + "\n")}public sealed partial class Shop "
        + $"{{ [Command] public void Do(CommandContext context) {{ {body} }} }}";
}
