using System;
using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Rewrites an initializer so that generated code can repeat it: a constant, a static field or property, or a collection or a framework's
/// call made of these, such as <c>["a"]</c> or <c>TimeSpan.FromHours(2)</c>.
/// </summary>
internal static class PortableValue
{
    /// <summary>The expression with full names; null if the initializer is of another kind.</summary>
    public static string? Of(ExpressionSyntax initializer, Compilation compilation)
    {
        if (!compilation.ContainsSyntaxTree(initializer.SyntaxTree))
            return null;
#pragma warning disable RS1030 // Few members get here: those whose first value is no literal.
        return Of(initializer, compilation.GetSemanticModel(initializer.SyntaxTree));
#pragma warning restore RS1030
    }

    /// <summary>The initializer is that of the open type, whose type parameters don't exist in generated code.</summary>
    private static bool CanBeNamed(ITypeSymbol type, Compilation compilation) =>
        type is INamedTypeSymbol { IsFileLocal: false, ContainingType: null or { IsGenericType: false } } named
        && named.TypeArguments.All(argument => CanBeNamed(argument, compilation))
        && compilation.IsSymbolAccessibleWithin(type, compilation.Assembly);

    /// <summary>The initializer's own file may have suppressed what these attributes make the compiler report.</summary>
    private static bool IsDiscouraged(ISymbol? symbol) =>
        symbol is not null
        && (symbol.GetAttributes().Any(static attribute => attribute.AttributeClass?.Name is "ObsoleteAttribute" or "ExperimentalAttribute")
            || IsDiscouraged(symbol.ContainingType));

    private static bool IsOfFramework(ISymbol member) =>
        member.ContainingNamespace.ToDisplayString() is var space
        && (space == "System" || space.StartsWith("System.Collections.", StringComparison.Ordinal));

    private static string? Of(ExpressionSyntax value, SemanticModel model)
    {
        if (value is CollectionExpressionSyntax { Elements: var elements })
            return ListOf(elements.Select(static element => (element as ExpressionElementSyntax)?.Expression), model) is { } list
                ? $"[{list}]"
                : null;
        if (model.GetTypeInfo(value).Type is not { } type)
            return null;
        if (model.GetConstantValue(value) is { HasValue: true, Value: { } constant })
            return CanBeNamed(type, model.Compilation) ? $"({type.ToDeclaredName()})({DefaultValue.OfConstant(constant, type)})" : null;
        if (model.GetSymbolInfo(value).Symbol is not { ContainingType: { } owner } member
            || !CanBeNamed(owner, model.Compilation)
            || IsDiscouraged(member)
            || !model.Compilation.IsSymbolAccessibleWithin((member as IPropertySymbol)?.GetMethod ?? member, model.Compilation.Assembly))
            return null;
        string name = owner.WithNullableAnnotation(NullableAnnotation.NotAnnotated).ToDeclaredName();
        return (value, member) switch
        {
            (_, IFieldSymbol { IsStatic: true } or IPropertySymbol { IsStatic: true }) => $"{name}.@{member.Name}",
            (InvocationExpressionSyntax call, IMethodSymbol { IsStatic: true, IsGenericMethod: false }) when IsOfFramework(member) =>
                Call($"{name}.{member.Name}", call.ArgumentList, model),
            (BaseObjectCreationExpressionSyntax { Initializer: null, ArgumentList: { } given }, _) when IsOfFramework(member) =>
                Call($"new {name}", given, model),
            _ => null,
        };
    }

    private static string? Call(string method, ArgumentListSyntax given, SemanticModel model) =>
        given.Arguments.All(static argument => argument.NameColon is null && argument.RefKindKeyword.IsKind(SyntaxKind.None))
        && ListOf(given.Arguments.Select(static argument => argument.Expression), model) is { } arguments
            ? $"{method}({arguments})"
            : null;

    private static string? ListOf(IEnumerable<ExpressionSyntax?> values, SemanticModel model)
    {
        string?[] texts = [.. values.Select(value => value is null ? null : Of(value, model))];
        return texts.Contains(null) ? null : string.Join(", ", texts);
    }
}
