namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Keys whose value is a list, or a text with commas. A list in a later source replaces the whole earlier one.</summary>
internal static class ListKeys
{
    private static readonly string[] Paths = ["discovery.endpoints", "election.preferred_zones"];

    /// <summary>Turns the items of each list in one source into one text.</summary>
    public static List<ConfiguredValue> Join(List<ConfiguredValue> source)
    {
        foreach (string path in Paths)
        {
            string prefix = KeyName.NormalizePath(path) + '.';
            ConfiguredValue[] items = [.. source
                .Where(value => value.NormalizedPath == prefix + value.Segments[^1] && value.Segments[^1].All(char.IsAsciiDigit))
                .OrderBy(static item => item.Segments[^1].PadLeft(10), StringComparer.Ordinal)];
            if (source.RemoveAll(value => items.Contains(value)) > 0)
                source.Add(new ConfiguredValue(path.Split('.'), string.Join(',', items.Select(static item => item.Text)), items[0].Origin));
        }

        return source;
    }

    public static ConsensusKey Key(string path, Func<ConsensusOptions, IList<string>> list) =>
        new(path, (options, text) => Assign(list(options), text), options => string.Join(',', list(options)));

    private static void Assign(IList<string> list, string text)
    {
        list.Clear();
        foreach (string item in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            list.Add(item);
    }
}
