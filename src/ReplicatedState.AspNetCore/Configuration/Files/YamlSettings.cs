using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Reads YAML by the events of its parser. The library's deserializers aren't used: they need reflection, which native executables lack.
/// </summary>
internal sealed class YamlSettings
{
    private const int DepthMax = 32;
    private readonly string _file;
    private readonly string _text;
    private readonly string[] _lines;
    private readonly Parser _parser;
    private readonly Dictionary<string, SettingNode> _anchors = new(StringComparer.Ordinal);

    private YamlSettings(string file, string text)
    {
        (_file, _text, _lines) = (file, text, text.TrimEnd().Split('\n'));
        _parser = new Parser(new StringReader(text));
    }

    /// <summary>Returns the content of a file; null if it has none.</summary>
    /// <exception cref="InvalidConfigurationException">The text isn't valid; the message names the line and the cause.</exception>
    public static SettingNode? Read(string file, string text)
    {
        var reader = new YamlSettings(file, text);
        try
        {
            return reader.ReadDocument();
        }
        catch (YamlException error)
        {
            throw reader.Explain(error);
        }
        catch (InvalidOperationException error)
        {
            // The scanner throws this, without a place, for a line that is indented too little within brackets.
            int line = (int)(reader._parser.Current?.Start.Line ?? 1);
            throw ConfigurationText.Mistake(file, line, "a '[' or '{' isn't closed, here or in a line nearby", error);
        }
        catch (ArgumentException)
        {
            // It has no place either, and its message may quote a secret.
            throw reader.Mistake(
                (int)(reader._parser.Current?.Start.Line ?? 1),
                "a tag ('!') or an escape ('\\') isn't valid, here or in a line nearby: put the value in single quotes");
        }
    }

    private SettingNode? ReadDocument()
    {
        SettingNode? content = null;
        while (_parser.MoveNext())
        {
            if (_parser.Current is StreamStart or StreamEnd or DocumentStart or DocumentEnd)
                continue;
            SettingNode document = ReadNode(depth: 0);
            if (document is SettingText { Text: null })
                continue;
            if (content is not null)
                throw Mistake(document.Line, "a second document begins, and a configuration file has only one: remove the line '---'");
            content = document;
        }

        return content;
    }

    /// <summary>Reads the node whose first event is the current one.</summary>
    private SettingNode ReadNode(int depth)
    {
        ParsingEvent start = _parser.Current!;
        int line = (int)start.Start.Line;
        if (depth > DepthMax)
            throw Mistake(line, $"the keys are nested more than {DepthMax} levels deep");

        // The name may be a secret that begins with '*', so the message doesn't quote it.
        if (start is AnchorAlias alias)
            return _anchors.GetValueOrDefault(alias.Value.Value)
                ?? throw Mistake(line, "'*' refers to an anchor, and none of that name ends above this line: put a text in quotes");
        SettingNode node = start switch
        {
            Scalar scalar => new SettingText(line, IsOpen(scalar) ? null : scalar.Value) { IsMisread = IsMisread(scalar) },
            SequenceStart => ReadList(line, depth),
            MappingStart map => ReadMap(line, depth, isInBraces: map.Style == MappingStyle.Flow),
            _ => throw Mistake(line, "this is neither a value nor a list nor a key"),
        };
        if (start is NodeEvent { Anchor: { IsEmpty: false } anchor })
            _anchors[anchor.Value] = node;
        return node;
    }

    private SettingList ReadList(int line, int depth)
    {
        var items = new List<SettingNode>();
        while (Next() is not SequenceEnd)
            items.Add(ReadNode(depth + 1));
        return new SettingList(line, items);
    }

    private SettingMap ReadMap(int line, int depth, bool isInBraces)
    {
        var entries = new List<SettingEntry>();
        var defaults = new List<SettingEntry>();
        while (Next() is not MappingEnd)
        {
            int keyLine = (int)_parser.Current!.Start.Line;
            if (_parser.Current is not Scalar key)
                throw Mistake(keyLine, "a key must be a single word");
            if (key is { Style: ScalarStyle.Plain, Start.Column: 1, Value: [var first, ..] } && char.IsWhiteSpace(first))
                throw Mistake(keyLine, $"the line is indented with the character U+{(int)first:X4}: YAML needs plain spaces");
            Next();
            SettingNode value = ReadNode(depth + 1);
            if (value is SettingText { Text: null } open && EndsWithLongComment(keyLine))
                value = open with { IsHiddenByComment = true };
            if (value is SettingText { Text: null } bare && isInBraces && _text.AsSpan((int)key.End.Index).TrimStart() is not [':', ..])
                value = bare with { LacksColon = true };
            if (key is { Value: "<<", Style: ScalarStyle.Plain })
                defaults.AddRange(MapsOf(value, keyLine).SelectMany(static map => map.Entries.Concat(map.Defaults)));
            else
                entries.Add(new SettingEntry(keyLine, key.Value, value));
        }

        return new SettingMap(line, entries, [.. defaults.DistinctBy(static entry => entry.Key, StringComparer.OrdinalIgnoreCase)]);
    }

    /// <summary>Whether the last word of a line begins with '#', follows the colon, and is as long as a secret.</summary>
    private bool EndsWithLongComment(int line) =>
        _lines.ElementAtOrDefault(line - 1)?.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            is [.., [.., ':'], ['#', ..] and { Length: >= SecurityRules.SecretLengthMin }];

    private IEnumerable<SettingMap> MapsOf(SettingNode merged, int line) => merged switch
    {
        SettingMap map => [map],
        SettingList list when list.Items.All(static item => item is SettingMap) => list.Items.Cast<SettingMap>(),
        _ => throw Mistake(line, "'<<' merges keys, and this is a value without keys"),
    };

    private ParsingEvent Next()
    {
        _parser.MoveNext();
        return _parser.Current ?? throw Mistake(ConfigurationText.LineAt(_text, _text.Length), "the file ends too early");
    }

    private static bool IsMisread(Scalar scalar) =>
        scalar.Tag is { IsEmpty: false, IsNonSpecific: false, IsLocal: true }
        || (scalar is { Style: ScalarStyle.Plain, Value: "" }
            && (!scalar.Anchor.IsEmpty
                || scalar.Tag is { IsEmpty: false, Value: not ("!" or "tag:yaml.org,2002:null" or "tag:yaml.org,2002:str") }));

    /// <summary>Whether a value is left open. A quoted text is never that.</summary>
    private static bool IsOpen(Scalar scalar) =>
        scalar.Style == ScalarStyle.Plain && scalar.Value is "" or "~" or "null" or "Null" or "NULL";

    /// <summary>The parser's message with its line, or a clearer one for the most frequent mistakes.</summary>
    private InvalidConfigurationException Explain(YamlException error)
    {
        int first = Math.Clamp((int)error.Start.Line, 1, _lines.Length);

        // The parser reports a tab at the end of what came before it, or without a place.
        int last = error.Message.Contains("tab", StringComparison.OrdinalIgnoreCase) ? _lines.Length : (int)error.End.Line + 1;
        for (int line = first; line <= Math.Min(_lines.Length, last); line++)
        {
            string text = _lines[line - 1];
            if (text[..^text.TrimStart().Length].Contains('\t', StringComparison.Ordinal))
                return Mistake(line, "the line is indented with a tab: YAML needs spaces");
        }

        string cause = error.Message.Trim().TrimEnd('.');
        string advice = _lines[first - 1].Contains("${", StringComparison.Ordinal)
            ? "put a text with '${' in quotes where it stands inside [ ] or { }"
            : "check the indentation, the colons and the quotes here and in the lines above";
        return ConfigurationText.Mistake(_file, first, $"{cause}: {advice}", error);
    }

    private InvalidConfigurationException Mistake(int line, string cause) => ConfigurationText.Mistake(_file, line, cause);
}
