using ReplicatedState.Analyzers.Determinism;

namespace ReplicatedState.Analyzers.Tests.Determinism;

public sealed class DateTextTests
{
    [Theory]
    [InlineData("RSM1012", "DateTime.ParseExact(text, \"O\", InvariantCulture)")]
    [InlineData("RSM1012", "DateTimeOffset.ParseExact(text, \"s\", InvariantCulture)")]
    [InlineData("RSM1012", "Convert.ToDateTime(text, InvariantCulture)")]
    [InlineData("RSM1012", "day.ToString(\"HH:mm zzz\", InvariantCulture)")]
    [InlineData("RSM1012", "day.ToString(\"U\", InvariantCulture)")]
    [InlineData("RSM1012", "DateTimeOffset.FromFileTime(day.Ticks)")]
    [InlineData("RSM1001", "DateTime.ParseExact(text, \"HH:mm\", InvariantCulture)")]
    [InlineData("RSM1001", "DateTime.ParseExact(text, \"MM-dd\", InvariantCulture)")]
    public Task A_conversion_that_uses_the_zone_or_the_clock_of_the_host_is_reported(string rule, string value) =>
        Diagnosis.FindsAsync(new DeterminismAnalyzer(), rule, Machine($"⟦{value}⟧"));

    [Theory]
    [InlineData("DateTime.ParseExact(text, \"O\", InvariantCulture, DateTimeStyles.AdjustToUniversal)")]
    [InlineData("DateTime.ParseExact(text, \"s\", InvariantCulture)")]
    [InlineData("DateTime.ParseExact(text, \"HH:mm\", InvariantCulture, DateTimeStyles.NoCurrentDateDefault)")]
    [InlineData("DateTimeOffset.ParseExact(text, \"O\", InvariantCulture)")]
    [InlineData("DateTimeOffset.ParseExact(text, \"R\", InvariantCulture)")]
    [InlineData("day.ToString(\"yyyy-MM-dd\", InvariantCulture)")]
    [InlineData("today.ToString(\"U\", InvariantCulture)")]
    [InlineData("new DateTimeOffset(today)")]
    [InlineData(
        "(DateTimeOffset)DateTime.Parse(text, InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal)")]
    [InlineData("day.GetType().Name")]
    public Task A_conversion_that_is_the_same_on_every_host_is_not_reported(string value) =>
        Diagnosis.IsSilentAsync(new DeterminismAnalyzer(), Machine(value));

    [Fact]
    public Task A_variable_that_a_call_may_replace_is_not_taken_for_UTC() => Diagnosis.FindsAsync(
        new DeterminismAnalyzer(),
        "RSM1012",
        Machine("DateTime.TryParseExact(text, \"s\", InvariantCulture, 0, out today); _ = ⟦new DateTimeOffset(today)⟧"));

    private static string Machine(string value) => $$"""
        using System.Globalization;
        using static System.Globalization.CultureInfo;
        [ReplicatedStateMachine("dates")]
        public sealed partial class Dates
        {
            [Command]
            public void Do(CommandContext context, string text, DateTime day)
            {
                DateTime today = context.Now.UtcDateTime.Date;
                _ = {{value}};
            }
        }
        """;
}
