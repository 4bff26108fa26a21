using Microsoft.CodeAnalysis;
using ReplicatedState.Analyzers.Compatibility;

namespace ReplicatedState.Analyzers.Tests.Compatibility;

/// <summary>The code of docs/upgrades.md gets the contract lines and the compiler's messages that the manual shows.</summary>
public sealed class UpgradesPageTests
{
    private static readonly string Root = Repository.Root;
    private static readonly string Page = File.ReadAllText(Path.Combine(Root, "docs", "upgrades.md")).ReplaceLineEndings("\n");

    [Fact]
    public async Task The_contract_in_the_page_matches_the_released_machine() =>
        Assert.Empty(await FindAsync(Source("RoomsFirst.cs"), shipped: Contract(0), unshipped: ""));

    [Fact]
    public async Task The_new_lines_in_the_page_match_the_next_version() =>
        Assert.Empty(await FindAsync(Source("RoomsSecond.cs"), shipped: Contract(0), unshipped: Contract(1)));

    [Theory]
    [InlineData("RSM3010", "string Guest);", "string Guest, int Nights = 1);")]
    [InlineData("RSM3004", "string guest) =>", "string guest, int nights = 1) =>")]
    [InlineData("RSM3012", "    [Command]", "    [State] private long _nightsSold;\n\n    [Command]")]
    public async Task The_page_of_the_rule_quotes_the_diagnostic_for_a_member_added_without_Since(string id, string before, string after)
    {
        string source = Source("RoomsFirst.cs");
        Assert.Contains(before, source, StringComparison.Ordinal);

        Diagnostic said = Assert.Single(
            await FindAsync(source.Replace(before, after, StringComparison.Ordinal), shipped: Contract(0), unshipped: ""),
            diagnostic => diagnostic.Id == id);

        string rule = await File.ReadAllTextAsync(Path.Combine(Root, "docs", "analyzers", $"{id}.md"));
        Assert.Contains($"{id}: {said.GetMessage(null)}", rule, StringComparison.Ordinal);
    }

    private static async Task<IEnumerable<Diagnostic>> FindAsync(string source, string shipped, string unshipped) =>
        await Diagnosis.AnalyzeAsync(
            [source],
            [
                new InMemoryText("/project/ReplicatedState.Shipped.txt", shipped),
                new InMemoryText("/project/ReplicatedState.Unshipped.txt", unshipped)
            ],
            new CompatibilityAnalyzer());

    /// <summary>The blocks of the page that begin with a line of the contract.</summary>
    private static string Contract(int number) =>
        Page.Split("```")
            .Where(static (block, index) => index % 2 == 1 && block.TrimStart('\n').StartsWith("rooms: ", StringComparison.Ordinal))
            .ElementAt(number)
            .Trim('\n');

    private static string Source(string file)
    {
        string[] lines = File.ReadAllLines(Path.Combine(Root, "tests", "ReplicatedState.Testing.Tests", "Documentation", file));
        return string.Join('\n', lines[(Array.IndexOf(lines, "// begin page") + 1)..Array.IndexOf(lines, "// end page")]);
    }
}
