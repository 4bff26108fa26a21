using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Compatibility;

namespace ReplicatedState.Analyzers.Tests.Compatibility;

public sealed class CompatibilityAnalyzerTests
{
    private const string Source =
        """
        public enum Color { Red, Green }
        public sealed record Item(string Name, Color Color);
        public sealed partial record Report(int Count);

        [ReplicatedStateMachine("shop", Version = 2)]
        [Emits<Item>(Name = "Sold", Id = 4, Since = 2)]
        public sealed partial class Shop
        {
            [State] private readonly SortedDictionary<string, Item> _items = new(StringComparer.Ordinal);
            [State(7)] private int _sold;
            [Command] public void Put(Item item, int count = 1, [Since(2)] string? note = null) { }
            [Command(Id = 9)] public int Sell(string name, long price) => 0;
            [Query] public Report Count(string name) => new(0);
        }
        """;

    /// <summary>The contract that the fix writes for <see cref="Source"/>.</summary>
    private const string Contract =
        """
        shop: command 0xD26EEA98 Put(Item item, int count = 1, string? note = default since 2) -> void
        shop: command 9 Sell(string name, long price) -> int
        shop: enum Color { Red = 0, Green = 1 }
        shop: event 4 Sold: Item since 2
        shop: machine 2 oldest 1
        shop: object Item { string Name, Color Color }
        shop: object Report { int Count }
        shop: query 0xCFC6D687 Count(string name) -> Report
        shop: state 0x981B6ED8 _items: System.Collections.Generic.SortedDictionary<string, Item>
        shop: state 7 _sold: int
        """;

    [Fact]
    public async Task Without_contract_files_nothing_is_reported() => Assert.Empty(await FindAsync(Source, null, null));

    [Fact]
    public async Task A_machine_that_matches_its_contract_is_not_reported()
    {
        string contract = await WrittenAsync(Source);

        Assert.Empty(await FindAsync(Source, contract, null));
        Assert.Empty(await FindAsync(Source, null, contract));
        Assert.Equal(Contract.ReplaceLineEndings("\n").Split('\n'), contract.Split('\n').Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_member_missing_in_the_contract_is_reported_with_the_line_to_add()
    {
        Diagnostic[] found = await FindAsync(Source, "", null);

        Assert.All(found, static diagnostic => Assert.Equal("RSM3001", diagnostic.Id));
        Assert.Equal(10, found.Length);
        Assert.Contains(found, static diagnostic => diagnostic.GetMessage(null) == "The contract lacks the command 'Sell' of 'shop' as it "
            + "is declared here; add the line: shop: command 9 Sell(string name, long price) -> int");
    }

    [Fact]
    public async Task A_change_of_an_unreleased_member_only_needs_its_line() =>
        Assert.Equal(["RSM3001"], await ChangeAsync("long price", "int price", shipped: false));

    [Theory]
    [InlineData(
        "RSM3004",
        "[Command(Id = 9)] public int Sell(string name, long price)",
        "[Command(Id = 9)] public int Sell(string name, int price)",
        "the parameter 'price' was of type long, and now is of type int")]
    [InlineData(
        "RSM3004",
        "[Command(Id = 9)] public int Sell(string name, long price)",
        "[Command(Id = 9)] public int Sell(long price, string name)",
        "its parameters are in another order")]
    [InlineData(
        "RSM3004",
        "[Command(Id = 9)] public int Sell(string name, long price)",
        "[Command(Id = 9)] public int Sell(string name)",
        "it lacks 1 of its 2 released parameters")]
    [InlineData(
        "RSM3004",
        "[Command(Id = 9)] public int Sell(string name, long price)",
        "[Command(Id = 9)] public int Sell(string name, long price, int more)",
        "the parameter 'more' is new and has no default value")]
    [InlineData(
        "RSM3004",
        "[Command(Id = 9)] public int Sell(string name, long price)",
        "[Command(Id = 9)] public int Sell(string name, long price, int more = 0)",
        "the parameter 'more' is new and doesn't say [Since] with a version above 2")]
    [InlineData(
        "RSM3004",
        "[Command(Id = 9)] public int Sell(string name, long price)",
        "[Command(Id = 9)] public long Sell(string name, long price)",
        "its result was of type int")]
    [InlineData("RSM3014", "[State(7)]", "[State(7, Since = 2)]", "Since was 1, and now is 2")]
    [InlineData("RSM3014", "[State(7)]", "[State(7, Until = 2)]", "Until must be above the released version 2")]
    [InlineData("RSM3014", "Id = 4, Since = 2", "Id = 4", "Since was 2, and now is 1")]
    [InlineData("RSM3014", "[Command(Id = 9)]", "[Command(Id = 9, Since = 2)]", "Since was 1, and now is 2")]
    [InlineData("RSM3014", "[Since(2)] string?", "string?", "the parameter 'note' had [Since(2)]")]
    [InlineData("RSM3004", "int count = 1", "int count = 2", "the parameter 'count' had the default value 1, which older log entries use")]
    [InlineData(
        "RSM3004",
        "public Report Count(string name) => new(0)",
        "public async IAsyncEnumerable<Report> Count(string name) { yield return new(0); }",
        "its result was of type Report")]
    [InlineData(
        "RSM3005",
        "[Command(Id = 9)] public int Sell",
        "[Query(Id = 9)] public int Sell",
        "The number of the query 'Sell' of 'shop' was released as that of the command 'Sell'")]
    [InlineData("RSM3006", "public int Sell", "public int Vend", "was released with the name 'Sell'")]
    [InlineData("RSM3006", "private int _sold", "private int _gone", "was released with the name '_sold'")]
    [InlineData("RSM3007", "[State(7)]", "[State(8)]", "was 7 when it was released")]
    [InlineData("RSM3007", "[Command(Id = 9)]", "[Command]", "was 9 when it was released")]
    [InlineData("RSM3008", "Red, Green", "Green, Red", "Red was 0, and now is 1")]
    [InlineData("RSM3008", "Red, Green", "Red", "Green = 1 is missing")]
    [InlineData("RSM3004", "[Emits<Item>", "[Emits<int>", "it was of type Item")]
    [InlineData("RSM3006", "\"Sold\"", "\"Gone\"", "was released with the name 'Sold'")]
    [InlineData(
        "RSM3012",
        "public sealed partial class",
        "[Emits<int>(Name = \"More\")] public sealed partial class",
        "Version 2 of the machine was released without the event 'More'")]
    [InlineData("RSM3009", "private int _sold", "private long _sold", "was int when it was released")]
    [InlineData("RSM3010", "string Name, Color Color", "Color Color, string Name", "member 1 was 'string Name', and now is 'Color Color'")]
    [InlineData(
        "RSM3010",
        "string Name, Color Color",
        "string Name, Color Color, int Weight = 0",
        "'int Weight' is new, and binaries that lack it refuse it")]
    [InlineData(
        "RSM3010",
        "public sealed record Item(string Name, Color Color);",
        "[MessagePack.Union(0, typeof(Report))] public interface Item { Color Color => default; } "
        + "public partial record Report : Item;",
        "it was released as the object 'Item' of 'shop'")]
    [InlineData("RSM3010", "enum Color { Red, Green }", "record struct Color(int Rgb);", "it was released as the enum 'Color' of 'shop'")]
    [InlineData(
        "RSM3012",
        "[Query] public",
        "[Command] public void More() { } [Query] public",
        "Version 2 of the machine was released without the command 'More'")]
    [InlineData(
        "RSM3012",
        "[Query] public",
        "[State] private int _more; [Query] public",
        "Version 2 of the machine was released without the state '_more'")]
    public async Task A_breaking_change_of_a_released_member_is_reported(string id, string before, string after, string word)
    {
        Diagnostic[] found = await FindAsync(Source.Replace(before, after, StringComparison.Ordinal), await WrittenAsync(Source), null);

        Assert.NotEqual(Source, Source.Replace(before, after, StringComparison.Ordinal));
        Diagnostic only = Assert.Single(found);
        Assert.Equal(id, only.Id);
        Assert.Contains(word, only.GetMessage(null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Report[]", "IAsyncEnumerable<Report>")]
    [InlineData("IAsyncEnumerable<Report>", "Report[]")]
    [InlineData("IAsyncEnumerable<Report>", "IAsyncEnumerable<Report?>")]
    public async Task Changing_a_query_between_pages_and_an_array_is_reported(string before, string after)
    {
        string released = Source.Replace(
            "Report Count(string name) => new(0)", $"{before} Count(string name) => null!", StringComparison.Ordinal);
        Diagnostic only = Assert.Single(
            await FindAsync(released.Replace(before, after, StringComparison.Ordinal), await WrittenAsync(released), null));
        Assert.Equal("RSM3004", only.Id);
        Assert.Contains(
            $"its result was of type {before.Replace("IAsync", "System.Collections.Generic.IAsync", StringComparison.Ordinal)}",
            only.GetMessage(null),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Red, Green", "Red, Green, Blue")]
    [InlineData("Report(int Count)", "Report(int Count, int Weight = 0)")]
    [InlineData("long price", "long amount")]
    [InlineData("[Query] public", "[Query] public int New() => 0; [Query] public")]
    public async Task A_compatible_change_only_needs_its_line(string before, string after) =>
        Assert.Equal(["RSM3001"], await ChangeAsync(before, after));

    [Fact]
    public async Task A_changed_number_of_a_union_case_is_reported()
    {
        const string union =
            """
            [MessagePack.Union(0, typeof(Opened))] [MessagePack.Union(1, typeof(Closed))] public abstract record Event;
            public sealed record Opened(int A) : Event;
            public sealed record Closed(int B) : Event;
            [ReplicatedStateMachine("m")] public sealed partial class M { [Command] public void Do(Event e) { } }
            """;
        string contract = await WrittenAsync(union);
        string swapped = union.Replace("0, typeof(Opened)", "2, typeof(Opened)", StringComparison.Ordinal);

        Assert.Contains("m: union Event { Opened = 0, Closed = 1 }", contract, StringComparison.Ordinal);
        Diagnostic only = Assert.Single(await FindAsync(swapped, contract, null));
        Assert.Equal("RSM3010", only.Id);
        Assert.Contains("Opened was 0, and now is 2", only.GetMessage(null), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_of_a_later_version_only_needs_its_line()
    {
        string later = Source.Replace("Version = 2", "Version = 3", StringComparison.Ordinal)
            .Replace("long price)", "long price, [Since(3)] int more = 0)", StringComparison.Ordinal)
            .Replace("[Query] public", "[State(Since = 3)] private int _more; [Query] public", StringComparison.Ordinal);

        Assert.Equal(
            ["RSM3001", "RSM3001", "RSM3001"],
            (await FindAsync(later, await WrittenAsync(Source), null)).Select(static diagnostic => diagnostic.Id));
    }

    [Fact]
    public async Task A_removed_released_member_needs_a_retiring_line()
    {
        string without = Source.Replace("[Command(Id = 9)] public int Sell(string name, long price) => 0;", "", StringComparison.Ordinal);
        string contract = await WrittenAsync(Source);

        Diagnostic gone = Assert.Single(await FindAsync(without, contract, null));
        Assert.Equal("RSM3002", gone.Id);
        Assert.EndsWith("add the line '*RETIRED* shop: command 9 Sell'", gone.GetMessage(null), StringComparison.Ordinal);
        Assert.Empty(await FindAsync(without, contract, "*RETIRED* shop: command 9 Sell\n"));
    }

    [Fact]
    public async Task Reusing_a_retired_number_is_reported()
    {
        Diagnostic reused = Assert.Single(await FindAsync(Source, await WrittenAsync(Source), "*RETIRED* shop: command 9 Vend\n"));

        Assert.Equal("RSM3003", reused.Id);
        Assert.Contains("belonged to 'Vend'", reused.GetMessage(null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nonsense", "it doesn't have the form of a contract line")]
    [InlineData("shop: command x Sell() -> void", "it doesn't have the form of a contract line")]
    [InlineData("*RETIRED* shop: machine 1", "it doesn't have the form of a contract line")]
    [InlineData("shop: state 7 _sold: int\nshop: state 7 _sold: int", "an earlier line describes the same declaration; delete one of them")]
    [InlineData("shop: state 8 _never: int", "the source doesn't contain this declaration, and it was never released; delete the line")]
    public async Task A_malformed_contract_line_is_reported(string lines, string why)
    {
        Diagnostic wrong = Assert.Single(await FindAsync(Source, await WrittenAsync(Source), lines));

        Assert.Equal("RSM3011", wrong.Id);
        Assert.Equal($"'{lines.Split('\n')[^1]}' is not valid: {why}", wrong.GetMessage(null));
        Assert.Equal(lines.Split('\n').Length - 1, wrong.Location.GetLineSpan().StartLinePosition.Line);
    }

    [Fact]
    public async Task A_removed_released_machine_is_reported()
    {
        Diagnostic[] found = await FindAsync(Source.Replace("\"shop\"", "\"store\"", StringComparison.Ordinal), "shop: machine 2\n", null);

        Assert.Contains(found, static diagnostic =>
            diagnostic.Id == "RSM3013" && diagnostic.GetMessage(null).Contains("'shop'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("2 oldest 1 migrates to 2", "Version = 2", "", "to version 2 is missing; restore it, or set OldestVersion = 2")]
    [InlineData("3 oldest 1 migrates to 2, 3", "Version = 4, OldestVersion = 2", "4", "the migration to version 3 is missing")]
    [InlineData("2 oldest 1", "Version = 3", "2", "version 2 was released without a migration")]
    [InlineData("2 oldest 2", "Version = 2", "", "OldestVersion was 2")]
    [InlineData("3 oldest 1 migrates to 2, 3", "Version = 2", "2", "Version was 3")]
    [InlineData("3", "Version = 2", "", "Version was 3")]
    [InlineData("1", "Version = 2, OldestVersion = 2", "", "OldestVersion is above the released version 1")]
    public async Task A_change_of_released_migrations_is_reported(string released, string versions, string migrations, string why)
    {
        Diagnostic found = Assert.Single(await FindAsync(Migrating(versions, migrations), Released(released), null));

        Assert.Equal("RSM3015", found.Id);
        Assert.Contains(why, found.GetMessage(null), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1", "Version = 2", "2", "2 oldest 1 migrates to 2")]
    [InlineData("2", "Version = 3", "23", "3 oldest 1 migrates to 2, 3")]
    [InlineData("2", "Version = 2, OldestVersion = 2", "", "2 oldest 2")]
    [InlineData("3 oldest 1 migrates to 2, 3", "Version = 3, OldestVersion = 2", "3", "3 oldest 2 migrates to 3")]
    [InlineData("3 oldest 1 migrates to 2, 3", "Version = 3, OldestVersion = 2", "23", "3 oldest 2 migrates to 3")]
    public async Task A_new_migration_or_oldest_version_needs_its_line(string released, string versions, string migrations, string line)
    {
        Diagnostic found = Assert.Single(await FindAsync(Migrating(versions, migrations), Released(released), null));

        Assert.Equal(("RSM3001", $"shop: machine {line}"), (found.Id, found.Properties["Line"]));
        Assert.Empty(await FindAsync(Migrating(versions, migrations), Released(released), $"shop: machine {line}"));
    }

    [Fact]
    public async Task A_line_with_only_the_version_stays_valid()
    {
        Assert.Empty(await FindAsync(Migrating("Version = 2", "2"), Released("2"), null));
        Assert.Empty(await FindAsync(Migrating("Version = 2", "2"), Released("1"), "shop: machine 2"));
    }

    /// <summary>The contract of a source, as the fix writes it.</summary>
    internal static async Task<string> WrittenAsync(string source) =>
        string.Join('\n', (await FindAsync(source, "", null)).Select(static diagnostic => diagnostic.Properties["Line"]));

    private static string Released(string versions) => $"shop: machine {versions}\nshop: command 1 Do() -> void";

    /// <summary>A machine with a migration to each version in <paramref name="digits"/>.</summary>
    private static string Migrating(string versions, string digits) =>
        $"[ReplicatedStateMachine(\"shop\", {versions})] public sealed partial class Shop {{ [Command(Id = 1)] public void Do() {{ }} "
        + $"{string.Concat(digits.Select(static to => $"[Migrate({to} - 1, {to})] private void To{to}() {{ }}"))} }}";

    private static async Task<string[]> ChangeAsync(string before, string after, bool shipped = true)
    {
        string contract = await WrittenAsync(Source);
        return [.. (await FindAsync(
            Source.Replace(before, after, StringComparison.Ordinal), shipped ? contract : "", shipped ? "" : contract))
            .Select(static diagnostic => diagnostic.Id)];
    }

    internal static async Task<Diagnostic[]> FindAsync(string source, string? shipped, string? unshipped)
    {
        var files = new List<AdditionalText>();
        if (shipped is not null)
            files.Add(new InMemoryText("ReplicatedState.Shipped.txt", shipped));
        if (unshipped is not null)
            files.Add(new InMemoryText("ReplicatedState.Unshipped.txt", unshipped));
        return [.. await Diagnosis.AnalyzeAsync([source], [.. files], new CompatibilityAnalyzer())];
    }
}
