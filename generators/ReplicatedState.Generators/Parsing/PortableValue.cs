using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>
/// Rewrites an initializer so that generated code can repeat it: a constant, or a static member of the framework with constant arguments,
/// such as <c>string.Empty</c> or <c>TimeSpan.FromHours(2)</c>.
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
        type.ContainingType is not { IsGenericType: true }
        && type is not INamedTypeSymbol { IsFileLocal: true }
        && compilation.IsSymbolAccessibleWithin(type, compilation.Assembly);

    private static string? Of(ExpressionSyntax value, SemanticModel model)
    {
        if (model.GetTypeInfo(value).Type is not { } type)
            return null;
        if (model.GetConstantValue(value) is { HasValue: true, Value: { } constant })
            return CanBeNamed(type, model.Compilation) ? $"({type.ToDeclaredName()})({DefaultValue.OfConstant(constant, type)})" : null;
        if (model.GetSymbolInfo(value).Symbol is not { IsStatic: true, DeclaredAccessibility: Accessibility.Public } member
            || member.ContainingNamespace is not { Name: "System", ContainingNamespace.IsGlobalNamespace: true })
            return null;
        string name = $"{member.ContainingType.ToDeclaredName()}.{member.Name}";
        if (member is IFieldSymbol or IPropertySymbol)
            return name;
        if (value is not InvocationExpressionSyntax { ArgumentList.Arguments: var given }
            || member is not IMethodSymbol { IsGenericMethod: false }
            || given.Any(static argument => argument.NameColon is not null || !argument.RefKindKeyword.IsKind(SyntaxKind.None)))
            return null;
        string?[] arguments = [.. given.Select(argument => Of(argument.Expression, model))];
        return arguments.Contains(null) ? null : $"{name}({string.Join(", ", arguments)})";
    }
}
