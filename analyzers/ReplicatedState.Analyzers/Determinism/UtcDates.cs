using System.Globalization;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>Recognizes DateTime values that are in UTC. Their conversion gives the same result on every host.</summary>
internal static class UtcDates
{
    private const int Utc = 1;

    /// <summary>Finds parsing that takes a text without an offset for local time, or converts one with an offset to local time.</summary>
    public static void InspectParsing(IInvocationOperation call, BodyFacts facts)
    {
        if (call.TargetMethod.Name is not ("Parse" or "TryParse" or "ParseExact" or "TryParseExact")
            || call.TargetMethod.ContainingType.ToMetadataName() is not (("System.DateTime" or "System.DateTimeOffset") and var type)
            || call.Arguments.All(static argument => argument.Parameter?.Type.Name != "IFormatProvider")) // RSM1010 comes first
            return;
        bool hasOffset = type == "System.DateTimeOffset";
        DateTimeStyles needed = hasOffset ? DateTimeStyles.AssumeUniversal : DateTimeStyles.AdjustToUniversal;
        IOperation? styles = call.Arguments.FirstOrDefault(static argument => argument.Parameter?.Type.Name == "DateTimeStyles")?.Value;
        if (styles is not null && (styles.ConstantValue.Value is not int given || ((DateTimeStyles)given).HasFlag(needed)))
            return;
        if (call.TargetMethod.Name.EndsWith("Exact", System.StringComparison.Ordinal)
            && (call.Arguments.FirstOrDefault(static argument => argument.Parameter?.Ordinal == 1)?.Value.ConstantValue.Value
                is not string { Length: > 1 } format || format.IndexOfAny(['z', 'K', 'Z']) >= 0 == hasOffset))
            return;
        facts.Hazards.Add(new Hazard(
            DeterminismRules.TimeZone,
            call.Syntax.GetLocation(),
            $"{call.TargetMethod.ContainingType.Name}.{call.TargetMethod.Name} without DateTimeStyles.{needed}",
            Detail: "",
            IsCertain: false));
    }

    /// <summary>
    /// Whether a constructor or a conversion that uses the local time zone gets a date in UTC, for which the zone has no effect.
    /// </summary>
    public static bool NeedNoZone(ISymbol used, IOperation operation) =>
        used.ContainingType?.ToMetadataName() == "System.DateTimeOffset" && operation switch
        {
            IObjectCreationOperation { Arguments: { Length: 1 } arguments } => IsUtc(arguments[0].Value),
            IConversionOperation conversion => IsUtc(conversion.Operand),
            _ => false,
        };

    private static bool IsUtc(IOperation? date) => Body.Unwrap(date) switch
    {
        IInvocationOperation { TargetMethod.Name: "ToUniversalTime" } => true,
        IInvocationOperation call => call.Arguments.Any(IsKindOfUtc)
            || call.TargetMethod.Name.StartsWith("Add", System.StringComparison.Ordinal) && IsUtc(call.Instance),
        IObjectCreationOperation creation => creation.Arguments.Any(IsKindOfUtc),
        IPropertyReferenceOperation { Property.Name: "UtcDateTime" } => true,
        IPropertyReferenceOperation { Property.Name: "Date" } part => IsUtc(part.Instance),
        IFieldReferenceOperation { Field.Name: "UnixEpoch" } => true,
        _ => false,
    };

    private static bool IsKindOfUtc(IArgumentOperation argument) =>
        (argument.Parameter?.Type as INamedTypeSymbol)?.ToMetadataName() == "System.DateTimeKind"
        && argument.Value.ConstantValue is { HasValue: true, Value: Utc };
}
