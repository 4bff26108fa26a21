using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed partial class ConfigurationDocumentTests
{
    /// <summary>Their defaults follow from other keys, so the document describes them in words.</summary>
    private static readonly string[] DerivedDefaults =
        ["node_id", "bind_addr", "bind_port", "advertise_addr", "advertise_port", "advertise_http"];

    [Fact]
    public void The_manual_has_one_row_for_every_key() =>
        Assert.Equal(ConsensusKeys.All.Select(key => key.Path).Append("peers").Append("admin_api.users").Order(), Rows().Keys.Order());

    [Fact]
    public void The_documented_defaults_are_those_of_the_code()
    {
        Dictionary<string, string> rows = Rows();
        foreach (ConsensusKey key in ConsensusKeys.All.Where(key => !DerivedDefaults.Contains(key.Path)))
            Assert.Equal((key.Path, ValueOf(key)), (key.Path, rows[key.Path].Trim('`')));
    }

    [Fact]
    public void The_page_names_the_keys_that_change_a_running_node()
    {
        string sentence = Document().Split("The node takes over these keys: ")[1].Split("\n\n")[0];
        Assert.Equal(
            ConsensusKeys.All.Where(static key => key.IsLive).Select(static key => key.Path).Append("admin_api.users").Order(),
            NamePattern().Matches(sentence).SelectMany(static name => Expand(name.Groups["key"].Value)).Order());
    }

    [Fact]
    public void The_example_of_the_page_is_accepted()
    {
        string yaml = Document().Split("```yaml\n")[1].Split("```")[0];
        ConsensusFileSource file = ConsensusFileSource.Of("docs.yaml", "/", optional: false) with { Variables = static _ => null };
        Dictionary<string, string?> values = file.Read(Encoding.UTF8.GetBytes(yaml)).Values;
        ConsensusOptions options = Configured.From(new ConfigurationBuilder().AddInMemoryCollection(values).Build()).Accepted().Options;
        Assert.Equal(("n1", 3, "/var/lib/bank"), (options.NodeId, options.Peers.Count, options.Storage.Path));
    }

    private static IEnumerable<string> Expand(string name) => name.EndsWith('*')
        ? ConsensusKeys.All.Select(static key => key.Path).Where(path => path.StartsWith(name[..^1], StringComparison.Ordinal))
        : [name];

    private static string ValueOf(ConsensusKey key) => key.Show(new ConsensusOptions()) is { Length: > 0 } value ? value : "none";

    private static string Document() => Repository.Read("docs/configuration.md");

    /// <summary>The rows of every table that begins with the columns "key" and "default". A second row for a key throws.</summary>
    private static Dictionary<string, string> Rows() => Directory.EnumerateFiles(Repository.PathOf("docs"), "*.md")
        .SelectMany(static page => TablePattern().Matches(File.ReadAllText(page)))
        .SelectMany(static table => RowPattern().Matches(table.Value))
        .ToDictionary(static row => row.Groups["key"].Value, static row => row.Groups["default"].Value.Trim());

    [GeneratedRegex(@"^\| key \| default \|.*(\n\|.*)+", RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex TablePattern();

    [GeneratedRegex(@"^\| `(?<key>[a-z_.]+)` \| (?<default>[^|]*) \|", RegexOptions.Multiline)]
    private static partial Regex RowPattern();

    [GeneratedRegex("`(?<key>[a-z_.*]+)`")]
    private static partial Regex NamePattern();
}
