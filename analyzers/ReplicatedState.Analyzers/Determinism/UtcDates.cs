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

    /// <summary>
    /// Whether a constructor or a conversion that uses the local time zone gets a date in UTC, for which the zone has no effect.
    /// </summary>
    public static bool NeedNoZone(ISymbol used, IOperation operation, Body body) =>
        used.ContainingType?.ToMetadataName() == "System.DateTimeOffset" && operation switch
        {
            IObjectCreationOperation { Arguments: { Length: 1 } arguments } => IsUtc(arguments[0].Value, body),
            IConversionOperation conversion => IsUtc(conversion.Operand, body),
            _ => false,
        };

    public static bool IsUtc(IOperation? date, Body body) => Body.Unwrap(date) switch
    {
        ILocalReferenceOperation local => IsUtc(body.EarlierValueOf(local), body),
        IInvocationOperation { TargetMethod.Name: "ToUniversalTime" } => true,
        IInvocationOperation call => call.Arguments.Any(IsKindOfUtc)
            || call.Arguments.Any(IsStyleOfUtc)
            || call.TargetMethod.Name.StartsWith("Add", System.StringComparison.Ordinal) && IsUtc(call.Instance, body),
        IObjectCreationOperation creation => creation.Arguments.Any(IsKindOfUtc),
        IPropertyReferenceOperation { Property.Name: "UtcDateTime" } => true,
        IPropertyReferenceOperation { Property.Name: "Date" } part => IsUtc(part.Instance, body),
        IFieldReferenceOperation { Field.Name: "UnixEpoch" } => true,
        _ => false,
    };

    private static bool IsStyleOfUtc(IArgumentOperation argument) =>
        argument is { Parameter.Type.Name: nameof(DateTimeStyles), Value.ConstantValue.Value: int styles }
        && ((DateTimeStyles)styles).HasFlag(DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal);

    private static bool IsKindOfUtc(IArgumentOperation argument) =>
        (argument.Parameter?.Type as INamedTypeSymbol)?.ToMetadataName() == "System.DateTimeKind"
        && argument.Value.ConstantValue is { HasValue: true, Value: Utc };
}
