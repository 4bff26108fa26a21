using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Determinism;

/// <summary>
/// Finds text that is formatted or parsed without an explicit culture. Integers and GUIDs have the same text in every culture and
/// aren't reported.
/// </summary>
internal static class TextHazards
{
    public static void Inspect(IInvocationOperation invocation, BodyFacts facts)
    {
        if (FormatsOrParses(invocation) && !invocation.TargetMethod.Parameters.Any(static parameter => IsProvider(parameter.Type)))
            facts.Add(DeterminismRules.CultureFormat, invocation.Syntax);
    }

    public static void Inspect(IInterpolationOperation interpolation, BodyFacts facts)
    {
        // An interpolated string that isn't converted to a string at once (FormattableString, a custom handler) may get a culture later.
        if (interpolation.Parent is IInterpolatedStringOperation
            {
                Parent: not IConversionOperation { Type.SpecialType: not SpecialType.System_String }
                    and not IArgumentOperation { Parameter.Type.Name: "DefaultInterpolatedStringHandler" }
            }
            && IsCultureSensitive(interpolation.Expression.Type)
            && !(IsDate(interpolation.Expression.Type) && IsRoundTrip(interpolation.FormatString?.Syntax.ToString().TrimStart(':'))))
        {
            facts.Add(DeterminismRules.CultureFormat, interpolation.Syntax);
        }
    }

    private static bool FormatsOrParses(IInvocationOperation invocation)
    {
        IMethodSymbol method = invocation.TargetMethod;
        switch (method.Name)
        {
            case "ToString" or "TryFormat" when !method.IsStatic:
                return IsCultureSensitive(invocation.Instance?.Type)
                    && !(IsDate(invocation.Instance!.Type) && IsRoundTrip(Constant(invocation.Arguments.FirstOrDefault()?.Value)));
            case "Parse" or "TryParse" or "ParseExact" or "TryParseExact" when method.IsStatic:
                return IsCultureSensitive(method.ContainingType);
            case "ToLongDateString" or "ToShortDateString" or "ToLongTimeString" or "ToShortTimeString":
                return IsCultureSensitive(method.ContainingType);
            case "Format" when method.ContainingType.SpecialType == SpecialType.System_String:
            case "AppendFormat" when method.ContainingType.ToMetadataName() == "System.Text.StringBuilder":
                return invocation.Arguments
                    .SelectMany(static argument => Body.Unwrap(argument.Value) switch
                    {
                        IArrayCreationOperation { Initializer: { } initializer } => initializer.ElementValues,
                        ICollectionExpressionOperation span => span.Elements,
                        _ => [argument.Value],
                    })
                    .Any(static value => IsCultureSensitive(Body.Unwrap(value)?.Type));
            case "ToDouble" or "ToSingle" or "ToDecimal" or "ToDateTime" when method.ContainingType.ToMetadataName() == "System.Convert":
                return method.Parameters[0].Type.SpecialType is SpecialType.System_String or SpecialType.System_Object;
            default:
                return false;
        }
    }

    private static bool IsCultureSensitive(ITypeSymbol? type)
    {
        if (type is INamedTypeSymbol { OriginalDefinition.SpecialType: SpecialType.System_Nullable_T } nullable)
            type = nullable.TypeArguments[0];
        return type?.SpecialType is SpecialType.System_Double or SpecialType.System_Single or SpecialType.System_Decimal
            or SpecialType.System_DateTime
            || (type as INamedTypeSymbol)?.ToMetadataName() is "System.DateTimeOffset" or "System.DateOnly" or "System.TimeOnly"
                or "System.Half" or "System.Numerics.BFloat16" or "System.Numerics.Decimal32" or "System.Numerics.Decimal64"
                or "System.Numerics.Decimal128";
    }

    private static bool IsDate(ITypeSymbol? type) =>
        (type as INamedTypeSymbol)?.ToMetadataName() is "System.DateTime" or "System.DateTimeOffset" or "System.DateOnly"
            or "System.TimeOnly";

    /// <summary>Whether a date format gives the same text in every culture.</summary>
    private static bool IsRoundTrip(string? format) => format is "o" or "O" or "r" or "R" or "s" or "u";

    private static string? Constant(IOperation? value) => value?.ConstantValue is { HasValue: true, Value: string text } ? text : null;

    private static bool IsProvider(ITypeSymbol type) =>
        type.Name == "IFormatProvider" && type.ContainingNamespace.ToDisplayString() == "System";
}
