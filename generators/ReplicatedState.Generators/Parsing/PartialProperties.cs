using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Finds partial properties in the machine's own project that aren't encoded. Without [Key] they aren't members, because their field
/// belongs to the implementing part. That part may come from another generator, whose output this one never sees.
/// </summary>
internal static class PartialProperties
{
    /// <summary>
    /// Finds a property that is lost. Returns the end of a sentence that begins with the type; null if there is no such property.
    /// </summary>
    /// <param name="type">The type.</param>
    /// <param name="slots">The members that are encoded.</param>
    public static string? Lost(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots)
    {
        for (INamedTypeSymbol? declaring = type; declaring is { SpecialType: SpecialType.None }; declaring = declaring.BaseType)
        {
            IPropertySymbol? lost = declaring.OriginalDefinition.GetMembers().OfType<IPropertySymbol>().FirstOrDefault(property =>
                property is { IsPartialDefinition: true, IsStatic: false, IsIndexer: false }
                && MayHaveField(property)
                && !IsIgnored(property)
                && !slots.Any(slot => SymbolEqualityComparer.Default.Equals(slot?.OriginalDefinition, property)));
            if (lost is not null)
                return $"loses the partial property '{lost.Name}' at every call and restart; declare it without 'partial', number all "
                    + "members with [MessagePackObject] and [Key], or mark it [IgnoreMember] if it is computed from other members";
        }

        return null;
    }

    /// <summary>Whether the property has a field, or may have one that another generator declares.</summary>
    public static bool MayHaveField(IPropertySymbol property) => property.PartialImplementationPart is { } implementation
        ? property.ContainingType.GetMembers().OfType<IFieldSymbol>().Any(field => field.AssociatedSymbol is { } owner
            && (SymbolEqualityComparer.Default.Equals(owner, property) || SymbolEqualityComparer.Default.Equals(owner, implementation)))
        : property.SetMethod is not null;

    private static bool IsIgnored(IPropertySymbol property) => new[] { property, property.PartialImplementationPart }.Any(static part =>
        part is not null && (part.HasAttribute(KnownNames.IgnoreMember) || part.HasAttribute(KnownNames.IgnoreDataMember)));
}
