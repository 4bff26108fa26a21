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
    private static readonly StringComparer Names = StringComparer.OrdinalIgnoreCase;

    /// <summary>The parameter, in the class whose constructor changes it; null if there is none.</summary>
    /// <param name="type">The type.</param>
    /// <param name="arguments">The members that the decoder passes to a constructor.</param>
    /// <param name="member">One of them.</param>
    public static ParameterSyntax? Find(INamedTypeSymbol type, IEnumerable<string> arguments, string member) => type.InstanceConstructors
        .Where(constructor => constructor.Parameters.Select(static each => each.Name).SequenceEqual(arguments, Names))
        .SelectMany(static constructor => constructor.Parameters)
        .Where(parameter => Names.Equals(parameter.Name, member))
        .Select(parameter => Follow(parameter, member))
        .FirstOrDefault(static found => found is not null);

    private static ParameterSyntax? Follow(IParameterSymbol parameter, string member)
    {
        if (parameter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() is not ParameterSyntax { Parent.Parent: { } owner } syntax)
            return null;
        var constructor = (IMethodSymbol)parameter.ContainingSymbol;
        ISymbol? declared = constructor.ContainingType.GetMembers(member).FirstOrDefault();
        if (Stored(owner, declared, member).Any(value => Changes(value, parameter.Name)))
            return syntax;
        if (declared is not null || PlainConstructor.BaseCall(constructor, owner) is not var (called, arguments))
            return null;
        if (called.Parameters.FirstOrDefault(each => Names.Equals(each.Name, member)) is not { } next
            || PlainConstructor.ArgumentFor(next, arguments) is not { } value)
            return null;
        if (value is not IdentifierNameSyntax { Identifier.ValueText: var name })
            return Changes(value, parameter.Name) ? syntax : null;
        if (name == parameter.Name)
            return Follow(next.OriginalDefinition, member);
        return constructor.Parameters.Any(other => other.Name == name) ? syntax : null;
    }

    private static IEnumerable<ExpressionSyntax> Stored(SyntaxNode constructor, ISymbol? declared, string member) =>
        constructor is ConstructorDeclarationSyntax
            ? constructor.DescendantNodes()
                .OfType<AssignmentExpressionSyntax>()
                .Where(assignment => assignment.Left.ToString() is var left && (left == member || left == $"this.{member}"))
                .Select(static assignment => assignment.Right)
            : declared is not null && PlainConstructor.InitializerOf(declared) is { } initializer ? [initializer] : [];

    /// <summary>A negation counts only as the whole value: within a condition, it may compute an absolute one.</summary>
    private static bool Changes(ExpressionSyntax value, string name) =>
        ChangingCode.IsComputed(value, name)
        || (value is PrefixUnaryExpressionSyntax { Operand: IdentifierNameSyntax operand }
            && value.Kind() is SyntaxKind.UnaryMinusExpression or SyntaxKind.LogicalNotExpression
            && operand.Identifier.ValueText == name);
}
