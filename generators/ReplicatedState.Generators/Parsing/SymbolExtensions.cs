using System;
using System.Collections.Immutable;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Extension methods for symbols that all parsers use.</summary>
internal static class SymbolExtensions
{
    /// <summary>
    /// The format in which declarations are repeated: with global::, keywords for built-in types, tuple names and question marks.
    /// </summary>
    private static readonly SymbolDisplayFormat DeclaredFormat = SymbolDisplayFormat.FullyQualifiedFormat
        .AddMiscellaneousOptions(SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier);

    /// <summary>The format of types in messages.</summary>
    private static readonly SymbolDisplayFormat ShortFormat = SymbolDisplayFormat.MinimallyQualifiedFormat
        .RemoveMiscellaneousOptions(SymbolDisplayMiscellaneousOptions.IncludeNullableReferenceTypeModifier);

    public static string ToShortName(this ITypeSymbol type) => type.ToDisplayString(ShortFormat);

    public static string ToDeclaredName(this ITypeSymbol type) => type.ToDisplayString(DeclaredFormat);

    /// <summary>Namespace and name with arity, as in metadata: <c>System.Collections.Generic.List`1</c>.</summary>
    public static string ToMetadataName(this INamedTypeSymbol type) =>
        type.ContainingNamespace is { IsGlobalNamespace: false } space
            ? $"{space.ToDisplayString()}.{type.MetadataName}"
            : type.MetadataName;

    public static AttributeData? FindAttribute(this ISymbol symbol, string metadataName)
    {
        foreach (AttributeData attribute in symbol.GetAttributes())
        {
            // The short name is compared first: analyzers call this for every symbol, and the full name is built anew each time.
            if (attribute.AttributeClass is { } type
                && metadataName.EndsWith(type.MetadataName, StringComparison.Ordinal)
                && type.ToMetadataName() == metadataName)
                return attribute;
        }

        return null;
    }

    public static bool HasAttribute(this ISymbol symbol, string metadataName) => symbol.FindAttribute(metadataName) is not null;

    /// <summary>Whether code in a scope can't use a member. No pragma suppresses that error, but an obsolete scope does.</summary>
    /// <remarks>The compiler only warns if the attribute has no message, and ignores it on an override.</remarks>
    public static bool IsObsoleteAsError(this ISymbol member, ISymbol scope) =>
        member.FindAttribute(KnownNames.Obsolete)?.ConstructorArguments is { Length: 2 } arguments
        && arguments[0].Value is string && arguments[1].Value is true && !member.IsOverride && !IsObsoleteScope(scope);

    private static bool IsObsoleteScope(ISymbol? scope) =>
        scope is not null && (scope.HasAttribute(KnownNames.Obsolete) || IsObsoleteScope(scope.ContainingType));

    /// <summary>The declarations with the code of a method. A partial one has none in the part that its type lists.</summary>
    /// <remarks>Not for what decides an encoding: released programs were compiled as if a partial constructor were empty.</remarks>
    public static ImmutableArray<SyntaxReference> CodeReferences(this IMethodSymbol method) =>
        (method.PartialImplementationPart ?? method).DeclaringSyntaxReferences;

    /// <summary>The value of an attribute's named argument, or <paramref name="otherwise"/> if it isn't set.</summary>
    public static T Named<T>(this AttributeData attribute, string property, T otherwise)
    {
        foreach (var argument in attribute.NamedArguments)
        {
            if (argument.Key == property && argument.Value.Kind != TypedConstantKind.Error && argument.Value.Value is T value)
                return value;
        }

        return otherwise;
    }

    public static Location? FirstLocation(this ISymbol symbol) => symbol.Locations.FirstOrDefault();

    public static Location? FirstLocation(this AttributeData attribute) =>
        attribute.ApplicationSyntaxReference is { } reference ? Location.Create(reference.SyntaxTree, reference.Span) : null;
}
