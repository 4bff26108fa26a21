using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Generators.Parsing;

/// <summary>Distinguishes accessors that the compiler generates from those that contain user code.</summary>
internal static class Accessors
{
    /// <summary>Whether an accessor only reads or writes the field behind its property.</summary>
    public static bool IsAutomatic(IMethodSymbol accessor)
    {
        if (!accessor.Locations.Any(static location => location.IsInSource))
            return accessor.HasAttribute("System.Runtime.CompilerServices.CompilerGeneratedAttribute");
        return (accessor.PartialImplementationPart ?? accessor).DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() switch
        {
            null or ParameterSyntax => true, // a record's positional property
            AccessorDeclarationSyntax { Body: null, ExpressionBody: null } => !accessor.IsAbstract,
            _ => false,
        };
    }

    /// <summary>Whether a getter is automatic, or is written as <c>=&gt; field</c> or <c>{ return field; }</c>.</summary>
    public static bool ReturnsItsField(IMethodSymbol getter) =>
        IsAutomatic(getter) || (OnlyResult(getter) is { } value and not IdentifierNameSyntax && value.ToString() == "field");

    /// <summary>The expression that a getter consists of; null if it has other statements.</summary>
    public static ExpressionSyntax? OnlyResult(IMethodSymbol getter) =>
        getter.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax() switch
        {
            AccessorDeclarationSyntax { Body.Statements: { Count: 1 } only } => (only[0] as ReturnStatementSyntax)?.Expression,
            AccessorDeclarationSyntax accessor => accessor.ExpressionBody?.Expression,
            ArrowExpressionClauseSyntax arrow => arrow.Expression,
            _ => null,
        };

    /// <summary>Whether assigning a member runs user code.</summary>
    public static bool HasLogicInSetter(ISymbol member) => member is IPropertySymbol { SetMethod: { } setter } && !IsAutomatic(setter);
}
