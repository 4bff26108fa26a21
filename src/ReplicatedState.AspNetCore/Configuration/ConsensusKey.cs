using System.Globalization;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>One key of the section <c>consensus</c> that this version supports.</summary>
/// <param name="Path">The key's sections and name in snake case, joined by dots.</param>
/// <param name="Assign">Parses a text and sets the option. Throws a <see cref="FormatException"/> whose message shows the format.</param>
/// <param name="Show">Returns the option's value as a text that <paramref name="Assign"/> can parse.</param>
internal sealed record ConsensusKey(string Path, Action<ConsensusOptions, string> Assign, Func<ConsensusOptions, string> Show)
{
    /// <summary>Whether a running node takes over a changed value.</summary>
    public bool IsLive { get; private init; }

    /// <summary>The same key, as one that a running node takes over.</summary>
    public ConsensusKey Live() => this with { IsLive = true };

    public static ConsensusKey Text(string path, Func<ConsensusOptions, string> get, Action<ConsensusOptions, string> set) =>
        new(path, (options, text) => set(options, ParseText(path, text)), get);

    public static ConsensusKey Number(string path, Func<ConsensusOptions, int> get, Action<ConsensusOptions, int> set) =>
        new(path, (options, text) => set(options, ParseNumber(text)), options => get(options).ToString(CultureInfo.InvariantCulture));

    public static ConsensusKey Factor(string path, Func<ConsensusOptions, double> get, Action<ConsensusOptions, double> set) =>
        new(path, (options, text) => set(options, ParseFactor(text)), options => get(options).ToString(CultureInfo.InvariantCulture));

    public static ConsensusKey Switch(string path, Func<ConsensusOptions, bool> get, Action<ConsensusOptions, bool> set) =>
        new(path, (options, text) => set(options, ParseSwitch(text)), options => get(options) ? "true" : "false");

    public static ConsensusKey Time(string path, Func<ConsensusOptions, TimeSpan> get, Action<ConsensusOptions, TimeSpan> set) =>
        new(path, (options, text) => set(options, Duration.Parse(text)), options => Duration.Format(get(options)));

    public static ConsensusKey Size(
        string path, Func<ConsensusOptions, long> get, Action<ConsensusOptions, long> set, long max = long.MaxValue) =>
        new(path, (options, text) => set(options, ParseSize(text, max)), options => ByteSize.Format(get(options)));

    /// <exception cref="FormatException">The text is neither true nor false.</exception>
    public static bool ParseSwitch(string text) =>
        TryParseSwitch(text, out bool isOn) ? isOn : throw new FormatException($"'{text}' is neither true nor false");

    /// <summary>Reads true and false, and what YAML also calls so.</summary>
    public static bool TryParseSwitch(string text, out bool isOn)
    {
        string word = text.Trim().ToLowerInvariant();
        isOn = word is "true" or "yes" or "on" or "1";
        return isOn || word is "false" or "no" or "off" or "0";
    }

    /// <exception cref="FormatException">The text isn't a whole number.</exception>
    public static int ParseNumber(string text) =>
        int.TryParse(
            text.Trim().Replace("_", "", StringComparison.Ordinal),
            NumberStyles.AllowLeadingSign,
            CultureInfo.InvariantCulture,
            out int number)
            ? number
            : throw new FormatException($"'{text}' is no whole number");

    private static string ParseText(string path, string text) =>
        path.Split('.', '_') is [.., "path" or "folder" or "file"] or [.., "encryption", "key"]
        && text.Contains('\0', StringComparison.Ordinal)
            ? throw new FormatException("it contains the character 0: put a Windows path in single quotes, or double its backslashes")
            : text.Trim();

    private static double ParseFactor(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out double factor) && double.IsFinite(factor)
            ? factor
            : throw new FormatException($"'{text}' is no number: write digits and a point, as in 1.0");

    private static long ParseSize(string text, long max)
    {
        long bytes = ByteSize.Parse(text);
        return bytes <= max ? bytes : throw new FormatException($"'{text}' is more than {max} bytes");
    }
}
