using System.Buffers;
using System.Globalization;

namespace ReplicatedState.AspNetCore.Configuration;

/// <summary>
/// Parses and formats durations such as <c>500ms</c>, <c>30 s</c>, <c>1h 30m</c> and <c>2d</c>; also reads .NET's <c>00:00:30</c>.
/// </summary>
internal static class Duration
{
    private static readonly TimeSpan Longest = TimeSpan.FromDays(3650);
    private static readonly SearchValues<char> NumberCharacters = SearchValues.Create("0123456789._");

    /// <summary>The units in lower case. In texts, their letter case is ignored, except for a single <c>M</c>.</summary>
    private static readonly Dictionary<string, double> Units = new(StringComparer.OrdinalIgnoreCase)
    {
        ["ns"] = 1.0 / TimeSpan.NanosecondsPerTick,
        ["us"] = TimeSpan.TicksPerMicrosecond,
        ["µs"] = TimeSpan.TicksPerMicrosecond, // the micro sign
        ["μs"] = TimeSpan.TicksPerMicrosecond, // the Greek letter
        ["ms"] = TimeSpan.TicksPerMillisecond,
        ["s"] = TimeSpan.TicksPerSecond,
        ["sec"] = TimeSpan.TicksPerSecond,
        ["second"] = TimeSpan.TicksPerSecond,
        ["seconds"] = TimeSpan.TicksPerSecond,
        ["m"] = TimeSpan.TicksPerMinute,
        ["min"] = TimeSpan.TicksPerMinute,
        ["minute"] = TimeSpan.TicksPerMinute,
        ["minutes"] = TimeSpan.TicksPerMinute,
        ["h"] = TimeSpan.TicksPerHour,
        ["hour"] = TimeSpan.TicksPerHour,
        ["hours"] = TimeSpan.TicksPerHour,
        ["d"] = TimeSpan.TicksPerDay,
        ["day"] = TimeSpan.TicksPerDay,
        ["days"] = TimeSpan.TicksPerDay,
    };

    /// <exception cref="FormatException">The text isn't a duration; the message shows the format.</exception>
    public static TimeSpan Parse(string text)
    {
        ReadOnlySpan<char> rest = text.AsSpan().Trim();
        if (rest.Contains(':') && TimeSpan.TryParse(rest, CultureInfo.InvariantCulture, out TimeSpan clock) && clock >= TimeSpan.Zero)
            return FromClock(clock, text);
        if (rest is "0")
            return TimeSpan.Zero;
        if (rest.IsEmpty)
            throw NotADuration(text);

        double ticks = 0;
        while (!rest.IsEmpty)
        {
            int digits = rest.IndexOfAnyExcept(NumberCharacters);
            if (digits < 0)
                throw new FormatException($"'{text}' has no unit: write {text.Trim()}s or {text.Trim()}ms");
            string count = rest[..digits].ToString().Replace("_", "", StringComparison.Ordinal);
            if (!double.TryParse(count, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double number))
                throw NotADuration(text);
            rest = rest[digits..].TrimStart();
            int letters = rest.IndexOfAny(NumberCharacters);
            ReadOnlySpan<char> unit = letters < 0 ? rest : rest[..letters];
            rest = rest[unit.Length..];
            ticks += number * TicksOf(unit.TrimEnd().ToString(), text);
        }

        if (ticks > Longest.Ticks)
            throw new FormatException($"'{text}' is longer than ten years");
        return new TimeSpan((long)Math.Round(ticks));
    }

    /// <summary>Formats a duration as the shortest text that <see cref="Parse"/> reads as the same value.</summary>
    public static string Format(TimeSpan value)
    {
        if (value == TimeSpan.Zero)
            return "0";
        if (value.Ticks % TimeSpan.TicksPerSecond != 0)
            return string.Create(CultureInfo.InvariantCulture, $"{value.TotalMilliseconds}ms");
        string text = "";
        if (value.TotalHours >= 1)
            text += string.Create(CultureInfo.InvariantCulture, $"{(long)value.TotalHours}h");
        if (value.Minutes > 0)
            text += string.Create(CultureInfo.InvariantCulture, $"{value.Minutes}m");
        return value.Seconds > 0 ? text + string.Create(CultureInfo.InvariantCulture, $"{value.Seconds}s") : text;
    }

    /// <summary>.NET reads <c>24:00:00</c> as 24 days, which nobody means. It writes "no limit" as 29 000 years.</summary>
    private static TimeSpan FromClock(TimeSpan clock, string text)
    {
        bool hasDays = text.Contains('.', StringComparison.Ordinal) || text.Count(':') == 3;
        return clock.Days == 0 || hasDays
            ? new TimeSpan(Math.Min(clock.Ticks, Longest.Ticks))
            : throw new FormatException($"'{text}' has more than 23 hours: write {clock.Days}h");
    }

    private static double TicksOf(string unit, string text) => unit switch
    {
        "M" => throw new FormatException($"'{text}' could mean minutes or months: write a small m, or min"),
        _ => Units.TryGetValue(unit, out double ticks) ? ticks : throw NotADuration(text),
    };

    private static FormatException NotADuration(string text) =>
        new($"'{text}' is no duration: write 500ms, 30s, 10m, 1h30m or 2d (ms is milliseconds in any letter case)");
}
