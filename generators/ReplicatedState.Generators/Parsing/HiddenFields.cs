using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Finds private fields of another assembly that a property with code of its own reads and writes:
/// <c>private int _rank; public int Rank { get => _rank; set => _rank = Math.Max(value, 0); }</c>.
/// </summary>
/// <remarks>
/// Metadata doesn't show the code, but it shows the names. The value of such a field is encoded only through the property.
/// </remarks>
internal static class HiddenFields
{
    /// <summary>
    /// Whether a property is named after a field, as <c>Rank</c> is after <c>_rank</c>, <c>m_rank</c>, <c>rank</c>, and <c>Rank@</c> of F#.
    /// </summary>
    public static bool IsNamedAfter(IPropertySymbol property, InstanceField field) =>
        field.Property is null && property.GetMethod is not null
        && string.Equals(
            (field.Name.StartsWith("m_", StringComparison.Ordinal) ? field.Name.Substring(2) : field.Name).TrimStart('_').TrimEnd('@'),
            property.Name,
            StringComparison.OrdinalIgnoreCase);

    /// <summary>The property that reads and writes a private field in source; null if there is none.</summary>
    public static IPropertySymbol? PropertyOver(IFieldSymbol field) =>
        field.DeclaredAccessibility != Accessibility.Private || field.AssociatedSymbol is not null
            ? null
            : field.ContainingType.GetMembers().OfType<IPropertySymbol>().FirstOrDefault(property =>
                property is
                {
                    IsStatic: false,
                    GetMethod: { } getter,
                    SetMethod: { DeclaredAccessibility: not (Accessibility.Private or Accessibility.Protected) } setter,
                    DeclaredAccessibility: Accessibility.Public or Accessibility.Internal or Accessibility.ProtectedOrInternal
                }
                && Mentions(getter, field.Name) && Mentions(setter, field.Name));

    public static bool Mentions(IMethodSymbol accessor, string name) =>
        accessor.DeclaringSyntaxReferences.Select(static reference => reference.GetSyntax())
            .Any(code => code.DescendantNodes().OfType<IdentifierNameSyntax>().Any(identifier => identifier.Identifier.ValueText == name));

    /// <summary>
    /// Finds a property of the machine's own project that is lost because the field behind it is ignored. Returns the end of a sentence
    /// that begins with the type; null if there is no such property.
    /// </summary>
    public static string? PropertyOfIgnoredField(INamedTypeSymbol type, IReadOnlyList<ISymbol?> slots)
    {
        for (INamedTypeSymbol? declaring = type; declaring is { SpecialType: SpecialType.None }; declaring = declaring.BaseType)
        {
            IFieldSymbol? field = declaring.GetMembers().OfType<IFieldSymbol>().FirstOrDefault(field =>
                IsIgnored(field)
                && PropertyOver(field) is { } property
                && !IsIgnored(property)
                && !slots.Contains(property, SymbolEqualityComparer.Default));
            if (field is not null && PropertyOver(field) is { } property)
                return $"loses '{property.Name}' at every call and restart, because '{field.Name}' is ignored; "
                    + $"use the keyword 'field' in the accessors instead of '{field.Name}', or mark '{property.Name}' as ignored too";
        }

        return null;
    }

    /// <summary>
    /// Finds an ignored private field of the machine's own project that methods change, so that it can't be computed again. Returns the end
    /// of a sentence that begins with the type; null if there is no such field.
    /// </summary>
    public static string? ChangedIgnoredField(INamedTypeSymbol type)
    {
        for (INamedTypeSymbol? declaring = type; declaring is { SpecialType: SpecialType.None }; declaring = declaring.BaseType)
        {
            SyntaxNode[] methods = [.. declaring.GetMembers()
                .OfType<IMethodSymbol>()
                .Where(static method => method.MethodKind is MethodKind.Ordinary or MethodKind.PropertySet)
                .SelectMany(static method => method.CodeReferences()).Select(static reference => reference.GetSyntax())];
            IFieldSymbol? field = declaring.GetMembers()
                .OfType<IFieldSymbol>()
                .FirstOrDefault(field =>
                    field.DeclaredAccessibility == Accessibility.Private
                    && IsIgnored(field)
                    && methods.Any(method => Changes(method, field.Name)));
            if (field is not null)
                return $"loses '{field.Name}' at every call and restart, because it is ignored, although methods change it; "
                    + "store the value in a public property with a setter or a constructor parameter";
        }

        return null;
    }

    /// <summary>
    /// Whether a method changes a field. Assigning null, or a value only if there is none, doesn't count, because the field is a cache
    /// then.
    /// </summary>
    public static bool Changes(SyntaxNode method, string field, bool isMutable = true) => method.DescendantNodes().Any(node => node switch
    {
        AssignmentExpressionSyntax assignment => !assignment.IsKind(SyntaxKind.CoalesceAssignmentExpression)
            && !assignment.Right.IsKind(SyntaxKind.NullLiteralExpression)
            && IsField(assignment.Left, field),
        PrefixUnaryExpressionSyntax { RawKind: (int)SyntaxKind.PreIncrementExpression or (int)SyntaxKind.PreDecrementExpression } change =>
            IsField(change.Operand, field),
        PostfixUnaryExpressionSyntax
        {
            RawKind: (int)SyntaxKind.PostIncrementExpression or (int)SyntaxKind.PostDecrementExpression
        } change => IsField(change.Operand, field),
        InvocationExpressionSyntax
        {
            Expression: MemberAccessExpressionSyntax
            {
                Name.Identifier.ValueText: "Add" or "AddRange" or "Enqueue" or "Push" or "Insert" or "AddFirst" or "AddLast"
            } call
        } => isMutable && IsField(call.Expression, field),
        _ => false,
    });

    private static bool IsField(ExpressionSyntax target, string field) =>
        (target as IdentifierNameSyntax ?? (target as MemberAccessExpressionSyntax is { Expression: ThisExpressionSyntax } own
            ? own.Name as IdentifierNameSyntax
            : null))?.Identifier.ValueText == field;

    private static bool IsIgnored(ISymbol member) =>
        member.HasAttribute(KnownNames.IgnoreMember) || member.HasAttribute(KnownNames.IgnoreDataMember);

    /// <summary>
    /// Whether a property without a field of its own may return a hidden one: it is named after a hidden field, or there is a hidden field
    /// that no other property is named after.
    /// </summary>
    public static bool MayReturnHiddenField(IPropertySymbol property, IReadOnlyList<InstanceField> held)
    {
        INamedTypeSymbol type = property.ContainingType;
        if (held.Any(field => IsNamedAfter(property, field)))
            // This includes ignored fields, whose value only the property carries.
            return true;
        InstanceField[] hidden = [.. held.Where(field =>
            !field.IsIgnored
            && !type.GetMembers(field.Property ?? field.Name).Any(static member => member.DeclaredAccessibility == Accessibility.Public))];
        return hidden.Any(field => !type.GetMembers().OfType<IPropertySymbol>().Any(other => IsNamedAfter(other, field)));
    }
}
