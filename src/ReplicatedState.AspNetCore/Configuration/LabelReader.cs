namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>Reads <c>labels</c>: a section with a key for each label, or a text such as <c>zone=a,rack=7</c>.</summary>
internal static class LabelReader
{
    /// <summary>Reads a key of the section; false if the value belongs elsewhere.</summary>
    public static bool TryRead(ConfiguredValue value, ConsensusOptions into)
    {
        // An item of a list has a number for its name, and is refused as an unknown key.
        if (value.Segments.Count < 2 || KeyName.Normalize(value.Segments[0]) != "labels" || value.Segments[1].All(char.IsAsciiDigit))
            return false;
        into.Labels[string.Join('.', value.Segments.Skip(1))] = value.Text.Trim();
        return true;
    }

    /// <exception cref="FormatException">The text has another form.</exception>
    public static void Assign(ConsensusOptions into, string text)
    {
        foreach (string label in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (label.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value])
                throw new FormatException($"'{label}' is no label: write name=value, as in zone=a");
            into.Labels[name] = value;
        }
    }

    public static string Show(ConsensusOptions options) =>
        string.Join(',', Of(options).Select(static label => $"{label.Key}={label.Value}").Order(StringComparer.Ordinal));

    /// <summary>The labels with names in lower case, because those from environment variables are in upper case.</summary>
    public static KeyValuePair<string, string>[] Of(ConsensusOptions options) =>
        [.. options.Labels.Select(static label => KeyValuePair.Create(label.Key.ToLowerInvariant(), label.Value))];
}
