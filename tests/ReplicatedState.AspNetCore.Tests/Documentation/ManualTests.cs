using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace ReplicatedState.AspNetCore.Tests.Documentation;

/// <summary>The manual stays short, and what points into it resolves.</summary>
public sealed partial class ManualTests
{
    private static readonly string Root = Repository.PathOf("");
    private static readonly string[] Folders = ["analyzers", "docs", "generators", "samples", "src", "templates"];
    private static readonly string[] TextFiles = [".cs", ".csproj", ".html", ".js", ".json", ".md", ".service", ".yaml", ".yml"];

    /// <summary>Counts like <c>wc -w</c>, code included, but without the rules of tables.</summary>
    [Theory]
    [InlineData("README.md", 500)]
    [InlineData("docs/clients.md", 1100)]
    [InlineData("docs/configuration.md", 1400)]
    [InlineData("docs/getting-started.md", 600)]
    [InlineData("docs/guarantees.md", 900)]
    [InlineData("docs/http.md", 700)]
    [InlineData("docs/native-aot.md", 500)]
    [InlineData("docs/operations.md", 1800)]
    [InlineData("docs/performance.md", 500)]
    [InlineData("docs/state-machines.md", 1800)]
    [InlineData("docs/testing.md", 1300)]
    [InlineData("docs/types.md", 1200)]
    [InlineData("docs/upgrades.md", 1000)]
    [InlineData("docs/verification.md", 800)]
    public void A_page_stays_within_its_word_limit(string page, int limit) =>
        Assert.InRange(Word().Matches(Repository.Read(page)).Count(static word => !TableRule().IsMatch(word.Value)), 1, limit);

    [Fact]
    public void Every_relative_link_leads_to_a_file_and_a_heading() => AssertResolve(
        from page in Files(".md")
        from link in RelativeLink().Matches(Prose(page))
        let path = link.Groups["path"].Value
        select (page, path.Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, path), link.Groups["anchor"].Value));

    [Fact]
    public void Every_page_that_a_message_an_alert_or_a_template_names_exists_with_its_heading() => AssertResolve(
        from file in Files(TextFiles)
        from mention in Mention().Matches(File.ReadAllText(file))
        select (file, Path.Combine(Root, mention.Groups["path"].Value), mention.Groups["anchor"].Value));

    [Fact]
    public void The_readme_links_every_page() => Assert.Empty(Directory
        .EnumerateFiles(Path.Combine(Root, "docs"), "*.md")
        .Select(static page => $"docs/{Path.GetFileName(page)}")
        .Except(RelativeLink().Matches(Repository.Read("README.md")).Select(static link => link.Groups["path"].Value)));

    [Fact]
    public void The_chart_shows_the_figures_of_the_comparison()
    {
        string chart = PerformanceChart.Draw(Repository.Read("docs/performance.md"));
        if (Environment.GetEnvironmentVariable("UPDATE_PERFORMANCE_CHART") == "1")
            File.WriteAllText(Repository.PathOf("docs/performance.svg"), chart);

        Assert.Equal(chart, Repository.Read("docs/performance.svg"), ignoreLineEndingDifferences: true);
    }

    private static void AssertResolve(IEnumerable<(string Source, string Target, string Anchor)> found)
    {
        (string Source, string Target, string Anchor)[] links = [.. found];
        string[] broken =
        [
            .. from link in links
               where !Path.Exists(link.Target) || (link.Anchor.Length > 0 && !Anchors(link.Target).Contains(link.Anchor))
               select $"{Path.GetRelativePath(Root, link.Source)}: {Path.GetRelativePath(Root, link.Target)}#{link.Anchor}"
        ];

        Assert.Contains(links, static link => link.Anchor.Length > 0);
        Assert.True(broken.Length == 0, $"These links lead nowhere:\n{string.Join('\n', broken)}");
    }

    /// <summary>The anchors that GitHub gives to the headings of a page.</summary>
    private static IEnumerable<string> Anchors(string page) => Heading().Matches(Prose(page))
        .Select(static heading => Punctuation().Replace(heading.Groups["text"].Value, "").Replace(' ', '-').ToLowerInvariant());

    private static string Prose(string page) => CodeBlock().Replace(File.ReadAllText(page), "");

    private static IEnumerable<string> Files(params string[] extensions) => Directory.EnumerateDirectories(Root)
        .Where(static folder => Folders.Contains(Path.GetFileName(folder)))
        .SelectMany(SourcesIn)
        .Concat(Directory.EnumerateFiles(Root))
        .Where(file => extensions.Contains(Path.GetExtension(file)));

    private static FileSystemEnumerable<string> SourcesIn(string folder) =>
        new(folder, static (ref entry) => entry.ToFullPath(), new EnumerationOptions { RecurseSubdirectories = true })
        {
            ShouldIncludePredicate = static (ref entry) => !entry.IsDirectory,
            ShouldRecursePredicate = static (ref entry) => entry.FileName is not ("bin" or "obj"),
        };

    [GeneratedRegex(@"\S+")]
    private static partial Regex Word();

    [GeneratedRegex(@"^\|[-:|]*$")]
    private static partial Regex TableRule();

    [GeneratedRegex(@"\]\((?<path>[^\s:#)]*)(#(?<anchor>[^\s)]+))?\)")]
    private static partial Regex RelativeLink();

    [GeneratedRegex(@"\b(?<path>docs/[\w/-]+\.md)(#(?<anchor>[\w-]+))?")]
    private static partial Regex Mention();

    [GeneratedRegex("^#+ (?<text>.*)", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    [GeneratedRegex("```.*?```", RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
