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
    private static bool CanBeNamed(ITypeSymbol type, Compilation compilation) => type is IArrayTypeSymbol array
        ? CanBeNamed(array.ElementType, compilation)
        : type is INamedTypeSymbol { TypeKind: TypeKind.Class or TypeKind.Struct or TypeKind.Enum or TypeKind.Interface } named
            && !named.IsFileLocal
            && !IsDiscouraged(named)
            && (named.ContainingType is not { } outer || (!outer.IsGenericType && CanBeNamed(outer, compilation)))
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
            return Joined(elements.Select(element => OfCollectionElement(element, model))) is { } list ? $"[{list}]" : null;
        if (model.GetTypeInfo(value).Type is not { } type)
            return null;
        if (model.GetConstantValue(value) is { HasValue: true, Value: { } constant })
            return CanBeNamed(type, model.Compilation) ? $"({type.ToDeclaredName()})({DefaultValue.OfConstant(constant, type)})" : null;
        if (value is ArrayCreationExpressionSyntax { Initializer: not null } or ImplicitArrayCreationExpressionSyntax)
            return CanBeNamed(type, model.Compilation)
                && Filled($"new {NameOf(type)}", value.ChildNodes().OfType<InitializerExpressionSyntax>().First(), model) is { } array
                ? array + "!"
                : null;

        // The initializer's own file may have suppressed a warning of null too.
        return OfMember(value, model) is { } text ? text + "!" : null;
    }

    private static string? OfCollectionElement(CollectionElementSyntax element, SemanticModel model) => element switch
    {
        ExpressionElementSyntax single => Of(single.Expression, model),
        WithElementSyntax arguments => Call("with", arguments.ArgumentList, model),
        _ => null,
    };

    private static string? OfMember(ExpressionSyntax value, SemanticModel model)
    {
        if (model.GetSymbolInfo(value).Symbol is not { ContainingType: { } owner, IsVirtual: false, IsAbstract: false } member
            || !CanBeNamed(owner, model.Compilation)
            || IsDiscouraged(member)
            || IsDiscouraged((member as IPropertySymbol)?.GetMethod)
            || !model.Compilation.IsSymbolAccessibleWithin((member as IPropertySymbol)?.GetMethod ?? member, model.Compilation.Assembly))
            return null;
        string name = NameOf(owner);
        return (value, member) switch
        {
            (_, IFieldSymbol { IsStatic: true } or IPropertySymbol { IsStatic: true }) => $"{name}.@{member.Name}",
            _ when !IsOfFramework(member) => null,
            (InvocationExpressionSyntax call, IMethodSymbol { IsStatic: true, IsGenericMethod: false }) =>
                Call($"{name}.{member.Name}", call.ArgumentList, model),
            (InvocationExpressionSyntax call, IMethodSymbol { IsStatic: true } method)
                when method.TypeArguments.All(argument => CanBeNamed(argument, model.Compilation)) =>
                Call($"{name}.{member.Name}<{string.Join(", ", method.TypeArguments.Select(static item => item.ToDeclaredName()))}>",
                    call.ArgumentList, model),
            (BaseObjectCreationExpressionSyntax creation, _) when Call($"new {name}", creation.ArgumentList, model) is { } made =>
                creation.Initializer is { } elements ? Filled(made, elements, model) : made,
            _ => null,
        };
    }

    private static string NameOf(ITypeSymbol type) => type.WithNullableAnnotation(NullableAnnotation.NotAnnotated).ToDeclaredName();

    private static string? Filled(string creation, InitializerExpressionSyntax elements, SemanticModel model) =>
        Joined(elements.Expressions.Select(element => OfElement(element, model))) is { } list ? $"{creation} {{ {list} }}" : null;

    private static string? OfElement(ExpressionSyntax element, SemanticModel model) => element switch
    {
        _ when element.Parent.IsKind(SyntaxKind.ArrayInitializerExpression) => Of(element, model),
        AssignmentExpressionSyntax { Left: ImplicitElementAccessSyntax { ArgumentList.Arguments: { Count: 1 } keys } } entry =>
            (Of(keys[0].Expression, model), Of(entry.Right, model)) is ({ } key, { } value) ? $"[{key}] = {value}" : null,

        // An Add that is an extension method may be unknown in generated code.
        _ when model.GetCollectionInitializerSymbolInfo(element).Symbol is not IMethodSymbol { IsExtensionMethod: false } add
            || !IsOfFramework(add) => null,
        InitializerExpressionSyntax pair => ListOf(pair.Expressions, model) is { } both ? $"{{ {both} }}" : null,
        _ => Of(element, model),
    };

    private static string? Call(string method, ArgumentListSyntax? given, SemanticModel model) =>
        (given?.Arguments ?? default) is var all
        && all.All(static argument => argument.NameColon is null && argument.RefKindKeyword.IsKind(SyntaxKind.None))
        && ListOf(all.Select(static argument => argument.Expression), model) is { } arguments
            ? $"{method}({arguments})"
            : null;

    private static string? ListOf(IEnumerable<ExpressionSyntax?> values, SemanticModel model) =>
        Joined(values.Select(value => value is null ? null : Of(value, model)));

    private static string? Joined(IEnumerable<string?> parts) =>
        parts.ToArray() is var texts && !texts.Contains(null) ? string.Join(", ", texts) : null;
}
