using System.Collections.Generic;
using System.Collections.Immutable;
using System.Composition;
using System.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace ReplicatedState.CodeFixes.Determinism;

/// <summary>RSM1009: makes string comparison, sorting and change of case independent of the culture.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp, Name = nameof(CompareOrdinallyFix)), Shared]
public sealed class CompareOrdinallyFix : SyntaxFix
{
    private const string Comparer = "StringComparer.Ordinal";
    private const string Comparison = "StringComparison.Ordinal";

    /// <inheritdoc/>
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = ["RSM1009"];

    internal override IEnumerable<Rewrite> Rewrites(Finding finding)
    {
        (CompilationUnitSyntax root, SyntaxNode node) = (finding.Root, finding.Node);
        if (!TakesStringComparer(finding))
            yield break;
        ExpressionSyntax? replacement = node switch
        {
            ObjectCreationExpressionSyntax creation =>
                creation.WithArgumentList(With(creation.ArgumentList ?? SyntaxFactory.ArgumentList(), Comparer)),
            ImplicitObjectCreationExpressionSyntax creation => creation.WithArgumentList(With(creation.ArgumentList, Comparer)),
            CollectionExpressionSyntax { Elements.Count: 0 } => SyntaxFactory.ParseExpression($"new({Comparer})"),
            CollectionExpressionSyntax collection => CollectionArguments.Change(collection, static list => With(list, Comparer)),
            MemberAccessExpressionSyntax { Expression: var type, Name.Identifier.ValueText: var name }
                when type.ToString().EndsWith("StringComparer", System.StringComparison.Ordinal)
                    || type.ToString().EndsWith("StringComparison", System.StringComparison.Ordinal) =>
                SyntaxFactory.ParseExpression(
                    $"{type}.{(name.EndsWith("IgnoreCase", System.StringComparison.Ordinal) ? "OrdinalIgnoreCase" : "Ordinal")}"),
            InvocationExpressionSyntax { Expression: MemberAccessExpressionSyntax method } call => Call(call, method),
            _ => null,
        };

        // For a sort, the diagnostic marks only the method's name.
        string title = "Compare ordinally";
        if (node is SimpleNameSyntax && node.Parent is MemberAccessExpressionSyntax { Parent: InvocationExpressionSyntax sort })
            (title, node, replacement) = ("Sort ordinally", sort, sort.WithArgumentList(With(sort.ArgumentList, Comparer)));
        if (replacement is not null && Replace(root, node, replacement, "System") is var rewritten && Compiles(finding, rewritten))
            yield return new Rewrite(title, rewritten, nameof(CompareOrdinallyFix));
    }

    /// <summary>False if the key is a tuple, and for Min and Max with a selector, which have no overload with a comparer.</summary>
    private static bool TakesStringComparer(Finding finding)
    {
        if (finding.Node is not SimpleNameSyntax || finding.Model.GetSymbolInfo(finding.Node).Symbol is not IMethodSymbol sort)
            return finding.Model.GetTypeInfo(finding.Node).ConvertedType is not INamedTypeSymbol { TypeArguments.IsEmpty: false } sorted
                || IsText(sorted.TypeArguments[sorted.Name == "PriorityQueue" ? 1 : 0]);
        return !(sort.Name is "Min" or "Max" && sort.Parameters.Any(static parameter => parameter.Type.TypeKind == TypeKind.Delegate))
            && IsText(sort.TypeArguments.Concat(sort.ContainingType.TypeArguments).ElementAtOrDefault(sort.Name.Contains("By") ? 1 : 0));

        static bool IsText(ITypeSymbol? key) => key?.SpecialType == SpecialType.System_String;
    }

    private static ExpressionSyntax? Call(InvocationExpressionSyntax call, MemberAccessExpressionSyntax method) =>
        method.Name.Identifier.ValueText switch
        {
            "StartsWith" or "EndsWith" or "IndexOf" or "LastIndexOf" => call.WithArgumentList(With(call.ArgumentList, Comparison)),
            "Compare" when call.ArgumentList.Arguments.Count is 2 or 5 =>
                SignOf(call, $"{call.Expression}{With(call.ArgumentList, Comparison)}"),
            "CompareTo" => SignOf(call, $"string.CompareOrdinal({method.Expression}, {call.ArgumentList.Arguments[0]})"),
            "ToUpper" or "ToLower" when call.ArgumentList.Arguments.Count == 0 =>
                SyntaxFactory.ParseExpression($"{method.Expression}.{method.Name}Invariant()"),
            _ => null,
        };

    /// <summary>A culture's comparison gives -1, 0 or 1, and code may rely on that. An ordinal one gives any number.</summary>
    private static ExpressionSyntax SignOf(InvocationExpressionSyntax call, string ordinal) => SyntaxFactory.ParseExpression(
        call.Parent is BinaryExpressionSyntax { Right: LiteralExpressionSyntax { Token.Value: 0 } } ? ordinal : $"Math.Sign({ordinal})");

    private static ArgumentListSyntax With(ArgumentListSyntax list, string argument) =>
        list.WithArguments(Insert(list.Arguments, list.Arguments.Count, SyntaxFactory.Argument(SyntaxFactory.ParseExpression(argument))));
}
