using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using ReplicatedState.Generators.Parsing;

namespace ReplicatedState.Analyzers.Shape;

/// <summary>Finds a constructor's parameter that doesn't reach the member of its name unchanged.</summary>
internal static class ChangedParameter
{
    /// <param name="type">The type whose constructors are searched.</param>
    /// <param name="property">The member's declaration; null if it is a field or positional.</param>
    /// <param name="member">The member's name.</param>
    public static ParameterSyntax? Find(INamedTypeSymbol type, PropertyDeclarationSyntax? property, string member)
    {
        foreach (IParameterSymbol parameter in type.InstanceConstructors.SelectMany(static constructor => constructor.Parameters)
            .Where(parameter => IsNamed(parameter, member)))
        {
            if (parameter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is ParameterSyntax { Parent.Parent: { } owner } syntax
                && (Stored(owner, property, member).Any(value => Changes(value, parameter.Name))
                    || (type.GetMembers(member).IsEmpty && IsChangedForBase(parameter, owner))))
                return syntax;
        }

        return null;
    }

    private static IEnumerable<ExpressionSyntax> Stored(SyntaxNode constructor, PropertyDeclarationSyntax? property, string member) =>
        constructor is ConstructorDeclarationSyntax
            ? constructor.DescendantNodes()
                .OfType<AssignmentExpressionSyntax>()
                .Where(assignment => assignment.Left.ToString() is var left && (left == member || left == $"this.{member}"))
                .Select(static assignment => assignment.Right)
            : property?.Initializer is { } initializer ? [initializer.Value] : [];

    /// <summary>Whether the base class gets a changed value, or another parameter, for its own parameter of that name.</summary>
    private static bool IsChangedForBase(IParameterSymbol parameter, SyntaxNode owner)
    {
        var constructor = (IMethodSymbol)parameter.ContainingSymbol;
        if (PlainConstructor.BaseCall(constructor, owner) is not var (called, arguments))
            return false;
        return arguments
            .Where((argument, position) =>
                IsNamed(parameter, argument.NameColon?.Name.Identifier.ValueText ?? called.Parameters[position].Name))
            .Any(argument => Changes(argument.Expression, parameter.Name)
                || (argument.Expression is IdentifierNameSyntax { Identifier.ValueText: var other }
                    && other != parameter.Name
                    && constructor.Parameters.Any(each => each.Name == other)));
    }

    /// <summary>A negation counts only as the whole value: within a condition, it may compute an absolute one.</summary>
    private static bool Changes(ExpressionSyntax value, string name) =>
        ChangingCode.IsComputed(value, name)
        || (value is PrefixUnaryExpressionSyntax { Operand: IdentifierNameSyntax operand }
            && value.Kind() is SyntaxKind.UnaryMinusExpression or SyntaxKind.LogicalNotExpression
            && operand.Identifier.ValueText == name);

    private static bool IsNamed(IParameterSymbol parameter, string name) =>
        string.Equals(parameter.Name, name, StringComparison.OrdinalIgnoreCase);
}
