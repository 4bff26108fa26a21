using System.Globalization;
using Microsoft.Extensions.Configuration;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>The values of a configuration file by their paths, as <see cref="IConfiguration"/> has them, with their lines.</summary>
internal sealed class SettingValues
{
    /// <summary>Aliases can repeat a short text very often.</summary>
    private const int NodesMax = 20_000;

    private static readonly string[] Sections = ["consensus", "extensions"];
    private static readonly HashSet<string> Keys = [.. ConsensusKeys.All.Select(static key => key.Path)
        .Concat(PlannedKeys.All.Select(static key => key.Path))
        .Append("peers")
        .Select(static path => KeyName.Normalize(path.Split('.')[0]))];

    private static readonly string[] OnlyOurs = ["security", "adminapi", "raft", "election"];
    private static readonly HashSet<string> Paths = [.. ConsensusKeys.All.Select(static key => KeyName.NormalizePath(key.Path))];

    private readonly string _file;
    private readonly Func<string, string>? _expand;
    private readonly Dictionary<string, int> _lines = new(StringComparer.OrdinalIgnoreCase);
    private int _nodes;

    /// <summary>Collects the values of a file.</summary>
    /// <param name="file">The file's name, for messages.</param>
    /// <param name="content">What the file contains; null for an empty file.</param>
    /// <param name="expand">Replaces variables in each value; null: values stay as they are.</param>
    /// <exception cref="InvalidConfigurationException">
    /// A key occurs twice, or stands in the wrong place; the message names the line.
    /// </exception>
    public SettingValues(string file, SettingNode? content, Func<string, string>? expand = null)
    {
        (_file, _expand) = (file, expand);
        if (content is null)
            return;
        if (content is not SettingMap map)
            throw Mistake(content.Line, "the file must begin with 'consensus:', and the keys stand below it, indented");
        RefuseKeysOutsideOfTheSection(map);
        AddMap("", map);
    }

    /// <summary>The values.</summary>
    public Dictionary<string, string?> Values { get; } = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The paths of the node's keys whose value YAML may have taken for a comment, by their normalized names.</summary>
    public Dictionary<string, string> HiddenByComments { get; } = [];

    /// <summary>The file, and the line of the value with this path if there is one.</summary>
    public string PlaceOf(string path) =>
        _lines.TryGetValue(path, out int line) ? string.Create(CultureInfo.InvariantCulture, $"{_file}, line {line}") : _file;

    /// <summary>
    /// A file without a section <c>consensus</c> that has its keys at the top was indented wrongly, or is a copy that lost its indentation.
    /// Nothing would read these keys.
    /// </summary>
    private void RefuseKeysOutsideOfTheSection(SettingMap top)
    {
        if (top.Defaults.Count == 0
            && !top.Entries.Any(static entry => IsSection(entry.Key))
            && top.Entries.FirstOrDefault(static entry => NearestName.Of(entry.Key, ["consensus"]) is not null) is { } misspelt)
            throw Mistake(misspelt.Line, $"there is no section '{misspelt.Key}': did you mean 'consensus'?");
        if (top.Defaults.Count == 0
            && !top.Entries.Any(static entry => IsSection(entry.Key) && entry.Value is not SettingText { Text: null })
            && top.Entries.FirstOrDefault(static entry => Keys.Contains(KeyName.Normalize(entry.Key))) is { } stray)
            throw Outside(stray);
        // Beside the node's section nothing would read these. Names such as 'storage' may be the application's, and get a warning.
        if (top.Entries.FirstOrDefault(static entry => OnlyOurs.Contains(KeyName.Normalize(entry.Key)) && HasKeyOf(entry)) is { } lost)
            throw Outside(lost);
        // Without its peers, each node would found a cluster of its own.
        if (top.Entries.FirstOrDefault(IsPeerList) is { } peers
            && top.Entries.Any(static entry =>
                KeyName.Normalize(entry.Key) == "consensus" && entry.Value is SettingMap section && !Has(section, "peers")))
            throw Outside(peers);
    }

    private static bool IsPeerList(SettingEntry entry) => KeyName.Normalize(entry.Key) == "peers" && entry.Value switch
    {
        SettingList { Items: [SettingMap first, ..] } => Has(first, "id") && Has(first, "address") && Has(first, "port"),
        SettingList { Items: [SettingText first, ..] } => IsPeer(first),
        SettingText line => IsPeer(line),
        _ => false,
    };

    private static bool IsPeer(SettingText value) =>
        value.Text?.Split(',')[0].Split('=') is [_, var address]
        && !address.Contains('/')
        && address.Split(':') is [_, .., var port]
        && ushort.TryParse(port, CultureInfo.InvariantCulture, out _);

    private static bool Has(SettingMap map, string key) =>
        map.Entries.Concat(map.Defaults).Any(entry => KeyName.Normalize(entry.Key) == key);

    private InvalidConfigurationException Outside(SettingEntry entry) => Mistake(
        entry.Line, $"'{entry.Key}' doesn't stand inside the section 'consensus': indent it, below a line 'consensus:'");

    private static bool HasKeyOf(SettingEntry section) => section.Value is SettingMap map && map.Entries.Any(entry =>
        Paths.Contains($"{KeyName.Normalize(section.Key)}.{KeyName.Normalize(entry.Key)}"));

    private void Add(string path, SettingNode node)
    {
        if (++_nodes > NodesMax)
            throw Mistake(node.Line, $"the file has more than {NodesMax} values");
        switch (node)
        {
            case SettingMap map:
                AddMap(path, map);
                break;
            case SettingList list:
                for (int i = 0; i < list.Items.Count; i++)
                    Add(ConfigurationPath.Combine(path, i.ToString(CultureInfo.InvariantCulture)), list.Items[i]);
                break;
            // The text may be a secret, so the message doesn't quote it.
            case SettingText { IsMisread: true } when IsSection(path.Split(':')[0]) && Keys.Contains(KeyOf(path).Split('.')[0]):
                throw Mistake(node.Line, "YAML reads '!' and '&' as a tag or an anchor: remove that, or put the whole value in quotes");
            case SettingText { LacksColon: true } when IsOfNode(path) && !IsKnown(KeyOf(path)):
                throw Mistake(node.Line, "a word inside { } has no colon: add that, or put a value with a comma or braces in quotes");
            case SettingText { IsHiddenByComment: true } when IsSection(path.Split(':')[0]) && Paths.Contains(KeyOf(path)):
                HiddenByComments[KeyOf(path)] = path;
                _lines[path] = node.Line;
                break;
            case SettingText { Text: { } text }:
                Values[path] = Expand(text, node.Line);
                if (KeyName.Normalize(path).EndsWith("securityclustertoken", StringComparison.Ordinal)
                    && string.IsNullOrWhiteSpace(Values[path])
                    && text.StartsWith("${", StringComparison.Ordinal)
                    && !text.Contains(":-", StringComparison.Ordinal))
                    throw Mistake(node.Line, $"{text} is empty, so the cluster would be open: set the variable, or remove the key");
                _lines[path] = node.Line;
                break;
        }
    }

    private void AddMap(string path, SettingMap map)
    {
        // In the node's section, the letter case of keys and the characters between their words are ignored.
        bool isOurs = IsSection(path.Split(ConfigurationPath.KeyDelimiter)[0]);
        var seen = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (SettingEntry entry in map.Entries)
        {
            if (isOurs
                && entry.Value is SettingText { Text: null }
                && entry.Key.Split(':', '=') is [var key, _, ..]
                && Paths.Contains(KeyOf($"{path}:{key}")))
                throw Mistake(entry.Line, $"the key '{key}' needs a colon and a space before its value");
            if (!seen.TryAdd(IdentityOf(entry), entry.Line))
                throw Mistake(
                    entry.Line, $"the key '{entry.Key}' is there twice, first in line {seen[IdentityOf(entry)]}: remove one of them");
            Add(PathOf(entry), entry.Value);
        }

        foreach (SettingEntry entry in map.Defaults)
        {
            if (seen.TryAdd(IdentityOf(entry), entry.Line))
                Add(PathOf(entry), entry.Value);
        }

        string IdentityOf(SettingEntry entry) => isOurs ? KeyName.Normalize(entry.Key) : entry.Key;
        string PathOf(SettingEntry entry) => path.Length == 0 ? entry.Key : ConfigurationPath.Combine(path, entry.Key);
    }

    private static string KeyOf(string path) => KeyName.NormalizePath(string.Join('.', path.Split(':').SkipWhile(IsSection)));

    private string Expand(string text, int line)
    {
        try
        {
            return _expand?.Invoke(text) ?? text;
        }
        catch (FormatException mistake)
        {
            throw Mistake(line, mistake.Message);
        }
    }

    private static bool IsKnown(string key) =>
        key == "adminapi.users" || Keys.Contains(key) || Paths.Contains(key)
        || Paths.Any(path => path.StartsWith(key + '.', StringComparison.Ordinal));

    private static bool IsOfNode(string path) =>
        ConfigurationLayers.Roots.Any(root => path.StartsWith(root + ConfigurationPath.KeyDelimiter, StringComparison.OrdinalIgnoreCase));

    private static bool IsSection(string key) => Sections.Contains(key, StringComparer.OrdinalIgnoreCase);

    private InvalidConfigurationException Mistake(int line, string cause) => ConfigurationText.Mistake(_file, line, cause);
}
