using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Finds the structs to which the compiler converts a plain <c>null</c>, such as <c>ReadOnlyMemory&lt;byte&gt;</c>.</summary>
internal static class NullConversion
{
    /// <summary>Whether an implicit operator takes null. Among several, the compiler needs one that is the most specific.</summary>
    public static bool Exists(ITypeSymbol type, Compilation compilation)
    {
        List<ITypeSymbol> sources =
        [
            .. type.GetMembers(WellKnownMemberNames.ImplicitConversionName).OfType<IMethodSymbol>()
                .Where(conversion => SymbolEqualityComparer.Default.Equals(conversion.ReturnType, type))
                .Select(static conversion => conversion.Parameters[0].Type)
                .Where(static source => !source.IsValueType || source.OriginalDefinition.SpecialType == SpecialType.System_Nullable_T),
        ];

        // A union is never decoded in the way of earlier levels, because releases that have only those can't encode it.
        return !type.IsUnion && sources.Any(source => sources.All(other =>
            compilation.ClassifyCommonConversion(source, other) is { IsImplicit: true, IsUserDefined: false }));
    }
}
