using System.Collections.Generic;
using System.Collections.Immutable;
using System.Composition;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.CodeFixes.Determinism;

/// <summary>RSM1019: passes the comparer of a collection to the one that replaces it.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(PassComparerFix)), Shared]
public sealed class PassComparerFix : SyntaxFix
{
    private static readonly HashSet<string> Mutable =
        ["Dictionary", "HashSet", "OrderedDictionary", "SortedDictionary", "SortedList", "SortedSet"];

    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = ["RSM1019"];

    internal override IEnumerable<Rewrite> Rewrites(Finding finding)
    {
        if (finding.Node is not ExpressionSyntax made || made.FirstAncestorOrSelf<AssignmentExpressionSyntax>() is not { Left: var target }
            || finding.Model.GetTypeInfo(target).Type is not INamedTypeSymbol type
            || finding.Model.GetSymbolInfo(target).Symbol is not { } member
            || !IsMadeThere(finding.Root, member))
            yield break;
        string? property = Mutable.Contains(type.Name) || type.Name.StartsWith("Frozen", System.StringComparison.Ordinal) ? "Comparer"
            : type.Name.StartsWith("Immutable", System.StringComparison.Ordinal) ? "KeyComparer"
            : null;
        if (property is null)
            yield break;
        ArgumentSyntax comparer = SyntaxFactory.Argument(SyntaxFactory.ParseExpression($"{target.WithoutTrivia()}.{property}"));
        ExpressionSyntax? passed = made switch
        {
            InvocationExpressionSyntax call when finding.Model.GetSymbolInfo(call).Symbol is IMethodSymbol method
                && method.Name.StartsWith("To", System.StringComparison.Ordinal)
                && method.ContainingNamespace.ToDisplayString().StartsWith("System.", System.StringComparison.Ordinal) =>
                call.WithArgumentList(With(call.ArgumentList, comparer, finding.Model)),
            BaseObjectCreationExpressionSyntax creation =>
                creation.WithArgumentList(With(creation.ArgumentList ?? SyntaxFactory.ArgumentList(), comparer, finding.Model)),
            CollectionExpressionSyntax { Elements.Count: 0 } when Mutable.Contains(type.Name) =>
                SyntaxFactory.ParseExpression($"new({comparer})"),
            CollectionExpressionSyntax { Elements: { Count: 1 } elements }
                when Mutable.Contains(type.Name) && elements[0] is SpreadElementSyntax spread =>
                SyntaxFactory.ParseExpression($"new({spread.Expression}, {comparer})"),
            CollectionExpressionSyntax collection => CollectionArguments.Change(collection, list => With(list, comparer, finding.Model)),
            IdentifierNameSyntax name when Mutable.Contains(type.Name) && IsLastUse(name, finding.Model) =>
                SyntaxFactory.ParseExpression($"new({name}, {comparer})"),
            _ => null,
        };
        if (passed is not null && Replace(finding.Root, made, passed) is var root && Compiles(finding, root))
            yield return new Rewrite($"Pass the comparer of '{member.Name}'", root, nameof(PassComparerFix));
    }

    /// <summary>The fix assigns a copy, which later changes through the variable wouldn't reach.</summary>
    private static bool IsLastUse(IdentifierNameSyntax variable, SemanticModel model) =>
        model.GetSymbolInfo(variable).Symbol is ILocalSymbol or IParameterSymbol
        && !variable.FirstAncestorOrSelf<MemberDeclarationSyntax>()!.DescendantNodes().OfType<IdentifierNameSyntax>()
            .Any(other => other.SpanStart > variable.SpanStart && other.Identifier.ValueText == variable.Identifier.ValueText);

    /// <summary>Whether the member has a collection from the start, so that its comparer can be read.</summary>
    private static bool IsMadeThere(CompilationUnitSyntax root, ISymbol member) =>
        MemberDeclarations.Find(root, member) is { } declaration
        && MemberDeclarations.InitializerOf(declaration) is
        {
            Value.RawKind: not ((int)SyntaxKind.NullLiteralExpression or (int)SyntaxKind.SuppressNullableWarningExpression)
        };

    /// <summary>The arguments with the comparer, which replaces another one or is added at the end.</summary>
    private static ArgumentListSyntax With(ArgumentListSyntax list, ArgumentSyntax comparer, SemanticModel model)
    {
        ArgumentSyntax? other = list.Arguments.FirstOrDefault(argument => IsComparer(model.GetTypeInfo(argument.Expression).Type));
        return other is not null
            ? list.ReplaceNode(other.Expression, comparer.Expression)
            : list.WithArguments(SyntaxFactory.SeparatedList(
                [.. list.Arguments, list.Arguments.Count == 0 ? comparer : comparer.WithLeadingTrivia(SyntaxFactory.Space)]));
    }

    private static bool IsComparer(ITypeSymbol? type) =>
        type?.AllInterfaces.Any(static contract => contract.Name is "IComparer" or "IEqualityComparer") == true
        || type?.Name is "IComparer" or "IEqualityComparer";
}
