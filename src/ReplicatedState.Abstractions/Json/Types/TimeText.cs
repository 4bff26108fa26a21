using System.Globalization;

namespace ReplicatedState.Json;

/// <summary>
/// Parses and formats dates, times and durations: in ISO 8601, and durations in .NET's constant format. The result doesn't depend on the
/// time zone or culture of the process.
/// </summary>
internal static class TimeText
{
    private static readonly string[] Moments = ["yyyy-MM-dd'T'HH:mmzzz", "yyyy-MM-dd'T'HH:mm:sszzz", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];
    private static readonly string[] Unzoned =
        ["yyyy-MM-dd", "yyyy-MM-dd'T'HH:mm", "yyyy-MM-dd'T'HH:mm:ss", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFF"];
    private static readonly string[] TimesOfDay = ["HH:mm", "HH:mm:ss", "HH:mm:ss.FFFFFFF"];

    public static bool TryParse(string text, out DateTimeOffset value)
    {
        string zoned = text.EndsWith('Z') ? text[..^1] + "+00:00" : text;
        return DateTimeOffset.TryParseExact(InTicks(zoned), Moments, CultureInfo.InvariantCulture, DateTimeStyles.None, out value);
    }

    public static string Format(DateTimeOffset value) => value.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", CultureInfo.InvariantCulture);

    public static bool TryParse(string text, out DateTime value)
    {
        if (DateTime.TryParseExact(InTicks(text), Unzoned, CultureInfo.InvariantCulture, DateTimeStyles.None, out value))
            return true;
        bool isMoment = TryParse(text, out DateTimeOffset moment);
        value = moment.UtcDateTime;
        return isMoment;
    }

    /// <summary>
    /// Formats a date and time. A local time is written without an offset, because its time zone is known only to the process that created
    /// it.
    /// </summary>
    public static string Format(DateTime value) =>
        value.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture) + (value.Kind == DateTimeKind.Utc ? "Z" : "");

    public static bool TryParse(string text, out DateOnly value) =>
        DateOnly.TryParseExact(text, "yyyy-MM-dd", CultureInfo.InvariantCulture, DateTimeStyles.None, out value);

    public static string Format(DateOnly value) => value.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    public static bool TryParse(string text, out TimeOnly value) =>
        TimeOnly.TryParseExact(InTicks(text), TimesOfDay, CultureInfo.InvariantCulture, DateTimeStyles.None, out value);

    public static string Format(TimeOnly value) => value.ToString("HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture);

    public static bool TryParse(string text, out TimeSpan value) =>
        TimeSpan.TryParseExact(InTicks(text), "c", CultureInfo.InvariantCulture, out value);

    public static string Format(TimeSpan value) => value.ToString("c", CultureInfo.InvariantCulture);

    /// <summary>Cuts a fraction of a second to the seven digits that .NET has. Go and Java send nine.</summary>
    private static string InTicks(string text)
    {
        int first = text.LastIndexOf('.') + 1;
        int digits = text.AsSpan(first).IndexOfAnyExceptInRange('0', '9') is >= 0 and int end ? end : text.Length - first;
        return first > 0 && digits > 7 ? text.Remove(first + 7, digits - 7) : text;
    }
}
