using System;
using System.Globalization;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Finds conversions of dates that may use the host's time zone or clock. That depends on the values, so they only warn.</summary>
internal static class DateTexts
{
    public static void Inspect(IInvocationOperation call, Body body, BodyFacts facts)
    {
        IMethodSymbol method = call.TargetMethod;
        if (method.Name is not ("Parse" or "TryParse" or "ParseExact" or "TryParseExact" or "ToDateTime" or "ToString" or "FromFileTime"))
            return;
        string? type = method.ContainingType?.ToMetadataName();
        string name = $"{method.ContainingType?.Name}.{method.Name}";
        if ((type, method.Name) is ("System.DateTimeOffset", "FromFileTime"))
            Warn(DeterminismRules.TimeZone, call, name, facts);
        if (ArgumentOf(call, "IFormatProvider") is null) // RSM1010 comes first
            return;
        if (type == "System.Convert" && method.Name == "ToDateTime" && ArgumentOf(call, "String") is not null)
            Warn(DeterminismRules.TimeZone, call, name, facts);
        else if (type == "System.DateTime" && method.Name == "ToString")
            InspectFormatting(call, name, body, facts);
        else if (type is "System.DateTime" or "System.DateTimeOffset" && method.IsStatic)
            InspectParsing(call, name, hasOffset: type == "System.DateTimeOffset", facts);
    }

    private static void InspectFormatting(IInvocationOperation call, string name, Body body, BodyFacts facts)
    {
        if (FormatOf(call) is { } format && (format == "U" || format.Contains('z')) && !UtcDates.IsUtc(call.Instance, body))
            Warn(DeterminismRules.TimeZone, call, $"{name} with the format \"{format}\"", facts);
    }

    /// <summary>A text without an offset counts as local time, and a DateTime converts one with an offset to local time.</summary>
    private static void InspectParsing(IInvocationOperation call, string name, bool hasOffset, BodyFacts facts)
    {
        IOperation? argument = ArgumentOf(call, "DateTimeStyles");
        if (argument is { ConstantValue.Value: not int })
            return;
        var styles = (DateTimeStyles)(argument?.ConstantValue.Value as int? ?? 0);
        string? format = FormatOf(call);
        if (format is not null && LacksYear(format) && !styles.HasFlag(DateTimeStyles.NoCurrentDateDefault))
            Warn(DeterminismRules.WallClock, call, $"{name} with a format that leaves the year to the clock", facts);
        DateTimeStyles needed = hasOffset ? DateTimeStyles.AssumeUniversal : DateTimeStyles.AdjustToUniversal;
        bool isExact = call.TargetMethod.Name.EndsWith("Exact", StringComparison.Ordinal);
        if (!styles.HasFlag(needed) && (!isExact || (format is not (null or "R" or "r" or "u") && NamesZone(format) != hasOffset)))
            Warn(DeterminismRules.TimeZone, call, $"{name} without DateTimeStyles.{needed}", facts);
    }

    private static bool LacksYear(string format) => format.Length > 1 ? !format.Contains('y') : format is "M" or "m" or "T" or "t";

    private static bool NamesZone(string format) =>
        format.Length > 1 ? format.IndexOfAny(['z', 'K', 'Z']) >= 0 : format is "O" or "o" or "U";

    private static string? FormatOf(IInvocationOperation call) =>
        call.Arguments.FirstOrDefault(static argument => argument.Parameter?.Name == "format")?.Value.ConstantValue.Value as string;

    private static IOperation? ArgumentOf(IInvocationOperation call, string type) =>
        call.Arguments.FirstOrDefault(argument => argument.Parameter?.Type.Name == type)?.Value;

    private static void Warn(DiagnosticDescriptor rule, IInvocationOperation call, string what, BodyFacts facts) =>
        facts.Hazards.Add(new Hazard(rule, call.Syntax.GetLocation(), what, Detail: "", IsCertain: false));
}
