using System.Buffers;
using System.Globalization;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Parses and formats sizes such as <c>4194304</c>, <c>4MiB</c>, <c>4 MB</c> and <c>4Mi</c>. As in Kubernetes, <c>M</c> is a million and
/// <c>Mi</c> is 1024 times 1024.
/// </summary>
internal static class ByteSize
{
    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789._");
    private static readonly (string Unit, long Bytes)[] Units =
    [
        ("", 1),
        ("K", 1_000), ("Ki", 1L << 10),
        ("M", 1_000_000), ("Mi", 1L << 20),
        ("G", 1_000_000_000), ("Gi", 1L << 30),
        ("T", 1_000_000_000_000), ("Ti", 1L << 40),
    ];

    /// <exception cref="FormatException">The text isn't a size; the message shows the format.</exception>
    public static long Parse(string text)
    {
        ReadOnlySpan<char> trimmed = text.AsSpan().Trim();
        int digits = trimmed.IndexOfAnyExcept(NumberCharacters);
        string number = (digits < 0 ? trimmed : trimmed[..digits]).ToString().Replace("_", "", StringComparison.Ordinal);
        ReadOnlySpan<char> unit = digits < 0 ? "" : trimmed[digits..].TrimStart();
        if (!decimal.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out decimal count))
            throw NotASize(text);
        if (unit is [.., 'b'] && unit.ContainsAnyInRange('A', 'Z'))
            throw new FormatException($"'{text}' could mean bits: write {number}{unit[..^1]}B for bytes");
        ReadOnlySpan<char> prefix = unit is [.., 'B' or 'b'] ? unit[..^1] : unit;
        foreach ((string name, long bytes) in Units)
        {
            if (!prefix.Equals(name, StringComparison.OrdinalIgnoreCase))
                continue;
            if (count > long.MaxValue / bytes || count * bytes != decimal.Truncate(count * bytes))
                throw NotASize(text);
            return (long)(count * bytes);
        }

        throw NotASize(text);
    }

    /// <summary>Formats a size with the largest unit that gives a whole number.</summary>
    public static string Format(long bytes) => bytes switch
    {
        > 0 when bytes % (1L << 30) == 0 => $"{bytes >> 30}GiB",
        > 0 when bytes % 1_000_000_000 == 0 => $"{bytes / 1_000_000_000}GB",
        > 0 when bytes % (1L << 20) == 0 => $"{bytes >> 20}MiB",
        > 0 when bytes % 1_000_000 == 0 => $"{bytes / 1_000_000}MB",
        > 0 when bytes % (1L << 10) == 0 => $"{bytes >> 10}KiB",
        _ => bytes.ToString(CultureInfo.InvariantCulture),
    };

    private static FormatException NotASize(string text) => new($"'{text}' is no size: write 65536, 64KiB or 4MiB");
}
