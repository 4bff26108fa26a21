using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Finds members that hide an encoded one of a base class without overriding it. The generated code accesses members by name, so it
/// reaches only one of the two. Each result is the end of a sentence that begins with the type; null if there is no such member.
/// </summary>
internal static class HidingMembers
{
    /// <summary>Finds two encoded members with one name.</summary>
    public static string? Refusal(IReadOnlyList<ISymbol?> slots) => slots.OfType<ISymbol>()
        .GroupBy(static slot => slot.Name)
        .Select(static members => members.Skip(1).FirstOrDefault(static member => member is not IPropertySymbol { IsOverride: true }))
        .FirstOrDefault(static member => member is not null) is { } hiding
        ? $"has the member '{hiding.Name}', which hides that of {hiding.ContainingType.BaseType!.ToShortName()}, "
            + "so only one of the two would be restored; rename one of them"
        : null;

    /// <summary>Finds an ignored or computed member with a value of its own, which is encoded in place of the hidden one.</summary>
    public static string? Lost(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots, Compilation compilation)
    {
        foreach (ISymbol slot in slots.OfType<ISymbol>())
        {
            foreach (ISymbol member in Namesakes(type, slot, compilation))
            {
                if ((HasOwnValue(member) ? "ignored" : ComputesValue(member) ? "computed" : null) is { } kind)
                    return $"loses the member '{slot.Name}' of {slot.ContainingType.ToShortName()} at every call and restart, "
                        + $"because the {kind} one of {member.ContainingType.ToShortName()} hides it; rename the {kind} one";
            }
        }

        return null;
    }

    /// <summary>Whether the generated code reaches another member under the name of an encoded one.</summary>
    public static bool IsHidden(INamedTypeSymbol type, ISymbol slot, Compilation compilation) =>
        Namesakes(type, slot, compilation).Any(static member => !member.IsOverride);

    private static IEnumerable<ISymbol> Namesakes(INamedTypeSymbol type, ISymbol slot, Compilation compilation)
    {
        for (INamedTypeSymbol? derived = type;
            derived is not null && !SymbolEqualityComparer.Default.Equals(derived, slot.ContainingType);
            derived = derived.BaseType)
        {
            if (derived.GetMembers(slot.Name).FirstOrDefault(member => compilation.IsSymbolAccessibleWithin(member, compilation.Assembly))
                is { } namesake)
                yield return namesake;
        }
    }

    private static bool HasOwnValue(ISymbol member) => member is IFieldSymbol { IsStatic: false }
        || (member is IPropertySymbol { IsStatic: false, IsOverride: false, GetMethod: { } getter } && Accessors.IsAutomatic(getter));

    private static bool ComputesValue(ISymbol member) =>
        member is IPropertySymbol { IsStatic: false, IsOverride: false, IsAbstract: false, GetMethod: { } getter }
        && getter.Locations.Any(static location => location.IsInSource)
        && !Forwards(Accessors.OnlyResult(getter), member.Name);

    /// <summary>Whether a getter returns the hidden member. A cast that fails throws, whereas <c>as</c> would encode null.</summary>
    private static bool Forwards(ExpressionSyntax? result, string name) => result switch
    {
        CastExpressionSyntax cast => Forwards(cast.Expression, name),
        ParenthesizedExpressionSyntax inner => Forwards(inner.Expression, name),
        PostfixUnaryExpressionSyntax { OperatorToken.Text: "!" } notNull => Forwards(notNull.Operand, name),
        MemberAccessExpressionSyntax { Expression: BaseExpressionSyntax } access => access.Name.Identifier.ValueText == name,
        _ => false,
    };
}
