using ReplicatedState.AspNetCore.Configuration;

namespace ReplicatedState.AspNetCore.Tests.Configuration;

public sealed class DurationTests
{
    [Theory]
    [InlineData("500ms", 500)]
    [InlineData("1h30m", 5_400_000)]
    [InlineData("1.5s", 1_500)]
    [InlineData("2m3s4ms", 123_004)]
    [InlineData("250us", 0.25)]
    [InlineData("0", 0)]
    [InlineData("00:00:30", 30_000)]
    [InlineData("1.02:00:00", 93_600_000)]
    [InlineData("10675199.02:48:05", 315_360_000_000)]
    [InlineData("30 s", 30_000)]
    [InlineData(" 1h 30m ", 5_400_000)]
    [InlineData("2d", 172_800_000)]
    [InlineData("500MS", 500)]
    [InlineData("30S", 30_000)]
    [InlineData("5 min", 300_000)]
    [InlineData("1 Hour 10 seconds", 3_610_000)]
    [InlineData("1_000ms", 1_000)]
    public void Common_notations_of_a_duration_are_accepted(string text, double ms) =>
        Assert.Equal(TimeSpan.FromMilliseconds(ms), Duration.Parse(text));

    [Theory]
    [InlineData("30", "has no unit: write 30s or 30ms")]
    [InlineData("1h 30", "has no unit")]
    [InlineData("5M", "could mean minutes or months")]
    [InlineData("24:00:00", "write 24h")]
    [InlineData("5 apples", "is no duration")]
    [InlineData("-5s", "is no duration")]
    [InlineData("s", "is no duration")]
    [InlineData("", "is no duration")]
    [InlineData("1.2.3s", "is no duration")]
    [InlineData("1000000h", "longer than ten years")]
    public void Anything_else_is_refused_with_an_example(string text, string sentence) =>
        Assert.Contains(sentence, Assert.Throws<FormatException>(() => Duration.Parse(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("500ms")]
    [InlineData("1h30m")]
    [InlineData("30m")]
    [InlineData("48h")]
    [InlineData("1500ms")]
    [InlineData("10s")]
    [InlineData("0")]
    public void The_displayed_form_can_be_parsed_again(string text) => Assert.Equal(text, Duration.Format(Duration.Parse(text)));
}
