using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Finds the initializer of an object's member, which replaces a value that JSON omits. Only source shows it, so JSON must contain members
/// that another assembly initializes.
/// </summary>
internal static class MemberInitializer
{
    /// <summary>The initializer; null if there is none, or if it only suppresses a nullable warning, as <c>null!</c> does.</summary>
    public static ExpressionSyntax? Of(ISymbol member)
    {
        if (member is IFieldSymbol { IsRequired: true } or IPropertySymbol { IsRequired: true })
            return null;
        ExpressionSyntax? initializer = member.DeclaringSyntaxReferences.Select(static reference => reference.GetSyntax() switch
        {
            PropertyDeclarationSyntax property => property.Initializer?.Value,
            VariableDeclaratorSyntax field => field.Initializer?.Value,
            _ => null,
        }).FirstOrDefault(static value => value is not null);
        return initializer.IsKind(SyntaxKind.SuppressNullableWarningExpression) ? null : initializer;
    }

    /// <summary>
    /// Whether a constructor body runs after all initializers and decides what a new object holds: that of the constructor itself or of a
    /// base class.
    /// </summary>
    public static bool IsFollowedByCode(IMethodSymbol constructor) => Bodies(constructor).Any();

    /// <summary>The values that the body of a constructor assigns to a member. Those in an initializer concern another object.</summary>
    public static IEnumerable<ExpressionSyntax> AssignedByCode(ISymbol member, IMethodSymbol constructor) => Bodies(constructor)
        .SelectMany(static body => body.DescendantNodes().OfType<AssignmentExpressionSyntax>())
        .Where(assignment => assignment.Parent is not InitializerExpressionSyntax
            && (assignment.Left is MemberAccessExpressionSyntax { Expression: ThisExpressionSyntax or BaseExpressionSyntax } access
                ? access.Name
                : assignment.Left) is IdentifierNameSyntax name
            && name.Identifier.ValueText == member.Name)
        .Select(static assignment => assignment.Right);

    /// <summary>A constructor and those of the base classes, if they have code.</summary>
    public static IEnumerable<ConstructorDeclarationSyntax> Bodies(IMethodSymbol constructor)
    {
        var constructors = new List<IMethodSymbol> { constructor };
        for (INamedTypeSymbol? parent = constructor.ContainingType.BaseType; parent is not null; parent = parent.BaseType)
            constructors.AddRange(parent.InstanceConstructors);
        return constructors
            .SelectMany(static each => each.DeclaringSyntaxReferences)
            .Select(static reference => reference.GetSyntax())
            .OfType<ConstructorDeclarationSyntax>()
            .Where(static syntax => syntax.ExpressionBody is not null || syntax.Body is { Statements.Count: > 0 });
    }

    /// <summary>The initializer's text if it has the same meaning in any context; otherwise null.</summary>
    public static string? TextOf(ExpressionSyntax initializer) => initializer switch
    {
        LiteralExpressionSyntax literal => literal.Token.Text,
        PrefixUnaryExpressionSyntax { RawKind: (int)SyntaxKind.UnaryMinusExpression, Operand: LiteralExpressionSyntax literal } =>
            $"-{literal.Token.Text}",
        CollectionExpressionSyntax { Elements.Count: 0 } => "[]",
        ImplicitObjectCreationExpressionSyntax { ArgumentList.Arguments.Count: 0, Initializer: null } => "new()",
        _ => null,
    };
}
