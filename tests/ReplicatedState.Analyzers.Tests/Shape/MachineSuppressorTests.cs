using ReplicatedState.Analyzers.Shape;

namespace ReplicatedState.Analyzers.Tests.Shape;

/// <summary>Diagnostics of the compiler and of the SDK's analyzers, in cases where they are misleading and where they are valid.</summary>
public sealed class MachineSuppressorTests
{
    [Theory]
    [InlineData("CA1822", "[Command] public void Open() { }", "Open")]
    [InlineData("CA1822", "[Query] public int One() => 1;", "One")]
    [InlineData("CA1024", "[Query] public int GetTotal() => _total;", "GetTotal")]
    [InlineData("CA1002", "[Query] public List<int> All() => [];", "All")]
    [InlineData("CA1002", "[Command] public void Take(List<int> all) => _total = all.Count;", "all")]
    [InlineData("CA1062", "[Command] public void Take(string name) => _total = name.Length;", "name")]
    [InlineData(
        "CA5394", "[Command] public void Roll(CommandContext context) => _total = context.Random.Next(6);", "context.Random.Next(6)")]
    public async Task Misleading_diagnostics_are_suppressed_in_a_machine(string id, string member, string place) =>
        Assert.Contains(($"{id}: {place}", true), await AdviseAsync(Machine(member), id));

    [Theory]
    [InlineData("CA1822", "public int Helper() => 1;", "Helper")]
    [InlineData("CA1024", "public int GetTotal() => _total;", "GetTotal")]
    [InlineData("CA1002", "public List<int> All() => [];", "All")]
    [InlineData("CA1062", "public void Take(string name) => _total = name.Length;", "name")]
    [InlineData("CA1062", "[Command] public void Take(string? name) => _total = name!.Length;", "name")]
    [InlineData("CA1062", "\n#nullable disable\n[Command] public void Take(string name) => _total = name.Length;", "name")]
    [InlineData("CA5394", "public void Roll(Random random) => _total = random.Next(6);", "random.Next(6)")]
    public async Task Valid_diagnostics_are_not_suppressed_in_a_machine(string id, string member, string place) =>
        Assert.Contains(($"{id}: {place}", false), await AdviseAsync(Machine(member), id));

    [Theory]
    [InlineData("CA2227", "public List<int> Lines { get; set; } = [];", "Lines")]
    [InlineData("CA1002", "public List<int> Lines { get; set; } = [];", "Lines")]
    public async Task Collection_diagnostics_are_suppressed_in_types_that_the_state_contains(string id, string member, string place)
    {
        string source = Machine("[State] private readonly Dictionary<int, Order> _orders = [];")
            + $"public sealed class Order {{ {member} }} public sealed class Other {{ {member} }}";

        Assert.Equal([($"{id}: {place}", true), ($"{id}: {place}", false)], await AdviseAsync(source, id));
    }

    // With generated code these warnings don't occur. After another error no code is generated, and the warnings would hide that error.
    [Theory]
    [InlineData("IDE0051", "private int _kept;", "_kept")]
    [InlineData("CS0169", "private int _kept;", "_kept")]
    [InlineData("CS0414", "private int _kept = 3;", "_kept")]
    [InlineData("CS0649", "private int _kept; public int Kept => _kept;", "_kept")]
    [InlineData("IDE0044", "private int _kept; public int Kept => _kept;", "_kept")]
    [InlineData("IDE0052", "private int _kept; public void Keep() => _kept = 3;", "_kept")]
    [InlineData("CA1823", "private int _kept;", "_kept")]
    public async Task State_used_only_by_generated_code_is_not_reported_as_unused(string id, string declaration, string place)
    {
        Assert.Contains(($"{id}: {place}", true), await AdviseAsync(Machine("[State] " + declaration), id, withGenerated: false));
        Assert.Contains(($"{id}: {place}", false), await AdviseAsync(Machine("[Transient] " + declaration), id, withGenerated: false));
        Assert.DoesNotContain(($"{id}: {place}", false), await AdviseAsync(Machine("[State] " + declaration), id));
    }

    [Theory]
    [InlineData("[Command] private void Open() => _total++;")]
    [InlineData("[Query] private int Total() => _total;")]
    public async Task Private_commands_and_queries_are_not_reported_as_unused(string member)
    {
        string name = member.Contains("Open", StringComparison.Ordinal) ? "Open" : "Total";
        Assert.Contains(($"IDE0051: {name}", true), await AdviseAsync(Machine(member), "IDE0051", withGenerated: false));
    }

    private static Task<IReadOnlyList<(string Finding, bool IsSuppressed)>> AdviseAsync(
        string source, string id, bool withGenerated = true) =>
        SdkAnalyzers.AdviseAsync(source, withGenerated, new MachineSuppressor(), id);

    private static string Machine(string members) =>
        "[ReplicatedStateMachine(\"m\")] public sealed partial class M { [State] private int _total; "
        + $"[Command] public void Count() => _total++; {members} }}\n";
}
