using System.Collections.Generic;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.Analyzers.Shape;

/// <summary>Recognizes code that may give another result when it runs again on its own result.</summary>
internal static class ChangingCode
{
    /// <summary>Whether a getter adds to its field, or mixes it with other members. A snapshot stores the result in the field.</summary>
    public static bool AltersField(AccessorDeclarationSyntax getter, HashSet<string> members) =>
        IsGetter(getter)
        && ((SyntaxNode?)getter.Body ?? getter.ExpressionBody) is { } code
        && (IsComputed(code, "field")
            || (code.DescendantNodes().Any(IsFieldKeyword) && Results(code).Any(result => ReadsOthers(result, getter, members))));

    /// <summary>The getter of an override that adds to the inherited value, unless a setter of its own may undo that.</summary>
    public static SyntaxNode? AlteringOverride(PropertyDeclarationSyntax property) =>
        property.Modifiers.Any(SyntaxKind.OverrideKeyword)
        && ((SyntaxNode?)property.ExpressionBody ?? property.AccessorList?.Accessors.FirstOrDefault(IsGetter)) is { } getter
        && property.AccessorList?.Accessors.Any(AddsToValue) != true
        && IsComputed(getter, $"base.{property.Identifier.ValueText}")
            ? getter
            : null;

    /// <summary>Whether a setter adds to its value.</summary>
    public static bool AddsToValue(AccessorDeclarationSyntax setter) =>
        !IsGetter(setter) && Stored(setter).Any(static code => IsComputed(code, "value"));

    /// <summary>
    /// Whether a setter may store another value when it gets what its getter returned: it adds to the value, or uses other members, which
    /// may have changed since. A getter that computes may undo what the setter does.
    /// </summary>
    public static bool AltersOwnValue(AccessorDeclarationSyntax setter, HashSet<string> members) => !IsGetter(setter)
        && GettersBeside(setter).SelectMany(Results).All(static result =>
            IsFieldKeyword(result)
            || result is IdentifierNameSyntax or MemberAccessExpressionSyntax { Expression: InstanceExpressionSyntax })
        && (AddsToValue(setter) || Stored(setter)
            .SelectMany(static code => code?.ChildNodes() ?? [])
            .Any(code => code is AssignmentExpressionSyntax assignment && ReadsOthers(assignment.Right, setter, members)));

    /// <summary>
    /// Whether code adds something to a value, or inserts it into other text. Doing that twice has another result than doing it once.
    /// </summary>
    public static bool IsComputed(SyntaxNode? code, string name) => code is not null && code.DescendantNodesAndSelf().Any(node =>
        (node is InterpolatedStringExpressionSyntax or CollectionExpressionSyntax { Elements.Count: > 1 }
            || node is InvocationExpressionSyntax
            {
                Expression: MemberAccessExpressionSyntax { Name.Identifier.ValueText: "Append" or "Prepend" or "Concat" }
            }
            || node.Kind() is SyntaxKind.AddExpression or SyntaxKind.SubtractExpression or SyntaxKind.MultiplyExpression
                or SyntaxKind.DivideExpression)
        && !node.Ancestors()
            .TakeWhile(ancestor => ancestor != code)
            .Any(static ancestor => ancestor is ThrowExpressionSyntax or ThrowStatementSyntax or IfStatementSyntax or ArgumentListSyntax
            {
                Parent: InvocationExpressionSyntax
                {
                    Expression: MemberAccessExpressionSyntax
                    {
                        Expression: IdentifierNameSyntax { Identifier.ValueText: "Console" or "Debug" or "Trace" }
                    }
                }
            })
        && node.DescendantNodes().Any(part =>
            (part is IdentifierNameSyntax identifier && identifier.Identifier.ValueText == name)
            || ((name == "field" || part is MemberAccessExpressionSyntax { Expression: BaseExpressionSyntax })
                && part.ToString() == name)));

    private static bool IsGetter(AccessorDeclarationSyntax accessor) => accessor.IsKind(SyntaxKind.GetAccessorDeclaration);

    private static IEnumerable<AccessorDeclarationSyntax> GettersBeside(AccessorDeclarationSyntax setter) =>
        ((AccessorListSyntax)setter.Parent!).Accessors.Where(IsGetter);

    /// <summary>The expressions that a getter returns or assigns.</summary>
    private static IEnumerable<ExpressionSyntax> Results(SyntaxNode getter) => getter.DescendantNodesAndSelf().Select(static node =>
        (node as ArrowExpressionClauseSyntax)?.Expression
        ?? (node as ReturnStatementSyntax)?.Expression
        ?? (node as AssignmentExpressionSyntax)?.Right).OfType<ExpressionSyntax>();

    private static bool IsFieldKeyword(SyntaxNode node) => node is not IdentifierNameSyntax && node.ToString() == "field";

    /// <summary>A setter's code, without its assignments to members that the property's getter doesn't read.</summary>
    private static IEnumerable<SyntaxNode?> Stored(AccessorDeclarationSyntax setter)
    {
        HashSet<string> own = ["field", "value", .. GettersBeside(setter)
            .SelectMany(static getter => getter.DescendantTokens())
            .Select(static token => token.ValueText)];
        return setter.Body is not { } body ? [setter.ExpressionBody] : body.Statements.Where(statement =>
            statement is not (IfStatementSyntax or ThrowStatementSyntax)
            && (statement is not ExpressionStatementSyntax { Expression: AssignmentExpressionSyntax assignment }
                || own.Contains(assignment.Left.GetLastToken().ValueText)));
    }

    private static bool ReadsOthers(SyntaxNode code, AccessorDeclarationSyntax accessor, HashSet<string> members) => code
        .DescendantNodesAndSelf(static node => node is not (ThrowExpressionSyntax or ThrowStatementSyntax))
        .OfType<IdentifierNameSyntax>()
        .Any(name => members.Contains(name.Identifier.ValueText)
            && name.Identifier.ValueText != (accessor.Parent?.Parent as PropertyDeclarationSyntax)?.Identifier.ValueText
            && IsOwnValue(name));

    /// <summary>Whether a name reads a member of this object. It may instead name that of another one, or a type.</summary>
    public static bool IsOwnValue(IdentifierNameSyntax name) => name.Parent switch
    {
        MemberAccessExpressionSyntax access when access.Name == name => access.Expression is InstanceExpressionSyntax,
        AssignmentExpressionSyntax assignment => assignment.Left != name,
        MemberBindingExpressionSyntax or BaseExpressionColonSyntax => false,
        _ => !SyntaxFacts.IsInTypeOnlyContext(name),
    };
}
